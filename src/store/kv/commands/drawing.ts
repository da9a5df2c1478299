/**
 * Draws random elements. The result is the same on every replica, because it depends only on the position of the command in the log and on the order
 * of the elements.
 *
 * @module
 */

import { shrinkable } from '../../thresholds.ts';
import type { Context } from '../execution/command.ts';
import { parseInteger } from '../numbers/integer.ts';
import { type Pausing, SEEN_IN_A_STEP, STEP_ELEMENTS } from '../pausing.ts';
import { NOT_AN_INTEGER } from '../replies/error-replies.ts';
import { limitError } from '../replies/limit-errors.ts';
import { type ErrorReply, error, type Reply } from '../replies/reply.ts';

/** Returns a random integer from 0 to `bound - 1`. */
type Random = (bound: number) => number;

/** A collection to draw from. Its elements have a fixed order. */
export interface Elements<Item> {
  readonly size: number;
  /** Returns all elements in their order, several at a time. The collection must not change during the iteration. */
  blocks(): Iterable<readonly Item[]>;
  /** Returns the elements at `places`, which must be less than the size. */
  at(places: readonly number[]): readonly Item[];
  copy(): Elements<Item>;
}

/** Maximum number of elements that may be drawn with repetition. Such a reply can be longer than the collection, so it needs a limit. */
const MAX_REPEATED = 1_000_000;
export const MAX_INT64 = 2n ** 63n - 1n;
const TOO_MANY_REPEATED = limitError(`ERR value is out of range, must be at least -${MAX_REPEATED}`);
const OUT_OF_RANGE = error(`ERR value is out of range, value must between -${MAX_INT64} and ${MAX_INT64}`);

/**
 * Share of elements (one in `FEW`) up to which random positions are drawn until enough of them are distinct. For a larger share, going through all
 * elements is as fast.
 */
const FEW = 8;
/** Number of elements per step if all elements are removed. The steps are larger because other log entries wait for the command. */
let TAKEN_IN_A_STEP = 8 * SEEN_IN_A_STEP;

shrinkable(size => {
  TAKEN_IN_A_STEP = size(TAKEN_IN_A_STEP, 4);
});

export const isFew = (count: number, size: number): boolean => FEW * count <= size;

export function parseDrawCount(text: string): number | ErrorReply {
  const exact = parseInteger(text);
  if (exact === null) return NOT_AN_INTEGER;
  if (exact === -MAX_INT64 - 1n) return OUT_OF_RANGE;
  return exact < -MAX_REPEATED ? TOO_MANY_REPEATED : Number(exact);
}

/**
 * Draws `count` elements as SRANDMEMBER does. A positive `count` draws distinct elements: all elements come in their order, fewer in any order. A
 * negative `count` draws each element from the whole collection.
 */
export function* drawCounted<Item>(
  context: Context,
  elements: Elements<Item>,
  count: number,
): Pausing<readonly Item[]> {
  const random = context.ownRandom();
  // Other commands may change the collection in the pauses.
  const source = Math.abs(count) > STEP_ELEMENTS ? elements.copy() : elements;
  return count < 0
    ? yield* drawPlaces(random, source, -count, true)
    : yield* drawDifferent(random, source, count);
}

/** Like `drawCounted`, but returns reply items. `tell` adds the items of one element. */
export function* drawItems<Item>(
  context: Context,
  elements: Elements<Item>,
  count: number,
  addReply: (items: Reply[], item: Item) => void,
): Pausing<readonly Reply[]> {
  const items: Reply[] = [];
  for (const [at, item] of (yield* drawCounted(context, elements, count)).entries()) {
    if (at > 0 && at % SEEN_IN_A_STEP === 0) yield;
    addReply(items, item);
  }
  return items;
}

/** Draws distinct elements. The collection must not change before the last step. */
export function drawDifferent<Item>(
  random: Random,
  elements: Elements<Item>,
  count: number,
): Pausing<readonly Item[]> {
  return isFew(count, elements.size)
    ? drawPlaces(random, elements, count, false)
    : drawMany(random, elements, count);
}

function* drawPlaces<Item>(
  random: Random,
  elements: Elements<Item>,
  count: number,
  isRepeated: boolean,
): Pausing<readonly Item[]> {
  const drawn: Item[] = [];
  const taken = new Set<number>();
  for (;;) {
    const places: number[] = [];
    const wanted = Math.min(count - drawn.length, STEP_ELEMENTS);
    while (places.length < wanted) {
      const place = random(elements.size);
      if (!isRepeated && taken.size === taken.add(place).size) continue;
      places.push(place);
    }
    for (const item of elements.at(places)) drawn.push(item);
    if (drawn.length === count) return drawn;
    yield;
  }
}

/**
 * Draws distinct elements in one pass over the collection.
 *
 * @param leave receives the elements that are not drawn, in their order
 */
export function* drawMany<Item>(
  random: Random,
  elements: Elements<Item>,
  count: number,
  leave?: (item: Item) => void,
): Pausing<readonly Item[]> {
  const { size } = elements;
  const isAll = count >= size;
  // Allocate the final size: an array that grows to a million elements is copied again and again.
  const drawn = new Array<Item>(Math.min(count, size));
  let taken = 0;
  const stepSize = isAll && leave !== undefined ? TAKEN_IN_A_STEP : SEEN_IN_A_STEP;
  let left = size;
  let pauseAt = size - stepSize;
  for (const block of elements.blocks()) {
    for (const item of block) {
      if (isAll || random(left) < count - taken) drawn[taken++] = item;
      else leave?.(item);
      left--;
    }
    if (left <= pauseAt && left > 0) {
      pauseAt = left - stepSize;
      yield;
    }
  }
  if (!isAll) yield* shuffle(random, drawn);
  return drawn;
}

function* shuffle(random: Random, items: unknown[]): Pausing<void> {
  for (let left = items.length; left > 1; left--) {
    const other = random(left);
    const last = items[left - 1];
    items[left - 1] = items[other];
    items[other] = last;
    if (left % SEEN_IN_A_STEP === 0) yield;
  }
}
