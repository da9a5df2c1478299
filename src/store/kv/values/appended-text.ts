/**
 * Bounds the memory of a string that grows by short suffixes. The engine keeps a concatenation as a pair of references, so each APPEND of one
 * byte takes 32 bytes until something reads the whole string.
 *
 * @module
 */
import { ownText } from '../bytes/latin1.ts';

/** Suffixes of at least this length need no copy, because V8's pair of references then takes less memory than the suffix itself. */
const SHORT_SUFFIX_BYTES = 64;
/** A string is copied at most 2 ** 6 times while its length doubles, so the copies take linear time. */
const COPIES_LOG2 = 6;

/** Returns `longer`, which ends with the appended `suffix`. From time to time it returns a copy without pairs. */
export function compacted(longer: string, suffix: string): string {
  if (suffix.length >= SHORT_SUFFIX_BYTES) return longer;
  const shift = Math.max(0, Math.floor(Math.log2(longer.length)) - COPIES_LOG2);
  return longer.length >>> shift === (longer.length - suffix.length) >>> shift ? longer : ownText(longer);
}
