/**
 * What the batches of a gateway need from the owner of a segment.
 *
 * @module
 */
import type { Outcome, ReadConsistency } from '../../../store/engine/engine.ts';
import type { Segment } from './segment.ts';

/** The segments of the same connection that are in flight before a segment. */
export interface Predecessors {
  /** Sequence number of the batch with the last write, or 0 if there is no write. */
  readonly sequence: number;
  readonly hasRead: boolean;
}

/** Shows that a segment has left, and that the engine can keep later segments behind it. */
export interface Receipt {
  /** Sequence number of the batch, or 0 for reads. */
  readonly sequence: number;
  /** False for reads that the store may defer. A read cannot be repeated after a later write. */
  readonly mayPrecedeWrite: boolean;
}

export interface Submitter {
  /** Set with each outcome. A submission until this time follows the reply promptly. */
  promptUntilMs?: number;
  readonly segment: Segment;
  readonly consistency: ReadConsistency;
  readonly predecessors?: Predecessors | null;
  /** Whether other segments of the connection are in flight. If the store defers the whole segment, the owner then submits it again. */
  readonly isPipelined?: boolean;
  /** Whether the client has moved on during a freeze, so that the segment must not be executed. */
  readonly isStale?: () => boolean;
  /**
   * Called with a receipt when the segment leaves, and with null if no other segment may follow it now.
   *
   * @param isTaken whether the engine's newest request has the segment
   */
  sent?(receipt: Receipt | null, isTaken: boolean): void;
  /**
   * Called with the outcome of the segment. If the outcome is `done`, the replies of the segment start at index `first`. Never called from
   * within `submit`. If the store has deferred the last commands, the segment ends before them, and `Segment.next` continues with them.
   */
  settle(outcome: Outcome, first: number, elapsedMs: number): void;
}
