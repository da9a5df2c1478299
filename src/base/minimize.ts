/**
 * Delta debugging: finds the items of a list that are needed.
 *
 * @module
 */

/**
 * Yields shorter and shorter lists. For each list, the caller answers with `next(true)` if the remaining items are still enough. The generator
 * first tries the empty list, then leaves out smaller and smaller pieces, until no single item can be left out. The same answers always lead to
 * the same list. The caller can stop at any time.
 *
 * @example
 * const search = minimize(['a', 'b', 'c']);
 * let step = search.next();
 * while (!step.done) step = search.next(step.value.includes('b'));
 * step.value; // ['b']
 */
export function* minimize<T>(items: readonly T[]): Generator<readonly T[], readonly T[], boolean> {
  if (items.length === 0 || (yield [])) return [];
  let left = items;
  let size = Math.ceil(left.length / 2);
  for (;;) {
    let isRemoved = false;
    for (let at = 0; at < left.length;) {
      const rest = left.filter((_, place) => place < at || place >= at + size);
      if (rest.length > 0 && (yield rest)) {
        left = rest;
        isRemoved = true;
      } else at += size;
    }
    if (size === 1 && !isRemoved) return left;
    size = Math.ceil(size / 2);
  }
}
