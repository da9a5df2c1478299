/**
 * Commands that return scores, ranks and counts, or that remove, draw and scan members.
 *
 * @module
 */

import type { Begin, Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { firstStep } from '../../execution/steps.ts';
import { REDIS_8_LEVEL } from '../../level.ts';
import { formatDouble, formatNumber, formatScore } from '../../numbers/double.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS, STEP_ELEMENTS } from '../../pausing.ts';
import { INVALID_CURSOR, NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, type ErrorReply, error, NIL, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import type { Store } from '../../store/store.ts';
import type { SortedSetValue } from '../../values/sorted-set-value.ts';
import { changeHeld, held, replaceHeld } from '../collection-access.ts';
import { drawItems, parseDrawCount } from '../drawing.ts';
import { answerWords } from '../many-words.ts';
import { parseCursor, parseScanOptions, type ScanOptions } from '../scan.ts';
import { keepRanks, type Ranks } from './keep-ranks.ts';
import { ranksBetween } from './range.ts';
import { type RankFinder, WHOLE_WALK } from './score-range.ts';

/** Builds a read command from its reply for a missing key and a function for an existing sorted set. */
export function reading(
  missing: Reply,
  read: (set: SortedSetValue, args: readonly string[]) => Reply,
): Command['execute'] {
  return (context, [key = '', ...args]) => {
    const set = context.collection(key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    return set === undefined ? missing : read(set, args);
  };
}

function scoreReply(score: number | undefined): Reply {
  return score === undefined ? NIL : { kind: 'double', value: score };
}

export const zscore = reading(NIL, (set, [member = '']) => scoreReply(set.scoreOf(member)));

export function zmscore(context: Context, [key = '', ...members]: readonly string[]): Reply | PausingReply {
  const set = context.collection(key, 'zset');
  if (set === WRONG) return WRONG_TYPE;
  const scoreIn = (source: SortedSetValue | undefined) => (member: string) =>
    scoreReply(source?.scoreOf(member));
  return answerWords(members, scoreIn(set), () => scoreIn(set?.copy()));
}

/** Returns the rank of a member. With WITHSCORE, the score follows the rank. */
export function rankFrom(end: 'min' | 'max'): Command['execute'] {
  return (context, [key = '', member = '', option, ...rest]) => {
    if (rest.length > 0 || (option !== undefined && option.toUpperCase() !== 'WITHSCORE'))
      return SYNTAX_ERROR;
    const set = context.collection(key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    const score = set?.scoreOf(member);
    if (set === undefined || score === undefined) return option === undefined ? NIL : NULL_ARRAY;
    const before = set.rankOf(score, member);
    const rank = end === 'min' ? before : set.size - 1 - before;
    return option === undefined ? rank : [rank, scoreReply(score)];
  };
}

export function zrem(context: Context, [key = '', ...members]: readonly string[]): Reply {
  const set = held(context, key, 'zset');
  if (set === WRONG) return WRONG_TYPE;
  const present = members.filter(member => set?.value.scoreOf(member) !== undefined);
  if (set === undefined || present.length === 0) return 0;
  return changeHeld(context, set, value => present.filter(member => value.delete(member)).length);
}

/** Parses the two limits of a range. */
type EndParser = (min: string, max: string) => RankFinder | ErrorReply;

export const rankRange: EndParser = (min, max) => {
  const [start, end] = [parsePosition(min), parsePosition(max)];
  return start === null || end === null ? NOT_AN_INTEGER : set => ranksBetween(set.size, start, end);
};

export function countBetween(parse: EndParser): Command['execute'] {
  return (context, [key = '', min = '', max = '']) => {
    const ranks = parse(min, max);
    if ('kind' in ranks) return ranks;
    const set = context.collection(key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    if (set === undefined) return 0;
    const { start, end } = ranks(set, WHOLE_WALK);
    return Math.max(0, end - start);
  };
}

export function removeBetween(parse: EndParser): Begin {
  return (context, [key = '', min = '', max = '']) => {
    const ranks = parse(min, max);
    if ('kind' in ranks) return ranks;
    const set = held(context, key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    if (set === undefined) return 0;
    const { start, end } = ranks(set.value, WHOLE_WALK);
    if (start >= end) return 0;
    if (end - start > LONG_ELEMENTS) return removeInSteps(context.store, key, set.value, { start, end });
    const members: string[] = [];
    set.value.visit(start, end, member => members.push(member));
    return changeHeld(context, set, value => members.filter(member => value.delete(member)).length);
  };
}

function* removeInSteps(
  store: Store,
  key: string,
  value: SortedSetValue,
  { start, end }: Ranks,
): PausingReply {
  const rest = yield* keepRanks(value, [
    { start: 0, end: start },
    { start: end, end: value.size },
  ]);
  replaceHeld(store, key, rest);
  return end - start;
}

const MAX_WITH_SCORES = 2 ** 62;
const OUT_OF_RANGE = error('ERR value is out of range');

export function zrandmember(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', countText, option, ...rest] = args;
  const count = countText === undefined ? null : parseDrawCount(countText);
  if (typeof count === 'object' && count !== null) return count;
  const withScores = option !== undefined;
  if (rest.length > 0 || (withScores && option.toUpperCase() !== 'WITHSCORES')) return SYNTAX_ERROR;
  if (withScores && Math.abs(count ?? 0) >= MAX_WITH_SCORES) return OUT_OF_RANGE;
  const set = context.collection(key, 'zset');
  if (set === WRONG) return WRONG_TYPE;
  if (set === undefined) return count === null ? NIL : EMPTY_ARRAY;
  if (count === null) return set.at([context.random(set.size)])[0]?.[0] ?? NIL;
  return firstStep(drawScored(context, set, count, withScores));
}

function* drawScored(
  context: Context,
  set: SortedSetValue,
  count: number,
  withScores: boolean,
): PausingReply {
  const items = yield* drawItems(context, set, count, (replies, [member, value]) => {
    replies.push(member);
    if (withScores) replies.push({ kind: 'double', value });
  });
  return withScores ? { kind: 'pairs', items } : items;
}

/** A small set is returned in a single reply, as in Redis. */
export function zscan(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', cursorText = '', ...words] = args;
  const cursor = parseCursor(cursorText);
  if (cursor === null) return INVALID_CURSOR;
  const set = context.collection(key, 'zset');
  if (set === undefined) return ['0', EMPTY_ARRAY];
  if (set === WRONG) return WRONG_TYPE;
  const options = parseScanOptions([cursorText, ...words], 'elements', context.glob);
  if ('kind' in options) return options;
  const items: string[] = [];
  if (set.encoding === 'listpack') {
    const format = context.level < REDIS_8_LEVEL ? formatScore : formatNumber;
    set.visit(0, set.size, (member, score) => {
      if (options.glob.matches(member)) items.push(member, format(score));
    });
    return options.glob.refusal ?? ['0', items];
  }
  return firstStep(
    scanPages(options.count > STEP_ELEMENTS ? set.copy() : set, cursor, options, context.isAtomic),
  );
}

function* scanPages(
  set: SortedSetValue,
  cursor: number,
  { count, glob }: ScanOptions,
  isExact: boolean,
): PausingReply {
  const items: string[] = [];
  let next = cursor;
  for (let left = count; left > 0;) {
    const page = set.page(next, Math.min(left, STEP_ELEMENTS), isExact);
    for (const [member, score] of page.entries)
      if (glob.matches(member)) items.push(member, formatDouble(score));
    next = page.next;
    left -= page.entries.length;
    if (next === 0) break;
    if (left > 0) yield;
  }
  return glob.refusal ?? [String(next), items];
}
