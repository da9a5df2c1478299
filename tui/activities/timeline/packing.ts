/**
 * Stores a series of similar values in little memory. Each function returns a function that restores the value.
 *
 * @module
 */
import { deserialize, serialize } from 'node:v8';
import { deflateRawSync, inflateRawSync } from 'node:zlib';

/** Number of values that are compressed against the same earlier value. */
const VALUES_PER_DICTIONARY = 200;
/** A list with more items of its own becomes the base of the later lists. */
const MAX_OWN_ITEMS = 24;

/** Compresses plain data against an earlier value. A status of ten nodes then takes about a fiftieth of its memory. */
export function valuePacker<Value>(): (value: Value) => () => Value {
  let dictionary: Buffer;
  let packed = 0;
  return value => {
    const bytes = serialize(value);
    if (packed++ % VALUES_PER_DICTIONARY === 0) dictionary = bytes;
    // The result of zlib is a part of a much larger buffer.
    return unpacker(deflateRawSync(bytes, { dictionary }).toString('latin1'), dictionary);
  };
}

/** This function is separate, because a closure keeps the variables of its scope alive. */
const unpacker =
  <Value>(text: string, dictionary: Buffer) =>
  (): Value =>
    deserialize(inflateRawSync(Buffer.from(text, 'latin1'), { dictionary })) as Value;

/** Packs lists that lose items at their beginning and change at their end. */
export function listPacker<Item>(): (list: readonly Item[]) => () => readonly Item[] {
  let base: readonly Item[] = [];
  return list => {
    const from = list[0] === undefined ? 0 : Math.max(0, base.indexOf(list[0]));
    let shared = 0;
    while (shared < list.length && list[shared] === base[from + shared]) shared++;
    if (list.length - shared <= MAX_OWN_ITEMS) return joiner(base, from, shared, list.slice(shared));
    base = list;
    return joiner(list, 0, list.length, []);
  };
}

const joiner =
  <Item>(base: readonly Item[], from: number, shared: number, own: readonly Item[]) =>
  (): readonly Item[] => [...base.slice(from, from + shared), ...own];
