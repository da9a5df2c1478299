/**
 * The algorithms of `table.sort`.
 *
 * @module
 */
import type { Value } from '../value.ts';

type IsLess = (a: Value, b: Value) => boolean;

/** The partitions of a quicksort may pass this many values, and 2 n log n more. Random input needs about half of the latter. */
const SPARE_WORK = 500_000;
/** A partition is lopsided if one side is this many times smaller than the range. That happens to one in two hundred random ranges. */
const LOPSIDED_RATIO = 32;
/** Lopsided partitions may pass each value this many times, besides `SPARE_WORK`. */
const LOPSIDED_PASSES = 2;

/**
 * Quicksort with the median of three. It compares and swaps the same values as Lua 5.1 does, so that ties end in the same order as in Redis.
 *
 * Returns null if `isLess` contradicts itself, or if the input would take quadratic time.
 *
 * @param givesUpEarly whether lopsided partitions have a small budget of their own, so that the program has steps left for another algorithm
 */
export function quickSorted(input: readonly Value[], isLess: IsLess, givesUpEarly: boolean): Value[] | null {
  const values = input.slice();
  let workLeft = SPARE_WORK + 2 * values.length * (32 - Math.clz32(values.length));
  let wasteLeft = givesUpEarly ? SPARE_WORK + LOPSIDED_PASSES * values.length : Number.POSITIVE_INFINITY;

  const swap = (a: number, b: number): void => {
    const value = values[a];
    values[a] = values[b];
    values[b] = value;
  };
  /** Returns whether the two values had to be swapped. */
  const order = (a: number, b: number): boolean => {
    const isReversed = isLess(values[b], values[a]);
    if (isReversed) swap(a, b);
    return isReversed;
  };
  /** Returns the final place of the pivot, which begins just before `last`. Returns null if a scan finds no end. */
  const partition = (first: number, last: number): number | null => {
    const pivot = values[last - 1];
    let up = first;
    let down = last - 1;
    for (;;) {
      // With a comparison such as `<=`, Lua can scan past the pivot, and then leaves the list unsorted.
      do if (++up >= last) return null;
      while (isLess(values[up], pivot));
      do if (down < first || --down < 0) return null;
      while (isLess(pivot, values[down]));
      if (down < up) break;
      swap(up, down);
    }
    swap(last - 1, up);
    return up;
  };

  const ranges = [{ first: 0, last: values.length - 1 }];
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
    const { first, last } = range;
    const count = last - first + 1;
    const middle = (first + last) >> 1;
    if (count >= 2) order(first, last);
    if (count >= 3 && !order(first, middle)) order(middle, last);
    if (count <= 3) continue;
    swap(middle, last - 1);
    workLeft -= count;
    const place = workLeft < 0 ? null : partition(first, last);
    if (place === null) return null;
    if (LOPSIDED_RATIO * Math.min(place - first, last - place) < count) wasteLeft -= count;
    if (wasteLeft < 0) return null;
    const lower = { first, last: place - 1 };
    const upper = { first: place + 1, last };
    // The shorter range is sorted next.
    if (place - first < last - place) ranges.push(upper, lower);
    else ranges.push(lower, upper);
  }
  return values;
}

/** Merge sort. It needs at most n log n comparisons, even if the compare function contradicts itself. That is half of what heap sort needs. */
export function mergeSorted(values: readonly Value[], isLess: IsLess): Value[] {
  if (values.length < 2) return values.slice();
  const middle = values.length >> 1;
  const [lower, upper] = [
    mergeSorted(values.slice(0, middle), isLess),
    mergeSorted(values.slice(middle), isLess),
  ];
  const merged: Value[] = [];
  let [low, up] = [0, 0];
  while (low < lower.length && up < upper.length)
    merged.push(isLess(upper[up], lower[low]) ? upper[up++] : lower[low++]);
  return merged.concat(lower.slice(low), upper.slice(up));
}

/** Heap sort, for the older editions. It has a fixed maximum number of comparisons, even if the compare function contradicts itself. */
export function heapSorted(input: readonly Value[], isLess: IsLess): Value[] {
  const values = input.slice();
  const sink = (from: number, end: number): void => {
    const value = values[from];
    let at = from;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= end) break;
      if (child + 1 < end && isLess(values[child], values[child + 1])) child++;
      if (!isLess(value, values[child])) break;
      values[at] = values[child];
      at = child;
    }
    values[at] = value;
  };
  for (let at = (values.length >> 1) - 1; at >= 0; at--) sink(at, values.length);
  for (let end = values.length - 1; end > 0; end--) {
    [values[0], values[end]] = [values[end], values[0]];
    sink(0, end);
  }
  return values;
}
