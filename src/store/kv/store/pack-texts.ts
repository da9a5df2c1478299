/**
 * Packs a collection directly from the texts in a snapshot or a batch, without creating objects.
 *
 * @module
 */
import type { ByteReader } from '../bytes/byte-reader.ts';
import { textOf } from '../bytes/latin1.ts';
import { parseDouble } from '../numbers/double.ts';
import { hashBytes, mix, RADIX } from '../values/content-hash.ts';
import { fieldHashOf, HASH_TYPE } from '../values/hash-value.ts';
import { putScore } from '../values/packed-scores.ts';
import { PACKED_ELEMENTS_MAX, putLength } from '../values/packed-texts.ts';
import { SCORE_BYTES, scoredHashOf } from '../values/sorted-set-value.ts';
import { hasPackableSize, PACKED_HEAD_BYTES, type PackedType, packing, putHead } from './packed-value.ts';
import { copyBytes } from './text-bytes.ts';

/** A collection in `packing`. */
export interface Packed {
  readonly length: number;
  readonly contentHash: number;
}

/** Hashes of the names in the hash that was packed last. */
const nameHashes = new Int32Array(PACKED_ELEMENTS_MAX);

/** Like `packTexts`, for the fields of HSET. Also returns null if a name may occur twice. */
export function packFields(size: number, input: ByteReader, data: Uint8Array): Packed | null {
  const packed = packTexts(HASH_TYPE, size, input, data, data.length);
  if (packed === null) return null;
  for (let one = 1; one < size; one++)
    for (let other = 0; other < one; other++) if (nameHashes[one] === nameHashes[other]) return null;
  return packed;
}

/**
 * Packs the next `size` elements, as `Collection.texts` returns them. The hash comes from the same bytes, so that the check of a snapshot finds
 * damage.
 *
 * @returns null if the texts do not end by `end`, or if the collection cannot be packed
 */
export function packTexts(
  type: PackedType,
  size: number,
  input: ByteReader,
  data: Uint8Array,
  end: number,
): Packed | null {
  const { name } = type;
  const count = size * type.textsPerElement;
  let length = PACKED_HEAD_BYTES;
  let byteSize = 0;
  let sharedCount = 0;
  let contentHash = 0;
  let power = 1;
  let previousHash = 0;
  let previousBytes = 0;
  for (let at = 0; at < count; at++) {
    if (input.position + 4 > end) return null;
    const bytes = input.u32();
    const start = input.position;
    const isScore = name === 'zset' && at % 2 === 1;
    byteSize += isScore ? SCORE_BYTES : bytes;
    if (start + bytes > end || !hasPackableSize(size, byteSize)) return null;
    input.moveTo(start + bytes);
    if (isScore) {
      // As in `SortedSetValue`, minus zero becomes zero.
      const score = parseDouble(textOf(data, start, start + bytes)) || 0;
      length = putScore(score, packing, length);
      contentHash = (contentHash + scoredHashOf(previousHash, previousBytes, score)) | 0;
      continue;
    }
    length = putLength(bytes, packing, length);
    copyBytes(data, start, start + bytes, packing, length);
    length += bytes;
    const textHash = hashBytes(data, start, start + bytes);
    const isValue = name === 'list' || (name === 'hash' && at % 2 === 1);
    if (isValue && bytes <= 1) sharedCount++;
    if (type.textsPerElement === 1) contentHash = (contentHash + Math.imul(mix(textHash, bytes), power)) | 0;
    else if (isValue) contentHash = (contentHash + fieldHashOf(previousHash, textHash, bytes)) | 0;
    else nameHashes[at >> 1] = textHash;
    if (name === 'list') power = Math.imul(power, RADIX);
    previousHash = textHash;
    previousBytes = bytes;
  }
  if (count === 0) return null;
  putHead(type, size, sharedCount, byteSize);
  return { length, contentHash };
}
