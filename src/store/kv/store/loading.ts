/**
 * Fills an empty store with complete entries, for example from a snapshot. Each entry keeps its slot, version and deadline.
 *
 * @module
 */
import { INLINE_BYTES_MAX } from '../../thresholds.ts';
import type { Value } from '../values/value-types.ts';
import { NO_REF } from './entry-log.ts';
import type { FieldExpiry } from './field-expiry.ts';
import type { KeyTable, LoadedPlace } from './key-table.ts';
import { isPackable, pack, packing } from './packed-value.ts';
import { TextBytes } from './text-bytes.ts';

/** An entry as a snapshot stores it. */
export interface StoredEntry extends LoadedPlace {
  readonly key: string;
  readonly value: Value;
}

interface Store {
  readonly table: KeyTable;
  readonly fields: FieldExpiry;
}

/** Shared by all calls. Their content is read before a function returns. */
const keyBytes = new TextBytes();
const valueBytes = new TextBytes();

/** Makes room for `count` entries. */
export function beginLoad({ table }: Store, count: number): void {
  const { slots, index } = table;
  for (let slot = 0; slot < count; slot++) slots.push(NO_REF);
  index.reserve(count);
}

/** Adds an entry. Returns false if its key or slot is taken; the store must not be used any more then. */
export function loadEntry(store: Store, entry: StoredEntry): boolean {
  const { table, fields } = store;
  const { key, value } = entry;
  const keyEnd = keyBytes.write(key);
  if (isPackable(value))
    return loadPacked(store, entry, keyBytes.bytes, 0, keyEnd, pack(value), value.contentHash);
  const isInline = typeof value === 'string' && value.length <= INLINE_BYTES_MAX;
  const valueEnd = isInline ? valueBytes.write(value) : 0;
  const ref = table.load(entry, keyBytes.bytes, 0, keyEnd, valueBytes.bytes, 0, valueEnd);
  if (ref === NO_REF) return false;
  if (!isInline) {
    table.log.setObject(ref, table.objects.add(value));
    fields.watch(key, value);
  }
  table.count(ref);
  return true;
}

/** Like `loadEntry`, for the collection of `length` bytes in `packing`. The key is in `data`, from `keyStart` (included) to `keyEnd` (not included). */
export function loadPacked(
  { table }: Store,
  place: LoadedPlace,
  data: Uint8Array,
  keyStart: number,
  keyEnd: number,
  length: number,
  contentHash: number,
): boolean {
  const ref = table.load(place, data, keyStart, keyEnd, packing, 0, length);
  if (ref === NO_REF) return false;
  table.log.setClosed(ref, contentHash);
  table.count(ref);
  return true;
}

/**
 * Like `loadEntry`, for a string of at most `INLINE_BYTES_MAX` bytes. Key and value are in `data`, each from `Start` (included) to `End` (not
 * included).
 */
export function loadText(
  { table }: Store,
  place: LoadedPlace,
  data: Uint8Array,
  keyStart: number,
  keyEnd: number,
  valueStart: number,
  valueEnd: number,
): boolean {
  const ref = table.load(place, data, keyStart, keyEnd, data, valueStart, valueEnd);
  if (ref !== NO_REF) table.count(ref);
  return ref !== NO_REF;
}
