/**
 * Sorting in steps. The functions sort positions: numbers from 0 on.
 *
 * @module
 */
import { shrinkable } from '../thresholds.ts';
import { type Pausing, SEEN_IN_A_STEP, STEP_ELEMENTS } from './pausing.ts';

let COMPARED_IN_A_STEP = 8 * STEP_ELEMENTS;
/** Number of neighbours up to which insertion sort is as fast as merging. */
const SORTED_BY_INSERTION = 8;
/** Number of positions moved in one step. */
let MOVED_IN_A_STEP = 64 * STEP_ELEMENTS;
/** Numbers are sorted byte by byte (radix sort). */
const BYTES = 8;
const BYTE_VALUES = 256;
const SIGN = 0x8000_0000;

shrinkable(size => {
  COMPARED_IN_A_STEP = size(COMPARED_IN_A_STEP, 4);
  MOVED_IN_A_STEP = size(MOVED_IN_A_STEP, 4);
});

/** Like `toSorted`, in steps. Equal items keep their order. */
export function* sortInSteps<Item>(
  items: readonly Item[],
  compare: (a: Item, b: Item) => number,
): Pausing<Item[]> {
  const order = yield* orderInSteps(items.length, (a, b) => compare(items[a] as Item, items[b] as Item));
  return yield* arrangeInSteps(items, order);
}

/** Returns the items in the given order. */
export function* arrangeInSteps<Item>(items: readonly Item[], order: Uint32Array): Pausing<Item[]> {
  const arranged: Item[] = [];
  for (const place of order) if (arranged.push(items[place] as Item) % SEEN_IN_A_STEP === 0) yield;
  return arranged;
}

/** Sorts the numbers from 0 to `count - 1`. Equal ones keep their order. */
export function* orderInSteps(
  count: number,
  compare: (a: number, b: number) => number,
): Pausing<Uint32Array> {
  let from = placesBelow(count);
  let to = new Uint32Array(count);
  let left = COMPARED_IN_A_STEP;
  for (let start = 0; start < count; start += SORTED_BY_INSERTION) {
    insertionSort(from, start, Math.min(start + SORTED_BY_INSERTION, count), compare);
    left -= 4 * SORTED_BY_INSERTION;
    if (left <= 0) {
      left = COMPARED_IN_A_STEP;
      yield;
    }
  }
  for (let width = SORTED_BY_INSERTION; width < count; width *= 2) {
    for (let start = 0; start < count; start += 2 * width) {
      const middle = Math.min(start + width, count);
      const end = Math.min(middle + width, count);
      let [first, second] = [start, middle];
      for (let at = start; at < end; at++) {
        const isFirst =
          second === end || (first < middle && compare(from[first] as number, from[second] as number) <= 0);
        to[at] = from[isFirst ? first++ : second++] as number;
        if (--left === 0) {
          left = COMPARED_IN_A_STEP;
          yield;
        }
      }
    }
    [from, to] = [to, from];
  }
  return from;
}

function placesBelow(count: number): Uint32Array<ArrayBuffer> {
  const places = new Uint32Array(count);
  for (let place = 0; place < count; place++) places[place] = place;
  return places;
}

/** Sorts from `start` (included) to `end` (not included). */
function insertionSort(
  places: Uint32Array,
  start: number,
  end: number,
  compare: (a: number, b: number) => number,
): void {
  for (let next = start + 1; next < end; next++) {
    const place = places[next] as number;
    let at = next;
    for (; at > start && compare(places[at - 1] as number, place) > 0; at--)
      places[at] = places[at - 1] as number;
    places[at] = place;
  }
}

/** Returns the positions of `numbers`, from the smallest number to the largest. Equal numbers keep their order. No number may be -0 or NaN. */
export function* orderNumbers(numbers: Float64Array): Pausing<Uint32Array> {
  const { length } = numbers;
  const words = sortableWords(numbers);
  let from = placesBelow(length);
  let to = new Uint32Array(length);
  yield;
  const counts = new Uint32Array(BYTE_VALUES);
  for (let byte = 0; byte < BYTES; byte++) {
    const word = byte >> 2;
    const shift = 8 * (byte & 3);
    counts.fill(0);
    for (let at = word; at < words.length; at += 2) {
      const value = ((words[at] as number) >>> shift) & 0xff;
      counts[value] = (counts[value] as number) + 1;
    }
    yield;
    // Skip a byte that is the same in all numbers, as most bytes of whole numbers are.
    if (counts.includes(length)) continue;
    let next = 0;
    for (let value = 0; value < BYTE_VALUES; value++) {
      const count = counts[value] as number;
      counts[value] = next;
      next += count;
    }
    for (let at = 0; at < length; at++) {
      const place = from[at] as number;
      const value = ((words[2 * place + word] as number) >>> shift) & 0xff;
      const target = counts[value] as number;
      counts[value] = target + 1;
      to[target] = place;
      if ((at + 1) % MOVED_IN_A_STEP === 0) yield;
    }
    [from, to] = [to, from];
  }
  return from;
}

/** Returns two words for each number, the lower one first. The words compare like the numbers. */
function sortableWords(numbers: Float64Array): Uint32Array {
  const words = new Uint32Array(numbers.slice().buffer);
  for (let high = 1; high < words.length; high += 2) {
    const word = words[high] as number;
    if (word < SIGN) words[high] = word + SIGN;
    else {
      words[high] = ~word;
      words[high - 1] = ~(words[high - 1] as number);
    }
  }
  return words;
}
