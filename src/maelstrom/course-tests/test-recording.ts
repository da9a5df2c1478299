/**
 * Turns the RPCs of a failed test into the recording of a scene, so that the test gets the same diagnosis and figure.
 *
 * @module
 */
import { idOf, type Json } from '../protocol/message.js';
import type { Failure } from '../scenes/challenge-result.js';
import { diagnose } from '../scenes/diagnosis/diagnose.js';
import type { NodeEvent, SceneRecording } from '../scenes/diagnosis/recording.js';
import type { RuleId } from '../scenes/diagnosis/rules.js';
import { flatFieldsOf, termOf } from '../scenes/traffic/fields.js';
import { kindOf, type PeerMessage } from '../scenes/traffic/traffic.js';

/** The calls of `record` in `course/go/0tests`. `from` is always the caller. */
interface TestEvent {
  readonly kind: 'started' | 'request' | 'delivered' | 'reply' | 'returned';
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
  readonly id: number;
  readonly method: string;
  readonly body: Readonly<Record<string, Json>>;
  readonly sender: string;
}

function trafficOf(lines: readonly string[]): Pick<SceneRecording, 'nodes' | 'messages' | 'events'> {
  const sent = new Map<string, PeerMessage>();
  const events: NodeEvent[] = [];
  const nodes = new Set<string>();
  for (const [at, text] of lines.entries()) {
    // A crash can cut the last line short.
    if (!text.endsWith('}')) break;
    const { kind, atMs, id, method, sender, ...event } = JSON.parse(text) as TestEvent;
    const [moment, caller] = [{ order: 2 * at + 2, atMs }, idOf(event.from)];
    if (kind === 'started') {
      if (nodes.has(caller)) {
        // The tester cuts a crashed node off, but lets it run. What it tried to send since then never happened.
        const own = [...sent].filter(([, { from }]) => from === caller);
        const last = own.findLastIndex(([, { deliveries }]) => deliveries.length > 0);
        for (const [key] of own.slice(last + 1)) sent.delete(key);
        events.push({ order: moment.order - 1, atMs, node: caller, kind: 'killed' });
      }
      nodes.add(caller);
      events.push({ ...moment, node: caller, kind });
    } else if (kind === 'delivered' || kind === 'returned')
      sent.get(`${kind === 'delivered' ? 'request' : 'reply'} ${id}`)?.deliveries.push(moment);
    else if (event.from !== event.to) {
      const isReply = kind === 'reply';
      const [from, to] = isReply ? [idOf(event.to), caller] : [caller, idOf(event.to)];
      const body = {
        ...event.body,
        ...(isReply ? { type: `${method}Reply`, in_reply_to: id } : { type: method, msg_id: id }),
      };
      const line = JSON.stringify({ src: from, dest: to, body, sender });
      sent.set(`${kind} ${id}`, {
        ...moment,
        from,
        to,
        line,
        kind: kindOf(body),
        term: termOf(flatFieldsOf(body)),
        deliveries: [],
      });
    }
  }
  return { nodes: [...nodes], messages: [...sent.values()], events };
}

interface Damage {
  readonly text: string;
  readonly rule?: RuleId | null;
  readonly isPanic?: boolean;
}

/** @param lines the events of the run; without them the failure has no figure */
export function failureOf(
  { text, rule = null, isPanic = false }: Damage,
  lines: readonly string[] = [],
): Failure {
  const traffic = trafficOf(lines);
  const { messages } = traffic;
  // The first request of all asks for a vote. Only a leader sends the first request of another kind that is not about votes.
  const requests = messages.filter(({ kind }) => !kind.endsWith('(reply)'));
  const first = requests.find(({ kind }) => kind !== requests[0]?.kind && !/vote/i.test(kind));
  const kindsOf = (chosen: readonly PeerMessage[]): string[] => [...new Set(chosen.map(({ kind }) => kind))];
  const snapshotKinds = kindsOf(requests).filter(kind => /snap/i.test(kind));
  const campaignKinds = kindsOf(requests.filter(({ order }) => order < (first?.order ?? Infinity)));
  const leaderKinds = kindsOf(requests).filter(kind => ![...snapshotKinds, ...campaignKinds].includes(kind));
  const end = {
    order: 2 * lines.length + 2,
    atMs: messages.at(-1)?.atMs ?? 0,
    text,
    node: messages.at(-1)?.to ?? '',
  };
  const recording: SceneRecording = {
    ...{ ...traffic, calls: [], story: [], termField: null, hasFiles: true, usesServices: false },
    protocol: {
      leader: first?.from ?? '',
      leaderKinds,
      snapshotKinds,
      campaignKinds,
      showsValues: false,
      heartbeatMs: 100,
    },
    faultsFrom: messages.find(({ atMs }) => atMs > (first?.atMs ?? Infinity) + 1)?.order ?? null,
    harm: isPanic ? { ...end, kind: 'exit' } : { ...end, kind: 'state', rule },
  };
  const plain = {
    rule,
    alsoFits: [],
    step: null,
    proof: text,
    evidence: text,
    isMalformed: false,
    messages: [],
  };
  const found = messages.length === 0 || isPanic ? null : diagnose(recording);
  return { recording, diagnosis: found?.step == null ? { ...plain, exit: isPanic ? text : null } : found };
}
