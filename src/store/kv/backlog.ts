/**
 * Notices batches whose time stamp is too old, because long work ran between their stamp and their turn. A TTL would start at that stamp, so
 * a lock could expire before its client gets the reply. Every replica skips such a batch, and the leader appends it again with a new stamp.
 *
 * Replicas must agree, so they do not measure the work. They estimate from its counted steps when it ended at the earliest.
 *
 * @module
 */

/** Steps in a millisecond on a machine five times as fast as a usual one. A batch that is stamped after the work is therefore not postponed. */
const STEPS_A_MS = 500_000;
/** Estimated wait that a batch may have behind it: five million steps. */
const TOLERATED_MS = 10;

export class Backlog {
  /** Log time before which the work so far cannot have ended. */
  untilMs = 0;

  /** Counts the work of an entry that ran at log time `nowMs`. */
  add(steps: number, nowMs: number): void {
    if (steps >= STEPS_A_MS) this.untilMs = Math.max(this.untilMs, nowMs) + Math.floor(steps / STEPS_A_MS);
  }

  postpones(stampMs: number): boolean {
    return this.untilMs - stampMs > TOLERATED_MS;
  }
}
