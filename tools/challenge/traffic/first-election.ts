/**
 * Recognises the first election in the messages of an unknown program, and learns from it how the program talks.
 *
 * A node has won an election if it has sent requests of one kind, a majority has agreed, and it now keeps sending another kind with the same
 * term. For example, these messages make `ask` the vote request, `sync` the heartbeat, and `round` the term:
 *
 *     n1 → n0  {"type": "ask", "round": 1, "size": 0}
 *     n0 → n1  {"type": "told", "round": 1, "yes": true}
 *     n1 → n0  {"type": "sync", "round": 1, "size": 0}
 *     n1 → n0  {"type": "sync", "round": 1, "size": 1}
 *
 * Gossip, a proxy and a fixed primary hold no election, so their messages never match.
 *
 * @module
 */
import type { Json } from '../protocol/message.ts';
import { agrees, answerFieldOf, type FlatFields, flatFieldsOf, termOf } from './fields.ts';
import { isReplyKind } from './traffic.ts';

export interface SentMessage {
  readonly from: string;
  readonly to: string;
  /** See `kindOf`. */
  readonly kind: string;
  readonly body: Json;
}

export interface Election {
  readonly voteKind: string;
  /** The kind of the round before the vote, or null. */
  readonly preVoteKind: string | null;
  /** The winning vote request, and the replies that agreed. */
  readonly messages: readonly SentMessage[];
  /** The fields that may hold the term, with their values. Empty if the term has a usual name. */
  readonly termFields: ReadonlyMap<string, number>;
}

/** The newest message of a kind that a node has sent, or that it has received from one other node. */
interface Seen {
  readonly message: SentMessage;
  readonly order: number;
}

interface SentKind {
  newest: Seen;
  readonly firstOrder: number;
  /** The newest message to each receiver. */
  readonly receivers: Map<string, Seen>;
  /** The newest message that was followed by another one, although its receiver had replied. */
  repeated: SentMessage | null;
  /** The election that the node had won when it began to send this kind. */
  readonly after: Election | null;
}

export const NAMES_VOTE = /vot|elect(?!ed)|candida/i;
const NAMES_HEARTBEAT = /append|heart_?beat/i;
/** A majority also agrees to these requests, in protocols that are no Raft. */
const NAMES_OTHER_REQUEST = /append|heart_?beat|ping|replicat|prepare|propos|read|write|\bcas\b|forward/i;
/** A program may invent any number of kinds. Further kinds of a node are ignored. */
export const MAX_KINDS = 100;

export class FirstElection {
  readonly #majority: number;
  /** By sender and kind. */
  readonly #sent = new Map<string, Map<string, SentKind>>();
  /** By receiver, then by sender and kind. */
  readonly #received = new Map<string, Map<string, Seen>>();
  /** The order of the newest message, by sender and receiver. */
  readonly #lastOrders = new Map<string, number>();
  readonly #rejected = new Set<string>();
  #order = 0;

  constructor(majority: number) {
    this.#majority = majority;
  }

  /** Returns the election if this message shows that its sender leads. */
  read(message: SentMessage): Election | null {
    const { from, to, kind } = message;
    const seen = { message, order: ++this.#order };
    const kinds = entriesOf(this.#sent, from);
    const known = kinds.get(kind);
    if (known === undefined && kinds.size >= MAX_KINDS) return null;
    const sent = known ?? {
      newest: seen,
      firstOrder: seen.order,
      receivers: new Map<string, Seen>(),
      repeated: null,
      after: this.#electionBefore(message),
    };
    const previous = sent.receivers.get(to);
    if (previous !== undefined && (this.#lastOrders.get(`${to} ${from}`) ?? 0) > previous.order)
      sent.repeated = previous.message;
    sent.newest = seen;
    sent.receivers.set(to, seen);
    kinds.set(kind, sent);
    entriesOf(this.#received, to).set(`${from} ${kind}`, seen);
    this.#lastOrders.set(`${from} ${to}`, seen.order);
    // Without a telling name, only a repetition in one term tells a heartbeat from the vote request that follows a pre-vote.
    const first = NAMES_HEARTBEAT.test(kind) ? message : previous?.message;
    const request = sent.after && kinds.get(sent.after.voteKind);
    if (sent.after === null || first === undefined || !request) return null;
    const earlier = flatFieldsOf(first.body);
    const unchanged = [...flatFieldsOf(message.body)].filter(([name, value]) => earlier.get(name) === value);
    const confirmed = this.#wonRound(request, new Map(unchanged));
    return confirmed && { ...confirmed, preVoteKind: sent.after.preVoteKind };
  }

  /** Call this if a kind has turned out to be no vote request. */
  reject(kind: string): void {
    this.#rejected.add(kind);
  }

  #electionBefore({ from, kind, body }: SentMessage): Election | null {
    if (NAMES_VOTE.test(kind) || isReplyKind(kind)) return null;
    const fields = flatFieldsOf(body);
    const [vote, preVote] = [...entriesOf(this.#sent, from).values()]
      .toSorted((one, other) => other.firstOrder - one.firstOrder)
      .flatMap(request => this.#wonRound(request, fields) ?? []);
    return vote === undefined ? null : { ...vote, preVoteKind: preVote?.voteKind ?? null };
  }

  /** @param later the fields of the message that follows the round */
  #wonRound({ newest, firstOrder, repeated }: SentKind, later: FlatFields): Election | null {
    const { message: request } = newest;
    if (isReplyKind(request.kind) || this.#rejected.has(request.kind)) return null;
    if (NAMES_OTHER_REQUEST.test(request.kind) && !NAMES_VOTE.test(request.kind)) return null;
    const asked = flatFieldsOf(request.body);
    const shared = sharedTerms(asked, later);
    if (shared === null) return null;
    const grants = [...entriesOf(this.#received, request.from).values()]
      .filter(({ message, order }) => order > firstOrder && isGrant(message, request))
      .map(({ message }) => message);
    const voters = new Set(grants.map(({ from }) => from)).size;
    if (voters === 0 || voters + 1 < this.#majority) return null;
    // A candidate asks a voter that has replied only once in each term. A primary sends its heartbeat again and again.
    const before = flatFieldsOf(NAMES_VOTE.test(request.kind) ? null : (repeated?.body ?? null));
    const terms = [...shared].filter(
      ([name, value]) =>
        before.get(name) !== value && grants.some(({ body }) => flatFieldsOf(body).get(name) === value),
    );
    if (shared.size > 0 ? terms.length === 0 : termOf(before) === termOf(asked)) return null;
    const messages = [request, ...grants];
    return { voteKind: request.kind, preVoteKind: null, messages, termFields: new Map(terms) };
  }
}

function entriesOf<Value>(byNode: Map<string, Map<string, Value>>, node: string): Map<string, Value> {
  const entries = byNode.getOrInsert(node, new Map());
  return entries;
}

/** Returns the fields that may hold a common term of two messages: none if the term has a usual name, and null if there is no such term. */
function sharedTerms(one: FlatFields, other: FlatFields): ReadonlyMap<string, number> | null {
  const term = termOf(one);
  if (term !== null) return term === termOf(other) ? new Map() : null;
  const shared = new Map<string, number>();
  for (const [name, value] of one)
    if (typeof value === 'number' && value > 0 && other.get(name) === value) shared.set(name, value);
  return shared.size === 0 ? null : shared;
}

/** Some voters reply only if they agree. Such a reply counts if a name shows that the round is a vote. */
function isGrant(reply: SentMessage, request: SentMessage): boolean {
  if (reply.kind === request.kind) return false;
  const fields = flatFieldsOf(reply.body);
  const answer = answerFieldOf(fields);
  if (answer !== null) return agrees(fields, answer);
  const names = [request.kind, reply.kind, ...flatFieldsOf(request.body).keys()];
  return names.some(name => NAMES_VOTE.test(name) || /^(?:last)?logterm$/.test(name));
}
