/**
 * A sequence of items with fast insertion and removal at both ends and fast access by position. The items are stored in blocks, so none of them moves
 * when the sequence grows. Copies and snapshots share the blocks until a block changes.
 *
 * @module
 */
import { violated } from '../assert.ts';
import type { Pausing } from '../pausing.ts';
import {
  BLOCK_SIZE,
  type Block,
  BlockBuilder,
  digestIn,
  type MovedPart,
  type Splice,
  type Spliced,
} from './item-blocks.ts';
import type { ListEnd } from './list-edit.ts';

export class ItemDeque {
  #owner: object = {};
  /**
   * The blocks in order, from `#start` on. No block is empty. The array has free places before `#start`, so that a change at the head needs
   * no `shift` or `unshift`, which would move all blocks of a long list.
   */
  #blocks: (Block | undefined)[] = [];
  #start = 0;
  #length = 0;
  /** The block that `#find` returned last. A scan finds most items there. */
  #found = 0;

  get length(): number {
    return this.#length;
  }

  /** Returns undefined outside the sequence. */
  at(position: number): string | undefined {
    if (position < 0 || position >= this.#length) return undefined;
    const place = this.#offset + position;
    const { items, start } = this.#block(this.#find(place));
    return items[place - start];
  }

  /** Replaces the item at `position`, which must exist. */
  replaceAt(position: number, item: string): void {
    const place = this.#offset + position;
    const { items, start } = this.#own(this.#find(place));
    items[place - start] = item;
  }

  pushHead(item: string): void {
    this.#length++;
    const first = this.#blocks[this.#start];
    if (first === undefined || first.items.length === BLOCK_SIZE) {
      const start = this.#offset - 1;
      if (this.#start === 0) this.#moveBlocksTo(1 + (this.#blocks.length >> 2));
      this.#blocks[--this.#start] = { items: [item], start, owner: this.#owner, digest: null };
    } else {
      const block = this.#own(this.#start);
      block.items.unshift(item);
      block.start--;
    }
  }

  pushTail(item: string): void {
    const start = this.#offset + this.#length++;
    const last = this.#blocks.at(-1);
    if (last === undefined || last.items.length === BLOCK_SIZE) {
      this.#blocks.push({ items: [item], start, owner: this.#owner, digest: null });
    } else this.#own(this.#blocks.length - 1).items.push(item);
  }

  /** Returns undefined if the sequence is empty. */
  popHead(): string | undefined {
    if (this.#length === 0) return undefined;
    this.#length--;
    const block = this.#own(this.#start);
    const item = block.items.shift();
    block.start++;
    if (block.items.length === 0) {
      this.#blocks[this.#start++] = undefined;
      this.#dropFreePlaces();
    }
    return item;
  }

  /** Returns undefined if the sequence is empty. */
  popTail(): string | undefined {
    if (this.#length === 0) return undefined;
    this.#length--;
    const { items } = this.#own(this.#blocks.length - 1);
    const item = items.pop();
    if (items.length === 0) {
      this.#blocks.pop();
      this.#dropFreePlaces();
    }
    return item;
  }

  /**
   * Changes the blocks that have a splice, and renumbers the others of `part`, in steps. The sequence changes after the last step.
   *
   * @param splices in ascending order of their positions
   */
  *splice(splices: readonly Splice[], { end, from, to }: MovedPart): Pausing<Spliced> {
    const offset = this.#offset;
    const blocks = this.#blocks.slice(this.#find(offset + from), this.#find(offset + to) + 1);
    const old = blocks.filter(block => block !== undefined);
    const position = (old[0]?.start ?? offset) - offset;
    const growth = splices.reduce((sum, { item }) => sum + (item === null ? -1 : 1), 0);
    const before = yield* digestIn(old, from - position, to - from);
    const rebuilt = new BlockBuilder(this.#owner, offset + position - (end === 'head' ? growth : 0));
    yield* rebuilt.addSpliced(old, position, splices);
    const after = yield* digestIn(rebuilt.blocks, from - position, to - from + growth);
    this.#replaceBlocks(end, old.length, rebuilt.blocks);
    this.#length += growth;
    return { before, after };
  }

  /** Returns the items as they are at the time of the call, even if the sequence changes during the iteration. */
  frozen(): Generator<string, undefined> {
    this.#owner = {};
    return itemsOf(this.#blocks.slice(this.#start));
  }

  /** Returns an independent copy. */
  copy(): ItemDeque {
    this.#owner = {};
    const copy = new ItemDeque();
    copy.#blocks = this.#blocks.slice(this.#start);
    copy.#length = this.#length;
    return copy;
  }

  /** What `Block.start` adds to a position. */
  get #offset(): number {
    return this.#blocks[this.#start]?.start ?? 0;
  }

  /** Returns the index of the last block that starts at or before `place`, which is a position plus the offset. */
  #find(place: number): number {
    const found = this.#blocks[this.#found];
    if (found !== undefined && place >= found.start && place < found.start + found.items.length)
      return this.#found;
    let low = this.#start;
    let high = this.#blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#block(middle).start <= place) low = middle;
      else high = middle - 1;
    }
    this.#found = low;
    return low;
  }

  #block(at: number): Block {
    return this.#blocks[at] ?? violated('a block exists');
  }

  /** Replaces the `count` blocks at one end. */
  #replaceBlocks(end: ListEnd, count: number, blocks: readonly Block[]): void {
    if (end === 'tail') {
      this.#blocks.length -= count;
      for (const block of blocks) this.#blocks.push(block);
    } else {
      this.#blocks.fill(undefined, this.#start, this.#start + count);
      this.#start += count;
      if (this.#start < blocks.length) this.#moveBlocksTo(blocks.length);
      for (const block of blocks.toReversed()) this.#blocks[--this.#start] = block;
    }
    this.#dropFreePlaces();
  }

  /** Drops the free places once they outnumber the blocks. */
  #dropFreePlaces(): void {
    if (2 * this.#start > this.#blocks.length) this.#moveBlocksTo(0);
  }

  #moveBlocksTo(start: number): void {
    this.#blocks = new Array<Block | undefined>(start)
      .fill(undefined)
      .concat(this.#blocks.slice(this.#start));
    this.#start = start;
  }

  /** Returns a block for a change. Copies it first if another deque shares it. */
  #own(at: number): Block {
    const block = this.#block(at);
    if (block.owner === this.#owner) {
      block.digest = null;
      return block;
    }
    const copy = { items: block.items.slice(), start: block.start, owner: this.#owner, digest: null };
    this.#blocks[at] = copy;
    return copy;
  }
}

function* itemsOf(blocks: readonly (Block | undefined)[]): Generator<string, undefined> {
  for (const block of blocks) yield* block?.items ?? [];
}
