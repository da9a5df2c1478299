/**
 * Reconstructs roles, terms, votes and logs from the traffic of a failed scene, for each event of its story and each decisive message.
 *
 * @module
 */
import type { Arrow } from '../../../src/explain/page/recording/arrows.ts';
import type { PageRole } from '../../../src/explain/page/recording/page-recording.ts';
import type { LinkView, NodeView, View } from '../../../src/explain/page/recording/view.ts';
import type { Failure } from '../scenes/challenge-result.ts';
import type { Delivery } from '../scenes/diagnosis/exchanges.ts';
import { Reading } from '../scenes/diagnosis/reading.ts';
import type { NodeEvent } from '../scenes/diagnosis/scene-recording.ts';
import type { ShownMessage } from '../scenes/diagnosis/shown-message.ts';
import { isDelivered, type PeerMessage, valuesOf } from '../traffic/traffic.ts';
import type { Frame } from './figure-frames.ts';

interface NodeState {
  role: 'follower' | 'candidate' | 'leader';
  /** Set while the process does not run. */
  halt: 'down' | 'paused' | null;
  term: number;
  vote: string | null;
  /** The term of each entry. */
  log: number[];
  commit: number;
}

const HALTS = { started: null, resumed: null, killed: 'down', paused: 'paused' } as const;
const CUT = { kind: 'cut', text: 'cut' } as const;
/** A wrong index in a message must not make a huge log. */
const MAX_ENTRIES = 10_000;

/** Follows the events of a recording in their order. */
class Replay {
  readonly #reading: Reading;
  readonly #events: (PeerMessage | Delivery | NodeEvent)[];
  readonly #states = new Map<string, NodeState>();
  /** The log of the leader of each term, as far as it has sent it. */
  readonly #leaderLogs = new Map<number | null, number[]>();
  #next = 0;

  constructor(reading: Reading) {
    const { messages, events } = reading.recording;
    this.#reading = reading;
    this.#events = [...messages, ...reading.deliveries, ...events].sort(
      (one, other) => one.order - other.order,
    );
  }

  /** Returns the nodes after the event of this order. Orders must not decrease. */
  nodesAt(order: number): readonly NodeView[] {
    for (
      let event = this.#events[this.#next];
      event && event.order <= order;
      event = this.#events[++this.#next]
    ) {
      if ('message' in event) this.#receive(event);
      else if ('line' in event) this.#send(event);
      else this.#halt(event);
    }
    const { nodes } = this.#reading.recording;
    return nodes.map((name, node) => {
      const { role, halt, term, vote, log, commit } = this.#stateOf(name);
      const shape = log.flatMap((entry, at) => (entry === log[at - 1] ? [] : [at + 1, entry]));
      return {
        ...{
          node,
          term,
          shape,
          first: 1,
          last: log.length,
          commit: Math.min(commit, log.length),
          timer: null,
        },
        role: (halt ?? role) satisfies PageRole,
        vote: vote === null ? null : nodes.indexOf(vote),
      };
    });
  }

  #stateOf(node: string): NodeState {
    const state = this.#states.get(node) ?? {
      role: 'follower',
      halt: null,
      term: 0,
      vote: null,
      log: [],
      commit: 0,
    };
    this.#states.set(node, state);
    return state;
  }

  #halt({ node, kind }: NodeEvent): void {
    const state = this.#stateOf(node);
    state.halt = HALTS[kind];
    if (kind === 'killed') Object.assign(state, { role: 'follower', commit: 0 });
  }

  /** Only what a node sends shows its role and term. */
  #send(message: PeerMessage): void {
    const [reading, state, role] = [
      this.#reading,
      this.#stateOf(message.from),
      this.#reading.roleOf(message),
    ];
    if (role === 'other' || role === 'pre-vote') return;
    const term = message.term ?? state.term;
    if (term !== state.term) Object.assign(state, { term, role: 'follower', vote: null });
    if (role === 'vote-request') {
      Object.assign(state, { role: 'candidate', vote: message.from });
      state.log = state.log.slice(0, reading.lastIndexOf(message) ?? undefined);
    } else if (role === 'vote-reply') {
      if (reading.votes.some(({ reply, isGranted }) => reply === message && isGranted))
        state.vote = message.to;
    } else if (role === 'confirmation') this.#confirm(state, message);
    else this.#lead(state, message);
  }

  #confirm(state: NodeState, message: PeerMessage): void {
    const { request, isGranted } = this.#reading.replications.find(({ reply }) => reply === message) ?? {};
    if (isGranted === true) state.role = 'follower';
    const { prevIndex, prevTerm } = (request && this.#reading.appends.get(request)) ?? {};
    // A refusal at the last entry shows that the node no longer has it.
    const isAtEnd = prevIndex === state.log.length && prevTerm === state.log.at(-1);
    if (isGranted === false && request?.term === message.term && isAtEnd) state.log = state.log.slice(0, -1);
  }

  #lead(state: NodeState, message: PeerMessage): void {
    const {
      entries = [],
      prevIndex = null,
      prevTerm = null,
      commit = null,
    } = this.#reading.appends.get(message) ?? {};
    state.role = 'leader';
    state.commit = Math.max(state.commit, commit ?? 0);
    if (prevIndex === null || prevIndex < 0 || prevIndex > MAX_ENTRIES) return;
    while (state.log.length < prevIndex) state.log.push(prevTerm ?? state.term);
    for (const [at, { term }] of entries.entries())
      state.log[prevIndex + at] = term ?? state.log[prevIndex + at] ?? state.term;
    this.#leaderLogs.set(message.term, [...state.log]);
  }

  #receive(delivery: Delivery): void {
    const { message } = delivery;
    const [reading, state, role] = [this.#reading, this.#stateOf(message.to), this.#reading.roleOf(message)];
    const isAccepted = reading.replications.some(
      one => one.delivery.order === delivery.order && one.isGranted,
    );
    const isOutdated = !isAccepted && (message.term ?? state.term) < state.term;
    if ((role !== 'append' && role !== 'snapshot') || reading.isRefused(delivery) || isOutdated) return;
    const end = role === 'snapshot' ? this.#stateOf(message.from).commit : (reading.endOf(message) ?? 0);
    const log = (this.#leaderLogs.get(message.term) ?? []).slice(0, end);
    if (log.some((term, at) => term !== state.log[at])) state.log = log;
    state.commit = Math.max(state.commit, Math.min(log.length, reading.appends.get(message)?.commit ?? end));
  }
}

interface Stop extends Pick<Frame, 'caption' | 'kind' | 'fields'> {
  readonly order: number;
  readonly atMs: number;
  readonly message?: ShownMessage;
}

const sentence = (text: string): string => `${text}.`;

function stopsOf({ diagnosis, recording }: Failure): readonly Stop[] {
  const { story, messages, harm } = recording;
  const last = [...messages.slice(-1), ...diagnosis.messages].reduce(
    (most, one) => (one.order > most.order ? one : most),
    { order: 0, atMs: 0 },
  );
  // Without harm, what follows the forbidden step is of no interest.
  const end = harm ?? diagnosis.messages.at(-1) ?? last;
  const decisive = diagnosis.messages.map((message): Stop => {
    const { order, atMs, from, to, text, remark } = message;
    return {
      order,
      atMs,
      message,
      kind: 'message',
      fields: text,
      caption: `${from} → ${to}${remark === null ? '' : ` (${remark})`}`,
    };
  });
  const events = story.filter(({ order }) => order < end.order);
  // An event is shown with what it has led to, just before the next one.
  const starts = [...events, ...decisive, end].map(({ order }) => order);
  const told = events.map(({ order, atMs, text }): Stop => {
    const next = Math.min(...starts.filter(start => start > order));
    return { order: next - 0.5, atMs, kind: 'event', fields: '', caption: sentence(text) };
  });
  const texts = [...new Set([diagnosis.step ?? diagnosis.proof, diagnosis.proof])];
  const verdict: Stop = {
    atMs: end.atMs,
    order: Infinity,
    kind: 'verdict',
    fields: '',
    caption: texts.map(sentence).join(' '),
  };
  const stops = [...told, ...decisive].sort((one, other) => one.order - other.order);
  return [...stops, { ...verdict, order: Math.max(end.order, ...decisive.map(({ order }) => order)) }];
}

/** A link is cut if it lost the messages of this frame. Without messages, the last partition decides. */
function linksOf({ recording }: Reading, sent: readonly PeerMessage[], order: number): readonly LinkView[] {
  const { nodes, story } = recording;
  const groups = story.findLast(line => line.order < order && line.groups !== undefined)?.groups ?? [nodes];
  return nodes.flatMap((one, from) =>
    nodes.flatMap((other, to) => {
      const onLink = sent.filter(message => message.from === one && message.to === other);
      const isOpen =
        onLink.length > 0
          ? onLink.some(isDelivered)
          : groups.some(group => group.includes(one) && group.includes(other));
      return isOpen || from === to ? [] : [{ from, to, fault: CUT }];
    }),
  );
}

function arrowOf(reading: Reading, message: PeerMessage): Arrow {
  const { nodes } = reading.recording;
  const role = reading.roleOf(message);
  const kinds = {
    'vote-request': 'vote',
    'pre-vote': 'vote',
    'vote-reply': 'yes',
    confirmation: 'yes',
    append: 'entries',
    snapshot: 'entries',
    other: 'other',
  } as const;
  const isLost = !isDelivered(message);
  return {
    ...{ from: nodes.indexOf(message.from), to: nodes.indexOf(message.to), term: message.term ?? 0, isLost },
    ...{
      text: message.kind,
      label: message.kind.slice(0, MAX_LABEL),
      kind: kinds[role],
      start: 0,
      end: isLost ? LOST_AT : 1,
    },
  };
}

const MAX_LABEL = 24;
/** Share of the way at which a lost message is drawn. */
const LOST_AT = 0.55;

/** Returns the message of a decisive frame. For an event, returns the last vote requests or entries that a node sent. */
function messagesOf(
  reading: Reading,
  { message, kind }: Stop,
  sent: readonly PeerMessage[],
): readonly PeerMessage[] {
  const isShown = (one: PeerMessage): boolean =>
    [one, ...one.deliveries].some(({ order }) => order === message?.order);
  if (kind !== 'event') return reading.recording.messages.filter(isShown);
  const notable = sent.filter(one => reading.roleOf(one) === 'vote-request' || valuesOf(one).size > 0);
  const last = notable.findLast(isDelivered) ?? notable.at(-1);
  const burst = notable.filter(({ from, kind: ofOne }) => from === last?.from && ofOne === last.kind);
  return [...new Map(burst.map(one => [one.to, one])).values()];
}

export function framesOf(failure: Failure): readonly Frame[] {
  const reading = new Reading(failure.recording);
  const replay = new Replay(reading);
  const { messages, story } = failure.recording;
  return stopsOf(failure).map(stop => {
    const { order, atMs, caption, kind, fields } = stop;
    const since = story.findLast(line => line.order < order)?.order ?? 0;
    const sent = messages.filter(message => message.order > since && message.order <= order);
    const nodes = replay.nodesAt(order);
    const [leader = null] = nodes
      .filter(({ role }) => role === 'leader')
      .sort((one, other) => other.term - one.term);
    const view: View = {
      ...{ atMs, nodes, leader, places: nodes.length, quorum: reading.majority },
      links: linksOf(reading, sent, order),
      commit: Math.max(...nodes.map(({ commit }) => commit)),
    };
    return {
      caption,
      kind,
      fields,
      view,
      arrows: messagesOf(reading, stop, sent).map(one => arrowOf(reading, one)),
    };
  });
}
