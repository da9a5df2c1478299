/**
 * A map that keeps the order in which names were added, and finds entries by position quickly in a map of any size. A copy costs almost nothing: both
 * maps share their blocks until one of them changes a block. The same holds for the state that a snapshot keeps.
 *
 * The names are stored in blocks of neighbours. If there is more than one block, a `TextMap` finds the block of a name.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { assert } from '../assert.ts';
import { putText } from './packed-texts.ts';
import { TextMap } from './text-map.ts';

let BLOCK_SIZE = 64;
/** Number of names at which a shrinking block is merged with a neighbour, if both fit into half a block. */
let SPARSE = BLOCK_SIZE / 8;
/** Number of names up to which a linear search is as fast as an index. */
let UNINDEXED = 16;

shrinkable(size => {
  BLOCK_SIZE = size(BLOCK_SIZE, 4);
  SPARSE = size(SPARSE, 1);
  UNINDEXED = size(UNINDEXED, 2);
});

interface Block<V> {
  names: string[];
  values: V[];
  /** Identifies the map that may change the arrays in place. Any other map copies them before a change. */
  owner: object;
  /** Number of the block in the index, here and in copies. */
  readonly number: number;
}

type Pair<V> = [name: string, value: V];

/** A name next to another one. `offset` is 1 if the other name follows it, and 0 if the other name comes before it. */
interface Neighbour {
  readonly name: string;
  readonly offset: 0 | 1;
}

export class OrderedMap<V> {
  #owner: object = {};
  /** The blocks in order. No block is empty. */
  #blocks: Block<V>[] = [];
  /** Blocks by number. The number of a removed block is given to the next new block. */
  #numbered: (Block<V> | undefined)[] = [];
  #freeNumbers: number[] = [];
  /** Block numbers by name; null while there are few names. */
  #numberOf: TextMap<number> | null = null;
  #size = 0;

  /** Returns a map of different names, and keeps the arrays. It searches one name after the other, until `indexed` is called. */
  static of<V>(names: string[], values: V[]): OrderedMap<V> {
    const map = new OrderedMap<V>();
    const isOneBlock = names.length <= BLOCK_SIZE;
    for (let at = 0; at < names.length; at += BLOCK_SIZE) {
      const block = map.#addBlock();
      block.names = isOneBlock ? names : names.slice(at, at + BLOCK_SIZE);
      block.values = isOneBlock ? values : values.slice(at, at + BLOCK_SIZE);
    }
    map.#size = names.length;
    return map;
  }

  indexed(): this {
    if (this.#size > UNINDEXED) this.#index();
    return this;
  }

  get size(): number {
    return this.#size;
  }

  get(name: string): V | undefined {
    const block = this.#find(name);
    return block?.values[block.names.indexOf(name)];
  }

  has(name: string): boolean {
    if (this.#numberOf !== null) return this.#numberOf.has(name);
    return this.#find(name) !== undefined;
  }

  /** Sets a value. A new name is added at the end, an existing name keeps its position. Returns the previous value. */
  set(name: string, value: V): V | undefined {
    const known = this.#find(name);
    if (known !== undefined) {
      const { names, values } = this.#own(known);
      const at = names.indexOf(name);
      const before = values[at];
      values[at] = value;
      return before;
    }
    let block = this.#blocks.at(-1);
    if (block === undefined || block.names.length === BLOCK_SIZE) block = this.#addBlock();
    this.#own(block);
    block.names.push(name);
    block.values.push(value);
    this.#size++;
    if (this.#numberOf !== null) this.#numberOf.set(name, block.number);
    else if (this.#size > UNINDEXED) this.#index();
    return undefined;
  }

  /** Adds a new name at the end. Returns false if the name exists, and keeps its value. */
  add(name: string, value: V): boolean {
    const last = this.#blocks.at(-1);
    const isFull = last === undefined || last.names.length === BLOCK_SIZE;
    if (this.#numberOf === null || isFull) {
      if (this.has(name)) return false;
      this.set(name, value);
      return true;
    }
    if (!this.#numberOf.add(name, last.number)) return false;
    this.#own(last);
    last.names.push(name);
    last.values.push(value);
    this.#size++;
    return true;
  }

  /** Returns false if the name did not exist. */
  delete(name: string): boolean {
    const block = this.#find(name);
    if (block === undefined) return false;
    const { names, values } = this.#own(block);
    const at = names.indexOf(name);
    names.splice(at, 1);
    values.splice(at, 1);
    this.#size--;
    this.#numberOf?.delete(name);
    if (names.length === 0) this.#removeBlock(block);
    else if (names.length === SPARSE && this.#blocks.length > 1) this.#join(block);
    return true;
  }

  /** Returns the position of `name` for `insert`. Null if the name is missing or the only one. */
  neighbourOf(name: string): Neighbour | null {
    const block = this.#find(name);
    if (block === undefined) return null;
    const { names } = block;
    const at = names.indexOf(name);
    // A block with a single name is about to be removed, which searches the blocks too.
    const blockAt = names.length > 1 ? null : this.#blocks.indexOf(block);
    const previous = blockAt === null ? names[at - 1] : this.#blocks[blockAt - 1]?.names.at(-1);
    if (previous !== undefined) return { name: previous, offset: 1 };
    const next = blockAt === null ? names[at + 1] : this.#blocks[blockAt + 1]?.names[0];
    return next === undefined ? null : { name: next, offset: 0 };
  }

  /** Adds a deleted name again at its position. All later changes must have been reversed. */
  insert(name: string, value: V, neighbour: Neighbour | null): void {
    if (neighbour === null) {
      this.set(name, value);
      return;
    }
    const block = this.#find(neighbour.name);
    assert(block !== undefined, 'the neighbour of a restored name exists');
    const { names, values } = this.#own(block);
    const at = names.indexOf(neighbour.name) + neighbour.offset;
    names.splice(at, 0, name);
    values.splice(at, 0, value);
    this.#size++;
    if (this.#numberOf !== null) this.#numberOf.set(name, block.number);
    else if (this.#size > UNINDEXED) this.#index();
    if (names.length > BLOCK_SIZE) this.#split(block);
  }

  #split(block: Block<V>): void {
    const second = this.#addBlock();
    this.#blocks.pop();
    this.#blocks.splice(this.#blocks.indexOf(block) + 1, 0, second);
    second.names = block.names.splice(BLOCK_SIZE / 2);
    second.values = block.values.splice(BLOCK_SIZE / 2);
    for (const name of second.names) this.#numberOf?.set(name, second.number);
  }

  /** Returns the entries from position `start` (included) to `end` (not included). */
  slice(start: number, end: number): Pair<V>[] {
    const found: Pair<V>[] = [];
    let first = 0;
    for (const { names, values } of this.#blocks) {
      if (first >= end) break;
      const last = Math.min(names.length, end - first);
      for (let at = Math.max(0, start - first); at < last; at++) {
        found.push([names[at] ?? '', values[at] as V]);
      }
      first += names.length;
    }
    return found;
  }

  /** Returns the entries at `places`, in the order of `places`. All of them must be less than the size. */
  at(places: readonly number[]): Pair<V>[] {
    const found = new Array<Pair<V>>(places.length);
    // Encode the position and its index in `places` in one number: sorting numbers is many times faster than sorting with a compare function.
    const count = places.length;
    const byPlace = Float64Array.from(places, (place, at) => place * count + at).sort();
    let blockAt = 0;
    let first = 0;
    for (const both of byPlace) {
      const at = both % count;
      const place = (both - at) / count;
      let block = this.#blocks[blockAt];
      while (block !== undefined && place >= first + block.names.length) {
        first += block.names.length;
        block = this.#blocks[++blockAt];
      }
      if (block === undefined) throw new RangeError(`no place ${place}`);
      found[at] = [block.names[place - first] ?? '', block.values[place - first] as V];
    }
    return found;
  }

  names(): string[] {
    const all: string[] = [];
    for (const { names } of this.#blocks) for (const name of names) all.push(name);
    return all;
  }

  /** Returns names and values in turn. */
  pairs(): (string | V)[] {
    const all: (string | V)[] = [];
    for (const { names, values } of this.#blocks)
      for (let at = 0; at < names.length; at++) all.push(names[at] ?? '', values[at] as V);
    return all;
  }

  /** Like `names`, but returns several names at a time. The map must not change during the iteration. */
  *nameBlocks(): Generator<readonly string[], undefined> {
    for (const { names } of this.#blocks) yield names;
  }

  /** Writes each name, and its value if that is a text, as `PackedTexts` has them. Returns the position after them. */
  pack(to: Uint8Array, start: number): number {
    let end = start;
    for (const { names, values } of this.#blocks) {
      for (let at = 0; at < names.length; at++) {
        const value = values[at];
        end = putText(names[at] ?? '', to, end);
        if (typeof value === 'string') end = putText(value, to, end);
      }
    }
    return end;
  }

  /** Like `entries`, but returns several entries at a time. */
  *entryBlocks(): Generator<readonly Pair<V>[], undefined> {
    for (const { names, values } of this.#blocks) yield names.map((name, at) => [name, values[at] as V]);
  }

  /** The map must not change during the iteration. */
  entries(): Generator<Pair<V>, undefined> {
    return entriesOf(this.#blocks);
  }

  /** Like `entries`, but returns the entries as they are at the time of the call, even if the map changes during the iteration. */
  frozenEntries(): Generator<Pair<V>, undefined> {
    this.#owner = {};
    return entriesOf(this.#blocks.map(({ names, values }) => ({ names, values })));
  }

  /** Returns an independent copy of the map. */
  copy(): OrderedMap<V> {
    this.#owner = {};
    const copy = new OrderedMap<V>();
    copy.#blocks = this.#blocks.map(block => ({ ...block }));
    copy.#numbered = this.#numbered.slice();
    for (const block of copy.#blocks) copy.#numbered[block.number] = block;
    copy.#freeNumbers = this.#freeNumbers.slice();
    copy.#numberOf = this.#numberOf?.copy() ?? null;
    copy.#size = this.#size;
    return copy;
  }

  #find(name: string): Block<V> | undefined {
    if (this.#numberOf === null) return this.#blocks.find(({ names }) => names.includes(name));
    const number = this.#numberOf.get(name);
    return number === undefined ? undefined : this.#numbered[number];
  }

  #addBlock(): Block<V> {
    const number = this.#freeNumbers.pop() ?? this.#numbered.length;
    const block = { names: [], values: [], owner: this.#owner, number };
    this.#numbered[number] = block;
    this.#blocks.push(block);
    return block;
  }

  #removeBlock(block: Block<V>): void {
    this.#blocks.splice(this.#blocks.indexOf(block), 1);
    this.#numbered[block.number] = undefined;
    this.#freeNumbers.push(block.number);
  }

  #own(block: Block<V>): Block<V> {
    if (block.owner !== this.#owner) {
      block.names = block.names.slice();
      block.values = block.values.slice();
      block.owner = this.#owner;
    }
    return block;
  }

  #index(): void {
    this.#numberOf = new TextMap();
    for (const { names, number } of this.#blocks) for (const name of names) this.#numberOf.set(name, number);
  }

  /** Merges `block` with the block before it. The first block is merged with the next one. */
  #join(block: Block<V>): void {
    const at = this.#blocks.indexOf(block);
    const [into, from] = at > 0 ? [this.#blocks[at - 1], block] : [block, this.#blocks[1]];
    if (into === undefined || from === undefined) return;
    if (into.names.length + from.names.length > BLOCK_SIZE / 2) return;
    this.#own(into);
    into.names.push(...from.names);
    into.values.push(...from.values);
    for (const name of from.names) this.#numberOf?.set(name, into.number);
    this.#removeBlock(from);
  }
}

function* entriesOf<V>(
  blocks: readonly { readonly names: readonly string[]; readonly values: readonly V[] }[],
): Generator<Pair<V>, undefined> {
  for (const { names, values } of blocks) {
    for (let at = 0; at < names.length; at++) yield [names[at] ?? '', values[at] as V];
  }
}
