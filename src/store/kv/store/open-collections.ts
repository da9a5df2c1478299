/**
 * The packed collections of one table that commands have used lately. Each has an object, which commands read and change instead of the bytes in
 * the entry log. The clock algorithm chooses the next one to close.
 *
 * Replicas have different collections open, because reads open them too. So no result may depend on this set.
 *
 * @module
 */
import { violated } from '../assert.ts';
import type { CollectionValue } from '../values/value-types.ts';
import type { EntryLog } from './entry-log.ts';
import { memoryOfValue } from './memory-bytes.ts';

export interface OpenCollection {
  readonly value: CollectionValue;
  ref: number;
  /** Memory of the collection when it is unpacked. */
  bytes: number;
  /** Whether a command has used the collection since the clock has passed it. */
  isUsed: boolean;
  /** Whether the bytes in the entry log are outdated. */
  isChanged: boolean;
}

export class OpenCollections {
  /** Memory of all collections if they are unpacked. Most take less. */
  bytes = 0;
  readonly #log: EntryLog;
  /** The entry of each collection stores its position here. */
  readonly #all: OpenCollection[] = [];
  #hand = 0;

  constructor(log: EntryLog) {
    this.#log = log;
  }

  get size(): number {
    return this.#all.length;
  }

  /** `ref` must be open. */
  of(ref: number): OpenCollection {
    return this.#all[this.#log.openNumberOf(ref)] ?? violated('an open entry has its collection');
  }

  add(ref: number, value: CollectionValue, isChanged: boolean): void {
    const bytes = memoryOfValue(value);
    this.#log.setOpen(ref, this.#all.length);
    this.#all.push({ value, ref, bytes, isUsed: false, isChanged });
    this.bytes += bytes;
  }

  /** @param bytes new result of `memoryOfValue` */
  changed(open: OpenCollection, bytes: number): void {
    this.bytes += bytes - open.bytes;
    open.bytes = bytes;
    open.isChanged = true;
  }

  /** The caller gives the entry another value, or removes it. */
  remove(ref: number): void {
    const number = this.#log.openNumberOf(ref);
    this.bytes -= this.of(ref).bytes;
    const last = this.#all.pop();
    if (last === undefined || number === this.#all.length) return;
    this.#all[number] = last;
    this.#log.setOpen(last.ref, number);
  }

  /** Returns the next collection that was not used lately. There must be an open collection. */
  coldest(): OpenCollection {
    for (;;) {
      if (this.#hand >= this.#all.length) this.#hand = 0;
      const open = this.#all[this.#hand++] ?? violated('a collection is open');
      if (!open.isUsed) return open;
      open.isUsed = false;
    }
  }
}
