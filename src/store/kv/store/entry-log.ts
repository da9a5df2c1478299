/**
 * Stores entries one after another in chunks of memory that the garbage collector does not scan.
 *
 * A reference identifies an entry: 32 bits that count units of 8 bytes over all chunks. The reference is valid until the entry moves. Entries move
 * when their size changes, and between two commands when a sparse chunk is emptied (`KeyTable.tidy`).
 *
 * ```
 * word 0  slot; -1: the entry was removed        5, 6  version
 *      1  length of the key in bytes                7  position in the expiry heap; -1: none
 *      2  flags, and from bit 5 on the length       8  key, value; padded to 8 bytes
 *         of the value or its object number
 *      3  content hash of the value, if `HASHED`;
 *         or the number of an open collection
 *      4  content hash of the key
 * ```
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { violated } from '../assert.ts';
import { writeText } from '../bytes/latin1.ts';
import { chunkMemory } from './chunk-memory.ts';
import { copyBytes } from './text-bytes.ts';

/** Reference that no entry has: the last unit of the last chunk is too short for an entry. */
export const NO_REF = -1;
/** Slot of a removed entry. */
const NO_SLOT = -1;

/** Flag: the value is an object (`objects.ts`), and the entry ends with its key. */
export const OBJECT = 1;
/** Mask of the two flags that say whether the store's hash includes the entry (`store-hash.ts`). */
export const COUNTING = 6;
/** Flag: word 3 holds the hash of the current string or packed collection. */
export const HASHED = 8;
/** Flag: the value is a packed collection (`packed-value.ts`). Without `HASHED`, the collection is open (`open-collections.ts`). */
export const PACKED = 16;
/** Mask of the flags that an entry lacks if its value is a string in the log. */
export const NOT_INLINE = OBJECT | PACKED;
const FLAGS = 31;
export const FLAG_BITS = 5;

/** Positions of the words of an entry, relative to `headerOf`. */
const SLOT = 0;
export const KEY_BYTES = 1;
export const VALUE = 2;
export const VALUE_HASH = 3;
export const KEY_HASH = 4;
export const VERSION = 5;
export const HEAP_PLACE = 7;
export const HEADER_BYTES = 32;

let CHUNK_BYTES = 1024 * 1024;
let FIRST_CHUNK_BYTES = 2048;
/** Number of 8-byte units in a chunk, as a power of two. */
const UNIT_BITS = 17;
const UNITS = (1 << UNIT_BITS) - 1;
const CHUNKS_MAX = 1 << (32 - UNIT_BITS);
/** Number of emptied chunks kept for new entries, because allocating a chunk takes time. */
const SPARE_CHUNKS = 4;
/** Share of live bytes below which emptying a chunk is worth the work. */
const LIVE_SHARE_MIN = 0.75;
/** The same for a node that lacks memory. */
export const TIGHT_LIVE_SHARE = 0.98;

shrinkable(size => {
  CHUNK_BYTES = size(CHUNK_BYTES, 512);
  FIRST_CHUNK_BYTES = size(FIRST_CHUNK_BYTES, 128);
});

const sizeOf = (keyBytes: number, valueBytes: number): number =>
  (HEADER_BYTES + keyBytes + valueBytes + 7) & -8;

export class Chunk {
  bytes: Uint8Array;
  words: Int32Array;
  /** Number of bytes used, from the start of the chunk. */
  used = 0;
  /** Number of bytes that belong to existing entries. */
  live = 0;

  constructor(capacity: number) {
    const memory = chunkMemory(capacity);
    this.bytes = new Uint8Array(memory);
    this.words = new Int32Array(memory);
  }

  /** Makes room for `bytes` more bytes. Returns false if the chunk cannot hold them. */
  reserve(bytes: number): boolean {
    const needed = this.used + bytes;
    const { length } = this.bytes;
    if (needed <= length) return true;
    if (needed > CHUNK_BYTES) return false;
    let capacity = 2 * length;
    while (capacity < needed) capacity *= 2;
    const memory = chunkMemory(capacity);
    const grown = new Uint8Array(memory);
    grown.set(this.bytes);
    this.bytes = grown;
    this.words = new Int32Array(memory);
    return true;
  }
}

const NO_CHUNK = new Chunk(0);

/** Reads a word of an entry's header. */
export function wordAt(words: Int32Array, at: number): number {
  return words[at] ?? violated('a reference points into its chunk');
}

export class EntryLog {
  /** Chunks by number. `NO_CHUNK` marks a free number. */
  readonly #chunks: Chunk[] = [];
  readonly #freeNumbers: number[] = [];
  #spares: Chunk[] = [];
  /** Number of the chunk that takes new entries. */
  #open = -1;
  #used = 0;
  #live = 0;
  /** Number of the chunk that is being emptied, or -1, and the position that the emptying has reached. */
  #sparse = -1;
  #sparseAt = 0;

  /** Memory of all chunks in bytes, including spare ones. */
  get memoryBytes(): number {
    let bytes = 0;
    for (const chunk of this.#chunks) bytes += chunk.bytes.length;
    for (const chunk of this.#spares) bytes += chunk.bytes.length;
    return bytes;
  }

  chunkOf(ref: number): Chunk {
    return this.#chunks[ref >>> UNIT_BITS] ?? NO_CHUNK;
  }

  /** Position of the entry's first word among the words of its chunk. */
  headerOf(ref: number): number {
    return (ref & UNITS) << 1;
  }

  slotOf(ref: number): number {
    return this.#word(ref, SLOT);
  }

  setSlot(ref: number, slot: number): void {
    this.#setWord(ref, SLOT, slot);
  }

  heapPlaceOf(ref: number): number {
    return this.#word(ref, HEAP_PLACE);
  }

  setHeapPlace(ref: number, place: number): void {
    this.#setWord(ref, HEAP_PLACE, place);
  }

  setKeyHash(ref: number, hash: number): void {
    this.#setWord(ref, KEY_HASH, hash);
  }

  versionOf(ref: number): number {
    const { words } = this.chunkOf(ref);
    const at = ((ref & UNITS) << 1) + VERSION;
    return (wordAt(words, at) >>> 0) + wordAt(words, at + 1) * 0x1_0000_0000;
  }

  /** Sets the version and returns the previous one. */
  setVersion(ref: number, version: number): number {
    const { words } = this.chunkOf(ref);
    const at = ((ref & UNITS) << 1) + VERSION;
    const before = (wordAt(words, at) >>> 0) + wordAt(words, at + 1) * 0x1_0000_0000;
    words[at] = version;
    words[at + 1] = version / 0x1_0000_0000;
    return before;
  }

  flagsOf(ref: number): number {
    return this.#word(ref, VALUE) & FLAGS;
  }

  setFlags(ref: number, flags: number): void {
    this.#setWord(ref, VALUE, (this.#word(ref, VALUE) & ~FLAGS) | flags);
  }

  /** Object number of the value. Valid only for an entry with the flag `OBJECT`. */
  objectOf(ref: number): number {
    return this.#word(ref, VALUE) >>> FLAG_BITS;
  }

  /** Replaces the value with an object, so that the entry ends with its key. Clears `HASHED`. */
  setObject(ref: number, object: number): void {
    this.#setWord(ref, VALUE, (object << FLAG_BITS) | (this.#word(ref, VALUE) & COUNTING) | OBJECT);
  }

  isOpen(ref: number): boolean {
    return (this.#word(ref, VALUE) & (PACKED | HASHED)) === PACKED;
  }

  /** Valid only for an open collection. */
  openNumberOf(ref: number): number {
    return this.#word(ref, VALUE_HASH);
  }

  /** Makes the value an open collection. The entry keeps its bytes, so a read moves no entry. */
  setOpen(ref: number, number: number): void {
    this.#setWord(
      ref,
      VALUE,
      (this.valueBytes(ref) << FLAG_BITS) | (this.#word(ref, VALUE) & COUNTING) | PACKED,
    );
    this.#setWord(ref, VALUE_HASH, number);
  }

  /** Declares that the bytes of the value are a packed collection, which is not open. */
  setClosed(ref: number, contentHash: number): void {
    this.#setWord(ref, VALUE, this.#word(ref, VALUE) | PACKED | HASHED);
    this.#setWord(ref, VALUE_HASH, contentHash);
  }

  valueHashOf(ref: number): number {
    return this.#word(ref, VALUE_HASH);
  }

  setValueHash(ref: number, hash: number): void {
    this.#setWord(ref, VALUE_HASH, hash);
    this.#setWord(ref, VALUE, this.#word(ref, VALUE) | HASHED);
  }

  /** Position of the key's first byte in its chunk. */
  keyStart(ref: number): number {
    return ((ref & UNITS) << 3) + HEADER_BYTES;
  }

  keyBytes(ref: number): number {
    return this.#word(ref, KEY_BYTES);
  }

  /** Position of the value's first byte in its chunk, directly after the key. */
  valueStart(ref: number): number {
    return this.keyStart(ref) + this.keyBytes(ref);
  }

  /** Length of the value in bytes; 0 for an object. */
  valueBytes(ref: number): number {
    const word = this.#word(ref, VALUE);
    return (word & OBJECT) === 0 ? word >>> FLAG_BITS : 0;
  }

  /** Length of key and value in bytes. Unless the value is a string in the log, the result is negative: -1 minus the length of the key. */
  contentBytes(ref: number): number {
    const { words } = this.chunkOf(ref);
    const header = (ref & UNITS) << 1;
    const keyBytes = wordAt(words, header + KEY_BYTES);
    const value = wordAt(words, header + VALUE);
    return (value & NOT_INLINE) === 0 ? keyBytes + (value >>> FLAG_BITS) : -keyBytes - 1;
  }

  /** Whether the entry's key equals the bytes from `start` (included) to `end` (not included). */
  hasKey(ref: number, data: Uint8Array, start: number, end: number): boolean {
    const { bytes, words } = this.chunkOf(ref);
    const header = (ref & UNITS) << 1;
    if (words[header + KEY_BYTES] !== end - start) return false;
    let at = (header << 2) + HEADER_BYTES;
    for (let i = start; i < end; i++, at++) if (bytes[at] !== data[i]) return false;
    return true;
  }

  /** Compares two keys byte by byte, which is also the order of their texts. */
  isKeyBefore(ref: number, other: number): boolean {
    const one = this.chunkOf(ref).bytes;
    const two = this.chunkOf(other).bytes;
    const oneAt = this.keyStart(ref);
    const twoAt = this.keyStart(other);
    const oneBytes = this.keyBytes(ref);
    const twoBytes = this.keyBytes(other);
    const common = Math.min(oneBytes, twoBytes);
    for (let i = 0; i < common; i++) {
      const difference = (one[oneAt + i] ?? 0) - (two[twoAt + i] ?? 0);
      if (difference !== 0) return difference < 0;
    }
    return oneBytes < twoBytes;
  }

  /**
   * Appends an entry with this key and value, each from `Start` (included) to `End` (not included). The caller sets its slot, version, hashes and
   * flags.
   */
  append(
    key: Uint8Array,
    keyStart: number,
    keyEnd: number,
    value: Uint8Array,
    valueStart: number,
    valueEnd: number,
  ): number {
    const keyBytes = keyEnd - keyStart;
    const valueBytes = valueEnd - valueStart;
    const size = sizeOf(keyBytes, valueBytes);
    const chunk = this.#chunkFor(size);
    const { words, bytes, used } = chunk;
    const header = used >>> 2;
    words[header + KEY_BYTES] = keyBytes;
    words[header + VALUE] = valueBytes << FLAG_BITS;
    words[header + HEAP_PLACE] = -1;
    copyBytes(key, keyStart, keyEnd, bytes, used + HEADER_BYTES);
    copyBytes(value, valueStart, valueEnd, bytes, used + HEADER_BYTES + keyBytes);
    chunk.used += size;
    chunk.live += size;
    this.#used += size;
    this.#live += size;
    return (this.#open << UNIT_BITS) | (used >>> 3);
  }

  /** Whether the entry holds an inline string without a deadline, and a string of `valueBytes` would need the same space. */
  isPlainFor(ref: number, valueBytes: number): boolean {
    const { words } = this.chunkOf(ref);
    const header = (ref & UNITS) << 1;
    const keyBytes = wordAt(words, header + KEY_BYTES);
    const value = wordAt(words, header + VALUE);
    const isText = (value & NOT_INLINE) === 0 && words[header + HEAP_PLACE] === -1;
    return isText && sizeOf(keyBytes, value >>> FLAG_BITS) === sizeOf(keyBytes, valueBytes);
  }

  /** Overwrites the value in place. Returns false if the new value needs an entry of another size. Afterwards the value is an unhashed string. */
  replaceInPlace(ref: number, value: Uint8Array, start: number, end: number): boolean {
    const keyBytes = this.keyBytes(ref);
    if (sizeOf(keyBytes, this.valueBytes(ref)) !== sizeOf(keyBytes, end - start)) return false;
    copyBytes(value, start, end, this.chunkOf(ref).bytes, this.keyStart(ref) + keyBytes);
    this.#setWord(ref, VALUE, ((end - start) << FLAG_BITS) | (this.#word(ref, VALUE) & COUNTING));
    return true;
  }

  /** Like `replaceInPlace`, for a text. */
  replaceByText(ref: number, value: string): boolean {
    const { bytes, words } = this.chunkOf(ref);
    const header = (ref & UNITS) << 1;
    const keyBytes = wordAt(words, header + KEY_BYTES);
    const before = wordAt(words, header + VALUE);
    const { length } = value;
    const bytesBefore = (before & OBJECT) === 0 ? before >>> FLAG_BITS : 0;
    if (sizeOf(keyBytes, bytesBefore) !== sizeOf(keyBytes, length)) return false;
    writeText(value, bytes, (header << 2) + HEADER_BYTES + keyBytes);
    words[header + VALUE] = (length << FLAG_BITS) | (before & COUNTING);
    return true;
  }

  /** Copies slot, key hash, version, heap position and hash state of an entry to the entry that replaces it. Both entries are still in the log. */
  copyHeader(from: number, to: number): void {
    for (const word of [SLOT, KEY_HASH, VERSION, VERSION + 1, HEAP_PLACE])
      this.#setWord(to, word, this.#word(from, word));
    this.setFlags(to, this.flagsOf(from) & COUNTING);
  }

  /** Marks the entry as removed. Its bytes are freed when its chunk is emptied. */
  release(ref: number): void {
    const size = sizeOf(this.keyBytes(ref), this.valueBytes(ref));
    const chunk = this.chunkOf(ref);
    chunk.live -= size;
    this.#live -= size;
    this.setSlot(ref, NO_SLOT);
    if (chunk.live === 0 && ref >>> UNIT_BITS !== this.#open) this.#retire(ref >>> UNIT_BITS);
  }

  /** Returns the next entry to move so that its chunk becomes free, or `NO_REF` if emptying a chunk would free too little. */
  nextToMove(liveShare = LIVE_SHARE_MIN): number {
    for (;;) {
      if (this.#sparse < 0) this.#sparse = this.#sparsest(liveShare);
      if (this.#sparse < 0) return NO_REF;
      const { used } = this.#chunks[this.#sparse] ?? NO_CHUNK;
      while (this.#sparseAt < used) {
        const ref = (this.#sparse << UNIT_BITS) | (this.#sparseAt >>> 3);
        this.#sparseAt += sizeOf(this.keyBytes(ref), this.valueBytes(ref));
        if (this.slotOf(ref) !== NO_SLOT) return ref;
      }
      this.#sparse = -1;
      this.#sparseAt = 0;
    }
  }

  dropSpares(): void {
    this.#spares = [];
  }

  /** Number of the chunk with the smallest share of live bytes, or -1 if emptying one would free too little. */
  #sparsest(liveShare: number): number {
    if (this.#used - this.#live < CHUNK_BYTES / 2 || this.#live > liveShare * this.#used) return -1;
    let sparsest = -1;
    let minShare = liveShare;
    for (const [number, chunk] of this.#chunks.entries()) {
      if (number === this.#open || chunk.used === 0) continue;
      const share = chunk.live / chunk.used;
      if (share < minShare) {
        sparsest = number;
        minShare = share;
      }
    }
    return sparsest;
  }

  #word(ref: number, word: number): number {
    return wordAt(this.chunkOf(ref).words, ((ref & UNITS) << 1) + word);
  }

  #setWord(ref: number, word: number, value: number): void {
    this.chunkOf(ref).words[((ref & UNITS) << 1) + word] = value;
  }

  #chunkFor(size: number): Chunk {
    const open = this.#chunks[this.#open];
    if (open?.reserve(size) === true) return open;
    const number = this.#freeNumbers.pop() ?? this.#chunks.length;
    if (number >= CHUNKS_MAX) throw new RangeError('the store holds as many bytes as it can address');
    const isFirst = this.#chunks.length === 0;
    const capacity = size > CHUNK_BYTES ? size : isFirst ? FIRST_CHUNK_BYTES : CHUNK_BYTES;
    const spare = size > CHUNK_BYTES || isFirst ? undefined : this.#spares.pop();
    const chunk = spare ?? new Chunk(capacity);
    this.#chunks[number] = chunk;
    const before = this.#open;
    this.#open = number;
    if (open !== undefined && open.live === 0) this.#retire(before);
    return chunk.reserve(size) ? chunk : this.#chunkFor(size);
  }

  /** Frees a chunk that holds no live entry. */
  #retire(number: number): void {
    const chunk = this.#chunks[number] ?? NO_CHUNK;
    if (number === this.#sparse) {
      this.#sparse = -1;
      this.#sparseAt = 0;
    }
    this.#used -= chunk.used;
    this.#chunks[number] = NO_CHUNK;
    this.#freeNumbers.push(number);
    chunk.used = 0;
    if (chunk.bytes.length === CHUNK_BYTES && this.#spares.length < SPARE_CHUNKS) this.#spares.push(chunk);
  }
}
