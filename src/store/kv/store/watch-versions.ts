/**
 * The versions that WATCH compares, where the entry of a key cannot hold them: for a missing key, and for the keys of a swapped database.
 *
 * WATCH *marks* a missing key through the log. The mark has a negative version, and the creation of the key removes the mark. So a key that
 * was created and deleted again has no version, and a change of another key leaves the mark alone.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { ByteReader } from '../bytes/byte-reader.ts';
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { hashBytes, hashText, mix, mixNumber } from '../values/content-hash.ts';
import type { KeyTable } from './key-table.ts';
import type { RollbackLog } from './rollback-log.ts';

/**
 * Memory of all marks. Above it, the marks that were watched longest ago are dropped, and their transactions abort. UNWATCH removes no mark,
 * because it does not go through the log.
 */
const MARKS_BYTES_MAX = 8 * 1024 * 1024;
const MARKS_BYTES_KEPT = 0.75 * MARKS_BYTES_MAX;
const MARK_OVERHEAD = 128;

interface Mark {
  readonly database: number;
  readonly key: string;
  readonly version: number;
  /** Number of the last WATCH of the key. */
  readonly watchNumber: number;
}

type KeyExists = (database: number, key: string) => boolean;

const nameOf = (database: number, key: string): string => `${database} ${key}`;

export class WatchVersions {
  readonly #marks = new Map<string, Mark>();
  /** Number of marks by the hash of their key, so that the creation of another key needs no text. */
  readonly #hashes = new Map<number, number>();
  /** Number of the change that last swapped a database, by database. */
  #swaps = new Map<number, number>();
  #watchCount = 0;
  #bytes = 0;
  #marksHash = 0;

  get isUnused(): boolean {
    return this.#watchCount === 0 && this.#swaps.size === 0;
  }

  get markCount(): number {
    return this.#marks.size;
  }

  /** Returns the version of an existing key. A swap changes it, so that a second swap does not hide the first. */
  ofEntry(database: number, entryVersion: number): number {
    return Math.max(entryVersion, this.#swaps.get(database) ?? 0);
  }

  /** Returns the version of a key that has been missing since its mark, otherwise undefined. */
  ofMark(database: number, key: string): number | undefined {
    return this.#marks.get(nameOf(database, key))?.version;
  }

  /** Marks a missing key, and returns its version. All clients that watch the key share one mark. */
  mark(database: number, key: string): number {
    const watchNumber = ++this.#watchCount;
    const old = this.#marks.get(nameOf(database, key));
    const version = old?.version ?? -watchNumber;
    if (old !== undefined) this.#remove(old);
    this.add({ database, key, version, watchNumber });
    return version;
  }

  /** Adds the mark of a key that has none. */
  add(mark: Mark): void {
    this.#marks.set(nameOf(mark.database, mark.key), mark);
    this.#count(mark, 1);
  }

  /** Enforces the limit of memory. The last `keptCount` marks stay, however long their keys are. */
  evict(keptCount: number): void {
    if (this.#bytes <= MARKS_BYTES_MAX) return;
    // An undo and a snapshot change the order of the map, so only the numbers are the same on all replicas.
    for (const mark of [...this.#marks.values()].sort((one, other) => one.watchNumber - other.watchNumber)) {
      if (this.#bytes <= MARKS_BYTES_KEPT || this.#marks.size <= keptCount) break;
      this.#remove(mark);
    }
  }

  /** Call this when the entry `ref` is created. */
  created(database: number, table: KeyTable, ref: number, undo: RollbackLog | null): void {
    if (this.#marks.size === 0) return;
    const { log } = table;
    if (!this.#hashes.has(hashBytes(log.chunkOf(ref).bytes, log.keyStart(ref), log.valueStart(ref)))) return;
    const mark = this.#marks.get(nameOf(database, table.keyOf(ref)));
    if (mark !== undefined) this.#end(mark, undo);
  }

  /** Removes the marks of the keys that a swap of databases has brought. */
  endExisting(exists: KeyExists, undo: RollbackLog | null): void {
    for (const mark of this.#marks.values()) if (exists(mark.database, mark.key)) this.#end(mark, undo);
  }

  /** Gives all existing keys of a database the version `change`. */
  swapped(database: number, change: number, undo: RollbackLog | null): void {
    undo?.save(this);
    this.#swaps.set(database, change);
  }

  /** Saves the swaps. Each mark saves itself. */
  save(): () => void {
    const swaps = new Map(this.#swaps);
    return () => {
      this.#swaps = swaps;
    };
  }

  /** @throws KvError `invariant-violated` */
  verify(exists: KeyExists): void {
    for (const { database, key } of this.#marks.values())
      assert(!exists(database, key), 'only a missing key has a mark');
  }

  hash(): number {
    let sum = this.#marksHash;
    for (const [database, change] of this.#swaps) sum = (sum + mixNumber(database, change)) | 0;
    return mixNumber(sum, this.#watchCount);
  }

  write(out: ByteWriter): void {
    out.f64(this.#watchCount);
    out.u32(this.#swaps.size);
    for (const [database, change] of this.#swaps) {
      out.u16(database);
      out.f64(change);
    }
    out.u32(this.#marks.size);
    for (const { database, key, version, watchNumber } of this.#marks.values()) {
      out.u16(database);
      out.text(key);
      out.f64(version);
      out.f64(watchNumber);
    }
  }

  read(input: ByteReader): void {
    this.#watchCount = input.f64();
    for (let left = input.u32(); left > 0; left--) this.#swaps.set(input.u16(), input.f64());
    for (let left = input.u32(); left > 0; left--)
      this.add({ database: input.u16(), key: input.text(), version: input.f64(), watchNumber: input.f64() });
  }

  #end(mark: Mark, undo: RollbackLog | null): void {
    undo?.save({ save: () => () => this.add(mark) });
    this.#remove(mark);
  }

  #remove(mark: Mark): void {
    this.#marks.delete(nameOf(mark.database, mark.key));
    this.#count(mark, -1);
  }

  #count({ database, key, version, watchNumber }: Mark, sign: 1 | -1): void {
    const hash = hashText(key);
    const count = (this.#hashes.get(hash) ?? 0) + sign;
    if (count === 0) this.#hashes.delete(hash);
    else this.#hashes.set(hash, count);
    this.#bytes += sign * (MARK_OVERHEAD + key.length);
    const term = mixNumber(mixNumber(mix(hash, database), version), watchNumber);
    this.#marksHash = (this.#marksHash + sign * term) | 0;
  }
}
