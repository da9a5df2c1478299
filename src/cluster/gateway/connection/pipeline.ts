/**
 * The segments of one connection that are in flight (decision 3). The engine executes them in order, but their outcomes may arrive in any order.
 *
 * If the store defers commands of one segment, it executes no later write of the connection. The pipeline then waits for all outcomes, discards
 * the replies to later reads, and sends everything again from the first deferred command on.
 *
 * @module
 */

import type { Outcome, ReadConsistency } from '../../../store/engine/engine.ts';
import { assert } from '../../../store/kv/assert.ts';
import { DEFERRED } from '../../../store/kv/execution/entry-budget.ts';
import { shrinkable } from '../../../store/thresholds.ts';
import type { Batches } from '../batching/batches.ts';
import { BATCH_INTERVAL_MS } from '../batching/lane.ts';
import { Segment } from '../batching/segment.ts';
import type { Predecessors, Receipt, Submitter } from '../batching/submitter.ts';

/** At these limits, further commands wait in the connection's input. */
let MAX_SEGMENTS = 256;
let MAX_COMMANDS = 16 * 1024;
/** A query can have a reply of any size, and the gateway cannot withhold the replies of commands in flight from a slow client's buffer. */
let MAX_QUERIES = 1024;

shrinkable(size => {
  MAX_SEGMENTS = size(MAX_SEGMENTS, 4);
  MAX_COMMANDS = size(MAX_COMMANDS, 16);
  MAX_QUERIES = size(MAX_QUERIES, 4);
});

export interface PipelineOwner {
  /** Called with the outcome of `Pipeline.oldest`, as in `Submitter.settle`. */
  readonly answer: (outcome: Outcome, first: number, elapsedMs: number) => void;
  /** Called when the engine has taken a segment. */
  readonly sent?: (segment: Segment) => void;
  readonly isStale?: () => boolean;
  /** Called when the pipeline may have room for another segment. */
  readonly resume: () => void;
}

/** A segment with its progress. */
class Flight implements Submitter {
  readonly segment = new Segment();
  consistency: ReadConsistency = 'linearizable';
  predecessors: Predecessors | null = null;
  isPipelined = false;
  promptUntilMs = 0;
  /** Undefined while the segment waits for its batch. */
  receipt: Receipt | null | undefined;
  outcome: Outcome | null = null;
  first = 0;
  elapsedMs = 0;
  readonly #onSettled: (flight: Flight) => void;
  readonly #owner: PipelineOwner;

  constructor(onSettled: (flight: Flight) => void, owner: PipelineOwner) {
    this.#owner = owner;
    this.#onSettled = onSettled;
  }

  get mayHaveWritten(): boolean {
    return this.segment.hasWrite && this.segment.commands.length > 0 && this.outcome?.kind !== 'refused';
  }

  sent(receipt: Receipt | null, isTaken: boolean): void {
    this.receipt = receipt;
    if (isTaken) this.#owner.sent?.(this.segment);
  }

  isStale(): boolean {
    return this.#owner.isStale?.() === true;
  }

  settle(outcome: Outcome, first: number, elapsedMs: number): void {
    assert(this.outcome === null && this.receipt !== undefined, 'a segment that has left gets one outcome');
    this.outcome = outcome;
    this.first = first;
    this.elapsedMs = elapsedMs;
    this.#onSettled(this);
  }
}

export class Pipeline {
  readonly #batches: Batches;
  readonly #owner: PipelineOwner;
  readonly #onSettled = (flight: Flight): void => {
    if (this.isEarlyRead(flight)) {
      flight.segment.rewind();
      flight.segment.deferFrom(0);
    }
    this.#answerInOrder();
  };
  /** The segments in flight, oldest first, and then those that leave next. A client that waits for each reply always uses the same one. */
  readonly #queue: Flight[] = [];
  #inFlight = 0;

  constructor(batches: Batches, owner: PipelineOwner) {
    this.#batches = batches;
    this.#owner = owner;
  }

  get isInFlight(): boolean {
    return this.#inFlight > 0;
  }

  /** Whether a segment has commands that wait for `submit`. */
  get hasUnsent(): boolean {
    return this.#queue.length > this.#inFlight && this.next.commands.length > 0;
  }

  /** The segment that `submit` sends. */
  get next(): Segment {
    return this.#next().segment;
  }

  /** The segment whose replies the client gets next. */
  get oldest(): Segment {
    return (this.#queue[0] ?? this.#next()).segment;
  }

  /** Returns whether another segment may follow those in flight now. If not, a call of `resume` follows. */
  requestRoom(): boolean {
    const last = this.#newest;
    if (last === undefined) return true;
    if (last.receipt === null || last.segment.selects !== null) return false;
    if (last.receipt === undefined || performance.now() - last.segment.submittedAtMs < BATCH_INTERVAL_MS) {
      this.#batches.beforeNextBatch(this.#owner.resume, last.segment.submittedAtMs);
      return false;
    }
    let commands = 0;
    let queries = 0;
    for (const { segment } of this.#flights) {
      if (segment.hasRest) return false;
      commands += segment.commands.length;
      queries += segment.queries;
    }
    return this.#inFlight < MAX_SEGMENTS && commands < MAX_COMMANDS && queries < MAX_QUERIES;
  }

  /** Sends `next`. Returns false if the gateway is overloaded, or if this segment cannot follow those in flight. */
  submit(consistency: ReadConsistency): boolean {
    const flight = this.#next();
    const last = this.#newest;
    if (last !== undefined && !this.#mayFollow(flight.segment, consistency)) return false;
    flight.consistency = consistency;
    flight.predecessors = last === undefined ? null : this.#predecessors();
    flight.isPipelined = last !== undefined;
    flight.receipt = undefined;
    if (!this.#batches.submit(flight)) return false;
    if (last !== undefined) last.isPipelined = true;
    this.#inFlight++;
    return true;
  }

  /** Removes `next` while no segment is in flight, because the connection has answered it without the store. */
  discardNext(): void {
    assert(this.#inFlight === 0, 'no reply overtakes a segment in flight');
    this.next.clear();
    if (this.#queue.length > 1) this.#queue.shift();
  }

  get #flights(): readonly Flight[] {
    return this.#queue.slice(0, this.#inFlight);
  }

  get #newest(): Flight | undefined {
    return this.#inFlight === 0 ? undefined : this.#queue[this.#inFlight - 1];
  }

  #next(): Flight {
    const known = this.#queue[this.#inFlight];
    if (known !== undefined) return known;
    const flight = new Flight(this.#onSettled, this.#owner);
    this.#queue.push(flight);
    return flight;
  }

  #mayFollow(segment: Segment, consistency: ReadConsistency): boolean {
    const isOrdered = segment.hasWrite
      ? this.#flights.every(
          earlier => earlier.receipt?.mayPrecedeWrite === true && !earlier.segment.mayReadTime,
        )
      : consistency !== 'stale';
    return isOrdered && this.#batches.keepsOrderOf(segment);
  }

  #predecessors(): Predecessors {
    return {
      sequence: this.#flights.findLast(({ segment }) => segment.hasWrite)?.receipt?.sequence ?? 0,
      hasRead: this.#flights.some(({ segment }) => !segment.hasWrite),
    };
  }

  /**
   * Whether a read has its outcome while an earlier write of the connection has none.
   *
   * A read waits only for the last write before it. For example, a client pipelines `SET a`, `SET b` and `GET a`. If `SET b` fails or is
   * deferred, the read stops waiting, and may run before `SET a`.
   */
  isEarlyRead(flight: Flight): boolean {
    if (flight.segment.hasWrite || flight.outcome?.kind !== 'done') return false;
    for (const earlier of this.#queue) {
      if (earlier === flight) break;
      if (earlier.segment.hasWrite && earlier.outcome === null) return true;
    }
    return false;
  }

  #answerInOrder(): void {
    const queue = this.#queue;
    for (let oldest = queue[0]; oldest?.outcome != null; oldest = queue[0]) {
      const { segment, outcome } = oldest;
      if (segment.hasRest && this.#flights.some(flight => flight.outcome === null)) break;
      assert(this.#inFlight > 0, 'only a segment in flight is answered');
      this.#owner.answer(outcome, oldest.first, oldest.elapsedMs);
      oldest.outcome = null;
      segment.next();
      if (segment.isEmpty) {
        this.#inFlight--;
        if (queue.length > 1) queue.shift();
      } else this.#retryFrom(oldest);
    }
    this.#owner.resume();
  }

  /** Queues the deferred commands of the oldest segment again, with all later segments. Refuses them if they would run after a later write. */
  #retryFrom(oldest: Flight): void {
    const later = this.#flights.slice(1);
    if (later.some(flight => flight.mayHaveWritten)) {
      const replies = oldest.segment.commands.map(() => DEFERRED);
      oldest.outcome = { kind: 'done', id: 0, replies, index: 0, term: 0 };
      oldest.first = 0;
      return;
    }
    for (const flight of later) {
      assert(flight.outcome !== null, 'no segment is in flight twice');
      flight.segment.rewind();
      flight.outcome = null;
    }
    this.#inFlight = 0;
  }
}
