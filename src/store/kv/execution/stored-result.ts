/**
 * Commands that store a collection built from others, such as SUNIONSTORE.
 *
 * @module
 */

import type { Pausing } from '../pausing.ts';
import type { ErrorReply } from '../replies/reply.ts';
import type { Store } from '../store/store.ts';
import type { Value } from '../values/value-types.ts';
import type { Begin, Context, PausingReply } from './command.ts';
import { finish, firstStep, inSteps } from './steps.ts';

/** The collection to store. If it is empty, the target key is removed. If it is an error, the target key stays as it is. */
export type Made = Value | ErrorReply;

export interface StoredResult {
  /** Key that receives the collection. */
  readonly target: string;
  /** Steps that build the collection. They change nothing, and changes by other commands in the pauses do not affect them. */
  readonly steps: Pausing<Made>;
  readonly isLong: boolean;
  /** Stores the result. Default: `keepMade`. */
  readonly keep?: (context: Context, steps: Pausing<Made>) => PausingReply;
}

/** Returns null if this call stores nothing, or reads keys that it does not name. */
export type Make = (context: Context, args: readonly string[]) => StoredResult | ErrorReply | null;

const keep = (context: Context, { target, steps, keep: keepOther }: StoredResult): PausingReply =>
  keepOther?.(context, steps) ?? keepMade(context.store, target, steps);

/**
 * Replaces the value at `target`.
 *
 * @returns number of elements of the new value
 */
export function* keepMade(store: Store, target: string, steps: Pausing<Made>): PausingReply {
  const made = yield* steps;
  if (typeof made === 'object' && 'kind' in made) return made;
  const size = typeof made === 'string' ? made.length : made.size;
  const before = store.getForWrite(target);
  if (size > 0) store.put(target, made);
  else store.delete(target, before);
  return size;
}

/** Returns the functions for the command table of a command that only builds and stores a collection. */
export function keeping(make: Make) {
  const begin: Begin = (context, args) => {
    const result = make(context, args);
    if (result === null || 'kind' in result) return result;
    const steps = keep(context, result);
    return result.isLong ? firstStep(steps) : finish(steps);
  };
  return inSteps(begin);
}
