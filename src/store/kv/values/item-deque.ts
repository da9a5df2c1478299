/**
 * A sequence of items with fast insertion and removal at both ends and fast access by position. The items are stored in blocks, so none of them moves
 * when the sequence grows. Copies and snapshots share the blocks until a block changes.
 *
 * @module
 */
import { type Pausing, SEEN_IN_A_STEP } from '../pausing.js';
import {
  BLOCK_SIZE,
  type Block,
  BlockBuilder,
  type MovedPart,
  type Splice,
  type Spliced,
  Splicer,
} from './item-blocks.js';
import type { ListEnd } from './list-edit.js';

export class ItemDeque {
  #owner: object = {};
  /**
   * The blocks in order, from `#start` on. No block is empty. The array has free places before `#start`, so that a change at the head needs
   * no `shift` or `unshift`, which would move all blocks of a long list.
   */
  #blocks: (Block | undefined)[] = [];
  #start = 0;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Returns undefined outside the sequence. */
  at(position: number): string | undefined {
    const first = this.#blocks[this.#start]?.items;
    if (first === undefined || position < first.length) return first?.[position];
    const rest = position - first.length;
    return this.#blocks[this.#start + 1 + Math.floor(rest / BLOCK_SIZE)]?.items[rest % BLOCK_SIZE];
  }

  /** Replaces the item at `position`, which must exist. */
  replaceAt(position: number, item: string): void {
    const first = this.#blocks[this.#start]?.items.length ?? 0;
    const rest = position - first;
    if (rest < 0) this.#own(this.#start)[position] = item;
    else this.#own(this.#start + 1 + Math.floor(rest / BLOCK_SIZE))[rest % BLOCK_SIZE] = item;
  }

  pushHead(item: string): void {
    this.#length++;
    const first = this.#blocks[this.#start];
    if (first === undefined || first.items.length === BLOCK_SIZE) {
      if (this.#start === 0) this.#moveBlocksTo(1 + (this.#blocks.length >> 2));
      this.#blocks[--this.#start] = { items: [item], owner: this.#owner, digest: null };
    } else this.#own(this.#start).unshift(item);
  }

  pushTail(item: string): void {
    this.#length++;
    const last = this.#blocks.at(-1);
    if (last === undefined || last.items.length === BLOCK_SIZE) {
      this.#blocks.push({ items: [item], owner: this.#owner, digest: null });
    } else this.#own(this.#blocks.length - 1).push(item);
  }

  /** Returns undefined if the sequence is empty. */
  popHead(): string | undefined {
    if (this.#length === 0) return undefined;
    this.#length--;
    const items = this.#own(this.#start);
    const item = items.shift();
    if (items.length === 0) {
      this.#blocks[this.#start++] = undefined;
      this.#dropFreePlaces();
    }
    return item;
  }

  /** Returns undefined if the sequence is empty. */
  popTail(): string | undefined {
    if (this.#length === 0) return undefined;
    this.#length--;
    const items = this.#own(this.#blocks.length - 1);
    const item = items.pop();
    if (items.length === 0) {
      this.#blocks.pop();
      this.#dropFreePlaces();
    }
    return item;
  }

  /**
   * Rebuilds the blocks of `part`, in steps. The sequence changes after the last step.
   *
   * @param splices in ascending order of their positions
   */
  *splice(splices: readonly Splice[], { end, from, to }: MovedPart): Pausing<Spliced> {
    const firstSize = this.#blocks[this.#start]?.items.length ?? 0;
    const blockOf = (position: number): number =>
      Math.ceil((Math.min(position + 1, this.#length) - firstSize) / BLOCK_SIZE);
    const startOf = (block: number): number =>
      block === 0 ? 0 : Math.min(this.#length, firstSize + (block - 1) * BLOCK_SIZE);
    const [first, afterLast] = [Math.max(0, blockOf(from)), Math.max(0, blockOf(to)) + 1];
    const old = this.#blocks.slice(this.#start + first, this.#start + afterLast);
    const growth = splices.reduce((sum, { item }) => sum + (item === null ? -1 : 1), 0);
    const count = startOf(afterLast) - startOf(first) + growth;
    // Only the block at the moving end may be incomplete.
    const rebuilt = new BlockBuilder(this.#owner, end === 'head' ? count % BLOCK_SIZE : 0);
    const splicer = new Splicer(splices, { end, from, to }, startOf(first), rebuilt);
    for (const [at, block] of old.entries()) {
      if (block !== undefined) splicer.pass(block);
      if (((at + 1) * BLOCK_SIZE) % SEEN_IN_A_STEP < BLOCK_SIZE) yield;
    }
    splicer.finish();
    this.#replaceBlocks(end, old.length, rebuilt.finish());
    this.#length += growth;
    return splicer;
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

  /** Returns the items of a block for a change. Copies them first if another deque shares them. */
  #own(at: number): string[] {
    const block = this.#blocks[at];
    if (block === undefined) throw new RangeError(`no block ${at}`);
    if (block.owner === this.#owner) {
      block.digest = null;
      return block.items;
    }
    const items = block.items.slice();
    this.#blocks[at] = { items, owner: this.#owner, digest: null };
    return items;
  }
}

function* itemsOf(blocks: readonly (Block | undefined)[]): Generator<string, undefined> {
  for (const block of blocks) yield* block?.items ?? [];
}
