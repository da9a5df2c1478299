/**
 * Recognises work that is lent for a time: a claim notes when others may take the job, as its score in a sorted set or in a field of the job.
 * A claim that nobody heard of, and its repetition, then only delay a job.
 *
 * @module
 */
import { type KeyChange, pairsChangedBy, sizeOf, typeOf } from '../change.ts';
import type { ProgramOperation } from '../operation.ts';

const DAY_MS = 86_400_000;

/** True if the operation gave a time that is still to come to members of sorted sets, which were there before, or to hashes. */
export const isLease = ({ call }: ProgramOperation, changes: readonly KeyChange[]): boolean =>
  changes.every(change => {
    const times = pairsChangedBy(change).map(({ is }) => isSoon(Number(is), call.atMs));
    if (typeOf(change.after) === 'hash') return times.includes(true);
    return times.length > 0 && sizeOf(change.before) === sizeOf(change.after) && !times.includes(false);
  });

/** Programs count time in milliseconds or in seconds. */
export const isSoon = (time: number, nowMs: number): boolean =>
  [time, time * 1_000].some(ms => ms > nowMs && ms < nowMs + DAY_MS);
