/**
 * The epoch is the identity of one start of a node. It rises with each start, by a random step.
 *
 * A counter would repeat after an older copy of the disk has returned, and new clients would get the replies of a former start. With random
 * steps, the starts that a disk has forgotten lie among the numbers that it has skipped or has not reached.
 *
 * @module
 */

/** The numbers between two epochs, without these two. */
export type SkippedRange = readonly [after: number, before: number];

/** What a disk knows about the starts of its node. */
export interface Epochs {
  /** Epoch of the newest start. */
  readonly epoch: number;
  /** What the latest starts have skipped, oldest first. */
  readonly skipped: readonly SkippedRange[];
}

/** The oldest range is forgotten beyond this number, and its epochs then count as known. */
const SKIPPED_MAX = 32;

/** Format level from which an epoch may be any safe integer. Older versions multiply their epoch by 2^24, and may still open the files. */
const WIDE_EPOCH_FORMAT = 10;

/** A step takes at most a share of the numbers that are left, so they do not run out. The first steps are up to 2^32, or 2^15. */
const WIDE = { limit: 2 ** 53, share: 2 ** -21 };
const NARROW = { limit: 2 ** 29, share: 2 ** -14 };

/** @param chance a random number of at least 0 and below 1. With 0, the epoch rises by one. */
export function nextEpochs({ epoch, skipped }: Epochs, chance: number, format: number): Epochs {
  const { limit, share } = format >= WIDE_EPOCH_FORMAT || epoch > NARROW.limit ? WIDE : NARROW;
  const next = epoch + 1 + Math.floor(chance * share * (limit - epoch));
  if (next === epoch + 1) return { epoch: next, skipped };
  return { epoch: next, skipped: [...skipped, [epoch, next] as const].slice(-SKIPPED_MAX) };
}

/** Whether the start with the epoch `other` has certainly not run on this disk. */
export const isUnknownEpoch = ({ epoch, skipped }: Epochs, other: number): boolean =>
  other > epoch || skipped.some(([after, before]) => after < other && other < before);
