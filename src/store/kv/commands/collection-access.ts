/**
 * Access to collections for commands that change them in place.
 *
 * @module
 */

import type { Context } from '../execution/command.ts';
import type { CollectionNamed, WrongType } from '../execution/context.ts';
import { isNamed, WRONG } from '../execution/context.ts';
import { type Pausing, resultOf } from '../pausing.ts';
import type { Entry } from '../store/entry.ts';
import type { Store } from '../store/store.ts';
import type { CollectionName, CollectionValue } from '../values/value-types.ts';

export interface Held<Name extends CollectionName> {
  readonly entry: Entry;
  readonly value: CollectionNamed<Name>;
}

/** Returns the collection at `key` for a change, or undefined if the key is missing. */
export function held<Name extends CollectionName>(
  context: Context,
  key: string,
  type: Name,
): Held<Name> | WrongType | undefined {
  const entry = context.store.getForWrite(key);
  if (entry === undefined) return undefined;
  const { value } = entry;
  return isNamed(value, type) ? { entry, value } : WRONG;
}

/** Runs `change` on the collection. Removes the key if the collection is empty afterwards. */
export function changeHeld<Name extends CollectionName, Result>(
  { store }: Pick<Context, 'store'>,
  { entry, value }: Held<Name>,
  change: (value: CollectionNamed<Name>) => Result,
): Result {
  store.beforeChange(entry);
  const result = change(value);
  store.afterElementsChange(entry);
  return result;
}

/**
 * Like `changeHeld`, for a change that pauses. A long change works on a copy, which costs almost nothing, and the copy replaces the collection after
 * the last step. Until then, no client sees any part of the change.
 */
export function* changeInSteps<Name extends CollectionName, Result>(
  store: Store,
  { entry, value }: Held<Name>,
  isLong: boolean,
  change: (value: CollectionNamed<Name>) => Pausing<Result>,
): Pausing<Result> {
  if (!isLong) return changeHeld({ store }, { entry, value }, held => resultOf(change(held)));
  const copy = value.copy() as CollectionNamed<Name>;
  store.beforeCopyChange(entry.key, copy);
  const result = yield* change(copy);
  replaceHeld(store, entry.key, copy);
  return result;
}

/** Replaces the collection at `key` with its changed copy. Looks up the entry again, because it may have moved in the pauses. */
export function replaceHeld(store: Store, key: string, value: CollectionValue): void {
  const entry = store.getForWrite(key);
  if (entry === undefined) return;
  store.replaceValue(entry, value);
  const left = value.size === 0 ? store.getForWrite(key) : undefined;
  if (left !== undefined) store.vacate(left);
}
