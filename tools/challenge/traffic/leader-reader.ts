/**
 * Infers roles, terms and the leader from the messages between the nodes. Scenes, scripts and the terminal UI all ask this reader.
 *
 * The reader knows nothing until it has recognised an election. From then on, the last message of a node gives its role and term. So a leader
 * that steps down in silence counts as the leader until it or its followers send something else.
 *
 * @module
 */

import type { Meaning } from '../../../src/cluster/runtime/follow/election-recorder.ts';
import type { InferredState } from '../../../src/contract/status/status.ts';
import { agrees, answerFieldOf, flatFieldsOf, termOf } from './fields.ts';
import { type Election, FirstElection, MAX_KINDS, NAMES_VOTE, type SentMessage } from './first-election.ts';
import { carries, isReplyKind, type PeerMessage, receiversOf } from './traffic.ts';

/** A late thread may send a vote request after its election. A kind that a leader sends more often is no vote request. */
const MAX_LATE_REQUESTS = 3;

export class LeaderReader {
  readonly #majority: number;
  readonly #firstElection: FirstElection;
  #protocol: Pick<Election, 'voteKind' | 'preVoteKind'> | null = null;
  #terms = new TermField(new Map(), '');
  readonly #leaderKinds = new Set<string>();
  /** Kinds that a follower or a candidate has sent. */
  readonly #otherKinds = new Set<string>();
  readonly #states = new Map<string, InferredState>();
  /** The nodes whose last request was a pre-vote. */
  readonly #preCandidates = new Set<string>();
  #lateRequests = 0;
  /** The kind of the reply to a vote request. Null if it is unknown, or if a pre-vote gets the same kind. */
  #answerKind: string | null = null;

  constructor(nodes: number) {
    this.#majority = Math.floor(nodes / 2) + 1;
    this.#firstElection = new FirstElection(this.#majority);
  }

  /** Whether the messages have shown an election. Until then, they do not tell whether there is a leader. */
  get knowsRoles(): boolean {
    return this.#protocol !== null;
  }

  /** The field that holds the term under a name of its own, once a later election has confirmed it. Otherwise null. */
  get termField(): string | null {
    return this.#terms.confirmed;
  }

  /** Null if the node has sent nothing that shows its state. */
  stateOf(node: string): InferredState | null {
    return this.#states.get(node) ?? null;
  }

  /** Returns the one of these running nodes that leads a majority of the cluster among them, or null. */
  leaderAmong(nodes: readonly string[]): string | null {
    const termWith = (node: string, role: InferredState['role']): number | null => {
      const state = this.#states.get(node);
      return state?.role === role ? state.term : null;
    };
    const isFollowed = (node: string): boolean => {
      const term = termWith(node, 'leader');
      const followers = nodes.filter(other => termWith(other, 'follower') === term);
      return term !== null && followers.length + 1 >= this.#majority;
    };
    return nodes.find(isFollowed) ?? null;
  }

  /**
   * Returns the leader of nodes that have just acknowledged a write, or null. A broken Raft may lead without a majority or an election, so
   * the write itself decides if the roles do not.
   *
   * @param sent the messages of these nodes since the write was sent
   */
  leaderOfWrite(nodes: readonly string[], sent: readonly PeerMessage[], value: number): string | null {
    const leader = this.leaderAmong(nodes);
    return sent.some(({ from }) => from === leader) ? leader : replicatorOf(sent, value);
  }

  /** Returns what a message does in an election; null if it does nothing, or if that is unknown. */
  meaningOf(message: SentMessage): Meaning | null {
    const { kind, body } = message;
    const term = this.#protocol === null ? null : this.#terms.of(message);
    if (term === null) return null;
    if (kind === this.#protocol?.voteKind) return { purpose: 'vote-request', term };
    if (this.#leaderKinds.has(kind)) return { purpose: 'announcement', term };
    const fields = flatFieldsOf(body);
    const answer = kind === this.#answerKind ? answerFieldOf(fields) : null;
    return answer === null ? null : { purpose: agrees(fields, answer) ? 'yes' : 'no', term };
  }

  /** Call this when a new process of the node starts. */
  started(node: string): void {
    this.#states.delete(node);
    this.#preCandidates.delete(node);
  }

  /** Call this for each message between two nodes when it is sent, even if the network drops it. */
  read(message: SentMessage): void {
    if (this.#protocol === null) {
      const election = this.#firstElection.read(message);
      if (election === null) return;
      this.#protocol = election;
      this.#answerKind = election.messages[1]?.kind ?? null;
      this.#terms = new TermField(election.termFields, message.from);
      this.#leaderKinds.add(message.kind);
      for (const earlier of election.messages) this.read(earlier);
    }
    const { from, kind } = message;
    if (kind === this.#protocol.voteKind) this.#readVoteRequest(message);
    else if (kind === this.#protocol.preVoteKind) {
      this.#preCandidates.add(from);
      this.#states.set(from, { role: 'candidate', term: this.#states.get(from)?.term ?? 0 });
    } else if (this.#leaderKinds.has(kind)) this.#readHeartbeat(message);
    else this.#readOther(message);
  }

  /** In a Raft with gossip, followers pass the leader's messages on. Such a message still names the leader. */
  #readHeartbeat(message: SentMessage): void {
    const fields = flatFieldsOf(message.body);
    const term = this.#terms.of(message);
    const named = String(fields.get('leaderid') ?? fields.get('leader'));
    const origin = named === message.from ? undefined : this.#states.get(named);
    const isPassedOn = origin?.role === 'leader' && origin.term === term;
    this.#take(message.from, isPassedOn ? 'follower' : 'leader', term);
  }

  #readVoteRequest(message: SentMessage): void {
    const { from, to, kind } = message;
    this.#terms.readVoteRequest(message);
    const term = this.#terms.of(message);
    const own = this.#states.get(from);
    if (own?.role !== 'leader' || own.term !== term) {
      this.#lateRequests = 0;
      this.#take(from, 'candidate', term);
      return;
    }
    const isNeedless = this.#states.get(to)?.term === term && !NAMES_VOTE.test(kind);
    if (isNeedless && ++this.#lateRequests > MAX_LATE_REQUESTS * this.#majority) this.#correctVoteKind(kind);
  }

  /** The supposed vote request is a heartbeat. Then the round before it was the election, or there was none. */
  #correctVoteKind(kind: string): void {
    const voteKind = this.#protocol?.preVoteKind ?? null;
    this.#lateRequests = 0;
    this.#leaderKinds.add(kind);
    this.#answerKind = null;
    this.#protocol = voteKind === null ? null : { voteKind, preVoteKind: null };
    if (voteKind !== null) return;
    this.#firstElection.reject(kind);
    this.#leaderKinds.clear();
    this.#states.clear();
  }

  /** Reads a reply, a forwarded request, or a kind that no leader has sent before. */
  #readOther(message: SentMessage): void {
    const { from, to, kind } = message;
    const [own, other] = [this.#states.get(from), this.#states.get(to)];
    // The reply to a pre-vote may repeat a term that has not begun.
    if (this.#preCandidates.has(to)) {
      if (kind === this.#answerKind) this.#answerKind = null;
      return;
    }
    const term = this.#terms.of(message);
    if (other?.role === 'leader' && (term ?? other.term) === other.term)
      this.#take(from, 'follower', other.term);
    else if (term !== null && term > (own?.term ?? -1)) this.#take(from, 'follower', term);
    if (term === null || this.#otherKinds.size + this.#leaderKinds.size >= MAX_KINDS) return;
    const isOfLeader = this.#states.get(from)?.role === 'leader';
    const isNew = !this.#otherKinds.has(kind) && !isReplyKind(kind) && !NAMES_VOTE.test(kind);
    if (!isOfLeader) this.#otherKinds.add(kind);
    else if (isNew && other?.role === 'follower' && other.term === term) this.#leaderKinds.add(kind);
  }

  /** Ignores an older term, because the threads of a node may print their messages out of order. */
  #take(node: string, role: InferredState['role'], term: number | null): void {
    if (term === null || term < (this.#states.get(node)?.term ?? 0)) return;
    this.#preCandidates.delete(node);
    this.#states.set(node, { role, term });
  }
}

/** Reads the term by its usual name, or else from the field that behaves like a term. */
class TermField {
  /** The fields that had one value throughout the first election, the smallest value first. A version or a node's id has that too. */
  readonly #first: readonly (readonly [name: string, value: number])[];
  readonly #firstWinner: string;
  /** A field that a later election has raised, but that may still be the id of the candidate. */
  #risen: string | null = null;
  confirmed: string | null = null;

  constructor(first: ReadonlyMap<string, number>, firstWinner: string) {
    this.#first = [...first].toSorted(([, one], [, other]) => one - other);
    this.#firstWinner = firstWinner;
  }

  of({ body }: SentMessage): number | null {
    const fields = flatFieldsOf(body);
    const name = this.confirmed ?? this.#risen ?? this.#first[0]?.[0];
    const term = name === undefined ? termOf(fields) : fields.get(name);
    return typeof term === 'number' ? term : null;
  }

  /** A later election raises the term. It also changes the id of the candidate, by the difference of the nodes' numbers. */
  readVoteRequest({ from, body }: SentMessage): void {
    if (this.confirmed !== null) return;
    const fields = flatFieldsOf(body);
    const idChange = Number(from.slice(1)) - Number(this.#firstWinner.slice(1));
    const risen = this.#first.filter(([name, first]) => Number(fields.get(name)) > first);
    const [only, other] = risen.filter(([name, first]) => fields.get(name) !== first + idChange);
    this.#risen ??= risen[0]?.[0] ?? null;
    if (other === undefined) this.confirmed = only?.[0] ?? null;
  }
}

/**
 * Returns the node that replicated a write: it sent the value to several nodes, whereas a follower forwards it to one. If no message shows the
 * value, all messages count. Null if no node stands out.
 *
 * It presumes that the program has a leader, so only a scene may ask it. It also works if the messages hide their kinds and terms.
 *
 * @param messages the traffic since the write was sent
 */
export function replicatorOf(messages: readonly PeerMessage[], value: number): string | null {
  const carrying = messages.filter(message => carries(message, value));
  const counted = carrying.length > 0 ? carrying : messages;
  const [first, second] = [...new Set(counted.map(({ from }) => from))]
    .map(node => counted.filter(({ from }) => from === node))
    .filter(sent => receiversOf(sent) > 1)
    .sort((one, other) => other.length - one.length);
  return first === undefined || first.length === second?.length ? null : (first[0]?.from ?? null);
}
