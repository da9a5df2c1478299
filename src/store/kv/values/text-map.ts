/**
 * A map from texts to values that consists of many small tables, because growing a single table with a million texts would stop the thread. Each
 * table covers a range of hashes (extendible hashing). So an iteration in the order of the hashes can stop and continue later, while texts are added
 * and removed.
 *
 * @module
 */

import { shrinkable } from '../../thresholds.ts';
import { CollisionBucket } from './collision-bucket.ts';
import { hashText, mix } from './content-hash.ts';
import { type TextEntries, TextTable } from './text-table.ts';

/** A table with more than `PART_MAX` texts is split. Two halves with at most `PART_MIN` texts together are merged. */
let PART_CAPACITY = 512;
let PART_MAX = 0.75 * PART_CAPACITY - 1;
let PART_MIN = PART_CAPACITY / 4;
/** Maximum number of hash bits that select a table, no matter how many texts have similar hashes. */
const DEPTH_MAX = 18;
const HASH_BITS = 32;
const HASHES = 2 ** HASH_BITS;

shrinkable(size => {
  PART_CAPACITY = size(PART_CAPACITY, 8);
  PART_MAX = size(PART_MAX, 5);
  PART_MIN = size(PART_MIN, 2);
});

/** Identifies the map that may change a table in place. */
type Owner = object;

interface Part<V> {
  readonly owner: Owner;
  readonly table: TextEntries<V>;
  /** Number of leading hash bits that all texts of this table share. */
  readonly depth: number;
}

export interface Page<V> {
  readonly entries: readonly (readonly [text: string, value: V])[];
  /** Cursor of the next page; 0 after the last page. */
  readonly next: number;
}

export class TextMap<V> {
  #owner: Owner = {};
  /** Tables by the first `#depth` bits of the hash. A table with a smaller depth occupies several neighbouring places. */
  #parts: Part<V>[] = [{ owner: this.#owner, table: new TextTable(), depth: 0 }];
  #depth = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(text: string): V | undefined {
    const hash = hashOf(text);
    return this.#parts[this.#placeOf(hash)]?.table.get(hash, text);
  }

  has(text: string): boolean {
    const hash = hashOf(text);
    return this.#parts[this.#placeOf(hash)]?.table.has(hash, text) === true;
  }

  /** Sets a value and returns the previous one. */
  set(text: string, value: V): V | undefined {
    const hash = hashOf(text);
    const place = this.#placeOf(hash);
    const { table } = this.#ownPart(place);
    const { size } = table;
    const before = table.set(hash, text, value);
    if (table.size > size) this.#added(place, table);
    return before;
  }

  /** Adds a text. Returns false if the text exists, and keeps its value. */
  add(text: string, value: V): boolean {
    const hash = hashOf(text);
    const place = this.#placeOf(hash);
    const part = this.#parts[place];
    if (part?.owner !== this.#owner && part?.table.has(hash, text) === true) return false;
    const { table } = this.#ownPart(place);
    if (!table.add(hash, text, value)) return false;
    this.#added(place, table);
    return true;
  }

  /** Returns false if the text did not exist. */
  delete(text: string): boolean {
    return this.take(text) !== undefined;
  }

  /** Removes a text and returns its value. */
  take(text: string): V | undefined {
    const hash = hashOf(text);
    const place = this.#placeOf(hash);
    const taken = this.#parts[place]?.table.get(hash, text);
    if (taken === undefined) return undefined;
    const part = this.#ownPart(place);
    part.table.delete(hash, text);
    this.#size--;
    if (part.depth > 0 && part.table.size < PART_MIN / 2) this.#join(place, part);
    return taken;
  }

  /** Returns an independent copy of the map. */
  copy(): TextMap<V> {
    this.#owner = {};
    const copy = new TextMap<V>();
    copy.#parts = this.#parts.slice();
    copy.#depth = this.#depth;
    copy.#size = this.#size;
    return copy;
  }

  /**
   * Returns about `count` entries, in the order of their hashes from `cursor` on; 0 starts the iteration. An entry that exists during the whole
   * iteration is returned at least once.
   *
   * @param isExact whether the next cursor depends only on the content. Otherwise it may be the border of a table, and the borders depend on the
   *   order of earlier changes.
   */
  page(cursor: number, count: number, isExact = true): Page<V> {
    const found: { readonly hash: number; readonly text: string; readonly value: V }[] = [];
    let from = cursor;
    const lacksNext = (): boolean => found.length === count || found.at(-1)?.hash === found[count - 1]?.hash;
    while (from < HASHES && (found.length < count || (isExact && lacksNext()))) {
      const part = this.#parts[this.#placeOf(from)];
      if (part === undefined) break;
      const width = 2 ** (HASH_BITS - part.depth);
      const last = lastHashNeeded(part.table, from, Math.max(1, count - found.length));
      const inside: typeof found = [];
      part.table.visit((signed, text, value) => {
        const hash = signed >>> 0;
        if (hash >= from && hash <= last) inside.push({ hash, text, value });
      });
      inside.sort((a, b) => a.hash - b.hash || (a.text < b.text ? -1 : 1));
      for (const each of inside) found.push(each);
      from = (Math.floor(from / width) + 1) * width;
    }
    // Return all texts with the same hash on one page, because a cursor cannot point between them.
    let end = Math.min(count, found.length);
    while (end > 0 && end < found.length && found[end]?.hash === found[end - 1]?.hash) end++;
    const next = found[end]?.hash ?? from;
    return { entries: found.slice(0, end).map(({ text, value }) => [text, value]), next: next % HASHES };
  }

  #placeOf(hash: number): number {
    return this.#depth === 0 ? 0 : hash >>> (HASH_BITS - this.#depth);
  }

  #added(place: number, table: TextEntries<V>): void {
    this.#size++;
    if (table.size > PART_MAX) this.#cut(place);
  }

  #ownPart(place: number): Part<V> {
    const part = this.#parts[place];
    if (part === undefined) throw new RangeError(`no part ${place}`);
    if (part.owner === this.#owner) return part;
    const owned = { owner: this.#owner, table: part.table.copy(), depth: part.depth };
    this.#put(place, owned);
    return owned;
  }

  /** Stores a table at all places of its range, of which `place` is one. */
  #put(place: number, part: Part<V>): void {
    const width = 2 ** (this.#depth - part.depth);
    const first = place - (place % width);
    this.#parts.fill(part, first, first + width);
  }

  #cut(place: number): void {
    const part = this.#parts[place];
    if (part === undefined) return;
    if (part.depth === DEPTH_MAX) {
      if (part.table instanceof TextTable)
        this.#put(place, { ...part, table: CollisionBucket.of(part.table) });
      return;
    }
    let first = place;
    if (part.depth === this.#depth) {
      this.#parts = this.#parts.flatMap(each => [each, each]);
      this.#depth++;
      first = 2 * place;
    }
    const depth = part.depth + 1;
    const width = 2 ** (this.#depth - depth);
    const start = first - (first % (2 * width));
    const halves = [new TextTable<V>(PART_CAPACITY), new TextTable<V>(PART_CAPACITY)] as const;
    part.table.visit((hash, text, value) => {
      const half = (hash >>> (HASH_BITS - depth)) & 1;
      halves[half === 0 ? 0 : 1].add(hash, text, value);
    });
    for (const [half, table] of halves.entries())
      this.#put(start + half * width, { owner: this.#owner, table, depth });
  }

  /** Merges a table with the other half of the range from which both were split, if they hold few texts together. */
  #join(place: number, part: Part<V>): void {
    const width = 2 ** (this.#depth - part.depth);
    const other = this.#parts[place ^ width];
    if (other === undefined || other.depth !== part.depth) return;
    if (part.table.size + other.table.size > PART_MIN) return;
    const { table } = part;
    other.table.visit((hash, text, value) => table.add(hash, text, value));
    this.#put(place, { owner: this.#owner, table, depth: part.depth - 1 });
  }
}

/** Returns the hash of a text. It is never 0, which marks free places. */
const hashOf = (text: string): number => mix(0, hashText(text)) || 1;

/** Returns the hash that follows the first `count` entries from `from` on. A short page then sorts only numbers, and not all entries of its table. */
function lastHashNeeded<V>(table: TextEntries<V>, from: number, count: number): number {
  if (count >= table.size) return HASHES;
  const all = new Uint32Array(table.size);
  let length = 0;
  table.visit(signed => {
    if (signed >>> 0 >= from) all[length++] = signed;
  });
  const hashes = all.subarray(0, length).sort();
  const lastOfPage = hashes[count - 1] ?? HASHES;
  return hashes.find(hash => hash > lastOfPage) ?? HASHES;
}
