/**
 * The blocks of a list, and how they are rebuilt after a change in the middle.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { type Pausing, SEEN_IN_A_STEP } from '../pausing.ts';
import { hashText, mix, RADIX } from './content-hash.ts';
import type { ListEnd } from './list-edit.ts';

/** Maximum number of items in a block. */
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
  /** The position of the first item, plus an offset that all blocks of a deque have in common. */
  start: number;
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

/** Whether a loop over blocks pauses after the one at `index`. */
const endsStep = (index: number): boolean => ((index + 1) * BLOCK_SIZE) % SEEN_IN_A_STEP < BLOCK_SIZE;

/** Returns the digest of `size` items of consecutive blocks, after the first `skipped` ones. Each whole block keeps its digest. */
export function* digestIn(blocks: readonly Block[], skipped: number, size: number): Pausing<Digest> {
  let digest = NOTHING;
  let from = skipped;
  for (const [index, block] of blocks.entries()) {
    const { items } = block;
    const to = from + size;
    if (from <= 0 && to >= items.length) {
      block.digest ??= digestOf(items);
      digest = joined(digest, block.digest);
    } else digest = joined(digest, digestOf(items.slice(Math.max(0, from), Math.max(0, to))));
    from -= items.length;
    if (endsStep(index)) yield;
  }
  return digest;
}

/** Collects consecutive blocks. Splits those that are too large, and merges small neighbours. */
export class BlockBuilder {
  readonly blocks: Block[] = [];
  readonly #owner: object;
  #next: number;

  constructor(owner: object, start: number) {
    this.#owner = owner;
    this.#next = start;
  }

  /**
   * Adds `old` with the splices applied, in steps. A block without a splice keeps its array.
   *
   * @param position that of the first item of `old`
   */
  *addSpliced(old: readonly Block[], position: number, splices: readonly Splice[]): Pausing<void> {
    let [start, done] = [position, 0];
    for (const [index, block] of old.entries()) {
      const end = start + block.items.length;
      const items: string[] = [];
      let passed = 0;
      const doneBefore = done;
      for (let next = splices[done]; next !== undefined && next.position < end; next = splices[++done]) {
        items.push(...block.items.slice(passed, next.position - start));
        passed = next.position - start;
        if (next.item === null) passed++;
        else items.push(next.item);
      }
      if (done === doneBefore) this.#add(block.items, block.owner, block.digest);
      else this.#addChanged(items.concat(block.items.slice(passed)));
      start = end;
      if (endsStep(index)) yield;
    }
    // The other splices insert after the last item.
    this.#addChanged(splices.slice(done).flatMap(({ item }) => item ?? []));
  }

  /** Splits evenly, so that further insertions at the same place find room. */
  #addChanged(items: readonly string[]): void {
    const size = Math.ceil(items.length / Math.ceil(items.length / BLOCK_SIZE));
    for (let at = 0; at < items.length; at += size) this.#add(items.slice(at, at + size), this.#owner, null);
  }

  #add(items: string[], owner: object, digest: Digest | null): void {
    const last = this.blocks.at(-1);
    if (last !== undefined && last.items.length + items.length <= BLOCK_SIZE) {
      this.blocks.pop();
      this.blocks.push({
        items: last.items.concat(items),
        start: last.start,
        owner: this.#owner,
        digest: null,
      });
    } else this.blocks.push({ items, start: this.#next, owner, digest });
    this.#next += items.length;
  }
}
