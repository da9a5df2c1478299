/**
 * Stores the sorted set that a command has computed.
 *
 * @module
 */
import type { Store } from '../../store/store.ts';
import type { SortedSetValue } from '../../values/sorted-set-value.ts';

/**
 * Replaces the value at `key`. An empty result removes the key.
 *
 * @returns size of the result
 */
export function storeResult(store: Store, key: string, result: SortedSetValue): number {
  const before = store.getForWrite(key);
  const { size } = result;
  if (size > 0) store.put(key, result);
  else store.delete(key, before);
  return size;
}
