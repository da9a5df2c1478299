/**
 * Groups the calls of a record, and remembers what was computed from a record. The runs without faults are compared many times.
 *
 * @module
 */

/** No group is empty, which the type of `Map.groupBy` does not say. */
export const groupBy = <Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key) =>
  Map.groupBy(items, item => keyOf(item)) as Map<Key, [Item, ...Item[]]>;

export function memoized<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return key => {
    const value = known.get(key) ?? compute(key);
    known.set(key, value);
    return value;
  };
}
