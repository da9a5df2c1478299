/**
 * The elements of a small collection in one string. Each text follows its length: one byte, or `LONG` and two bytes.
 *
 * A command on a cold key searches and changes this string, and creates no objects for the other elements. Each operation walks the string, so
 * a collection that has had many operations (`isHot`) unpacks into its usual containers.
 *
 * @module
 */
import { ownText, textOf, writeText } from '../bytes/latin1.ts';

/** A collection can be packed up to this size and this `byteSize`. From `PACKED_LEVEL` on, the count of the data depends on both. */
export const PACKED_ELEMENTS_MAX = 128;
export const PACKED_BYTES_MAX = 8192;

const LONG = 255;
/** Length of the longest string: two texts for each element, each with a long length. */
export const PACKED_LENGTH_MAX = PACKED_BYTES_MAX + 6 * PACKED_ELEMENTS_MAX;
/** Number of operations that cost as much as unpacking: this many, and one for every few texts. */
const HOT_USES = 16;
const TEXTS_A_USE = 8;

const scratch = new Uint8Array(2 * PACKED_LENGTH_MAX);

/** A packed collection with the figures that a collection keeps up to date. */
export interface PackedContent {
  readonly texts: string;
  readonly size: number;
  readonly byteSize: number;
  readonly sharedCount: number;
  readonly contentHash: number;
}

/** Writes the length of a text. Returns the position of the text. */
export function putLength(length: number, to: Uint8Array, at: number): number {
  to[at] = Math.min(length, LONG);
  if (length < LONG) return at + 1;
  to[at + 1] = length >>> 8;
  to[at + 2] = length;
  return at + 3;
}

/** Writes a text with its length. Returns the position after it. */
export function putText(text: string, to: Uint8Array, at: number): number {
  const start = putLength(text.length, to, at);
  writeText(text, to, start);
  return start + text.length;
}

/** Reads the texts that `putText` has written. */
export class PackedReader {
  readonly bytes: Uint8Array;
  /** The last text reaches from `start` (included) to `end` (not included). */
  start = 0;
  end: number;

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.end = at;
  }

  /** Returns a reader that is valid until the next call. */
  static of(packed: string): PackedReader {
    writeText(packed, scratch, 0);
    return new PackedReader(scratch, 0);
  }

  /** Reads a byte that is no part of a text. */
  byte(): number {
    return this.bytes[this.end++] ?? 0;
  }

  skip(): void {
    const first = this.byte();
    const length = first === LONG ? (this.byte() << 8) | this.byte() : first;
    this.start = this.end;
    this.end += length;
  }

  text(): string {
    this.skip();
    return textOf(this.bytes, this.start, this.end);
  }

  texts(count: number): string[] {
    const texts = new Array<string>(count);
    for (let at = 0; at < count; at++) texts[at] = this.text();
    return texts;
  }
}

/** Returns a text with its length before it. */
export const framed = (text: string): string =>
  (text.length < LONG
    ? String.fromCharCode(text.length)
    : String.fromCharCode(LONG, text.length >>> 8, text.length & 0xff)) + text;

/** A *place* is the position of a text's length in the string. */
export class PackedTexts {
  protected packed: string;
  /** Number of elements. */
  size: number;
  #usesLeft: number;

  constructor(packed: string, size: number, textsPerElement: number) {
    this.packed = packed;
    this.size = size;
    this.#usesLeft = HOT_USES + Math.floor((size * textsPerElement) / TEXTS_A_USE);
  }

  /** Counts an operation that may add texts of `addedBytes`. Returns true if the caller must unpack the collection for it. */
  isHot(addedBytes: number): boolean {
    return --this.#usesLeft < 0 || this.packed.length + addedBytes > PACKED_LENGTH_MAX;
  }

  /** Writes all texts. Returns the position after them. */
  pack(to: Uint8Array, at: number): number {
    writeText(this.packed, to, at);
    return at + this.packed.length;
  }

  protected startOf(place: number): number {
    return place + (this.packed.charCodeAt(place) === LONG ? 3 : 1);
  }

  protected after(place: number): number {
    const { packed } = this;
    const first = packed.charCodeAt(place);
    if (first !== LONG) return place + 1 + first;
    return place + 3 + ((packed.charCodeAt(place + 1) << 8) | packed.charCodeAt(place + 2));
  }

  /** Returns the place of the text that follows `count` others. */
  protected placeOf(count: number): number {
    let place = 0;
    for (let left = count; left > 0; left--) place = this.after(place);
    return place;
  }

  protected textAt(place: number): string {
    return ownText(this.packed.slice(this.startOf(place), this.after(place)));
  }

  /** Returns the place of the element that begins with `text`, or -1. */
  protected find(text: string, hasPairs: boolean): number {
    const { packed } = this;
    const { length } = text;
    const first = Math.min(length, LONG);
    for (let place = 0; place < packed.length;) {
      const end = this.after(place);
      if (packed.charCodeAt(place) === first && end - this.startOf(place) === length) {
        // Names differ mostly at their end.
        let same = 0;
        while (same < length && packed.charCodeAt(end - 1 - same) === text.charCodeAt(length - 1 - same))
          same++;
        if (same === length) return place;
      }
      place = hasPairs ? this.after(end) : end;
    }
    return -1;
  }

  /** Replaces the texts from place `start` (included) to `end` (not included). */
  protected splice(start: number, end: number, inserted: string): void {
    this.packed = this.packed.slice(0, start) + inserted + this.packed.slice(end);
  }
}
