/**
 * Measures what a loaded state needs from a cluster: memory, and limits for keys and values.
 *
 * @module
 */
import { shownKey } from '../../base/stored-text.ts';
import type { AppliedState } from '../../store/kv/applied-state.ts';
import type { Value } from '../../store/kv/values/value-types.ts';

export interface Largest {
  readonly bytes: number;
  /** Beginning of the key, quoted for a message. */
  readonly key: string;
}

export interface DataSize {
  /** Measured memory of a node with this data. */
  readonly memoryBytes: number;
  /** The part of `memoryBytes` in the JavaScript heap. */
  readonly heapBytes: number;
  /** Size that counts towards a `data_limit_mb`. */
  readonly dataBytes: number;
  /** Null if there are no keys. */
  readonly largestKey: Largest | null;
  /** Longest string, or longest element of a collection. */
  readonly largestValue: Largest | null;
}

export function largestIn({ databases }: AppliedState): Pick<DataSize, 'largestKey' | 'largestValue'> {
  let largestKey: Largest | null = null;
  let largestValue: Largest | null = null;
  for (const { table, size } of databases.used) {
    for (let slot = 0; slot < size; slot++) {
      const ref = table.slots.get(slot);
      const keyBytes = table.log.keyBytes(ref);
      if (keyBytes > (largestKey?.bytes ?? -1))
        largestKey = { bytes: keyBytes, key: shownKey(table.keyOf(ref)) };
      const least: number = largestValue?.bytes ?? -1;
      const object = table.objectOf(ref);
      const bytes = object === null ? table.log.valueBytes(ref) : longestText(object, least);
      if (bytes > least) largestValue = { bytes, key: shownKey(table.keyOf(ref)) };
    }
  }
  return { largestKey, largestValue };
}

/** A collection that cannot have an element above `least` bytes is not read. */
function longestText(value: Value, least: number): number {
  if (typeof value === 'string') return value.length;
  let longest = 0;
  if (value.byteSize > least) for (const text of value.texts()) longest = Math.max(longest, text.length);
  return longest;
}
