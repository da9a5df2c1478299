/**
 * A key as a command sees it: a copy from the time of the look-up. Changes go through the store, which finds the entry again.
 *
 * @module
 */
import type { Value } from '../values/value-types.ts';

/** Deadline of a key that does not expire. */
export const NO_DEADLINE = 0;

/** Hash that no key has. It marks an entry that was not looked up by its key. */
export const UNKNOWN_HASH = 0;

/** An entry without its value. */
export interface EntryHead {
  readonly key: string;
  /** Hash of the key for the index, or `UNKNOWN_HASH`. */
  readonly hash: number;
  /** Reference of the entry at the time of the look-up. */
  readonly ref: number;
  readonly slot: number;
  /** Number of the last change to this key. Changes are counted over the whole store and numbers are never reused, so WATCH can compare versions. */
  readonly version: number;
  /** Log time in ms from which the key no longer exists, or `NO_DEADLINE`. A deadline given as Unix time carries a mark (`unix-deadline.ts`). */
  readonly deadlineMs: number;
}

export interface Entry extends EntryHead {
  /** The value. A collection is not a copy: it changes in place, between `beforeChange` and `afterChange`. */
  readonly value: Value;
}
