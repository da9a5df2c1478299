/**
 * A TTL starts at the time stamp of its batch. So **no record begins more than five million steps of work after its stamp**, whether that work
 * is in earlier entries or in its own batch. Every replica skips such a record, and it returns with a new stamp. The leader appends a
 * postponed entry again, and the gateway sends the deferred rest of a batch again.
 *
 * Replicas must agree, so they do not measure the work. They estimate from its counted steps when it ended at the earliest.
 *
 * @module
 */

/** Steps in a millisecond on a machine five times as fast as a usual one. A batch that is stamped after the work is therefore not postponed. */
const STEPS_A_MS = 500_000;
/** About 50 ms on a usual machine. */
const TOLERATED_STEPS = 5_000_000;

export class Backlog {
  /** Log time before which the work so far cannot have ended. */
  untilMs = 0;

  /** Counts the work of an entry that ran at log time `nowMs`. */
  add(steps: number, nowMs: number): void {
    if (steps >= STEPS_A_MS) this.untilMs = Math.max(this.untilMs, nowMs) + Math.floor(steps / STEPS_A_MS);
  }

  /** Returns the steps within which the records of a batch with this stamp may begin. 0: the entry is postponed. */
  stepsLeft(stampMs: number): number {
    return Math.max(0, TOLERATED_STEPS - STEPS_A_MS * Math.max(0, this.untilMs - stampMs));
  }
}
