/**
 * Parses the limits of ranges, such as `(1.5`, `+inf`, `[a` and `-`, and finds the ranks between them.
 *
 * @module
 */
import { shrinkable } from '../../../thresholds.ts';
import { parseLooseDouble } from '../../numbers/double.ts';
import { error } from '../../replies/reply.ts';
import type { SortedSetValue } from '../../values/sorted-set-value.ts';

export const NOT_A_SCORE_RANGE = error('ERR min or max is not a float');
export const NOT_A_LEX_RANGE = error('ERR min or max not valid string range item');

/** Ranks from `start` (included) to `end` (not included). */
export interface Ranks {
  readonly start: number;
  readonly end: number;
}

export interface Walk {
  /** Whether to walk from the last member to the first. */
  readonly backwards: boolean;
  /** Number of members to skip at the start. */
  readonly offset: number;
}

export const WHOLE_WALK: Walk = { backwards: false, offset: 0 };

export type RankFinder = (set: SortedSetValue, walk: Walk) => Ranks;

const walked = ({ start, end }: Ranks, { backwards, offset }: Walk): Ranks =>
  backwards ? { start, end: end - offset } : { start: start + offset, end };

interface ScoreBound {
  readonly score: number;
  readonly isExcluded: boolean;
}

function parseScoreBound(text: string): ScoreBound | null {
  const isExcluded = text.startsWith('(');
  const score = parseLooseDouble(isExcluded ? text.slice(1) : text);
  return score === null ? null : { score, isExcluded };
}

/** Returns null if a limit is not a number. */
export function scoreRange(minText: string, maxText: string): RankFinder | null {
  const min = parseScoreBound(minText);
  const max = parseScoreBound(maxText);
  if (min === null || max === null) return null;
  return (set, walk) => {
    const start = set.rankOf(min.score, min.isExcluded ? null : '');
    return walked({ start, end: set.rankOf(max.score, max.isExcluded ? '' : null) }, walk);
  };
}

/** A limit of a range of members. If `text` is null, the limit is before (`side` -1) or after (`side` 1) all members. */
interface LexBound {
  readonly text: string | null;
  readonly side: -1 | 0 | 1;
  readonly isExcluded: boolean;
}

function parseLexBound(text: string): LexBound | null {
  if (text === '-') return { text: null, side: -1, isExcluded: true };
  if (text === '+') return { text: null, side: 1, isExcluded: true };
  const isExcluded = text.startsWith('(');
  return isExcluded || text.startsWith('[') ? { text: text.slice(1), side: 0, isExcluded } : null;
}

/** Returns a negative number if the limit comes before the member. */
function compare(bound: LexBound, member: string): number {
  if (bound.text === null) return bound.side;
  return bound.text < member ? -1 : bound.text > member ? 1 : 0;
}

/** Returns null if a text is not a valid limit. */
export function lexRange(minText: string, maxText: string): RankFinder | null {
  const min = parseLexBound(minText);
  const max = parseLexBound(maxText);
  if (min === null || max === null) return null;
  const isAboveMin = (member: string) => compare(min, member) < (min.isExcluded ? 0 : 1);
  const isBelowMax = (member: string) => compare(max, member) > (max.isExcluded ? 0 : -1);
  return (set, walk) => {
    const [first, last] = [memberAt(set, 0), memberAt(set, set.size - 1)];
    if (isEmpty(min, max) || !isAboveMin(last.member) || !isBelowMax(first.member)) return NO_RANKS;
    if (first.score === last.score) {
      const start = lexRank(set, first.score, min, 0);
      return walked({ start, end: lexRank(set, first.score, max, 1) }, walk);
    }
    if (!walk.backwards) return through(set, walk, isAboveMin, max.text === null ? null : isBelowMax);
    const ranks = through(set, walk, isBelowMax, min.text === null ? null : isAboveMin);
    return ranks === NO_RANKS ? ranks : { start: set.size - ranks.end, end: set.size - ranks.start };
  };
}

const NO_RANKS: Ranks = { start: 0, end: 0 };

function isEmpty(min: LexBound, max: LexBound): boolean {
  if (min.text === null || max.text === null) return min.side === 1 || max.side === -1;
  return min.text > max.text || (min.text === max.text && (min.isExcluded || max.isExcluded));
}

function memberAt(set: SortedSetValue, rank: number): { readonly member: string; readonly score: number } {
  let found = { member: '', score: 0 };
  set.visit(rank, rank + 1, (member, score) => {
    found = { member, score };
  });
  return found;
}

/** Returns the number of members before the limit. Members equal to the limit count too if `end` and `isExcluded` require it. */
function lexRank(set: SortedSetValue, score: number, bound: LexBound, end: 0 | 1): number {
  if (bound.text === null) return bound.side === -1 ? 0 : set.size;
  const withEqual = bound.isExcluded === (end === 0);
  // No text sorts between a text and the same text followed by a zero byte.
  return set.rankOf(score, withEqual ? `${bound.text}\0` : bound.text);
}

type Test = (member: string) => boolean;

/** Number of members that a search reads at once. */
let SEARCHED_AT_ONCE = 32;

shrinkable(size => {
  SEARCHED_AT_ONCE = size(SEARCHED_AT_ONCE, 2);
});

/**
 * With different scores, the members are not sorted by their texts. Like Redis for a small sorted set, this finds the first member that has entered the
 * range, skips `offset` members, and continues while the members are within it. The ranks count from the start of the walk.
 *
 * @param isWithin null if the range has no end
 */
function through(
  set: SortedSetValue,
  { backwards, offset }: Walk,
  hasEntered: Test,
  isWithin: Test | null,
): Ranks {
  const { size } = set;
  const find = (from: number, test: Test): number => {
    for (let start = from; start < size; start += SEARCHED_AT_ONCE) {
      const end = Math.min(start + SEARCHED_AT_ONCE, size);
      const members: string[] = [];
      const [low, high] = backwards ? [size - end, size - start] : [start, end];
      set.visit(low, high, member => members.push(member), backwards);
      const at = members.findIndex(test);
      if (at >= 0) return start + at;
    }
    return size;
  };
  const first = find(0, hasEntered);
  if (first === size) return NO_RANKS;
  const start = first + offset;
  if (isWithin === null) return { start, end: size };
  if (!isWithin(memberAt(set, backwards ? size - 1 - first : first).member)) return NO_RANKS;
  return { start, end: find(Math.max(start, 0), member => !isWithin(member)) };
}
