/**
 * Matches Redis's glob patterns: `*`, `?`, `[abc]`, `[^a-z]`, and `\` before a literal character.
 *
 * @module
 */
import { limitError } from './replies/limit-errors.ts';
import type { ErrorReply } from './replies/reply.ts';

const STAR = 42;
const DASH = 45;
const ANY = 63;
const OPEN = 91;
const BACKSLASH = 92;
const CLOSE = 93;
const CARET = 94;
const NO_MATCH = -1;

/** Comparisons that a limited pattern may make for each byte that it is matched against, and in addition to those. */
const COMPARISONS_A_BYTE = 16;
const SPARE_COMPARISONS = 2 ** 24;
/** Number of comparisons in one unit of work. */
const COMPARISONS_A_UNIT = 16;

const PATTERN_TOO_SLOW = limitError(
  `ERR the pattern is too slow: it compares each byte more than ${COMPARISONS_A_BYTE} times`,
);

/** For trusted patterns. Matching takes at most time proportional to the length of the pattern times the length of the text. */
export function globMatcher(pattern: string): (text: string) => boolean {
  return new Glob(pattern, false).matches;
}

/** Matches one pattern against the texts of one command. It is not compiled, because that would take many times the memory of the pattern. */
export class Glob {
  readonly #pattern: string;
  readonly #meter: { work: number };
  #comparisons = 0;
  readonly #spare: number;
  #allowed: number;

  /**
   * @param isLimited whether the time must be linear in the length of the texts
   * @param meter receives the time
   */
  constructor(pattern: string, isLimited = true, meter = { work: 0 }) {
    this.#pattern = pattern;
    this.#meter = meter;
    this.#spare = isLimited ? SPARE_COMPARISONS : Number.POSITIVE_INFINITY;
    this.#allowed = this.#spare;
  }

  /** Starts the limit again, for the texts of another command. */
  renew(): void {
    this.#comparisons = 0;
    this.#allowed = this.#spare;
  }

  /** The error that replaces the result if the pattern has exceeded its limit, otherwise null. */
  get refusal(): ErrorReply | null {
    return this.#comparisons > this.#allowed ? PATTERN_TOO_SLOW : null;
  }

  /** The answers are valid only while `refusal` is null. */
  readonly matches = (text: string): boolean => {
    if (this.#pattern === '*') return true;
    if (this.refusal !== null) return false;
    const before = this.#comparisons;
    this.#allowed += COMPARISONS_A_BYTE * (text.length + 1);
    const isMatch = this.#match(text);
    this.#meter.work += Math.floor((this.#comparisons - before + text.length / 8) / COMPARISONS_A_UNIT);
    return isMatch;
  };

  /** Every part of a pattern except the star matches exactly one character, so backtracking to the last star is enough. */
  #match(text: string): boolean {
    const pattern = this.#pattern;
    let part = 0;
    let at = 0;
    let afterStar = NO_MATCH;
    let starAt = 0;
    while (at < text.length) {
      if (++this.#comparisons > this.#allowed) return false;
      if (pattern.charCodeAt(part) === STAR) {
        afterStar = ++part;
        starAt = at;
        continue;
      }
      part = this.#afterMatch(part, text.charCodeAt(at++));
      if (part !== NO_MATCH) continue;
      if (afterStar === NO_MATCH) return false;
      part = afterStar;
      at = ++starAt;
    }
    for (; pattern.charCodeAt(part) === STAR; part++) this.#comparisons++;
    return part === pattern.length;
  }

  /** Returns the position after the part of the pattern at `at` if that part matches `code`, otherwise `NO_MATCH`. */
  #afterMatch(at: number, code: number): number {
    const pattern = this.#pattern;
    const first = pattern.charCodeAt(at);
    if (first === ANY) return at + 1;
    if (first === OPEN) return this.#afterClass(at + 1, code);
    const literal = first === BACKSLASH && at + 1 < pattern.length ? at + 1 : at;
    return pattern.charCodeAt(literal) === code ? literal + 1 : NO_MATCH;
  }

  /** Like `afterMatch`, for a character class. `start` is the position after the opening bracket. The closing bracket may be missing. */
  #afterClass(start: number, code: number): number {
    const pattern = this.#pattern;
    const isNegated = pattern.charCodeAt(start) === CARET;
    let isInside = false;
    let at = isNegated ? start + 1 : start;
    for (; at < pattern.length && pattern.charCodeAt(at) !== CLOSE; at++) {
      const first = pattern.charCodeAt(at);
      if (first === BACKSLASH && at + 1 < pattern.length) {
        if (pattern.charCodeAt(++at) === code) isInside = true;
      } else if (at + 2 < pattern.length && pattern.charCodeAt(at + 1) === DASH) {
        at += 2;
        const last = pattern.charCodeAt(at);
        if (code >= Math.min(first, last) && code <= Math.max(first, last)) isInside = true;
      } else if (first === code) isInside = true;
    }
    this.#comparisons += (at - start) >>> 2;
    return isInside === isNegated ? NO_MATCH : Math.min(at + 1, pattern.length);
  }
}
