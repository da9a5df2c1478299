/**
 * Assertion function of the core. It stays active in production and uses no platform API.
 *
 * @module
 */
import { RaftError } from './errors.ts';

/**
 * @param message the expected condition, as a constant string, so that a passing assertion formats nothing
 * @throws RaftError `invariant-violated`
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new RaftError('invariant-violated', message);
}
