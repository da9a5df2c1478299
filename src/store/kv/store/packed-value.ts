/**
 * A small list, hash, set or sorted set as the value of an entry in the entry log. This form exists only in memory, so it may change with any version.
 *
 * ```
 * u8 snapshot number of the type, u8 size, u8 sharedCount, u16 byteSize, texts (../values/packed-texts.ts)
 * ```
 *
 * @module
 */
import { violated } from '../assert.ts';
import { textOf } from '../bytes/latin1.ts';
import { ExpiringHash } from '../values/expiring-hash.ts';
import { HASH_TYPE } from '../values/hash-value.ts';
import { LIST_TYPE } from '../values/list-value.ts';
import { PACKED_BYTES_MAX, PACKED_ELEMENTS_MAX, PACKED_LENGTH_MAX } from '../values/packed-texts.ts';
import { SET_TYPE } from '../values/set-value.ts';
import { SORTED_SET_TYPE } from '../values/sorted-set-value.ts';
import type { CollectionValue, Value } from '../values/value-types.ts';

export const PACKED_HEAD_BYTES = 5;

const TYPES = { list: LIST_TYPE, hash: HASH_TYPE, set: SET_TYPE, zset: SORTED_SET_TYPE } as const;
export type PackedType = (typeof TYPES)[keyof typeof TYPES];
export type PackableValue = Exclude<CollectionValue, { readonly type: 'stream' }>;

const byNumber: PackedType[] = [];
for (const type of Object.values(TYPES)) byNumber[type.snapshotNumber] = type;

/** Returns undefined for a type that cannot be packed. */
export const packedTypeNumbered = (snapshotNumber: number): PackedType | undefined =>
  byNumber[snapshotNumber];

export const hasPackableSize = (size: number, byteSize: number): boolean =>
  size > 0 && size <= PACKED_ELEMENTS_MAX && byteSize <= PACKED_BYTES_MAX;

/** Depends only on the content. A removal never makes a collection unpackable, unless the collection is empty afterwards. */
export const isPackable = (value: Value): value is PackableValue =>
  typeof value !== 'string' &&
  value.type !== 'stream' &&
  hasPackableSize(value.size, value.byteSize) &&
  !(value instanceof ExpiringHash && value.isExpiring);

/** Holds one packed value, until the next one is packed. */
export const packing = new Uint8Array(PACKED_HEAD_BYTES + PACKED_LENGTH_MAX);

/** Writes the head into `packing`. */
export function putHead(type: PackedType, size: number, sharedCount: number, byteSize: number): void {
  packing[0] = type.snapshotNumber;
  packing[1] = size;
  packing[2] = sharedCount;
  packing[3] = byteSize;
  packing[4] = byteSize >>> 8;
}

/** Writes a collection into `packing`, and returns its length. */
export function pack(value: PackableValue): number {
  putHead(TYPES[value.type], value.size, 'sharedCount' in value ? value.sharedCount : 0, value.byteSize);
  return value.pack(packing, PACKED_HEAD_BYTES);
}

export const typeAt = (bytes: Uint8Array, start: number): PackedType =>
  byNumber[bytes[start] ?? 0] ?? violated('a packed collection has a type');
export const sizeAt = (bytes: Uint8Array, start: number): number => bytes[start + 1] ?? 0;
export const sharedCountAt = (bytes: Uint8Array, start: number): number => bytes[start + 2] ?? 0;
export const byteSizeAt = (bytes: Uint8Array, start: number): number =>
  (bytes[start + 3] ?? 0) | ((bytes[start + 4] ?? 0) << 8);

/** Returns a collection with a copy of the bytes from `start` (included) to `end` (not included). */
export const collectionOf = (
  bytes: Uint8Array,
  start: number,
  end: number,
  contentHash: number,
): PackableValue =>
  typeAt(bytes, start).create({
    texts: textOf(bytes, start + PACKED_HEAD_BYTES, end),
    size: sizeAt(bytes, start),
    byteSize: byteSizeAt(bytes, start),
    sharedCount: sharedCountAt(bytes, start),
    contentHash,
  });
