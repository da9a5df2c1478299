/**
 * The blocks of a list, and how they are rebuilt after a change in the middle.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.js';
import { hashText, mix, RADIX, RADIX_INVERSE } from './content-hash.js';
import type { ListEnd } from './list-edit.js';

/** Number of items in every block except the first and the last, which may have fewer. */
export let BLOCK_SIZE = 128;

shrinkable(size => {
  BLOCK_SIZE = size(BLOCK_SIZE, 2);
});

/** The number and the length of consecutive items, and the hash that they would have as a list. */
export interface Digest {
  readonly size: number;
  readonly bytes: number;
  readonly hash: number;
}

export interface Block {
  readonly items: string[];
  /** Identifies the deque that may change the items in place. Any other deque copies them before a change. */
  readonly owner: object;
  /** Null until a splice moves the block, and after a change of its items. */
  digest: Digest | null;
}

/** Inserts `item` before the item at `position`. Null removes the item at `position`. */
export interface Splice {
  readonly position: number;
  readonly item: string | null;
}

/** The items between one end of a sequence and its farthest splice. */
export interface MovedPart {
  readonly end: ListEnd;
  /** The positions before the change: `from` is included, and `to` is not. */
  readonly from: number;
  readonly to: number;
}

/** The moved part before and after the splices. */
export interface Spliced {
  readonly before: Digest;
  readonly after: Digest;
}

export const itemHash = (item: string): number => mix(hashText(item), item.length);

/** Returns `base` to the power of `exponent` modulo 2^32. */
export function power(base: number, exponent: number): number {
  let result = 1;
  let square = base;
  for (let left = exponent; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) result = Math.imul(result, square);
    square = Math.imul(square, square);
  }
  return result;
}

const NOTHING: Digest = { size: 0, bytes: 0, hash: 0 };

function digestOf(items: readonly string[]): Digest {
  let [bytes, hash] = [0, 0];
  for (let at = items.length - 1; at >= 0; at--) {
    const item = items[at] ?? '';
    bytes += item.length;
    hash = (Math.imul(hash, RADIX) + itemHash(item)) | 0;
  }
  return { size: items.length, bytes, hash };
}

const joined = (head: Digest, tail: Digest): Digest => ({
  size: head.size + tail.size,
  bytes: head.bytes + tail.bytes,
  hash: (head.hash + Math.imul(tail.hash, power(RADIX, head.size))) | 0,
});

/** Returns the digests of both parts of `whole`. Only the shorter part is hashed. */
function split(whole: Digest, head: readonly string[], tail: readonly string[]): readonly [Digest, Digest] {
  const isHeadShorter = head.length < tail.length;
  const short = digestOf(isHeadShorter ? head : tail);
  const [size, bytes] = [whole.size - short.size, whole.bytes - short.bytes];
  return isHeadShorter
    ? [short, { size, bytes, hash: Math.imul(whole.hash - short.hash, power(RADIX_INVERSE, short.size)) }]
    : [{ size, bytes, hash: (whole.hash - Math.imul(short.hash, power(RADIX, size))) | 0 }, short];
}

/** Packs runs of items into new blocks. */
export class BlockBuilder {
  readonly #blocks: Block[] = [];
  readonly #owner: object;
  #size: number;
  #items: string[] = [];
  #digest: Digest | null = NOTHING;

  /** @param firstSize size of the first block; 0: a full one */
  constructor(owner: object, firstSize: number) {
    this.#owner = owner;
    this.#size = firstSize || BLOCK_SIZE;
  }

  /** @param digest null if it is not known */
  add(items: string[], digest: Digest | null): void {
    let [rest, restDigest] = [items, digest];
    while (this.#items.length + rest.length >= this.#size) {
      const room = this.#size - this.#items.length;
      const [head, tail] = [rest.slice(0, room), rest.slice(room)];
      const [headDigest, tailDigest] = restDigest === null ? [null, null] : split(restDigest, head, tail);
      this.#append(head, headDigest);
      this.#endBlock();
      [rest, restDigest] = [tail, tailDigest];
    }
    if (rest.length > 0) this.#append(rest === items ? rest.slice() : rest, restDigest);
  }

  finish(): readonly Block[] {
    if (this.#items.length > 0) this.#endBlock();
    return this.#blocks;
  }

  #append(items: string[], digest: Digest | null): void {
    this.#items = this.#items.length === 0 ? items : this.#items.concat(items);
    this.#digest = this.#digest && digest && joined(this.#digest, digest);
  }

  #endBlock(): void {
    this.#blocks.push({ items: this.#items, owner: this.#owner, digest: this.#digest });
    this.#size = BLOCK_SIZE;
    this.#items = [];
    this.#digest = NOTHING;
  }
}

/** Passes old blocks to a builder, and applies the splices on the way. A block without a splice costs only a copy of its array. */
export class Splicer implements Spliced {
  before = NOTHING;
  after = NOTHING;
  readonly #splices: readonly Splice[];
  readonly #part: MovedPart;
  readonly #builder: BlockBuilder;
  /** Position of the next block's first item. */
  #position: number;
  #done = 0;

  constructor(splices: readonly Splice[], part: MovedPart, position: number, builder: BlockBuilder) {
    this.#splices = splices;
    this.#part = part;
    this.#position = position;
    this.#builder = builder;
  }

  pass(block: Block): void {
    const { items } = block;
    const start = this.#position;
    const [from, to] = [Math.max(0, this.#part.from - start), this.#part.to - start];
    this.#position += items.length;
    const hasSplice = (this.#splices[this.#done]?.position ?? Number.POSITIVE_INFINITY) < this.#position;
    if (!hasSplice && from === 0 && to >= items.length) {
      block.digest ??= digestOf(items);
      this.#move(block.digest, items, block.digest);
      return;
    }
    const moved = items.slice(from, to);
    const kept = moved.flatMap((item, at) => this.#spliced(start + from + at, [item]));
    this.#builder.add(items.slice(0, from), null);
    this.#move(digestOf(moved), kept, digestOf(kept));
    if (to < items.length) this.finish();
    this.#builder.add(items.slice(to), null);
  }

  /** Inserts the items that follow the last moved one. */
  finish(): void {
    const inserted = this.#spliced(this.#part.to, []);
    this.#move(NOTHING, inserted, digestOf(inserted));
  }

  #move(before: Digest, items: string[], after: Digest): void {
    this.before = joined(this.before, before);
    this.after = joined(this.after, after);
    this.#builder.add(items, after);
  }

  /** Returns what the splices make of the item at `position`. */
  #spliced(position: number, present: readonly string[]): string[] {
    const inserted: string[] = [];
    while (this.#splices[this.#done]?.position === position) {
      const item = this.#splices[this.#done++]?.item ?? null;
      if (item === null) return inserted;
      inserted.push(item);
    }
    return inserted.concat(present);
  }
}
