/**
 * Keeps the newest log entries in memory, up to a number of bytes. Older entries are read back from the disk.
 *
 * Objects that survive a few garbage collections of young objects trigger collections of old ones, in every node. The cache is therefore
 * small: it holds the entries on their way to followers and to the state machine. A few entries may exceed the limit.
 *
 * An entry keeps the whole buffer alive that contains its data. This buffer is often shared with neighbouring entries and the rest of a
 * received message. So the limit counts these buffers, once for neighbours that share one, plus the overhead of V8 per entry and buffer. For
 * small entries this overhead exceeds the data.
 *
 * @module
 */
import type { Entry } from './model.ts';

/**
 * Overhead of an entry and its view. 60,000 entries, each received in its own message, grew the heap by 250 bytes each, including the buffer
 * objects.
 */
const ENTRY_OVERHEAD_BYTES = 160;
/** Overhead of an `ArrayBuffer`: its object, V8's data outside the heap, and the rounding of the allocator (measured the same way). */
const BUFFER_OVERHEAD_BYTES = 240;

/** Number of newest entries that stay even above the normal limit, and the maximum size of the cache in that case. */
export interface LargeEntries {
  readonly entries: number;
  readonly bytes: number;
}

export class EntryCache {
  readonly #bytesMax: number;
  /** The first element is the entry `#first`. Elements before `#start` were dropped and are removed later. */
  #entries: (Entry | undefined)[] = [];
  #start = 0;
  #first = 1;
  #bytes = 0;

  readonly #large: LargeEntries;

  /** `large` describes the entries that may stay above `bytesMax`. */
  constructor(bytesMax: number, large: LargeEntries = { entries: 0, bytes: 0 }) {
    this.#bytesMax = bytesMax;
    this.#large = large;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get(index: number): Entry | undefined {
    const slot = index - this.#first;
    return slot < this.#start ? undefined : this.#entries[slot];
  }

  /** Returns the cached entries of `[from, to)`, limited to `maxBytes` of data. If `from` is cached, returns at least one entry. */
  read(from: number, to: number, maxBytes: number): Entry[] {
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = from; index < to; index++) {
      const entry = this.get(index);
      if (entry === undefined) break;
      bytes += entry.data.length;
      if (entries.length > 0 && bytes > maxBytes) break;
      entries.push(entry);
    }
    return entries;
  }

  /** Adds the newest entry. Existing entries from its index on are dropped first. */
  add(entry: Entry): void {
    const end = this.#first + this.#entries.length;
    if (entry.index < end) this.truncateFrom(entry.index);
    else if (entry.index > end) this.clear();
    if (this.#entries.length === this.#start) this.#restart(entry.index);
    this.#bytes += this.#cost(entry, this.#entries.at(-1));
    this.#entries.push(entry);
    while (this.#isOver()) this.#dropOldest();
    if (this.#start > 1024 && this.#start * 2 > this.#entries.length) this.#squeeze();
  }

  truncateFrom(index: number): void {
    while (this.#entries.length > this.#start && this.#first + this.#entries.length > index) {
      const entry = this.#entries.pop();
      if (entry !== undefined) this.#bytes -= this.#cost(entry, this.#entries.at(-1));
    }
    if (this.#entries.length === this.#start) this.clear();
  }

  compactTo(index: number): void {
    while (this.#start < this.#entries.length && this.#first + this.#start <= index) {
      this.#dropOldest();
    }
    if (this.#start > 0) this.#squeeze();
  }

  clear(): void {
    this.#restart(1);
    this.#bytes = 0;
  }

  #isOver(): boolean {
    const count = this.#entries.length - this.#start;
    if (count === 0 || this.#bytes <= this.#bytesMax) return false;
    return count > this.#large.entries || this.#bytes > this.#large.bytes;
  }

  #restart(index: number): void {
    this.#entries = [];
    this.#start = 0;
    this.#first = index;
  }

  #dropOldest(): void {
    const entry = this.#entries[this.#start];
    this.#entries[this.#start] = undefined;
    this.#start++;
    if (entry !== undefined) this.#bytes -= this.#cost(entry, this.#entries[this.#start]);
  }

  /** Returns the memory that `entry` takes in addition to its neighbour. */
  #cost({ data }: Entry, neighbour: Entry | undefined): number {
    const isShared = neighbour?.data.buffer === data.buffer;
    return ENTRY_OVERHEAD_BYTES + (isShared ? 0 : BUFFER_OVERHEAD_BYTES + data.buffer.byteLength);
  }

  #squeeze(): void {
    this.#entries = this.#entries.slice(this.#start);
    this.#first += this.#start;
    this.#start = 0;
  }
}
