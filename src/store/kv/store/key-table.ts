/**
 * The entries of one database, and the structures that find them by key, by slot and by deadline. The table moves entries; the store decides what a
 * change means for replication.
 *
 * @module
 */
import { assert } from '../assert.ts';
import { textOf } from '../bytes/latin1.ts';
import { hashBytes } from '../values/content-hash.ts';
import type { PagedText } from '../values/paged-text.ts';
import type { CollectionValue, Value } from '../values/value-types.ts';
import { EntryLog, NO_REF, OBJECT } from './entry-log.ts';
import { ExpiryHeap } from './expiry-heap.ts';
import { IntList } from './int-list.ts';
import { KeyIndex } from './key-index.ts';
import { extraMemoryOfValue, memoryOfValue, overcountOfValue } from './memory-bytes.ts';
import { Objects } from './objects.ts';
import { SlotSet } from './slot-set.ts';
import { StoreHash } from './store-hash.ts';

const NOTHING = new Uint8Array(0);

/** Slot, version and deadline of an entry in a snapshot. */
export interface LoadedPlace {
  readonly slot: number;
  readonly version: number;
  readonly deadlineMs: number;
}

export class KeyTable {
  readonly log = new EntryLog();
  readonly index = new KeyIndex(this.log);
  /** References by slot, without gaps: when an entry is removed, the last entry moves into its slot. */
  readonly slots = new IntList();
  readonly objects = new Objects();
  readonly expiry = new ExpiryHeap(this.log);
  readonly hash = new StoreHash(this);
  /** Slots that the snapshot in progress has already written or does not need. */
  captured = new SlotSet(0);
  /** Long reads in progress (`frozen-view.ts`). The store calls `keep` before it changes a slot. */
  moments: readonly { keep(slot: number): void }[] = [];
  /** Size of all keys and values as `memoryOfValue` measures it. */
  contentBytes = 0;
  /** Sum of `extraMemoryOfValue` over all values. */
  extraBytes = 0;
  /** Sum of `overcountOfValue` over all values. */
  overcountBytes = 0;

  /** Memory of the table in bytes, without the objects. */
  get memoryBytes(): number {
    const { log, index, slots, expiry } = this;
    return log.memoryBytes + index.memoryBytes + slots.memoryBytes + expiry.memoryBytes;
  }

  /** Checks that all structures have the same entries. Call it between two commands. @throws KvError `invariant-violated` */
  verify(changeCount: number): void {
    const { log, index, slots, expiry } = this;
    let contentBytes = 0;
    let extraBytes = 0;
    let overcountBytes = 0;
    let objects = 0;
    let deadlines = 0;
    for (let slot = 0; slot < slots.length; slot++) {
      const ref = slots.get(slot);
      assert(log.slotOf(ref) === slot, 'an entry knows its slot');
      const { bytes } = log.chunkOf(ref);
      const start = log.keyStart(ref);
      const end = start + log.keyBytes(ref);
      assert(
        index.find(bytes, start, end, index.hashOf(bytes, start, end)) === ref,
        'the index finds each entry by its key',
      );
      assert(
        log.versionOf(ref) > 0 && log.versionOf(ref) <= changeCount,
        'a version is the number of a past change',
      );
      if ((log.flagsOf(ref) & OBJECT) !== 0) objects++;
      const collection = this.pagesOf(ref) === null ? this.collectionAt(slot) : null;
      if (collection !== null)
        assert(collection.size > 0 || collection.type === 'stream', 'only a stream can be empty');
      if (log.heapPlaceOf(ref) >= 0) deadlines++;
      contentBytes += log.keyBytes(ref) + memoryOfValue(this.valueOf(ref));
      extraBytes += extraMemoryOfValue(collection ?? '');
      overcountBytes += overcountOfValue(collection ?? '');
    }
    assert(index.size === slots.length, 'the index has only the entries of the slots');
    assert(this.objects.size === objects, 'each object belongs to one entry');
    assert(expiry.size === deadlines, 'each deadline belongs to one entry');
    assert(this.contentBytes === contentBytes, 'the table counts the bytes of its entries');
    assert(this.extraBytes === extraBytes, 'the table counts the extra bytes of its entries');
    assert(this.overcountBytes === overcountBytes, 'the table counts the overcount of its entries');
    expiry.verify();
  }

  keyOf(ref: number): string {
    const start = this.log.keyStart(ref);
    return textOf(this.log.chunkOf(ref).bytes, start, start + this.log.keyBytes(ref));
  }

  /** Value of the entry if it is an object. Null if it is a string stored in the log. */
  objectOf(ref: number): Value | null {
    return (this.log.flagsOf(ref) & OBJECT) === 0 ? null : this.objects.get(this.log.objectOf(ref));
  }

  /** Pages of the entry's string if it was changed in place, otherwise null. */
  pagesOf(ref: number): PagedText | null {
    return (this.log.flagsOf(ref) & OBJECT) === 0 ? null : this.objects.pagesOf(this.log.objectOf(ref));
  }

  /** Collection of the entry in `slot`. Null if the entry holds a string. */
  collectionAt(slot: number): CollectionValue | null {
    const value = this.objectOf(this.slots.get(slot));
    return typeof value === 'string' ? null : value;
  }

  valueOf(ref: number): Value {
    const { log } = this;
    const object = this.objectOf(ref);
    if (object !== null) return object;
    const start = log.valueStart(ref);
    return textOf(log.chunkOf(ref).bytes, start, start + log.valueBytes(ref));
  }

  /** Adds the size of the key and its value to the totals, or subtracts it. */
  countBytes(ref: number, sign: 1 | -1): void {
    const bytes = this.log.contentBytes(ref);
    if (bytes >= 0) {
      this.contentBytes += sign * bytes;
      return;
    }
    const value = this.objects.get(this.log.objectOf(ref));
    this.contentBytes += sign * (memoryOfValue(value) - bytes - 1);
    this.extraBytes += sign * extraMemoryOfValue(value);
    this.overcountBytes += sign * overcountOfValue(value);
  }

  /** Adds the entry, with its current version, to the total size and to the hash. */
  count(ref: number): void {
    this.countBytes(ref, 1);
    this.hash.count(ref, this.log.versionOf(ref));
  }

  /** Subtracts the entry from the total size and from the hash. */
  uncount(ref: number): void {
    this.hash.uncount(ref);
    this.countBytes(ref, -1);
  }

  /** Deadline of the entry in log time, or 0 if it does not expire. */
  deadlineOf(ref: number): number {
    const place = this.log.heapPlaceOf(ref);
    return place < 0 ? 0 : this.expiry.deadlineAt(place);
  }

  /** Creates an entry. Key and value each reach from `Start` (included) to `End` (not included). The entry has no slot and no version yet. */
  create(
    hash: number,
    key: Uint8Array,
    keyStart: number,
    keyEnd: number,
    value: Uint8Array,
    valueStart: number,
    valueEnd: number,
  ): number {
    const ref = this.log.append(key, keyStart, keyEnd, value, valueStart, valueEnd);
    this.log.setKeyHash(ref, hashBytes(key, keyStart, keyEnd));
    this.index.add(hash, ref);
    return ref;
  }

  /** Like `create`, for an entry from a snapshot. Returns `NO_REF` if its key or slot is taken. */
  load(
    { slot, version, deadlineMs }: LoadedPlace,
    key: Uint8Array,
    keyStart: number,
    keyEnd: number,
    value: Uint8Array,
    valueStart: number,
    valueEnd: number,
  ): number {
    const { slots, index, log } = this;
    if (slot >= slots.length || slots.get(slot) !== NO_REF) return NO_REF;
    const hash = index.hashOf(key, keyStart, keyEnd);
    if (index.find(key, keyStart, keyEnd, hash) !== NO_REF) return NO_REF;
    const ref = this.create(hash, key, keyStart, keyEnd, value, valueStart, valueEnd);
    slots.set(slot, ref);
    log.setSlot(ref, slot);
    log.setVersion(ref, version);
    this.setDeadline(ref, deadlineMs);
    return ref;
  }

  /** Replaces the value with a string of the same size in place. Returns false if that is not possible. */
  setInPlace(ref: number, value: string): boolean {
    return (this.log.flagsOf(ref) & OBJECT) === 0 && this.log.replaceByText(ref, value);
  }

  /** Replaces the value with a string of at most `INLINE_BYTES_MAX` bytes. Returns the new reference of the entry. */
  setText(ref: number, hash: number, value: Uint8Array, start: number, end: number): number {
    const { log } = this;
    if ((log.flagsOf(ref) & OBJECT) !== 0) this.objects.remove(log.objectOf(ref));
    return log.replaceInPlace(ref, value, start, end) ? ref : this.#relocate(ref, hash, value, start, end);
  }

  /** Replaces the value with an object. Returns the new reference of the entry. */
  setObject(ref: number, hash: number, value: Value): number {
    const { log } = this;
    if ((log.flagsOf(ref) & OBJECT) !== 0) {
      const number = log.objectOf(ref);
      this.objects.set(number, value);
      log.setObject(ref, number);
      return ref;
    }
    const moved = this.setText(ref, hash, NOTHING, 0, 0);
    log.setObject(moved, this.objects.add(value));
    return moved;
  }

  setDeadline(ref: number, deadlineMs: number): void {
    const place = this.log.heapPlaceOf(ref);
    if (place < 0) {
      if (deadlineMs !== 0) this.expiry.add(ref, deadlineMs);
    } else if (deadlineMs === 0) this.expiry.removeAt(place);
    else if (deadlineMs !== this.expiry.deadlineAt(place)) this.expiry.changeAt(place, deadlineMs);
  }

  /** Removes the entry from all structures except the slots. */
  remove(ref: number, hash: number): void {
    const { log } = this;
    this.setDeadline(ref, 0);
    this.index.remove(hash, ref);
    if ((log.flagsOf(ref) & OBJECT) !== 0) this.objects.remove(log.objectOf(ref));
    log.release(ref);
  }

  /**
   * Moves at most `max` entries out of sparse chunks, to free the memory of these chunks. Call it between two commands, because references change.
   */
  tidy(max: number): void {
    this.hash.goOn();
    for (let left = max; left > 0; left--) {
      const ref = this.log.nextToMove();
      if (ref === NO_REF) return;
      this.#rescue(ref);
    }
  }

  /** Moves an entry unchanged. */
  #rescue(ref: number): void {
    const { log } = this;
    const { bytes } = log.chunkOf(ref);
    const keyStart = log.keyStart(ref);
    const hash = this.index.hashOf(bytes, keyStart, log.valueStart(ref));
    const flags = log.flagsOf(ref);
    const object = log.objectOf(ref);
    const valueHash = log.valueHashOf(ref);
    const start = log.valueStart(ref);
    const moved = this.#relocate(ref, hash, bytes, start, start + log.valueBytes(ref));
    if ((flags & OBJECT) !== 0) log.setObject(moved, object);
    log.setValueHash(moved, valueHash);
    log.setFlags(moved, flags);
  }

  /** Writes the entry again with another value, and updates all structures that hold its reference. */
  #relocate(ref: number, hash: number, value: Uint8Array, start: number, end: number): number {
    const { log } = this;
    const keyStart = log.keyStart(ref);
    const keyEnd = log.valueStart(ref);
    const moved = log.append(log.chunkOf(ref).bytes, keyStart, keyEnd, value, start, end);
    log.copyHeader(ref, moved);
    this.index.move(hash, ref, moved);
    this.slots.set(log.slotOf(ref), moved);
    const place = log.heapPlaceOf(ref);
    if (place >= 0) this.expiry.move(place, moved);
    log.release(ref);
    return moved;
  }
}
