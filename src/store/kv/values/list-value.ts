/**
 * A Redis list with a running hash of its items.
 *
 * @module
 */
import { assert, violated } from '../assert.ts';
import { type Pausing, resultOf, SEEN_IN_A_STEP } from '../pausing.ts';
import { ChangeLog, type Changes } from './change-log.ts';
import { type Collection, type CollectionType, sharedCountOf, type Tracked } from './collection.ts';
import { RADIX, RADIX_INVERSE } from './content-hash.ts';
import { BLOCK_SIZE, itemHash, type MovedPart, power, type Splice } from './item-blocks.ts';
import { ItemDeque } from './item-deque.ts';
import type { ListEdit, ListEdits, ListEnd } from './list-edit.ts';
import { PackedItems } from './packed-items.ts';
import { type PackedContent, putText } from './packed-texts.ts';

/** A move takes a step for each item, and one for this many bytes. */
const MOVED_BYTES_A_STEP = 256;

const moveWork = (items: number, bytes: number): number => items + Math.floor(bytes / MOVED_BYTES_A_STEP);

/** Pushes and pops take constant time, and access by position is a binary search over blocks. */
export class ListValue implements Collection {
  readonly type = 'list';
  #items: ItemDeque | PackedItems;
  /** `sum of h(item[i]) * RADIX^i`: depends only on content and order, not on how the list was built. */
  #hash: number;
  /** `RADIX^length`. */
  #power: number;
  #byteSize: number;
  sharedCount: number;
  /** Null unless the changes are tracked. */
  changes: Changes<ListValue> | null = null;
  /** Null unless blocked clients have places in this list, and a command is changing it. */
  edits: ListEdits | null = null;

  constructor(packed?: PackedContent) {
    this.#items = packed === undefined ? new ItemDeque() : new PackedItems(packed.texts, packed.size);
    this.#hash = packed?.contentHash ?? 0;
    this.#power = power(RADIX, packed?.size ?? 0);
    this.#byteSize = packed?.byteSize ?? 0;
    this.sharedCount = packed?.sharedCount ?? 0;
  }

  get size(): number {
    return this.#items.length;
  }

  get textCount(): number {
    return this.#items.length;
  }

  get encoding(): string {
    return 'quicklist';
  }

  get contentHash(): number {
    return this.#hash;
  }

  get byteSize(): number {
    return this.#byteSize;
  }

  pushHead(item: string): void {
    this.#used(item.length).pushHead(item);
    this.#hash = (Math.imul(this.#hash, RADIX) + itemHash(item)) | 0;
    this.#added(item);
    this.changes?.add(0, list => list.popHead());
    this.edits?.added(0, 'head');
  }

  pushTail(item: string): void {
    this.#used(item.length).pushTail(item);
    this.#hash = (this.#hash + Math.imul(itemHash(item), this.#power)) | 0;
    this.#added(item);
    this.changes?.add(0, list => list.popTail());
    this.edits?.added(this.size - 1, 'tail');
  }

  /** Returns undefined if the list is empty. */
  popHead(): string | undefined {
    const item = this.#used().popHead();
    if (item === undefined) return undefined;
    this.#removed(item);
    this.#hash = Math.imul(this.#hash - itemHash(item), RADIX_INVERSE);
    this.changes?.add(item.length, list => list.pushHead(item));
    this.edits?.removed(0);
    return item;
  }

  /** Returns undefined if the list is empty. */
  popTail(): string | undefined {
    const item = this.#used().popTail();
    if (item === undefined) return undefined;
    this.#removed(item);
    this.#hash = (this.#hash - Math.imul(itemHash(item), this.#power)) | 0;
    this.changes?.add(item.length, list => list.pushTail(item));
    this.edits?.removed(this.size);
    return item;
  }

  /** Returns the item at a position from the head, or undefined outside the list. */
  at(position: number): string | undefined {
    return this.#used().at(position);
  }

  /** Returns the items from `start` (included) to `end` (not included). */
  slice(start: number, end: number): string[] {
    const source = this.#used();
    if (source instanceof PackedItems) return source.slice(start, end);
    const items: string[] = [];
    for (let position = start; position < end; position++) {
      const item = source.at(position);
      if (item !== undefined) items.push(item);
    }
    return items;
  }

  /** Replaces the item at `position`, which must exist. */
  replaceAt(position: number, item: string): void {
    const before = this.at(position) ?? violated('a replaced item exists');
    this.#used(item.length).replaceAt(position, item);
    this.#hash = (this.#hash + Math.imul(itemHash(item) - itemHash(before), power(RADIX, position))) | 0;
    this.#byteSize += item.length - before.length;
    this.sharedCount += sharedCountOf(item) - sharedCountOf(before);
    this.changes?.add(before.length, list => list.replaceAt(position, before));
    this.edits?.replaced(position);
  }

  /**
   * Inserts `item` before the item at `position`, which may be the length of the list. Moves the shorter part of the list, in steps.
   *
   * @param side the side of the neighbour to which the item is attached
   */
  *insertAt(position: number, item: string, meter = { work: 0 }, side: ListEnd = 'tail'): Pausing<void> {
    const end = position <= this.size / 2 ? 'head' : 'tail';
    yield* this.#splice([{ position, item }], end, meter);
    this.edits?.added(position, side);
  }

  /**
   * Removes the items at `positions`. Moves the shorter part of the list, in steps.
   *
   * @param positions at least one position inside the list, in ascending order
   */
  *removeAt(positions: readonly number[], meter = { work: 0 }): Pausing<void> {
    const [first, last] = [positions[0], positions.at(-1)];
    assert(first !== undefined && last !== undefined, 'at least one item is removed');
    const end = last < this.size - first ? 'head' : 'tail';
    const distance = end === 'head' ? last : this.size - 1 - first;
    if (first === last && distance < BLOCK_SIZE) this.#removeNearEnd(end, distance, meter);
    else {
      const removals = positions.map(position => ({ position, item: null }));
      yield* this.#splice(removals, end, meter);
    }
    if (this.edits !== null) for (const position of positions.toReversed()) this.edits.removed(position);
  }

  /** Removes the item that follows `distance` others. A job queue does this for each job, and a few pops and pushes cost less than a splice. */
  #removeNearEnd(end: ListEnd, distance: number, meter: { work: number }): void {
    const { edits } = this;
    this.edits = null;
    const moved = resultOf(this.take(end, distance + 1));
    const bytesBefore = this.#byteSize;
    for (let at = distance - 1; at >= 0; at--) {
      if (end === 'head') this.pushHead(moved[at] ?? '');
      else this.pushTail(moved[at] ?? '');
    }
    meter.work += moveWork(distance, this.#byteSize - bytesBefore);
    this.edits = edits;
  }

  /** Applies either insertions or removals, moves the items between them and `end`, and counts the time of the move. */
  *#splice(splices: readonly Splice[], end: ListEnd, meter: { work: number }): Pausing<void> {
    const part = movedPart(splices, end, this.size);
    const sign = splices[0]?.item === null ? -1 : 1;
    const texts = splices.map(({ position, item }) => item ?? this.at(position) ?? '');
    const { before, after } = yield* this.#unpacked().splice(splices, part);
    const shift = power(sign > 0 ? RADIX : RADIX_INVERSE, texts.length);
    this.#hash =
      end === 'head'
        ? (after.hash + Math.imul(this.#hash - before.hash, shift)) | 0
        : joinedListHash(this.#hash, part.from, after.hash - before.hash);
    for (const text of texts) {
      if (sign > 0) this.#added(text);
      else this.#removed(text);
    }
    const moved = sign > 0 ? before : after;
    meter.work += moveWork(moved.size, moved.bytes);
    this.changes?.add(before.bytes - moved.bytes, list => {
      const reverse = splices.map(({ position, item }, at) => ({
        position: position + sign * at,
        item: item === null ? (texts[at] ?? '') : null,
      }));
      resultOf(list.#splice(reverse, end, { work: 0 }));
    });
  }

  /** Returns the edits since `edits` was set, and records no further ones. */
  takeEdits(): readonly ListEdit[] {
    const all = this.edits?.all ?? [];
    this.edits = null;
    return all;
  }

  /** Removes up to `count` items from one end, in steps. Returns them, the outermost first. */
  *take(end: ListEnd, count: number): Pausing<string[]> {
    const max = Math.min(count, this.size);
    const items: string[] = [];
    while (items.length < max) {
      items.push((end === 'head' ? this.popHead() : this.popTail()) ?? violated('a taken item exists'));
      if (items.length % SEEN_IN_A_STEP === 0) yield;
    }
    return items;
  }

  track(): Tracked<ListValue> {
    return new ChangeLog<ListValue>(this);
  }

  copy(): ListValue {
    const list = new ListValue();
    list.#items = this.#items.copy();
    list.#hash = this.#hash;
    list.#power = this.#power;
    list.#byteSize = this.#byteSize;
    list.sharedCount = this.sharedCount;
    return list;
  }

  texts(): Generator<string, undefined> {
    return this.frozenTexts();
  }

  frozenTexts(): Generator<string, undefined> {
    const items = this.#used();
    return (items instanceof PackedItems ? items.unpack() : items).frozen();
  }

  addTexts(texts: readonly string[]): void {
    for (const text of texts) this.pushTail(text);
  }

  /** Writes the items as `PackedItems` has them. Returns the position after them. */
  pack(to: Uint8Array, start: number): number {
    const items = this.#items;
    if (items instanceof PackedItems) return items.pack(to, start);
    let end = start;
    for (let position = 0; position < items.length; position++)
      end = putText(items.at(position) ?? '', to, end);
    return end;
  }

  /** Returns the items for one operation. */
  #used(addedBytes = 0): ItemDeque | PackedItems {
    const items = this.#items;
    return items instanceof PackedItems && items.isHot(addedBytes) ? this.#unpacked() : items;
  }

  #unpacked(): ItemDeque {
    if (this.#items instanceof PackedItems) this.#items = this.#items.unpack();
    return this.#items;
  }

  #added(item: string): void {
    this.#power = Math.imul(this.#power, RADIX);
    this.#byteSize += item.length;
    this.sharedCount += sharedCountOf(item);
  }

  #removed(item: string): void {
    this.#power = Math.imul(this.#power, RADIX_INVERSE);
    this.#byteSize -= item.length;
    this.sharedCount -= sharedCountOf(item);
  }
}

function movedPart(splices: readonly Splice[], end: ListEnd, size: number): MovedPart {
  if (end === 'tail') return { end, from: splices[0]?.position ?? size, to: size };
  const { position = 0, item } = splices.at(-1) ?? {};
  return { end, from: 0, to: item === null ? position + 1 : position };
}

/** Returns the hash of a list from those of its first `headSize` items and of the others. */
export const joinedListHash = (head: number, headSize: number, tail: number): number =>
  (head + Math.imul(tail, power(RADIX, headSize))) | 0;

export const LIST_TYPE: CollectionType<ListValue> = {
  name: 'list',
  snapshotNumber: 1,
  etcdLetter: 'l',
  textsPerElement: 1,
  create: packed => new ListValue(packed),
  commands: {
    read: key => ['LRANGE', key, '0', '-1'],
    add: (key, texts) => ['RPUSH', key, ...texts],
    isOrdered: true,
  },
};
