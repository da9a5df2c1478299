/**
 * Changes that an operation made to a key.
 *
 * @module
 */
import type { Value } from '../../../../src/store/kv/values/value-types.ts';

/** Value of a key before and after an operation. Null: the key does not exist. */
export interface KeyChange {
  readonly database: number;
  readonly key: string;
  readonly before: Value | null;
  readonly after: Value | null;
  /** Milliseconds until the key expires. Null if the key never expires or no longer exists. */
  readonly expiresInMs: number | null;
}

export function isEqual(one: Value | null, other: Value | null): boolean {
  if (one === null || other === null || typeof one === 'string' || typeof other === 'string')
    return one === other;
  return one.type === other.type && one.size === other.size && one.contentHash === other.contentHash;
}

/** Number of elements of a collection; 0 for any other value. */
export const sizeOf = (value: Value | null): number =>
  value === null || typeof value === 'string' ? 0 : value.size;

export const removesElement = ({ before, after }: KeyChange): boolean => sizeOf(after) < sizeOf(before);

/** Collections with more elements are not compared element by element. */
export const MAX_COMPARED = 10_000;

/** Returns the elements that have left a collection and those that have come. Scores and the values of fields are no elements. */
export function membersChangedBy({ before, after }: KeyChange): Record<'left' | 'came', readonly string[]> {
  const [was, is] = [elementsOf(before), elementsOf(after)];
  return { left: [...was].filter(each => !is.has(each)), came: [...is].filter(each => !was.has(each)) };
}

/** Returns the values that the fields of a hash have lost, and those that they have got. */
export function valuesChangedBy({ before, after }: KeyChange): Record<'left' | 'came', readonly string[]> {
  const [was, is] = [pairsOf(before), pairsOf(after)];
  const onlyIn = (own: typeof was, other: typeof was) =>
    [...own].flatMap(([field, value]) => (other.get(field) === value ? [] : value));
  return { left: onlyIn(was, is), came: onlyIn(is, was) };
}

/** Returns the elements that have moved from one collection to another. */
export function movesIn(changes: readonly KeyChange[]) {
  const differences = changes.map(change => {
    const { left, came } = membersChangedBy(change);
    return { change, left, came: new Set(came) };
  });
  return differences.flatMap(({ change: from, left }) =>
    left.flatMap(element =>
      differences.flatMap(({ change: to, came }) => (came.has(element) ? [{ element, from, to }] : [])),
    ),
  );
}

/** True if an element has moved. Such an operation has taken up existing work instead of adding more. */
export const isMove = (changes: readonly KeyChange[]): boolean => movesIn(changes).length > 0;

/** Returns the scores of a sorted set, or the fields of a hash. Empty for other values, and if fields have a TTL as their third text. */
export function pairsOf(value: Value | null): ReadonlyMap<string, string> {
  if (value === null || typeof value === 'string' || value.size > MAX_COMPARED) return new Map();
  const hasPairs = (value.type === 'zset' || value.type === 'hash') && value.textCount === 2 * value.size;
  const texts = hasPairs ? [...value.texts()] : [];
  return new Map(texts.flatMap((text, at) => (at % 2 === 0 ? [[text, texts[at + 1] ?? ''] as const] : [])));
}

/** Returns the fields or members that have a new value. */
export function pairsChangedBy({ before, after }: KeyChange) {
  const was = pairsOf(before);
  return [...pairsOf(after)].flatMap(([part, is]) =>
    was.get(part) === is ? [] : { part, was: was.get(part), is },
  );
}

export const typeOf = (value: Value | null) => (typeof value === 'string' ? 'string' : value?.type);

function elementsOf(value: Value | null): ReadonlySet<string> {
  if (value === null || typeof value === 'string' || value.size > MAX_COMPARED) return new Set();
  const pairs = pairsOf(value);
  return new Set(pairs.size === 0 ? value.texts() : pairs.keys());
}

/** Returns the key with its database, as in `0:jobs`. */
export const nameOf = ({ database, key }: Pick<KeyChange, 'database' | 'key'>): string =>
  `${database}:${key}`;

export const withoutDatabase = (name: string): string => name.slice(name.indexOf(':') + 1);
