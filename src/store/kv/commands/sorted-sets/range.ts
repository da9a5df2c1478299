/**
 * ZRANGE with all its options, and the older range commands.
 *
 * @module
 */

import { BYTES_A_UNIT } from '../../execution/charging.ts';
import type { Begin, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { finish } from '../../execution/steps.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS, STEP_ELEMENTS } from '../../pausing.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import { SortedSetValue } from '../../values/sorted-set-value.ts';
import { keepRanks } from './keep-ranks.ts';
import { storeResult } from './result.ts';
import {
  lexRange,
  NOT_A_LEX_RANGE,
  NOT_A_SCORE_RANGE,
  type RankFinder,
  type Ranks,
  scoreRange,
  type Walk,
} from './score-range.ts';

const LIMIT_OF_RANKS = error(
  'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
);
const SCORES_OF_TEXTS = error('ERR syntax error, WITHSCORES not supported in combination with BYLEX');

type Order = 'rank' | 'score' | 'lex';

/** Properties that depend on the command name. Options cannot change them. */
interface RangeForm {
  readonly order?: Order;
  readonly backwards?: boolean;
  readonly isStored?: boolean;
}

interface Range extends Walk {
  readonly ranks: RankFinder;
  readonly withScores: boolean;
  /** Maximum number of members; negative: no limit. */
  readonly limit: number;
}

/** @param args arguments from the first limit of the range on */
function parseRange(args: readonly string[], form: RangeForm): Range | ErrorReply {
  let { order, backwards } = form;
  let withScores = false;
  let offset = 0;
  let limit = -1;
  for (let at = 2; at < args.length; at++) {
    const word = (args[at] ?? '').toUpperCase();
    if (word === 'WITHSCORES' && form.isStored !== true) withScores = true;
    else if (word === 'LIMIT' && at + 2 < args.length) {
      const [first, count] = [parsePosition(args[++at] ?? ''), parsePosition(args[++at] ?? '')];
      if (first === null || count === null) return NOT_AN_INTEGER;
      [offset, limit] = [first, count];
    } else if (word === 'REV' && backwards === undefined) backwards = true;
    else if (word === 'BYLEX' && order === undefined) order = 'lex';
    else if (word === 'BYSCORE' && order === undefined) order = 'score';
    else return SYNTAX_ERROR;
  }
  if (limit !== -1 && (order ?? 'rank') === 'rank') return LIMIT_OF_RANKS;
  if (withScores && order === 'lex') return SCORES_OF_TEXTS;
  const ranks = parseEnds(args, order ?? 'rank', backwards === true);
  if ('kind' in ranks) return ranks;
  // `LIMIT 1 -1` is accepted with ranks, but has no effect.
  if ((order ?? 'rank') === 'rank') offset = 0;
  return { ranks, backwards: backwards === true, withScores, offset, limit };
}

function parseEnds(
  [first = '', second = '']: readonly string[],
  order: Order,
  backwards: boolean,
): RankFinder | ErrorReply {
  const [min, max] = backwards ? [second, first] : [first, second];
  switch (order) {
    case 'score':
      return scoreRange(min, max) ?? NOT_A_SCORE_RANGE;
    case 'lex':
      return lexRange(min, max) ?? NOT_A_LEX_RANGE;
    case 'rank': {
      const [start, end] = [parsePosition(first), parsePosition(second)];
      return start === null || end === null
        ? NOT_AN_INTEGER
        : set => ranksBetween(set.size, start, end, backwards);
    }
  }
}

/** Both limits are included. Negative limits count from the end. */
export function ranksBetween(size: number, start: number, end: number, backwards = false): Ranks {
  const from = start < 0 ? Math.max(0, size + start) : start;
  const to = end < 0 ? size + end : Math.min(end, size - 1);
  if (from > to) return { start: 0, end: 0 };
  return backwards ? { start: size - 1 - to, end: size - from } : { start: from, end: to + 1 };
}

function ranksOf(set: SortedSetValue, range: Range): Ranks {
  const { limit, backwards, offset } = range;
  if (offset < 0) return { start: 0, end: 0 };
  const { start, end } = range.ranks(set, range);
  if (limit < 0) return { start, end };
  return backwards
    ? { start: Math.max(start, end - limit), end }
    : { start, end: Math.min(end, start + limit) };
}

function rangeWith(form: RangeForm): Begin {
  return (context, args) => {
    const range = parseRange(args.slice(1), form);
    if ('kind' in range) return range;
    const set = context.collection(args[0] ?? '', 'zset');
    if (set === undefined) return EMPTY_ARRAY;
    if (set === WRONG) return WRONG_TYPE;
    const { start, end } = ranksOf(set, range);
    if (end - start > LONG_ELEMENTS) return longRange(set.copy(), start, end, range);
    return range.withScores
      ? scoredMembers(set, start, end, range.backwards)
      : membersBetween(set, start, end, range.backwards);
  };
}

function* longRange(
  set: SortedSetValue,
  start: number,
  end: number,
  { withScores, backwards }: Range,
): PausingReply {
  const items: Reply[] = [];
  for (let done = 0; done < end - start; done += STEP_ELEMENTS) {
    const [from, to] = backwards
      ? [Math.max(start, end - done - STEP_ELEMENTS), end - done]
      : [start + done, Math.min(end, start + done + STEP_ELEMENTS)];
    const add = (member: string, value: number): void => {
      items.push(member);
      if (withScores) items.push({ kind: 'double', value });
    };
    set.visit(from, to, add, backwards);
    yield;
  }
  return withScores ? { kind: 'pairs', items } : items;
}

function membersBetween(set: SortedSetValue, start: number, end: number, backwards: boolean): Reply {
  const items: string[] = [];
  set.visit(start, end, member => items.push(member), backwards);
  return items;
}

function scoredMembers(set: SortedSetValue, start: number, end: number, backwards: boolean): Reply {
  const items: Reply[] = [];
  set.visit(start, end, (member, value) => items.push(member, { kind: 'double', value }), backwards);
  return { kind: 'pairs', items };
}

function zrangestore(context: Context, args: readonly string[]): Reply | PausingReply {
  const [to = '', from = '', ...rest] = args;
  const range = parseRange(rest, { isStored: true });
  if ('kind' in range) return range;
  const source = context.collection(from, 'zset');
  if (source === WRONG) return WRONG_TYPE;
  if (source === undefined) return storeResult(context.store, to, new SortedSetValue());
  const steps = storePart(context, to, source, ranksOf(source, range));
  return source.size > LONG_ELEMENTS ? steps : finish(steps);
}

function* storePart(
  { store, meter }: Context,
  to: string,
  source: SortedSetValue,
  ranks: Ranks,
): PausingReply {
  const part = yield* keepRanks(source, [ranks]);
  // A large part is a copy from which the other members were removed.
  const touched = 2 * part.size < source.size ? part : source;
  meter.work += touched.size + Math.floor(touched.byteSize / BYTES_A_UNIT);
  return storeResult(store, to, part);
}

export const RANGES = {
  zrange: rangeWith({}),
  zrevrange: rangeWith({ order: 'rank', backwards: true }),
  zrangebyscore: rangeWith({ order: 'score', backwards: false }),
  zrevrangebyscore: rangeWith({ order: 'score', backwards: true }),
  zrangebylex: rangeWith({ order: 'lex', backwards: false }),
  zrevrangebylex: rangeWith({ order: 'lex', backwards: true }),
  zrangestore,
} satisfies Readonly<Record<string, Begin>>;
