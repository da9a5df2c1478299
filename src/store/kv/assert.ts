/**
 * Assertion function of the state machine and the driver. It stays active in production: a node that stops is better than one whose data differs.
 *
 * @module
 */
import { KvError } from './kv-error.ts';

/**
 * @param message the expected condition, as a constant string, so that a passing assertion formats nothing
 * @throws KvError `invariant-violated`
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new KvError('invariant-violated', message);
}

/**
 * Asserts that a value exists, as in `items[at] ?? violated('the position is inside the list')`.
 *
 * @param message as in `assert`
 */
export function violated(message: string): never {
  throw new KvError('invariant-violated', message);
}
