/**
 * A sequence of items with fast insertion and removal at both ends and fast access by position. The items are stored in blocks, so none of them moves
 * when the sequence grows. Copies and snapshots share the blocks until a block changes.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.js';

/** Number of items in every block except the first and the last, which may have fewer. */
let BLOCK_SIZE = 128;

shrinkable(size => {
  BLOCK_SIZE = size(BLOCK_SIZE, 2);
});

interface Block {
  readonly items: string[];
  /** Identifies the deque that may change the items in place. Any other deque copies them before a change. */
  readonly owner: object;
}

export class ItemDeque {
  #owner: object = {};
  /** The blocks in order. No block is empty. */
  #blocks: Block[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Returns undefined outside the sequence. */
  at(position: number): string | undefined {
    const first = this.#blocks[0]?.items;
    if (first === undefined || position < first.length) return first?.[position];
    const rest = position - first.length;
    return this.#blocks[1 + Math.floor(rest / BLOCK_SIZE)]?.items[rest % BLOCK_SIZE];
  }

  /** Replaces the item at `position`, which must exist. */
  replaceAt(position: number, item: string): void {
    const first = this.#blocks[0]?.items.length ?? 0;
    const rest = position - first;
    if (rest < 0) this.#own(0)[position] = item;
    else this.#own(1 + Math.floor(rest / BLOCK_SIZE))[rest % BLOCK_SIZE] = item;
  }

  pushHead(item: string): void {
    this.#length++;
    const first = this.#blocks[0];
    if (first === undefined || first.items.length === BLOCK_SIZE) {
      this.#blocks.unshift({ items: [item], owner: this.#owner });
    } else this.#own(0).unshift(item);
  }

  pushTail(item: string): void {
    this.#length++;
    const last = this.#blocks.at(-1);
    if (last === undefined || last.items.length === BLOCK_SIZE) {
      this.#blocks.push({ items: [item], owner: this.#owner });
    } else this.#own(this.#blocks.length - 1).push(item);
  }

  /** Returns undefined if the sequence is empty. */
  popHead(): string | undefined {
    if (this.#length === 0) return undefined;
    this.#length--;
    const items = this.#own(0);
    const item = items.shift();
    if (items.length === 0) this.#blocks.shift();
    return item;
  }

  /** Returns undefined if the sequence is empty. */
  popTail(): string | undefined {
    if (this.#length === 0) return undefined;
    this.#length--;
    const items = this.#own(this.#blocks.length - 1);
    const item = items.pop();
    if (items.length === 0) this.#blocks.pop();
    return item;
  }

  /** Returns the items as they are at the time of the call, even if the sequence changes during the iteration. */
  frozen(): Generator<string, undefined> {
    this.#owner = {};
    return itemsOf(this.#blocks.slice());
  }

  /** Returns an independent copy. */
  copy(): ItemDeque {
    this.#owner = {};
    const copy = new ItemDeque();
    copy.#blocks = this.#blocks.slice();
    copy.#length = this.#length;
    return copy;
  }

  /** Returns the items of a block for a change. Copies them first if another deque shares them. */
  #own(at: number): string[] {
    const block = this.#blocks[at];
    if (block === undefined) throw new RangeError(`no block ${at}`);
    if (block.owner === this.#owner) return block.items;
    const items = block.items.slice();
    this.#blocks[at] = { items, owner: this.#owner };
    return items;
  }
}

function* itemsOf(blocks: readonly Block[]): Generator<string, undefined> {
  for (const { items } of blocks) yield* items;
}
