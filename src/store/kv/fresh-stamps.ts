/**
 * A TTL starts at the time stamp of its batch. So **no record runs with a stamp from before long work**. Every replica skips such a record, and
 * it returns with a new stamp:
 *
 * - The rest of the batch that did the work is deferred, and the gateway sends it again.
 * - Later entries are postponed, and the leader appends them again.
 *
 * Replicas must agree, so they read no clock. Long work flips one bit of the state, and the leader copies that bit into each batch that it stamps.
 *
 * @module
 */
import { flagBitsOf, PART_AT, STAMP_BITS } from './batch/batch.ts';

/** Steps from which the work of an entry is long: about 20 ms of Lua. */
export const LONG_WORK_STEPS = 2_000_000;

const HAS_PARITY = 0x40;
const IS_ODD = 0x20;

/** Number of entries with long work so far, modulo 2. */
export type Parity = 0 | 1;

/** Returns null for an entry that is never postponed: one of an earlier level, or one that no client has sent. */
export function parityOf(data: Uint8Array): Parity | null {
  const bits = (data[PART_AT] ?? 0) & flagBitsOf(data);
  if ((bits & HAS_PARITY) === 0) return null;
  return (bits & IS_ODD) === 0 ? 0 : 1;
}

/** Marks a batch of clients, or its last part. The bytes must not be in any log yet. */
export function stampParity(data: Uint8Array, parity: Parity): void {
  const bits = flagBitsOf(data) & STAMP_BITS;
  data[PART_AT] = ((data[PART_AT] ?? 0) & ~bits) | (bits & (HAS_PARITY | (parity * IS_ODD)));
}
