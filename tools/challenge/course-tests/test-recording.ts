/**
 * Turns the RPCs of a failed test into the recording of a scene, so that the test gets the same diagnosis and figure.
 *
 * @module
 */
import { idOf } from '../protocol/message.ts';
import type { Failure } from '../scenes/challenge-result.ts';
import { diagnose } from '../scenes/diagnosis/diagnose.ts';
import { Reading } from '../scenes/diagnosis/reading.ts';
import type { RuleId } from '../scenes/diagnosis/rules.ts';
import type { NodeEvent, SceneRecording, StoryLine } from '../scenes/diagnosis/scene-recording.ts';
import { inTerm } from '../scenes/diagnosis/step.ts';
import { hasReply, type SceneCall, SceneClients } from '../scenes/scene-clients.ts';
import { flatFieldsOf, termOf } from '../traffic/fields.ts';
import { kindOf, type Moment, type PeerMessage } from '../traffic/traffic.ts';
import { eventsIn, type NodeTestEvent } from './test-events.ts';

/** Each entry becomes a write at its leader. A leader that applies it acknowledges the write, and a follower reads it. */
class TestTraffic {
  readonly nodes = new Set<string>();
  readonly sent = new Map<string, PeerMessage>();
  readonly events: NodeEvent[] = [];
  readonly clients = new SceneClients(() => this.#now);
  /** The writes by index and command. Entries of different terms can share both. */
  readonly #writes = new Map<string, SceneCall[]>();
  /** The nodes whose last message was a request other than for a vote. */
  readonly #leaders = new Set<string>();
  readonly #running = new Set<string>();
  #now: Moment = { order: 0, atMs: 0 };

  get now(): Moment {
    return this.#now;
  }

  add(event: NodeTestEvent): void {
    this.#now = { order: this.#now.order + 2, atMs: event.atMs };
    const node = idOf(event.from);
    switch (event.kind) {
      case 'started':
        this.#start(node, event.persisted);
        return;
      case 'crashed':
        this.#crash(node);
        return;
      case 'entry': {
        const { value, index, command } = event;
        const write = this.clients.begin(node, { type: 'write', key: value, value }, command);
        const key = `${index} ${command}`;
        this.#writes.getOrInsert(key, []).push(write);
        return;
      }
      case 'applied':
        if (!event.isIgnored) this.#apply(node, this.#writes.get(`${event.index} ${event.command}`) ?? []);
        return;
      case 'lost':
        return;
      case 'delivered':
      case 'returned':
        this.sent
          .get(`${event.kind === 'delivered' ? 'request' : 'reply'} ${event.id}`)
          ?.deliveries.push(this.#now);
        return;
      case 'request':
      case 'reply':
        if (event.from !== event.to) this.#send(event);
    }
  }

  #start(node: string, persisted: readonly string[]): void {
    this.#crash(node);
    this.nodes.add(node);
    this.#running.add(node);
    this.events.push({ ...this.#now, node, kind: 'started', persisted });
  }

  #crash(node: string): void {
    this.#leaders.delete(node);
    if (this.#running.delete(node))
      this.events.push({ ...this.#now, order: this.#now.order - 1, node, kind: 'killed' });
  }

  #apply(node: string, [write, other]: readonly SceneCall[]): void {
    if (write === undefined || other !== undefined || hasReply(write)) return;
    const { key } = write.request;
    const call = this.#leaders.has(node)
      ? write
      : this.clients.begin(node, { type: 'read', key }, write.command);
    call.reply = { ...this.#now, from: node, body: { type: `${call.request.type}_ok` } };
    call.record = { ...call.record, outcome: 'ok', output: key };
  }

  #send({ kind, id, method, sender, ...event }: Extract<NodeTestEvent, { kind: 'request' | 'reply' }>): void {
    const isReply = kind === 'reply';
    const [from, to] = isReply ? [idOf(event.to), idOf(event.from)] : [idOf(event.from), idOf(event.to)];
    // The network drops the reply of a crashed node.
    if (!this.#running.has(from) || (isReply && !this.sent.has(`request ${id}`))) return;
    const body = {
      ...event.body,
      ...(isReply ? { type: `${method}Reply`, in_reply_to: id } : { type: method, msg_id: id }),
    };
    if (!isReply && !/vote/i.test(method)) this.#leaders.add(from);
    else if (!isReply || Object.values(event.body).includes(true)) this.#leaders.delete(from);
    const line = JSON.stringify({ src: from, dest: to, body, sender });
    const term = termOf(flatFieldsOf(body));
    this.sent.set(`${kind} ${id}`, {
      ...this.#now,
      from,
      to,
      line,
      kind: kindOf(body),
      term,
      deliveries: [],
    });
  }
}

/** A long test has hundreds of elections. */
const STORY_LINES = 12;

/** Tells the last elections, crashes and restarts before this order. */
function storyOf(recording: SceneRecording, before: number): readonly StoryLine[] {
  const restarts = recording.events.slice(recording.nodes.length).map(({ order, atMs, node, kind }) => ({
    order,
    atMs,
    text: `${node} ${kind === 'killed' ? 'crashes' : 'restarts'}`,
  }));
  const elections = new Reading(recording).leaderships.map(({ order, atMs, node, term }) => ({
    ...{ order, atMs },
    text: `${node} leads${inTerm(term)}`,
  }));
  return [...restarts, ...elections]
    .filter(({ order }) => order < before)
    .sort((one, other) => one.order - other.order)
    .slice(-STORY_LINES);
}

interface Damage {
  readonly text: string;
  readonly rule?: RuleId | null;
  readonly isPanic?: boolean;
  /** Whether timing alone can cause it. In a long test, a harmless step then must not be taken for its cause. */
  readonly canBeTiming?: boolean;
  /** Shown if no forbidden step explains the damage. */
  readonly progress?: readonly string[];
}

/** @param lines the events of the run; without them the failure has no figure */
export function failureOf(
  { text, rule = null, isPanic = false, canBeTiming = false, progress = [] }: Damage,
  lines: readonly string[] = [],
): Failure {
  const traffic = new TestTraffic();
  for (const event of eventsIn(lines)) if ('from' in event) traffic.add(event);
  const messages = [...traffic.sent.values()];
  // The tester stops all nodes at the end.
  const events = traffic.events.filter(({ order }) => order < (messages.at(-1)?.order ?? 0));
  // The first request of all asks for a vote. Only a leader sends the first request of another kind that is not about votes.
  const requests = messages.filter(({ kind }) => !kind.endsWith('(reply)'));
  const first = requests.find(({ kind }) => kind !== requests[0]?.kind && !/vote/i.test(kind));
  const kindsOf = (chosen: readonly PeerMessage[]): string[] => [...new Set(chosen.map(({ kind }) => kind))];
  const snapshotKinds = kindsOf(requests).filter(kind => /snap/i.test(kind));
  const campaignKinds = kindsOf(requests.filter(({ order }) => order < (first?.order ?? Infinity)));
  const leaderKinds = kindsOf(requests).filter(kind => ![...snapshotKinds, ...campaignKinds].includes(kind));
  const end = {
    order: traffic.now.order + 2,
    atMs: traffic.now.atMs,
    text,
    node: messages.at(-1)?.to ?? '',
  };
  const recording: SceneRecording = {
    ...{ nodes: [...traffic.nodes], messages, events, calls: traffic.clients.calls },
    ...{ story: [], termField: null, hasFiles: true, usesServices: false },
    protocol: {
      leader: first?.from ?? '',
      leaderKinds,
      snapshotKinds,
      campaignKinds,
      showsValues: traffic.clients.calls.length > 0,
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
    isProven: false,
    messages: [],
  };
  const found = messages.length === 0 || isPanic ? null : diagnose(recording);
  const explains = found?.step != null && (found.isProven || (!canBeTiming && rule === null));
  const diagnosis = explains ? found : { ...plain, exit: isPanic ? text : null, progress };
  const story = storyOf(recording, (diagnosis.messages.at(-1) ?? end).order);
  return { recording: { ...recording, story }, diagnosis };
}
