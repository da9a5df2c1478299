/**
 * Operations that compute the new value from the old one.
 *
 * @module
 */
import type { Effect } from './effect.ts';
import type { Interner } from './interner.ts';
import { ILLEGAL } from './problem.ts';

/** Returns the new value, or undefined if the operation cannot have had its output with this value. */
export type Change = (value: string | null) => string | null | undefined;

/** Returns the step function of the change. Results are cached per state. */
export function derived(change: Change, values: Interner): Effect['step'] {
  const cache = new Map<number, number>();
  return state => {
    const known = cache.get(state);
    if (known !== undefined) return known;
    const next = change(values.value(state));
    const id = next === undefined ? ILLEGAL : values.built(next);
    if (values.hasRoomForStep()) cache.set(state, id);
    return id;
  };
}
