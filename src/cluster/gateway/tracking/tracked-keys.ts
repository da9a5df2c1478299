/**
 * The tracking table: which clients may have cached which keys. Each operation takes constant time on average.
 *
 * @module
 */

/** Approximate memory of a key besides its text, and of each further reader of a key. */
const KEY_BYTES = 80;
const READER_BYTES = 40;
/** Approximate memory of the set that a key with several readers needs. */
const SET_BYTES = 160;
/** Share of the table that one search for the oldest keys returns. */
const OLDEST_SHARE = 1 / 16;

/** Stands for one client in the table. The entries of a client that has left keep only this small object alive. */
export interface Reader<Client> {
  client: Client | null;
  /** Number of keys that have this reader. */
  keyCount: number;
}

export class TrackedKeys<Client> {
  /** Approximate memory of the table. */
  bytes = 0;
  /** Most keys have only one reader, which is stored without a set. */
  readonly #readers = new Map<string, Reader<Client> | Set<Reader<Client>>>();
  /** The next keys to evict, the oldest last. Some of them may have left the table. */
  #oldest: string[] = [];
  /** An entry is one key with one of its readers. */
  #entries = 0;
  #entriesOfDeparted = 0;
  #sweep: Iterator<string, undefined> | null = null;

  get size(): number {
    return this.#readers.size;
  }

  /**
   * Whether `sweep` has work. A sweep begins only when half of the entries belong to departed clients, so it takes constant time for each
   * entry that it removes.
   */
  get needsSweep(): boolean {
    return this.#sweep !== null || 2 * this.#entriesOfDeparted > this.#entries;
  }

  has(key: string, reader: Reader<Client>): boolean {
    const readers = this.#readers.get(key);
    return readers instanceof Set ? readers.has(reader) : readers === reader;
  }

  readersOf(key: string): Iterable<Reader<Client>> {
    const readers = this.#readers.get(key);
    if (readers === undefined) return [];
    return readers instanceof Set ? readers : [readers];
  }

  add(key: string, reader: Reader<Client>): void {
    const readers = this.#readers.get(key);
    if (readers === undefined) {
      this.#readers.set(key, reader);
      this.bytes += KEY_BYTES + key.length;
    } else if (readers instanceof Set) {
      if (readers.has(reader)) return;
      readers.add(reader);
      this.bytes += READER_BYTES;
    } else {
      if (readers === reader) return;
      this.#readers.set(key, new Set([readers, reader]));
      this.bytes += SET_BYTES + READER_BYTES;
    }
    reader.keyCount++;
    this.#entries++;
  }

  remove(key: string, reader: Reader<Client>): void {
    const readers = this.#readers.get(key);
    if (readers === reader) {
      this.#readers.delete(key);
      this.bytes -= KEY_BYTES + key.length;
    } else if (!(readers instanceof Set && readers.delete(reader))) {
      return;
    } else if (readers.size > 0) {
      this.bytes -= READER_BYTES;
    } else {
      this.#readers.delete(key);
      this.bytes -= KEY_BYTES + key.length + SET_BYTES;
    }
    reader.keyCount--;
    this.#entries--;
    if (reader.client === null) this.#entriesOfDeparted--;
  }

  /** Marks the entries of a client that has left. `sweep` removes them. */
  depart(reader: Reader<Client>): void {
    reader.client = null;
    this.#entriesOfDeparted += reader.keyCount;
  }

  /** Continues the search for entries of departed clients, through about `count` entries. */
  sweep(count: number): void {
    if (!this.needsSweep) return;
    this.#sweep ??= this.#readers.keys();
    for (let seen = 0; seen < count;) {
      const key = this.#sweep.next().value;
      if (key === undefined || this.#entriesOfDeparted === 0) {
        this.#sweep = null;
        this.#oldest = [];
        return;
      }
      for (const reader of this.readersOf(key)) {
        seen++;
        if (reader.client === null) this.remove(key, reader);
      }
    }
  }

  /**
   * Returns a key to evict. A new iterator of a `Map` first walks over all deleted entries, so one iterator fetches many keys. The table
   * does not keep that iterator, because an iterator that rests keeps every former storage of its `Map` alive.
   */
  takeOldest(): string | undefined {
    if (this.#oldest.length === 0) {
      for (const key of this.#readers.keys()) {
        if (this.#oldest.push(key) >= OLDEST_SHARE * this.size) break;
      }
      this.#oldest.reverse();
    }
    return this.#oldest.pop();
  }

  /** @param readers the readers of all clients that have not left */
  clear(readers: Iterable<Reader<Client>>): void {
    for (const reader of readers) reader.keyCount = 0;
    this.#readers.clear();
    this.#oldest = [];
    this.#sweep = null;
    this.#entries = 0;
    this.#entriesOfDeparted = 0;
    this.bytes = 0;
  }
}
