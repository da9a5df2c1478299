/**
 * Reads data from a Redis dump. Invalid data throws a `RangeError`.
 *
 * @module
 */

import { ownText } from '../bytes/latin1.ts';
import { inOldForm, readInt64, readLittleEndian } from '../bytes/listpack.ts';
import type { Integer } from '../numbers/integer.ts';
import { expandLzf } from './lzf.ts';
import { ENCODED, INT8, INT16, INT32, LENGTH_32, LENGTH_64, LZF } from './rdb-text.ts';

/** Maximum length of a string. */
const LONGEST_STRING = 0x1fffffe8;
/** Maximum total size of all decompressed texts in one dump, as a multiple of the longest string. */
const MAX_LONGEST_TEXTS = 8;

/** Thrown if a dump would decompress to more than the limit. A few megabytes could otherwise need a hundred times as much memory on every node. */
export class TooLargeDump extends RangeError {}

export class RdbReader {
  readonly #data: string;
  readonly #longestText: number;
  readonly #longestName: number;
  #at = 0;
  #expandedBytes = 0;

  /** @param longestText maximum number of bytes that a compressed text may expand to */
  constructor(data: string, longestText = LONGEST_STRING, longestName = LONGEST_STRING) {
    this.#longestName = longestName;
    this.#data = data;
    this.#longestText = Math.min(longestText, LONGEST_STRING);
  }

  /** Number of bytes read so far. */
  get position(): number {
    return this.#at;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#data.length;
  }

  byte(): number {
    return this.raw(1).charCodeAt(0);
  }

  raw(length: number): string {
    const start = this.#at;
    this.#at += length;
    if (this.#at > this.#data.length) throw new RangeError('the dump ends too early');
    return this.#data.slice(start, this.#at);
  }

  /** Reads a length from 0 to 2^64 − 1. */
  length(): Integer {
    const first = this.byte();
    if (first < 0x40) return first;
    if (first < 0x80) return ((first & 0x3f) << 8) | this.byte();
    if (first === LENGTH_32) return bigEndian(this.raw(4));
    if (first !== LENGTH_64) throw new RangeError('no length');
    const value = (BigInt(bigEndian(this.raw(4))) << 32n) + BigInt(bigEndian(this.raw(4)));
    const small = Number(value);
    return Number.isSafeInteger(small) ? small : value;
  }

  /** Reads the number of elements that follow. Each element has at least one byte, so a larger count is invalid. */
  count(): number {
    const count = Number(this.length());
    if (count > this.#data.length - this.#at) throw new RangeError('more elements than bytes');
    return count;
  }

  text(): string {
    const start = this.#at;
    const first = this.byte();
    if (first < ENCODED) {
      this.#at = start;
      return ownText(this.raw(Number(this.length())));
    }
    switch (first & 0x3f) {
      case INT8:
        return String((this.byte() << 24) >> 24);
      case INT16:
        return String((readLittleEndian(this.raw(2), 0, 2) << 16) >> 16);
      case INT32:
        return String(readLittleEndian(this.raw(4), 0, 4) | 0);
      case LZF:
        return this.#compressed();
      default:
        throw new RangeError('no text');
    }
  }

  /** Reads a text that holds a listpack. */
  listpack(): string {
    return this.text();
  }

  /** Like `text`, but skips a text of fewer bytes without expanding it, and returns null then. */
  textFrom(minBytes: number): string | null {
    const start = this.#at;
    const first = this.byte();
    const isCompressed = first === (ENCODED | LZF);
    if (first < ENCODED) this.#at = start;
    const stored = first < ENCODED || isCompressed ? Number(this.length()) : 1 << (first & 0x3f);
    if ((isCompressed ? this.length() : stored) < minBytes) {
      this.raw(stored);
      return null;
    }
    this.#at = start;
    return this.text();
  }

  /** Reads the name of a consumer group or of a consumer. */
  name(): string {
    const name = this.text();
    if (name.length > this.#longestName) throw new TooLargeDump('a name is too long');
    return name;
  }

  int64(): Integer {
    return readInt64(this.raw(8), 0);
  }

  double(): number {
    return Buffer.from(this.raw(8), 'latin1').readDoubleLE();
  }

  /** Reads a number in the text format that Redis used before version 8 of the dump format. */
  doubleText(): number {
    const length = this.byte();
    if (length === 255) return Number.NEGATIVE_INFINITY;
    if (length === 254) return Number.POSITIVE_INFINITY;
    const value = length === 253 ? Number.NaN : Number(this.raw(length));
    return value;
  }

  #compressed(): string {
    const compressedLength = Number(this.length());
    const length = Number(this.length());
    this.#expandedBytes += length;
    if (length > this.#longestText || this.#expandedBytes > MAX_LONGEST_TEXTS * this.#longestText) {
      throw new TooLargeDump('a compressed text is too long');
    }
    const expanded = expandLzf(Buffer.from(this.raw(compressedLength), 'latin1'), length);
    if (expanded === undefined) throw new RangeError('a compressed text is damaged');
    return expanded.toString('latin1');
  }
}

/** Also reads the listpacks of Redis 8.8 and Valkey 9.1. The state machine must not use this class (`portable.ts`). */
export class AnyFormReader extends RdbReader {
  override listpack(): string {
    return inOldForm(this.text());
  }
}

function bigEndian(bytes: string): number {
  let value = 0;
  for (let at = 0; at < bytes.length; at++) value = value * 256 + bytes.charCodeAt(at);
  return value;
}
