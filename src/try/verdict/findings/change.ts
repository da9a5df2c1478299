/**
 * Changes that an operation made to a key.
 *
 * @module
 */
import type { Value } from '../../../store/kv/values/value-types.js';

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
const MAX_COMPARED = 10_000;

interface Move {
  readonly element: string;
  readonly from: KeyChange;
  readonly to: KeyChange;
}

/** Returns the elements that have moved from one collection to another. */
export function movesIn(changes: readonly KeyChange[]): readonly Move[] {
  const differences = changes.map(change => {
    const [was, is] = [elementsOf(change.before), elementsOf(change.after)];
    return {
      change,
      left: [...was].filter(element => !is.has(element)),
      came: new Set([...is].filter(element => !was.has(element))),
    };
  });
  return differences.flatMap(({ change: from, left }) =>
    left.flatMap(element =>
      differences.flatMap(({ change: to, came }) => (came.has(element) ? [{ element, from, to }] : [])),
    ),
  );
}

/** True if an element has moved. Such an operation has taken up existing work instead of adding more. */
export const isMove = (changes: readonly KeyChange[]): boolean => movesIn(changes).length > 0;

const elementsOf = (value: Value | null): ReadonlySet<string> =>
  new Set(value === null || typeof value === 'string' || value.size > MAX_COMPARED ? [] : value.texts());

/** Returns the key with its database, as in `0:jobs`. */
export const nameOf = ({ database, key }: Pick<KeyChange, 'database' | 'key'>): string =>
  `${database}:${key}`;
