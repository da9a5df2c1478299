/**
 * A long string that changes in place. It consists of pages, and a change copies only the pages that it touches.
 *
 * `text` is the whole string: the root of a binary tree of concatenations. The engine keeps a concatenation as a pair of references, and copies the
 * characters only when they are read. So a change takes time in the logarithm of the length, and an earlier `text` stays as it was. That is all that a
 * long read or an undo needs. Code that reads only a part must use `slice` or `charCodeAt` of this class, which copy nothing else.
 *
 * A root that was read holds a second copy of all characters. So the strings do not keep their roots.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { hashText, RADIX } from './content-hash.ts';

/** A string or a `PagedText`. */
export interface ReadableText {
  readonly length: number;
  /** Returns NaN after the end. */
  charCodeAt(at: number): number;
  /** Neither position may be negative. */
  slice(start: number, end: number): string;
}

/** Bytes that replace those from `at` on. A gap between the end of the string and `at` is filled with zeros. */
export interface Patch {
  readonly at: number;
  readonly bytes: string;
}

/** Returns a short string with the patches. */
export const patched = (text: string, patches: readonly Patch[]): string =>
  patches.reduce(
    (result, { at, bytes }) => result.slice(0, at).padEnd(at, '\0') + bytes + result.slice(at + bytes.length),
    text,
  );

let PAGE_BYTES = 2048;
const scratch = Buffer.alloc(PAGE_BYTES);
/** All pages of zeros share this string. */
const ZEROS = scratch.toString('latin1');

shrinkable(size => {
  PAGE_BYTES = size(PAGE_BYTES, 16);
});

export class PagedText implements ReadableText {
  /** The only string that keeps its root, so that repeated reads share one copy. */
  static #lastRead: PagedText | null = null;
  /** Every page except the last one is full. */
  readonly #pages: string[] = [];
  /** Levels of the tree between the pages and the root. Element i of a level joins elements 2i and 2i + 1 of the level below. */
  readonly #levels: string[][] = [];
  #length = 0;
  /** Null unless this is `#lastRead`. */
  #root: string | null = null;
  #hash = 0;

  constructor(text: string) {
    this.write({ at: 0, bytes: text });
  }

  get text(): string {
    if (this.#root !== null) return this.#root;
    if (PagedText.#lastRead !== null) PagedText.#lastRead.#root = null;
    PagedText.#lastRead = this;
    const [left = '', right = ''] = this.#levels.at(-1) ?? this.#pages;
    this.#root = left + right;
    return this.#root;
  }

  get length(): number {
    return this.#length;
  }

  /** Equals `hashText(text)`. */
  get hash(): number {
    return this.#hash;
  }

  charCodeAt(at: number): number {
    return (this.#pages[Math.floor(at / PAGE_BYTES)] ?? '').charCodeAt(at % PAGE_BYTES);
  }

  slice(start: number, end: number): string {
    let text = '';
    for (let page = Math.floor(start / PAGE_BYTES); page * PAGE_BYTES < Math.min(end, this.length); page++) {
      const offset = page * PAGE_BYTES;
      text += (this.#pages[page] ?? '').slice(Math.max(start - offset, 0), end - offset);
    }
    return text;
  }

  /** Returns the current pages. Unlike reading `text`, reading them leaves no second copy of the string in memory. */
  pages(): readonly string[] {
    return this.#pages.slice();
  }

  write({ at, bytes }: Patch): void {
    const end = at + bytes.length;
    const before = this.length;
    const length = Math.max(before, end);
    const replaced = this.slice(at, end);
    // The hash is a polynomial (`content-hash.ts`): appended zeros multiply it, and replaced bytes change their own terms.
    const difference =
      hashText(bytes) - Math.imul(hashText(replaced), radixPower(bytes.length - replaced.length));
    this.#hash =
      (Math.imul(this.#hash, radixPower(length - before)) + Math.imul(difference, radixPower(length - end))) |
      0;
    const first = Math.floor(Math.min(at, before) / PAGE_BYTES);
    const last = Math.ceil(end / PAGE_BYTES) - 1;
    for (let page = first; page <= last; page++) {
      const offset = page * PAGE_BYTES;
      const part = bytes.slice(Math.max(offset - at, 0), Math.max(offset + PAGE_BYTES - at, 0));
      const size = Math.min(PAGE_BYTES, length - offset);
      this.#pages[page] = pageWith(this.#pages[page] ?? '', size, at - offset, part);
    }
    this.#join(first, last);
    this.#length = length;
    this.#root = null;
  }

  /** Updates the tree above the pages from `first` to `last`. */
  #join(first: number, last: number): void {
    let below = this.#pages;
    for (let height = 0; below.length > 2; height++) {
      const level = this.#levels[height] ?? [];
      this.#levels[height] = level;
      for (let at = Math.min(first >> (height + 1), level.length); at <= last >> (height + 1); at++)
        level[at] = (below[2 * at] ?? '') + (below[2 * at + 1] ?? '');
      below = level;
    }
  }
}

/** Returns a page of `size` bytes in its own memory: `page`, then zeros, with `part` at `at`, or at the start if `at` is negative. */
function pageWith(page: string, size: number, at: number, part: string): string {
  if (page === '' && part === '' && size === ZEROS.length) return ZEROS;
  scratch.write(page, 'latin1');
  if (page.length < size) scratch.fill(0, page.length, size);
  if (part !== '') scratch.write(part, Math.max(at, 0), 'latin1');
  return scratch.toString('latin1', 0, size);
}

/** Returns `RADIX` to the power of `exponent`, modulo 2^32. */
function radixPower(exponent: number): number {
  let power = 1;
  for (let left = exponent, square = RADIX; left > 0; left >>>= 1, square = Math.imul(square, square))
    if ((left & 1) === 1) power = Math.imul(power, square);
  return power;
}
