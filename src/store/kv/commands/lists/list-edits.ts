/**
 * Commands that search a list or change it at any position.
 *
 * @module
 */

import { BYTES_A_UNIT } from '../../execution/charging.ts';
import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, byElements, searching } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { restReach, wholeReach } from '../../execution/reach.ts';
import { finish, firstStep, inSteps } from '../../execution/steps.ts';
import type { WorkMeter } from '../../execution/work-meter.ts';
import { MIN_INT64, parseInteger, parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS, type Pausing, SEEN_IN_A_STEP } from '../../pausing.ts';
import { NO_SUCH_KEY, NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, type ErrorReply, error, NIL, OK, type Reply } from '../../replies/reply.ts';
import type { Store } from '../../store/store.ts';
import type { ListValue } from '../../values/list-value.ts';
import { changeHeld, changeInSteps, type Held, held } from '../collection-access.ts';

const INDEX_OUT_OF_RANGE = error('ERR index out of range');
/** The smallest 64-bit integer is no valid rank, because it has no positive counterpart. */
const RANK_TOO_LOW = error(
  'ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807',
);
const RANK_IS_ZERO = error(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... " +
    'or use negative to start from the end of the list',
);

/** Number of items that a search compares in the time of one step. */
const COMPARED_A_STEP = 8;

interface Wanted {
  readonly item: string;
  readonly fromTail: boolean;
  /** Number of positions after which the search ends. */
  readonly max: number;
  /** Number of items after which the search ends. */
  readonly reach?: number;
}

/** Returns the positions of an item, in the order of the search. */
function* placesOf(list: ListValue, wanted: Wanted, meter: WorkMeter): Pausing<number[]> {
  const end = Math.min(list.size, wanted.reach ?? Number.POSITIVE_INFINITY);
  const found: number[] = [];
  for (let seen = 0; seen < end && found.length < wanted.max; seen += SEEN_IN_A_STEP) {
    if (seen > 0) yield;
    meter.work += searchPart(list, wanted, seen, Math.min(end, seen + SEEN_IN_A_STEP), found);
  }
  return found;
}

/** Adds the positions in one part of the search to `found`. Returns the steps that it took. */
function searchPart(
  list: ListValue,
  { item, fromTail, max }: Wanted,
  start: number,
  end: number,
  found: number[],
): number {
  const last = list.size - 1;
  // Only items of the same length are compared byte by byte.
  let sameLengths = 0;
  let seen = start;
  for (; seen < end && found.length < max; seen++) {
    const place = fromTail ? last - seen : seen;
    const other = list.at(place);
    if (other?.length !== item.length) continue;
    sameLengths++;
    if (other === item) found.push(place);
  }
  return Math.floor((seen - start) / COMPARED_A_STEP + (sameLengths * item.length) / (4 * BYTES_A_UNIT));
}

/** Whether a change that moves this many items runs in steps. */
const isLongMove = (items: number): boolean => items > LONG_ELEMENTS;

function lrem(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', countText = '', item = ''] = args;
  const count = parsePosition(countText);
  if (count === null) return NOT_AN_INTEGER;
  const list = held(context, key, 'list');
  if (list === undefined) return 0;
  if (list === WRONG) return WRONG_TYPE;
  return firstStep(removeItems(context, list, item, count));
}

function* removeItems(
  { store, meter }: Context,
  list: Held<'list'>,
  item: string,
  count: number,
): PausingReply {
  const max = count === 0 ? Number.POSITIVE_INFINITY : Math.abs(count);
  const places = yield* placesOf(list.value, { item, fromTail: count < 0, max }, meter);
  const [one, other] = [places[0], places.at(-1)];
  if (one === undefined || other === undefined) return 0;
  if (count < 0) places.reverse();
  const moved = Math.min(Math.max(one, other), list.value.size - Math.min(one, other));
  yield* changeInSteps(store, list, isLongMove(moved), value => value.removeAt(places, meter));
  return places.length;
}

function ltrim(context: Context, args: readonly string[]): Reply | PausingReply {
  const start = parsePosition(args[1] ?? '');
  const end = parsePosition(args[2] ?? '');
  if (start === null || end === null) return NOT_AN_INTEGER;
  const list = held(context, args[0] ?? '', 'list');
  if (list === undefined) return OK;
  if (list === WRONG) return WRONG_TYPE;
  const { size } = list.value;
  const from = Math.max(0, start < 0 ? size + start : start);
  const to = Math.min(size - 1, end < 0 ? size + end : end);
  if (from > to) {
    context.store.notify(list.entry.key, 'ltrim');
    context.store.vacate(list.entry);
    return OK;
  }
  return firstStep(trim(context.store, list, from, size - 1 - to));
}

/** Removes `heads` items from the head and `tails` items from the tail. */
function* trim(store: Store, list: Held<'list'>, heads: number, tails: number): PausingReply {
  yield* changeInSteps(store, list, isLongMove(heads + tails), function* (value) {
    yield* value.take('head', heads);
    yield* value.take('tail', tails);
  });
  return OK;
}

function lset(context: Context, args: readonly string[]): Reply {
  const [key = '', positionText = '', item = ''] = args;
  const list = held(context, key, 'list');
  if (list === undefined) return NO_SUCH_KEY;
  if (list === WRONG) return WRONG_TYPE;
  const position = parsePosition(positionText);
  if (position === null) return NOT_AN_INTEGER;
  const place = position < 0 ? list.value.size + position : position;
  if (place < 0 || place >= list.value.size) return INDEX_OUT_OF_RANGE;
  changeHeld(context, list, value => value.replaceAt(place, item));
  return OK;
}

function linsert(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', sideText = '', pivot = '', item = ''] = args;
  const side = sideText.toUpperCase();
  if (side !== 'BEFORE' && side !== 'AFTER') return SYNTAX_ERROR;
  const list = held(context, key, 'list');
  if (list === undefined) return 0;
  if (list === WRONG) return WRONG_TYPE;
  return firstStep(insertItem(context, list, pivot, side === 'AFTER' ? 1 : 0, item));
}

/** @param distance 0 to insert before the pivot, 1 to insert after it */
function* insertItem(
  { store, meter }: Context,
  list: Held<'list'>,
  pivot: string,
  distance: number,
  item: string,
): PausingReply {
  const [place] = yield* placesOf(list.value, { item: pivot, fromTail: false, max: 1 }, meter);
  if (place === undefined) return -1;
  const { size } = list.value;
  const moved = Math.min(place, size - place);
  yield* changeInSteps(store, list, isLongMove(moved), value =>
    value.insertAt(place + distance, item, meter, distance === 0 ? 'tail' : 'head'),
  );
  return size + 1;
}

interface Search {
  rank: number;
  /** Null if COUNT was not given: the reply is then only the first position. */
  count: number | null;
  reach: number;
}

function parseSearch(options: readonly string[]): Search | ErrorReply {
  const search: Search = { rank: 1, count: null, reach: Number.POSITIVE_INFINITY };
  for (let at = 0; at < options.length; at += 2) {
    const option = (options[at] ?? '').toUpperCase();
    const text = options[at + 1];
    if (text === undefined || !['RANK', 'COUNT', 'MAXLEN'].includes(option)) return SYNTAX_ERROR;
    const value = parsePosition(text);
    if (option === 'RANK') {
      if (value === null) return NOT_AN_INTEGER;
      if (parseInteger(text) === MIN_INT64) return RANK_TOO_LOW;
      if (value === 0) return RANK_IS_ZERO;
      search.rank = value;
    } else if (value === null || value < 0) return error(`ERR ${option} can't be negative`);
    else if (option === 'COUNT') search.count = value;
    else search.reach = value === 0 ? Number.POSITIVE_INFINITY : value;
  }
  return search;
}

function lpos(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', item = '', ...options] = args;
  const search = parseSearch(options);
  if ('kind' in search) return search;
  const list = context.list(key);
  if (list === WRONG) return WRONG_TYPE;
  if (list === undefined) return search.count === null ? NIL : EMPTY_ARRAY;
  const isLong = Math.min(list.size, search.reach) > LONG_ELEMENTS;
  const steps = findItem(isLong ? list.copy() : list, item, search, context.meter);
  return isLong ? steps : finish(steps);
}

function* findItem(
  list: ListValue,
  item: string,
  { rank, count, reach }: Search,
  meter: WorkMeter,
): PausingReply {
  const passed = Math.abs(rank) - 1;
  const max = count === 0 ? Number.POSITIVE_INFINITY : passed + (count ?? 1);
  const places = yield* placesOf(list, { item, fromTail: rank < 0, max, reach }, meter);
  const found = places.slice(passed);
  return count === null ? (found[0] ?? NIL) : found;
}

const writes = { access: 'write', family: 'list', keys: ONE_KEY } as const;

export const LIST_EDIT_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'lrem',
    traits: ['removes-named-elements', 'seeks-element'],
    opcode: 340,
    arity: 4,
    cost: searching(wholeReach),
    keyFlags: 'RW delete',
    growth: 'never',
    summary: 'Removes items that equal a value',
    ...inSteps(lrem),
  },
  {
    ...writes,
    name: 'ltrim',
    opcode: 341,
    arity: 4,
    cost: byElements(restReach),
    keyFlags: 'RW delete',
    growth: 'never',
    summary: 'Removes all items outside two positions',
    ...inSteps(ltrim),
  },
  {
    ...writes,
    name: 'lset',
    traits: ['replaces-element'],
    opcode: 342,
    arity: 4,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW update',
    summary: 'Replaces the item at a position',
    execute: lset,
  },
  {
    ...writes,
    name: 'linsert',
    opcode: 343,
    arity: 5,
    cost: searching(wholeReach),
    keyFlags: 'RW insert',
    traits: ['adds-elements', 'seeks-element'],
    summary: 'Inserts an item before or after another',
    ...inSteps(linsert),
  },
  {
    name: 'lpos',
    opcode: 344,
    arity: -3,
    cost: searching(wholeReach),
    access: 'read',
    family: 'list',
    keys: ONE_KEY,
    traits: ['finds-element'],
    summary: 'Returns the positions of items that equal a value',
    ...inSteps(lpos),
  },
];
