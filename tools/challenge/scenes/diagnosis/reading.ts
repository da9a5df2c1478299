/**
 * Reads a recording in the terms of Raft: who asked for votes and who led, which requests were granted, and where each write can have been.
 *
 * @module
 */
import { isOk } from '../../checkers/call.ts';
import { type AnswerField, agrees, answerFieldOf, flatFieldsOf } from '../../traffic/fields.ts';
import { bodyOf, type Moment, type PeerMessage, valuesOf } from '../../traffic/traffic.ts';
import type { SceneCall } from '../scene-clients.ts';
import { type Append, endOf, readAppends } from './appends.ts';
import { type Delivery, deliveriesOf, type Pair, pairsOf } from './exchanges.ts';
import type { SceneRecording } from './scene-recording.ts';

export type Role =
  'vote-request' | 'pre-vote' | 'vote-reply' | 'append' | 'snapshot' | 'confirmation' | 'other';

export interface Exchange extends Pair {
  readonly request: PeerMessage;
  /** Null if the reply does not show it. */
  readonly isGranted: boolean | null;
}

/** The time in which one node led in one term. The moment is that of its first AppendEntries. */
export interface Leadership extends Moment {
  readonly node: string;
  readonly term: number | null;
  readonly first: PeerMessage;
}

export interface Written {
  readonly call: SceneCall;
  readonly value: number;
  /** The first AppendEntries that contained it, or null. */
  readonly first: PeerMessage | null;
  readonly index: number | null;
  /** The term of its entry, or null. It is lower than that of `first` if its leader was deposed before it sent the entry. */
  readonly term: number | null;
  /** Order from which each node may have had it in its log. A node that is missing never had it. */
  readonly holders: ReadonlyMap<string, number>;
}

const LAST_INDEX_FIELD = /last.*(?:index|idx)|^(?:last|lastlog|index)$|log(?:len|length|size)$/;

export class Reading {
  readonly recording: SceneRecording;
  readonly majority: number;
  readonly deliveries: readonly Delivery[];
  readonly appends: ReadonlyMap<PeerMessage, Append>;
  /** Vote requests with their replies, without pre-votes. */
  readonly votes: readonly Exchange[];
  /** AppendEntries and snapshots with their replies. */
  readonly replications: readonly Exchange[];
  readonly leaderships: readonly Leadership[];
  readonly #roles: ReadonlyMap<string, Role>;
  readonly #refused: ReadonlySet<number>;
  readonly #written = new Map<SceneCall, Written>();
  /** Deliveries that can bring a write into a log, by value. Those under null can bring any write. */
  readonly #carriers = new Map<number | null, Delivery[]>();
  readonly #firstAppends = new Map<number, PeerMessage>();
  // Detectors ask for these once per message, and a leader that retries at once sends thousands of messages a second.
  readonly #sent = new Map<string, readonly PeerMessage[]>();
  readonly #received = new Map<string, readonly Delivery[]>();
  readonly #confirmations = new Map<string, readonly Exchange[]>();

  constructor(recording: SceneRecording) {
    const { nodes, messages } = recording;
    this.recording = recording;
    this.majority = Math.floor(nodes.length / 2) + 1;
    this.deliveries = deliveriesOf(messages);
    this.#roles = rolesOf(recording);
    this.appends = readAppends(this.sent('append'), recording.termField);
    this.votes = this.#exchanges(['vote-request', 'pre-vote'], 'vote-reply').filter(
      ({ request }) => this.roleOf(request) === 'vote-request',
    );
    this.replications = this.#exchanges(['append', 'snapshot'], 'confirmation');
    const refusals = this.replications.filter(({ isGranted }) => isGranted === false);
    this.#refused = new Set(refusals.map(({ delivery }) => delivery.order));
    this.leaderships = this.#leaderships();
    this.#indexValues();
  }

  roleOf({ kind }: PeerMessage): Role {
    return this.#roles.get(kind) ?? 'other';
  }

  sent(...roles: readonly Role[]): readonly PeerMessage[] {
    return cached(this.#sent, roles.join(), () =>
      this.recording.messages.filter(message => roles.includes(this.roleOf(message))),
    );
  }

  received(node: string, ...roles: readonly Role[]): readonly Delivery[] {
    return cached(this.#received, `${node} ${roles.join()}`, () =>
      this.deliveries.filter(({ message }) => message.to === node && roles.includes(this.roleOf(message))),
    );
  }

  /** Returns the AppendEntries and snapshots that a node has accepted. */
  confirmationsOf(node: string): readonly Exchange[] {
    return cached(this.#confirmations, node, () =>
      this.replications.filter(({ reply, isGranted }) => reply.from === node && isGranted === true),
    );
  }

  isRefused({ order }: Delivery): boolean {
    return this.#refused.has(order);
  }

  /** Returns the index at which an AppendEntries ends, or null. */
  endOf(message: PeerMessage): number | null {
    const append = this.appends.get(message);
    return append === undefined ? null : endOf(append);
  }

  /** Returns the end of the log as a vote request states it, or null. Some programs state a length, which is one more. */
  lastIndexOf(request: PeerMessage): number | null {
    const [, index] = [...flatFieldsOf(bodyOf(request))].find(([name]) => LAST_INDEX_FIELD.test(name)) ?? [];
    return typeof index === 'number' ? index : null;
  }

  wasRestarted(node: string, after: number, before: number): boolean {
    return this.recording.events.some(
      event => event.node === node && event.kind === 'killed' && event.order > after && event.order < before,
    );
  }

  /** Returns the leadership in which a message was sent. */
  leadershipOf({ from, order }: Pick<PeerMessage, 'from' | 'order'>): Leadership | undefined {
    return this.leaderships.findLast(leadership => leadership.node === from && leadership.order <= order);
  }

  /** The writes and compare-and-sets that were acknowledged. */
  get acknowledged(): readonly Written[] {
    const calls = this.recording.calls.filter(
      ({ request, record }) => request.type !== 'read' && isOk(record),
    );
    return calls.map(call => this.written(call));
  }

  written(call: SceneCall): Written {
    const known = this.#written.get(call);
    if (known !== undefined) return known;
    const value = writtenValue(call) ?? 0;
    const first = this.#firstAppends.get(value) ?? null;
    const { entries = [], prevIndex = null } = (first && this.appends.get(first)) ?? {};
    const at = entries.findIndex(({ values }) => values.has(value));
    const index = prevIndex === null || at === -1 ? null : prevIndex + 1 + at;
    const holders = new Map([[first?.from ?? call.record.node, call.called.order]]);
    const carriers = [value, null].flatMap(key => this.#carriers.get(key) ?? []);
    spread(
      holders,
      carriers.sort((one, other) => one.order - other.order),
    );
    this.#written.set(call, { call, value, first, index, term: entries[at]?.term ?? null, holders });
    return this.written(call);
  }

  /** Returns the nodes that may have had a write in their log before this order. */
  holdersOf({ holders }: Written, before: number): readonly string[] {
    return [...holders].filter(([, order]) => order < before).map(([node]) => node);
  }

  /** Returns the nodes that any chain of messages reached between a call and this order. It depends on no guess. */
  informedOf({ record, called }: SceneCall, before: number): readonly string[] {
    const informed = new Map([[record.node, called.order]]);
    spread(
      informed,
      this.deliveries.filter(({ order }) => order > called.order && order < before),
    );
    return [...informed.keys()];
  }

  /** Returns whether a write was acknowledged after a majority had got it from the leader that appended it. No later leader may lack it. */
  isCommitted(written: Written): boolean {
    const { call, first } = written;
    if (!isOk(call.record) || call.reply === null || isInherited(written)) return false;
    const own = this.leadershipOf(first ?? { from: call.reply.from, order: call.reply.order });
    const next = this.leaderships.find(({ order }) => order > (own?.order ?? 0));
    return (
      this.holdersOf(written, Math.min(call.reply.order, next?.order ?? call.reply.order)).length >=
      this.majority
    );
  }

  /** Returns whether a majority may have had an entry of a leader's own term before this order. Null if entries do not show their terms. */
  hasOwnEntryOnMajority({ node, term }: Leadership, before: number): boolean | null {
    const entries = [...this.appends.values()].flatMap(append => append.entries.slice(0, 1));
    if (term === null || entries.length === 0 || entries.some(entry => entry.term === null)) return null;
    const hasOwnEntry = (message: PeerMessage): boolean =>
      this.roleOf(message) === 'snapshot' || this.appends.get(message)?.entries.at(-1)?.term === term;
    const followers = this.deliveries
      .filter(
        delivery => delivery.order < before && delivery.message.from === node && !this.isRefused(delivery),
      )
      .filter(({ message }) => message.term === term && hasOwnEntry(message));
    return new Set(followers.map(({ message }) => message.to)).size + 1 >= this.majority;
  }

  #exchanges(asking: readonly Role[], answering: Role): readonly Exchange[] {
    const requests = this.deliveries.filter(({ message }) => asking.includes(this.roleOf(message)));
    const replies = new Map(this.sent(answering).map(reply => [reply, flatFieldsOf(bodyOf(reply))]));
    const answerFields = new Map<string, AnswerField | null>();
    for (const [{ kind }, fields] of replies)
      answerFields.set(kind, answerFields.get(kind) ?? answerFieldOf(fields));
    const exchanges = pairsOf(requests, [...replies.keys()]).map((pair): Exchange => {
      const [request, field, fields] = [
        pair.delivery.message,
        answerFields.get(pair.reply.kind),
        replies.get(pair.reply),
      ];
      // Without a refusal, a reply of a higher term still agrees to nothing.
      const isOutdated = field?.isNegative === true && (pair.reply.term ?? 0) > (request.term ?? 0);
      return { ...pair, request, isGranted: field && fields ? agrees(fields, field) && !isOutdated : null };
    });
    // A field that mostly said no while the cluster worked means something else.
    const calm = exchanges.filter(({ request }) => this.#isOfFirstLeader(request));
    const isMisread = (kind: string): boolean => {
      const answers = calm.filter(({ reply }) => reply.kind === kind);
      return answers.length > 0 && answers.every(({ isGranted }) => isGranted === false);
    };
    const misread = [...answerFields.keys()].filter(isMisread);
    return exchanges.map(one => (misread.includes(one.reply.kind) ? { ...one, isGranted: null } : one));
  }

  #isOfFirstLeader({ from, order }: PeerMessage): boolean {
    const { protocol, faultsFrom } = this.recording;
    return from === protocol.leader && order < (faultsFrom ?? 0);
  }

  #leaderships(): readonly Leadership[] {
    const leaderships: Leadership[] = [];
    const campaigning = new Set(this.recording.nodes);
    const hasTerms = this.sent('append').some(({ term }) => term !== null);
    for (const first of this.sent('append', 'vote-request')) {
      const { from: node, term, order, atMs } = first;
      if (this.roleOf(first) === 'vote-request') {
        campaigning.add(node);
        continue;
      }
      const isNew = hasTerms
        ? term !== null && !leaderships.some(known => known.node === node && known.term === term)
        : campaigning.delete(node);
      if (isNew) leaderships.push({ node, term, order, atMs, first });
    }
    return leaderships;
  }

  #indexValues(): void {
    for (const message of this.sent('append'))
      for (const value of valuesOf(message))
        if (!this.#firstAppends.has(value)) this.#firstAppends.set(value, message);
    for (const delivery of this.deliveries)
      for (const key of this.isRefused(delivery) ? [] : this.#carriedBy(delivery.message)) {
        const carriers = this.#carriers.getOrInsert(key, []);
        carriers.push(delivery);
      }
  }

  #carriedBy(message: PeerMessage): Iterable<number | null> {
    const role = this.roleOf(message);
    const { showsValues } = this.recording.protocol;
    if (role === 'append' && showsValues) return valuesOf(message);
    // A leader's message of an unknown kind may be a snapshot. Without visible values, any other one may be a forwarded write.
    const isOpaque =
      role === 'other' && (!showsValues || this.leadershipOf(message) === this.#newestAt(message.order));
    return role === 'append' || role === 'snapshot' || isOpaque ? [null] : [];
  }

  #newestAt(order: number): Leadership | undefined {
    return this.leaderships.findLast(leadership => leadership.order <= order);
  }
}

/** Returns whether the leader that first sent a write had it from an earlier term. */
export const isInherited = ({ term, first }: Written): boolean => (term ?? Infinity) < (first?.term ?? 0);

function cached<Value>(known: Map<string, Value>, key: string, compute: () => Value): Value {
  const value = known.get(key) ?? compute();
  known.set(key, value);
  return value;
}

/** Returns the value that a call writes, or null for a read. */
export function writtenValue({ request }: SceneCall): number | null {
  if (request.type === 'read') return null;
  return request.type === 'write' ? request.value : request.to;
}

/** Adds each node that receives a message which a known node has sent after it became known. */
function spread(known: Map<string, number>, deliveries: readonly Delivery[]): void {
  for (const { message, order } of deliveries)
    if (!known.has(message.to) && (known.get(message.from) ?? message.order) < message.order)
      known.set(message.to, order);
}

const REPLY_KIND = /repl(?:y|ied)|res(?:p|ult|$| )|_ok|ack|answer/i;

/** The replies get their roles from the time before the faults: followers keep confirming, and the other replies were votes. */
function rolesOf({ messages, protocol, faultsFrom, nodes }: SceneRecording): ReadonlyMap<string, Role> {
  const { leader, leaderKinds, campaignKinds, snapshotKinds } = protocol;
  const roles = new Map<string, Role>();
  const calm = messages.filter(({ order }) => order < (faultsFrom ?? 0));
  const lastRequest = calm.findLast(({ from, kind }) => from === leader && campaignKinds.includes(kind));
  const ledFrom = calm.find(
    ({ from, kind, order }) =>
      from === leader && leaderKinds.includes(kind) && order > (lastRequest?.order ?? 0),
  );
  const replies = calm.filter(message => message.to === leader && valuesOf(message).size === 0);
  const firstWrite = calm.findLast(message => message.from === leader && valuesOf(message).size > 0);
  const early = new Set(replies.filter(({ order }) => order < (ledFrom?.order ?? 0)).map(({ kind }) => kind));
  const late = new Set(
    replies.filter(({ order }) => order > (firstWrite?.order ?? ledFrom?.order ?? 0)).map(({ kind }) => kind),
  );
  for (const kind of new Set(replies.map(reply => reply.kind))) {
    const ofKind = replies.filter(reply => reply.kind === kind);
    const isOfAll = new Set(ofKind.map(({ from }) => from)).size === nodes.length - 1;
    if (late.has(kind) && isOfAll && (!early.has(kind) || ofKind.length > 3 * nodes.length))
      roles.set(kind, 'confirmation');
    else if (early.has(kind)) roles.set(kind, 'vote-reply');
  }
  for (const { kind } of messages)
    if (/snap/i.test(kind) && !roles.has(kind))
      roles.set(kind, REPLY_KIND.test(kind) ? 'confirmation' : 'snapshot');
  // In a lab, the kind of a reply names its request. The course's tests can lose messages from the start.
  for (const kind of [...leaderKinds, ...campaignKinds])
    roles.set(`${kind}Reply (reply)`, leaderKinds.includes(kind) ? 'confirmation' : 'vote-reply');
  for (const kind of snapshotKinds) roles.set(kind, 'snapshot');
  for (const kind of leaderKinds) roles.set(kind, 'append');
  for (const kind of campaignKinds)
    roles.set(kind, kind === campaignKinds.at(-1) ? 'vote-request' : 'pre-vote');
  return roles;
}
