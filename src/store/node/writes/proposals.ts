/**
 * Batches of this node's clients on their way through the log, from `submit` to the outcome.
 *
 * **Certain outcomes.** A batch is *exposed* once it was appended to this node's own log (as leader) or sent to another node. A batch that
 * was never exposed can be refused with certainty. Copies of an exposed batch may be in logs and in the network, because the router may
 * delay and duplicate messages, and a `ProposeRefused` concerns only one copy. An exposed batch therefore ends as `done`, when this node
 * applies it, or as `unknown`. It is never withdrawn, but it is sent again until its deadline. The state machine executes each (origin,
 * epoch, sequence) at most once, so a retry costs bytes but cannot repeat an effect.
 *
 * @module
 */

import type { Reply } from '../../kv/replies/reply.ts';
import { ResendBudget } from '../../raft/flow/resend-budget.ts';
import { NONE, type RaftId } from '../../raft/types/ids.ts';
import type { Exchange } from '../requests/exchange.ts';
import { type BatchId, type Outcome, type RefusalCode, refused, unknown } from '../requests/outcome.ts';
import type { ProposeRefused } from '../wire/messages.ts';

/** A large batch takes long to enter the log, so it gets one more timeout for this many bytes. */
const BYTES_A_TIMEOUT = 4 * 1024 * 1024;

/** While no loss is known, only a batch up to this size is sent again unasked. It costs hardly more than a query, and saves a round trip. */
const SMALL_BYTES = 4 * 1024;
/** Most batches for which one resend asks. */
const MAX_QUERIES = 16;

interface Flight {
  readonly id: BatchId;
  readonly sequence: number;
  readonly data: Uint8Array;
  deadlineTick: number;
  exposed: boolean;
  /** Member to which the batch was last sent, in `sentTerm`. `NONE` if it waits to be sent. */
  sentTo: RaftId;
  sentTerm: number;
  /** The batch is not sent before this tick. */
  notBeforeTick: number;
  attempts: number;
}

/** A batch that is due to be sent to a leader. Copy `data` before you change it, unless `fresh` is true. */
export interface DueBatch {
  readonly sequence: number;
  readonly data: Uint8Array;
  /** Whether nothing else uses these bytes. */
  readonly fresh: boolean;
}

/** The last copy of a forwarded batch. */
export interface SentCopy {
  readonly sequence: number;
  readonly attempt: number;
}

export interface ProposalLimits {
  readonly inFlight: number;
  readonly timeoutTicks: number;
  /** Size above which a batch is large. It enters the log in parts, so the usual round trip says nothing about it. */
  readonly largeBytes: number;
  readonly electionTicks: number;
}

export class Proposals {
  /** Pays for the copies of forwarded batches. */
  readonly budget = new ResendBudget();
  /** While this is true, no batch leaves, and no copy either. */
  isSuspended = false;
  readonly #limits: ProposalLimits;
  readonly #finish: (outcome: Outcome) => void;
  /** Batches by sequence number, in ascending order. */
  readonly #flights = new Map<number, Flight>();
  #unsent: Flight[] = [];
  /** Batches that were added since the last turn. */
  readonly #added: Flight[] = [];
  #bytes = 0;
  /** Highest sequence number that has left for a leader. */
  #newestSent = 0;
  /** The batches up to this sequence number left before a proven loss. */
  #suspectTo = 0;
  /** The batches up to this sequence number have had their copy outside the budget. */
  #repairedTo = 0;
  /** Lowest sequence number for which the window had no room in this turn. */
  #firstBeyondWindow = Number.POSITIVE_INFINITY;
  /** Whether batches that went to a former leader wait for their retry. */
  #awaitsTerm = false;
  /** While this is set, only the batch with this sequence number may leave. */
  #hold: { readonly sequence: number | null } | null = null;

  constructor(limits: ProposalLimits, finish: (outcome: Outcome) => void) {
    this.#limits = limits;
    this.#finish = finish;
  }

  get count(): number {
    return this.#flights.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The batches that have left for a leader, by sequence number. */
  get exchange(): Exchange {
    const sent = this.#newestSent;
    return { sent, answered: this.#flights.size === 0 ? sent : this.#oldestSequence() - 1 };
  }

  /** Whether the window now has room for a batch that could not leave earlier in this turn. */
  get hasWindowOpened(): boolean {
    return this.#unsent.length > 0 && this.#firstBeyondWindow < this.#windowEnd();
  }

  /** Returns whether the batch has no outcome yet. */
  has(sequence: number): boolean {
    return this.#flights.has(sequence);
  }

  add(id: BatchId, sequence: number, data: Uint8Array, nowTick: number): void {
    const flight: Flight = {
      id,
      sequence,
      data,
      deadlineTick: nowTick + this.#limits.timeoutTicks * (1 + Math.floor(data.length / BYTES_A_TIMEOUT)),
      exposed: false,
      sentTo: NONE,
      sentTerm: 0,
      notBeforeTick: 0,
      attempts: 0,
    };
    this.#flights.set(sequence, flight);
    this.#unsent.push(flight);
    this.#added.push(flight);
    this.#bytes += data.length;
  }

  /** Call this before a turn counts its ticks. An idle node counts them late, so they have passed before the newest batches arrived. */
  beginTurn(ticks: number): void {
    this.#firstBeyondWindow = Number.POSITIVE_INFINITY;
    for (let flight = this.#added.pop(); flight !== undefined; flight = this.#added.pop())
      flight.deadlineTick += ticks;
  }

  /** Lets only one batch leave, or none. The other batches wait for `releaseHeld` or their deadline. */
  holdAllBut(sequence: number | null): void {
    this.#hold = { sequence };
  }

  releaseHeld(): void {
    this.#hold = null;
  }

  /** Returns the batches that may go to the leader now, oldest first. They count as sent only after a call of `markSent`. */
  toSend(nowTick: number): readonly DueBatch[] {
    if (this.#unsent.length === 0 || this.isSuspended) return [];
    const windowEnd = this.#windowEnd();
    const due: DueBatch[] = [];
    for (const flight of this.#unsent) {
      const isInWindow = flight.sequence < windowEnd;
      if (!isInWindow) this.#firstBeyondWindow = Math.min(this.#firstBeyondWindow, flight.sequence);
      const mayLeave = this.#hold === null ? isInWindow : flight.sequence === this.#hold.sequence;
      if (flight.notBeforeTick > nowTick || !mayLeave) continue;
      due.push({ sequence: flight.sequence, data: flight.data, fresh: !flight.exposed });
    }
    return due;
  }

  /** Records that this node appended the batches (`at` is its own id) or sent them to the leader `at`. */
  markSent(batches: readonly DueBatch[], at: RaftId, term: number, nowTick: number): void {
    for (const { sequence } of batches) {
      const flight = this.#flights.get(sequence);
      if (flight === undefined) continue;
      flight.exposed = true;
      flight.sentTo = at;
      flight.sentTerm = term;
      flight.notBeforeTick = nowTick + this.#limits.electionTicks * 2 ** Math.min(flight.attempts, 4);
      flight.attempts += 1;
      this.#newestSent = Math.max(this.#newestSent, sequence);
    }
    this.#unsent = this.#unsent.filter(flight => flight.sentTo === NONE);
  }

  /** Call this when a message to or from the leader was certainly lost. */
  lossProven(): void {
    const { answered, sent } = this.exchange;
    this.#suspectTo = sent;
    this.budget.refill(answered, sent + 1);
  }

  /**
   * Returns the oldest batches that went to `leader` and are not applied yet, without those of `toAskAbout`. Together they are not large.
   * They cost the budget.
   *
   * A cut can lose more than a budget, and proves a loss only once. So each batch from before a proven loss gets one copy without a budget.
   * These copies cannot pile up, because the next ones leave only when the last ones are applied.
   *
   * @param mustResend whether the first batch leaves even without a budget
   */
  takeResends(leader: RaftId, mustResend: boolean, isLossy: boolean): readonly Uint8Array[] {
    const { answered } = this.exchange;
    const isRepair = this.budget.isSpent && answered >= this.#repairedTo && answered < this.#suspectTo;
    if (this.isSuspended || (this.budget.isSpent && !mustResend && !isRepair)) return [];
    const { largeBytes } = this.#limits;
    const batches: Uint8Array[] = [];
    let bytes = 0;
    for (const { sentTo, data, sequence } of this.#flights.values()) {
      if (sequence > (isRepair ? this.#suspectTo : this.#newestSent)) break;
      if (sentTo !== leader || data.length > this.#maxCopyBytes(isLossy)) continue;
      bytes += data.length;
      if (bytes > largeBytes) break;
      batches.push(data);
      this.budget.spend(data.length);
      if (isRepair) this.#repairedTo = sequence;
      else if (this.budget.isSpent) break;
    }
    return batches;
  }

  /** Returns the oldest batches that went to `leader`, and are too large to be sent again without a proof of their loss. */
  toAskAbout(leader: RaftId, isLossy: boolean): readonly SentCopy[] {
    return this.#withoutCopies(leader, isLossy)
      .take(MAX_QUERIES)
      .map(({ sequence, attempts }) => ({ sequence, attempt: attempts }))
      .toArray();
  }

  /** Replaces the queries for a leader that may not know them: a large batch counts as lost after an election timeout, which doubles each time. */
  assumeLoss(leader: RaftId, nowTick: number): void {
    for (const flight of this.#withoutCopies(leader, true))
      if (flight.notBeforeTick <= nowTick) this.#requeue(flight, nowTick);
  }

  #withoutCopies(leader: RaftId, isLossy: boolean): IteratorObject<Flight> {
    const maxBytes = this.#maxCopyBytes(isLossy);
    return this.#flights.values().filter(({ sentTo, data }) => sentTo === leader && data.length > maxBytes);
  }

  #maxCopyBytes(isLossy: boolean): number {
    return Math.min(this.#limits.largeBytes, isLossy ? Number.POSITIVE_INFINITY : SMALL_BYTES);
  }

  /** Called when the leader has certainly not appended this copy. A retry follows soon. */
  notAppended({ from, sequence, attempt }: ProposeRefused, nowTick: number): void {
    const flight = this.#flights.get(sequence);
    if (flight?.sentTo !== from) return;
    if (attempt === undefined || attempt === flight.attempts) this.#requeue(flight, nowTick + 1);
  }

  /** Called when the leader or the term changes. Batches sent to the previous leader may be lost, so they are sent again. */
  leaderChanged(leader: RaftId, term: number, notBeforeTick: number): void {
    for (const flight of this.#flights.values()) {
      if (flight.sentTo === NONE) continue;
      if (flight.sentTo === leader && flight.sentTerm === term) continue;
      this.#requeue(flight, notBeforeTick);
      this.#awaitsTerm = true;
    }
  }

  /** Called when this node has applied an entry of the current term. No earlier copy can be applied any more, so retries need not wait. */
  termApplied(): void {
    if (!this.#awaitsTerm) return;
    this.#awaitsTerm = false;
    for (const flight of this.#unsent) flight.notBeforeTick = 0;
  }

  /**
   * Ends a batch that this node has applied. `replies` is null if the state machine executed an earlier copy, whose replies this node never
   * received.
   */
  applied(sequence: number, replies: readonly Reply[] | null, index: number, term: number): void {
    const flight = this.#flights.get(sequence);
    if (flight === undefined) return;
    this.#remove(flight);
    this.budget.delivered(flight.data.length);
    // The batch may be waiting for a retry although an earlier copy succeeded.
    if (flight.sentTo === NONE) this.#unsent = this.#unsent.filter(other => other !== flight);
    if (replies === null) this.#finish(unknown(flight.id, 'executed earlier; its replies are not known'));
    else this.#finish({ kind: 'done', id: flight.id, replies, index, term });
  }

  /** Called when another node's state replaced the state of this node. The replies of the batches in it are lost, and all others go on. */
  superseded(contains: (sequence: number) => boolean, why = 'a snapshot replaced the log it was in'): void {
    for (const flight of [...this.#flights.values()]) {
      if (!contains(flight.sequence)) continue;
      this.#remove(flight);
      this.#finish(unknown(flight.id, why));
    }
    this.#unsent = this.#unsent.filter(flight => this.#flights.has(flight.sequence));
  }

  /** Gives every batch one tick more. */
  extendDeadlines(): void {
    for (const flight of this.#flights.values()) flight.deadlineTick += 1;
  }

  /** Ends the batches whose deadline has passed. */
  tick(nowTick: number, why: RefusalCode): void {
    if (nowTick % this.#limits.electionTicks === 0) this.budget.resize();
    let expired = false;
    for (const flight of this.#flights.values()) {
      if (flight.deadlineTick > nowTick) continue;
      expired = true;
      this.#remove(flight);
      this.#finish(
        flight.exposed
          ? unknown(flight.id, 'no answer within the time limit')
          : refused(flight.id, why, 'no leader took it within the time limit'),
      );
    }
    if (expired) this.#unsent = this.#unsent.filter(flight => this.#flights.has(flight.sequence));
  }

  /** Ends all batches: exposed ones are `unknown`, the others are refused. */
  abandon(code: RefusalCode, message: string): void {
    for (const flight of this.#flights.values()) {
      this.#finish(flight.exposed ? unknown(flight.id, message) : refused(flight.id, code, message));
    }
    this.#flights.clear();
    this.#unsent = [];
    this.#bytes = 0;
  }

  /** Refuses all batches that were never exposed. This is certain at any time. */
  refuseUnexposed(code: RefusalCode, message: string): void {
    for (const flight of this.#unsent) {
      if (flight.exposed) continue;
      this.#remove(flight);
      this.#finish(refused(flight.id, code, message));
    }
    this.#unsent = this.#unsent.filter(flight => flight.exposed);
  }

  #windowEnd(): number {
    return this.#oldestSequence() + this.#limits.inFlight;
  }

  #oldestSequence(): number {
    for (const sequence of this.#flights.keys()) return sequence;
    return 0;
  }

  #requeue(flight: Flight, notBeforeTick: number): void {
    flight.sentTo = NONE;
    flight.notBeforeTick = notBeforeTick;
    this.#unsent.push(flight);
  }

  #remove(flight: Flight): void {
    this.#flights.delete(flight.sequence);
    this.#bytes -= flight.data.length;
  }
}
