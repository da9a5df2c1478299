/**
 * The algorithms of `table.sort`.
 *
 * @module
 */
import type { Value } from '../value.ts';

type IsLess = (a: Value, b: Value) => boolean;

/** The partitions of a quicksort may pass this many values, and 2 n log n more. Random input needs about half of the latter. */
const SPARE_WORK = 500_000;

/**
 * Quicksort with the median of three. It compares and swaps the same values as Lua 5.1 does, so that ties end in the same order as in Redis.
 *
 * Returns null if `isLess` contradicts itself, or if the input would take quadratic time.
 */
export function quickSorted(input: readonly Value[], isLess: IsLess): Value[] | null {
  const values = input.slice();
  let workLeft = SPARE_WORK + 2 * values.length * (32 - Math.clz32(values.length));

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
    const lower = { first, last: place - 1 };
    const upper = { first: place + 1, last };
    // The shorter range is sorted next.
    if (place - first < last - place) ranges.push(upper, lower);
    else ranges.push(lower, upper);
  }
  return values;
}

/** Heap sort. It has a fixed maximum number of comparisons, even if the compare function contradicts itself. */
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
