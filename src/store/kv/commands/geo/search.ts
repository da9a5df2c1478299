/**
 * GEOSEARCH, GEOSEARCHSTORE and the four GEORADIUS commands: find the members near a position.
 *
 * @module
 */

import { assert } from '../../assert.ts';
import { BYTES_A_UNIT } from '../../execution/charging.ts';
import type { Begin, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { firstStep } from '../../execution/steps.ts';
import { REDIS_8_LEVEL, WHOLE_GEOHASH_LEVEL } from '../../level.ts';
import { formatNumber } from '../../numbers/double.ts';
import { CHANGED_IN_A_STEP, type Pausing, STEP_ELEMENTS } from '../../pausing.ts';
import { WRONG_TYPE } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import { orderNumbers } from '../../sorting.ts';
import { SortedSetValue } from '../../values/sorted-set-value.ts';
import { storeResult } from '../sorted-sets/result.ts';
import { cellsAround, distanceInside } from './geo-area.ts';
import { type Position, pointAt, positionOfScore, scoresIn } from './geo-cells.ts';
import { parseSearchOptions, type SearchForm, type SearchOptions } from './search-options.ts';
import { type MeasuredShape, parseCircle, parsePlace } from './units.ts';

const DISTANCE_PLACES = 4;
const DEGREE_PLACES = 17;

/** A distance is a bulk string, also in RESP3. */
export function distanceReply(distance: number): string {
  return distance.toFixed(DISTANCE_PLACES);
}

export function positionReply({ longitude, latitude }: Position, level: number): Reply {
  const format = level < REDIS_8_LEVEL ? shortest : formatNumber;
  return [longitude, latitude].map(degrees => ({ kind: 'decimal', text: format(degrees) }));
}

/** Formats with at most 17 decimal places, without trailing zeros. */
function shortest(degrees: number): string {
  return degrees.toFixed(DEGREE_PLACES).replace(/\.?0+$/, '');
}

const NO_POSITION = error('ERR could not decode requested zset member');

/** The members found, one per row. With an object for each of a million members, garbage collection would take longer than the search. */
interface Found {
  readonly members: string[];
  readonly scores: number[];
  /** Distances in metres. */
  readonly distances: number[];
}

/** @param limit number of members after which the search stops, whichever members they are */
function* findAround(
  set: SortedSetValue,
  centre: Position,
  { shape }: MeasuredShape,
  limit: number,
  { meter, math }: Pick<Context, 'meter' | 'math'>,
): Pausing<Found> {
  const found: Found = { members: [], scores: [], distances: [] };
  const { members, scores, distances } = found;
  const near = cellsAround(math, shape, centre).map(cell => {
    const { start, end } = scoresIn(cell);
    return { start: set.rankOf(start, ''), end: set.rankOf(end, '') };
  });
  const count = near.reduce((sum, { start, end }) => sum + end - start, 0);
  // Other commands may change the set in the pauses.
  const source = count >= STEP_ELEMENTS ? set.copy() : set;
  const origin = pointAt(math, centre);
  const look = (member: string, score: number): void => {
    if (members.length >= limit) return;
    const distance = distanceInside(math, shape, origin, pointAt(math, positionOfScore(score)));
    if (distance === null) return;
    members.push(member);
    scores.push(score);
    distances.push(distance);
  };
  let seen = 0;
  for (const { start, end } of near) {
    for (let from = start; from < end && members.length < limit; from += STEP_ELEMENTS) {
      const to = Math.min(end, from + STEP_ELEMENTS);
      source.visit(from, to, look);
      meter.work += to - from;
      seen += to - from;
      if (seen < STEP_ELEMENTS) continue;
      seen = 0;
      yield;
    }
  }
  return found;
}

/** Centre and area of a search, if arguments before the options give them. */
interface Start {
  readonly centre: Position | null;
  readonly area: MeasuredShape | null;
}

function answer(
  context: Context,
  set: SortedSetValue | undefined,
  { centre, area }: Start,
  options: SearchOptions,
): Reply | PausingReply {
  const { storeAt } = options;
  if (set === undefined || centre === null || area === null) {
    return storeAt === null ? EMPTY_ARRAY : storeResult(context.store, storeAt, new SortedSetValue());
  }
  return firstStep(answerAround(context, set, centre, area, options));
}

function* answerAround(
  { store, meter, math, level }: Context,
  set: SortedSetValue,
  centre: Position,
  area: MeasuredShape,
  options: SearchOptions,
): PausingReply {
  const { count, isAny, storeAt } = options;
  const found = yield* findAround(set, centre, area, isAny ? count : Number.POSITIVE_INFINITY, {
    meter,
    math,
  });
  const { members, scores, distances } = found;
  const order = yield* inOrder(distances, options.order ?? (Number.isFinite(count) && !isAny ? 'ASC' : null));
  const result = new SortedSetValue();
  const replies: Reply[] = [];
  for (let at = 0; at < Math.min(count, members.length); at++) {
    if (at > 0 && at % CHANGED_IN_A_STEP === 0) yield;
    const row = order?.[at] ?? at;
    const [member, score, distance] = [members[row], scores[row], distances[row]];
    assert(member !== undefined && score !== undefined && distance !== undefined, 'a sorted row was found');
    const geohash = level >= WHOLE_GEOHASH_LEVEL ? Math.trunc(score) : score;
    if (storeAt === null) replies.push(describe(member, geohash, distance / area.unit, options, level));
    else result.set(member, options.storesDistance ? distance / area.unit : score);
  }
  meter.work += result.size + Math.floor(result.byteSize / BYTES_A_UNIT);
  return storeAt === null ? replies : storeResult(store, storeAt, result);
}

/** Returns the rows sorted by distance, or null if they keep their order. */
function* inOrder(
  distances: readonly number[],
  order: SearchOptions['order'],
): Pausing<ArrayLike<number> | null> {
  if (order === null) return null;
  // Subtract from 0, because negating 0 would give -0.
  const numbers = new Float64Array(distances).map(distance => (order === 'ASC' ? distance : 0 - distance));
  if (numbers.length > STEP_ELEMENTS) return yield* orderNumbers(numbers);
  return distances.map((_, row) => row).sort((a, b) => (numbers[a] ?? 0) - (numbers[b] ?? 0));
}

/** @param distance distance in the unit that the command names */
function describe(
  member: string,
  score: number,
  distance: number,
  options: SearchOptions,
  level: number,
): Reply {
  const { withDistance, withHash, withPosition } = options;
  if (!withDistance && !withHash && !withPosition) return member;
  const reply: Reply[] = [member];
  if (withDistance) reply.push(distanceReply(distance));
  if (withHash) reply.push(score);
  if (withPosition) reply.push(positionReply(positionOfScore(score), level));
  return reply;
}

function positionOf(set: SortedSetValue, member: string): Position | ErrorReply {
  const score = set.scoreOf(member);
  return score === undefined ? NO_POSITION : positionOfScore(score);
}

/** Arguments: `key longitude latitude radius unit …`. */
export function radiusAroundPlace(form: SearchForm): Begin {
  return (context, args) => {
    const [key = '', longitude = '', latitude = '', radius = '', unit = '', ...rest] = args;
    const set = context.collection(key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    const centre = parsePlace(longitude, latitude);
    if ('kind' in centre) return centre;
    const area = parseCircle(radius, unit);
    if ('kind' in area) return area;
    const options = parseSearchOptions(rest, form, () => null);
    return 'kind' in options ? options : answer(context, set, { centre, area }, options);
  };
}

/** Arguments: `key member radius unit …`. */
export function radiusAroundMember(form: SearchForm): Begin {
  return (context, args) => {
    const [key = '', member = '', radius = '', unit = '', ...rest] = args;
    const set = context.collection(key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    let start: Start = { centre: null, area: null };
    if (set !== undefined) {
      const centre = positionOf(set, member);
      if ('kind' in centre) return centre;
      const area = parseCircle(radius, unit);
      if ('kind' in area) return area;
      start = { centre, area };
    }
    const options = parseSearchOptions(rest, form, () => null);
    return 'kind' in options ? options : answer(context, set, start, options);
  };
}

/** Arguments: `[destination] source …`, followed only by options. */
export function search(form: SearchForm): Begin {
  return (context, args) => {
    const isStored = form.name === 'geosearchstore';
    const [key = '', ...rest] = isStored ? args.slice(1) : args;
    const set = context.collection(key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    const options = parseSearchOptions(rest, form, member =>
      set === undefined ? null : positionOf(set, member),
    );
    if ('kind' in options) return options;
    return answer(context, set, options, isStored ? { ...options, storeAt: args[0] ?? '' } : options);
  };
}
