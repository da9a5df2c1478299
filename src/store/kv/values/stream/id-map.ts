/**
 * A map sorted by its keys, which are stream ids. It consists of blocks of neighbours, so that an insertion or removal moves few entries.
 *
 * @module
 */
import { shrinkable } from '../../../thresholds.ts';
import type { StreamId } from './stream-id.ts';

interface Block<V> {
  readonly ids: StreamId[];
  readonly values: V[];
  /** Identifies the map that may change the block in place. Any other map copies the block before a change. */
  readonly owner: object;
}

let BLOCK_SIZE = 128;

shrinkable(size => {
  BLOCK_SIZE = size(BLOCK_SIZE, 4);
});

export class IdMap<V> {
  #owner: object = {};
  /** The blocks in order. No block is empty. */
  #blocks: Block<V>[] = [];
  #size = 0;
  /** Changes whenever an id is added or removed. */
  idsVersion = 0;

  get size(): number {
    return this.#size;
  }

  get(id: StreamId): V | undefined {
    const block = this.#blocks[this.#blockOf(id)];
    if (block === undefined) return undefined;
    const at = placeOf(block.ids, id);
    return block.ids[at] === id ? block.values[at] : undefined;
  }

  /** Adds or replaces an entry. */
  set(id: StreamId, value: V): void {
    const blockAt = this.#blockOf(id);
    const block = this.#own(blockAt);
    if (block === undefined) {
      this.#blocks.push({ ids: [id], values: [value], owner: this.#owner });
      this.#size++;
      this.idsVersion++;
      return;
    }
    const at = placeOf(block.ids, id);
    if (block.ids[at] === id) {
      block.values[at] = value;
      return;
    }
    this.#size++;
    this.idsVersion++;
    const isLast = blockAt === this.#blocks.length - 1 && at === block.ids.length;
    if (isLast && at === BLOCK_SIZE) {
      this.#blocks.push({ ids: [id], values: [value], owner: this.#owner });
      return;
    }
    block.ids.splice(at, 0, id);
    block.values.splice(at, 0, value);
    if (block.ids.length > BLOCK_SIZE) {
      const half = BLOCK_SIZE / 2;
      const behind = { ids: block.ids.splice(half), values: block.values.splice(half), owner: this.#owner };
      this.#blocks.splice(blockAt + 1, 0, behind);
    }
  }

  delete(id: StreamId): boolean {
    const blockAt = this.#blockOf(id);
    const block = this.#blocks[blockAt];
    if (block === undefined) return false;
    const at = placeOf(block.ids, id);
    if (block.ids[at] !== id) return false;
    const { ids, values } = this.#own(blockAt) ?? block;
    ids.splice(at, 1);
    values.splice(at, 1);
    if (ids.length === 0) this.#blocks.splice(blockAt, 1);
    this.#size--;
    this.idsVersion++;
    return true;
  }

  /** Returns the entry with the highest id that is not above `id`. */
  floor(id: StreamId): readonly [StreamId, V] | undefined {
    const block = this.#blocks[this.#blockOf(id)];
    if (block === undefined) return undefined;
    const at = placeOf(block.ids, id);
    return entryAt(block, block.ids[at] === id ? at : at - 1);
  }

  first(): readonly [StreamId, V] | undefined {
    return entryAt(this.#blocks[0], 0);
  }

  last(): readonly [StreamId, V] | undefined {
    const block = this.#blocks.at(-1);
    return entryAt(block, (block?.ids.length ?? 0) - 1);
  }

  /** Returns the entries from `id` on in ascending order. The map must not change during the iteration. */
  *from(id: StreamId): Generator<readonly [StreamId, V]> {
    const first = this.#blockOf(id);
    for (let blockAt = first; blockAt < this.#blocks.length; blockAt++) {
      const block = this.#blocks[blockAt];
      if (block === undefined) return;
      for (let at = blockAt === first ? placeOf(block.ids, id) : 0; at < block.ids.length; at++) {
        const entry = entryAt(block, at);
        if (entry !== undefined) yield entry;
      }
    }
  }

  /** Returns the entries from `id` on in descending order. The map must not change during the iteration. */
  *downFrom(id: StreamId): Generator<readonly [StreamId, V]> {
    const first = this.#blockOf(id);
    for (let blockAt = first; blockAt >= 0; blockAt--) {
      const block = this.#blocks[blockAt];
      if (block === undefined) return;
      const start = blockAt === first ? placeOf(block.ids, id) : block.ids.length - 1;
      for (
        let at = block.ids[start] === undefined || (block.ids[start] ?? '') > id ? start - 1 : start;
        at >= 0;
        at--
      ) {
        const entry = entryAt(block, at);
        if (entry !== undefined) yield entry;
      }
    }
  }

  /** Returns an independent copy of the map. Both maps hold the same value objects. */
  copy(): IdMap<V> {
    this.#owner = {};
    const copy = new IdMap<V>();
    copy.#blocks = this.#blocks.slice();
    copy.#size = this.#size;
    return copy;
  }

  #own(at: number): Block<V> | undefined {
    const block = this.#blocks[at];
    if (block === undefined || block.owner === this.#owner) return block;
    const own = { ids: block.ids.slice(), values: block.values.slice(), owner: this.#owner };
    this.#blocks[at] = own;
    return own;
  }

  /** Returns the position of the last block whose first id is not above `id`, or of the first block. Returns −1 if there are no blocks. */
  #blockOf(id: StreamId): number {
    let low = 0;
    let high = this.#blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#blocks[middle]?.ids[0] ?? '') <= id) low = middle;
      else high = middle - 1;
    }
    return high < 0 ? -1 : low;
  }
}

function entryAt<V>(block: Block<V> | undefined, at: number): readonly [StreamId, V] | undefined {
  const id = block?.ids[at];
  return block === undefined || id === undefined ? undefined : [id, block.values[at] as V];
}

/** Returns the position of the first id that is not below `id`. */
function placeOf(ids: readonly StreamId[], id: StreamId): number {
  const last = ids.at(-1);
  if (last === undefined || last < id) return ids.length;
  let low = 0;
  let high = ids.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((ids[middle] ?? '') < id) low = middle + 1;
    else high = middle;
  }
  return low;
}
