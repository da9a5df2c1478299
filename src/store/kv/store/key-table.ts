/**
 * The entries of one database, and the structures that find them by key, by slot and by deadline. The table moves entries; the store decides what a
 * change means for replication.
 *
 * A small collection is *packed*: its entry holds its bytes. A command *opens* it to get an object, and `closeDownTo` writes that object back.
 *
 * @module
 */
import { assert } from '../assert.ts';
import { textOf } from '../bytes/latin1.ts';
import { hashBytes } from '../values/content-hash.ts';
import type { PagedText } from '../values/paged-text.ts';
import type { CollectionValue, Value } from '../values/value-types.ts';
import { EntryLog, HASHED, NO_REF, NOT_INLINE, OBJECT, PACKED, TIGHT_LIVE_SHARE } from './entry-log.ts';
import { ExpiryHeap } from './expiry-heap.ts';
import { IntList } from './int-list.ts';
import { KeyIndex } from './key-index.ts';
import { CollectionTotals } from './memory-bytes.ts';
import { Objects } from './objects.ts';
import { type OpenCollection, OpenCollections } from './open-collections.ts';
import { collectionOf, isPackable, pack, packing } from './packed-value.ts';
import { SlotSet } from './slot-set.ts';
import { StoreHash } from './store-hash.ts';

const NOTHING = new Uint8Array(0);
/** Number of entries that may move to free memory, for each collection whose changes are written back. */
const MOVED_A_CLOSE = 4;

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
  readonly open = new OpenCollections(this.log);
  readonly expiry = new ExpiryHeap(this.log);
  readonly hash = new StoreHash(this);
  /** Slots that the snapshot in progress has already written or does not need. */
  captured = new SlotSet(0);
  /** Long reads in progress (`frozen-view.ts`). The store calls `keep` before it changes a slot. */
  moments: readonly { keep(slot: number): void }[] = [];
  /** Size of all keys and values as `memoryOfValue` measures it. */
  contentBytes = 0;
  readonly totals = new CollectionTotals();

  /** Memory of the table in bytes, without the objects. */
  get memoryBytes(): number {
    const { log, index, slots, expiry } = this;
    return log.memoryBytes + index.memoryBytes + slots.memoryBytes + expiry.memoryBytes;
  }

  /** Checks that all structures have the same entries. Call it between two commands. @throws KvError `invariant-violated` */
  verify(changeCount: number): void {
    const { log, index, slots, expiry } = this;
    let contentBytes = 0;
    const totals = new CollectionTotals();
    let [openCount, openBytes] = [0, 0];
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
      contentBytes += log.keyBytes(ref) + totals.add(this.valueOf(ref), 1);
      if (collection !== null && isPackable(collection))
        assert((log.flagsOf(ref) & PACKED) !== 0, 'a small collection is packed or open');
      if (!log.isOpen(ref)) continue;
      assert(this.open.of(ref).ref === ref, 'an open collection knows its entry');
      openCount++;
      openBytes += this.open.of(ref).bytes;
    }
    assert(index.size === slots.length, 'the index has only the entries of the slots');
    assert(this.objects.size === objects, 'each object belongs to one entry');
    assert(expiry.size === deadlines, 'each deadline belongs to one entry');
    assert(this.contentBytes === contentBytes, 'the table counts the bytes of its entries');
    assert(this.totals.equals(totals), 'the table has the totals of its collections');
    assert(
      this.open.size === openCount && this.open.bytes === openBytes,
      'each open collection has an entry',
    );
    expiry.verify();
  }

  keyOf(ref: number): string {
    const start = this.log.keyStart(ref);
    return textOf(this.log.chunkOf(ref).bytes, start, start + this.log.keyBytes(ref));
  }

  /** Value of the entry, or null if it is a string stored in the log. For a closed collection this is a copy, whose changes are lost. */
  objectOf(ref: number): Value | null {
    const { log } = this;
    const flags = log.flagsOf(ref);
    if ((flags & PACKED) === 0) return (flags & OBJECT) === 0 ? null : this.objects.get(log.objectOf(ref));
    return (flags & HASHED) === 0 ? this.open.of(ref).value : this.#copyOfPacked(ref);
  }

  /** Like `valueOf`, but opens a packed collection, so that the caller may change it. */
  openValueOf(ref: number): Value {
    const flags = this.log.flagsOf(ref);
    if ((flags & PACKED) === 0) return this.valueOf(ref);
    if ((flags & HASHED) === 0) {
      const open = this.open.of(ref);
      open.isUsed = true;
      return open.value;
    }
    const value = this.#copyOfPacked(ref);
    this.open.add(ref, value, false);
    return value;
  }

  #copyOfPacked(ref: number): CollectionValue {
    const { log } = this;
    const start = log.valueStart(ref);
    return collectionOf(log.chunkOf(ref).bytes, start, start + log.valueBytes(ref), log.valueHashOf(ref));
  }

  /** Whether the entry holds the present content of a packed collection as bytes. */
  hasPackedBytes(ref: number): boolean {
    const flags = this.log.flagsOf(ref);
    return (flags & PACKED) !== 0 && ((flags & HASHED) !== 0 || !this.open.of(ref).isChanged);
  }

  /** Valid only if `hasPackedBytes`. */
  packedHashOf(ref: number): number {
    return this.log.isOpen(ref) ? this.open.of(ref).value.contentHash : this.log.valueHashOf(ref);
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

  /** Subtracts the size of the key and its value from the totals before a change, or adds it afterwards. */
  countBytes(ref: number, sign: 1 | -1): void {
    const bytes = this.log.contentBytes(ref);
    this.contentBytes += sign * (bytes >= 0 ? bytes : this.#countValue(ref, sign) - bytes - 1);
  }

  /** Returns `memoryOfValue`. Every change of an object ends here, so this method also tells the open collections. */
  #countValue(ref: number, sign: 1 | -1): number {
    const { log, totals } = this;
    if (log.isOpen(ref)) {
      const open = this.open.of(ref);
      const bytes = totals.add(open.value, sign);
      if (sign === 1) this.open.changed(open, bytes);
      return bytes;
    }
    if ((log.flagsOf(ref) & PACKED) !== 0)
      return totals.addPacked(log.chunkOf(ref).bytes, log.valueStart(ref), sign);
    const value = this.objects.get(log.objectOf(ref));
    if (sign === 1 && isPackable(value)) {
      this.objects.remove(log.objectOf(ref));
      this.open.add(ref, value, true);
    }
    return totals.add(value, sign);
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
    return (this.log.flagsOf(ref) & NOT_INLINE) === 0 && this.log.replaceByText(ref, value);
  }

  /** Replaces the value with a string of at most `INLINE_BYTES_MAX` bytes. Returns the new reference of the entry. */
  setText(ref: number, hash: number, value: Uint8Array, start: number, end: number): number {
    this.#dropObject(ref);
    return this.log.replaceInPlace(ref, value, start, end)
      ? ref
      : this.#relocate(ref, hash, value, start, end);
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
    this.#dropObject(ref);
    log.release(ref);
  }

  #dropObject(ref: number): void {
    const { log } = this;
    if ((log.flagsOf(ref) & OBJECT) !== 0) this.objects.remove(log.objectOf(ref));
    else if (log.isOpen(ref)) this.open.remove(ref);
  }

  /** Closes cold collections until the open ones take at most `maxBytes`. Call it between two commands, because objects end and references change. */
  closeDownTo(maxBytes: number): void {
    while (this.open.bytes > maxBytes) this.#close(this.open.coldest());
  }

  #close({ ref, value, isChanged }: OpenCollection): void {
    const { log } = this;
    if (!isChanged) {
      this.open.remove(ref);
      log.setClosed(ref, value.contentHash);
      return;
    }
    if (isPackable(value)) {
      const end = pack(value);
      this.open.remove(ref);
      const isInPlace = log.replaceInPlace(ref, packing, 0, end);
      log.setClosed(
        isInPlace ? ref : this.#relocate(ref, this.#hashOf(ref), packing, 0, end),
        value.contentHash,
      );
    } else this.setObject(ref, this.#hashOf(ref), value);
    // A script can rewrite many entries before the next `tidy`.
    this.#compact(MOVED_A_CLOSE);
  }

  #hashOf(ref: number): number {
    const { log } = this;
    return this.index.hashOf(log.chunkOf(ref).bytes, log.keyStart(ref), log.valueStart(ref));
  }

  /**
   * Moves at most `max` entries out of sparse chunks, to free the memory of these chunks. Call it between two commands, because references change.
   */
  tidy(max: number): void {
    this.hash.goOn();
    this.#compact(max);
  }

  /** Like `tidy`, but also empties chunks that have little free space, and keeps no spare ones. Returns the number of moved entries. */
  squeeze(max: number): number {
    const moved = this.#compact(max, TIGHT_LIVE_SHARE);
    this.log.dropSpares();
    return moved;
  }

  #compact(max: number, liveShare?: number): number {
    for (let moved = 0; moved < max; moved++) {
      const ref = this.log.nextToMove(liveShare);
      if (ref === NO_REF) return moved;
      this.#rescue(ref);
    }
    return max;
  }

  /** Moves an entry unchanged. */
  #rescue(ref: number): void {
    const { log } = this;
    const { bytes } = log.chunkOf(ref);
    const flags = log.flagsOf(ref);
    const object = log.objectOf(ref);
    const valueHash = log.valueHashOf(ref);
    const start = log.valueStart(ref);
    const moved = this.#relocate(ref, this.#hashOf(ref), bytes, start, start + log.valueBytes(ref));
    if ((flags & OBJECT) !== 0) log.setObject(moved, object);
    log.setValueHash(moved, valueHash);
    log.setFlags(moved, flags);
    if (log.isOpen(moved)) this.open.of(moved).ref = moved;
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
