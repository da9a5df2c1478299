/**
 * A Redis hash. The fields keep the order in which they were first set.
 *
 * @module
 */
import { ChangeLog, type Changes } from './change-log.ts';
import { type Collection, type CollectionType, sharedCountOf, type Tracked } from './collection.ts';
import { hashText, mix } from './content-hash.ts';
import { LISTPACK_ELEMENTS, LISTPACK_TEXT } from './encoding-limits.ts';
import { OrderedMap } from './ordered-map.ts';

export class HashValue implements Collection {
  readonly type = 'hash';
  #fields = new OrderedMap<string>();
  #hash = 0;
  #byteSize = 0;
  sharedCount = 0;
  /** Null unless the changes are tracked. */
  changes: Changes<HashValue> | null = null;

  get size(): number {
    return this.#fields.size;
  }

  /** Does not depend on the order of the fields. */
  get contentHash(): number {
    return this.#hash;
  }

  get byteSize(): number {
    return this.#byteSize;
  }

  get textCount(): number {
    return 2 * this.#fields.size;
  }

  get encoding(): string {
    if (this.size > LISTPACK_ELEMENTS) return 'hashtable';
    for (const [field, value] of this.#fields.entries()) {
      if (field.length > LISTPACK_TEXT || value.length > LISTPACK_TEXT) return 'hashtable';
    }
    return 'listpack';
  }

  get(field: string): string | undefined {
    return this.#fields.get(field);
  }

  has(field: string): boolean {
    return this.#fields.has(field);
  }

  /** Sets a field. Returns true if the field is new. */
  set(field: string, value: string): boolean {
    const before = this.#fields.set(field, value);
    if (before === undefined) this.#byteSize += field.length;
    else this.#take(field, before);
    this.#put(field, value);
    this.changes?.add(field.length + (before?.length ?? 0), hash =>
      before === undefined ? hash.delete(field) : hash.replace(field, before),
    );
    return before === undefined;
  }

  /** Like `set`, but the field keeps its TTL. */
  replace(field: string, value: string): boolean {
    return this.set(field, value);
  }

  delete(field: string): boolean {
    const before = this.#fields.get(field);
    if (before === undefined) return false;
    this.#take(field, before);
    this.#byteSize -= field.length;
    const neighbour = this.changes === null ? null : this.#fields.neighbourOf(field);
    this.#fields.delete(field);
    this.changes?.add(field.length + before.length, hash => {
      hash.#fields.insert(field, before, neighbour);
      hash.#byteSize += field.length;
      hash.#put(field, before);
    });
    return true;
  }

  /** Returns the fields in their order. The hash must not change during the iteration. */
  entries(): Generator<[string, string], undefined> {
    return this.#fields.entries();
  }

  [Symbol.iterator](): Generator<[string, string], undefined> {
    return this.entries();
  }

  /** Like `entries`, but returns several fields at a time. */
  blocks(): Generator<readonly [string, string][], undefined> {
    return this.#fields.entryBlocks();
  }

  /** Returns the fields with their values from position `start` (included) to `end` (not included). */
  slice(start: number, end: number): [string, string][] {
    return this.#fields.slice(start, end);
  }

  /** Returns field and value at each of `places`, which must be less than the size. */
  at(places: readonly number[]): [string, string][] {
    return this.#fields.at(places);
  }

  track(): Tracked<HashValue> {
    return new ChangeLog<HashValue>(this);
  }

  copy(): HashValue {
    return this.copyTo(new HashValue());
  }

  /** Copies the content to `hash`, which must be empty. */
  copyTo<Hash extends HashValue>(hash: Hash): Hash {
    const copy: HashValue = hash;
    copy.#fields = this.#fields.copy();
    copy.#hash = this.#hash;
    copy.#byteSize = this.#byteSize;
    copy.sharedCount = this.sharedCount;
    return hash;
  }

  /** Number of fields that an iteration visits, including hidden expired fields. */
  get walkedCount(): number {
    return this.size;
  }

  /**
   * Like `entries`, but returns the hash as it is at the time of the call, even if it changes during the iteration. `undefined` is a pause after many
   * hidden fields.
   */
  frozenEntries(): Generator<[string, string] | undefined, undefined> {
    return this.#fields.frozenEntries();
  }

  texts(): Generator<string, undefined> {
    return flat(this.#fields.entries());
  }

  frozenTexts(): Generator<string, undefined> {
    return flat(this.#fields.frozenEntries());
  }

  addTexts(texts: readonly string[]): void {
    for (let at = 0; at < texts.length; at += 2) this.set(texts[at] ?? '', texts[at + 1] ?? '');
  }

  #put(field: string, value: string): void {
    this.#hash = (this.#hash + fieldHash(field, value)) | 0;
    this.#byteSize += value.length;
    this.sharedCount += sharedCountOf(value);
  }

  #take(field: string, value: string): void {
    this.#hash = (this.#hash - fieldHash(field, value)) | 0;
    this.#byteSize -= value.length;
    this.sharedCount -= sharedCountOf(value);
  }
}

function* flat(entries: Iterable<[string, string]>): Generator<string, undefined> {
  for (const [field, value] of entries) {
    yield field;
    yield value;
  }
}

function fieldHash(field: string, value: string): number {
  return mix(mix(hashText(field), hashText(value)), value.length);
}

export const HASH_TYPE: CollectionType<HashValue> = {
  name: 'hash',
  snapshotNumber: 2,
  etcdLetter: 'h',
  textsPerElement: 2,
  create: () => new HashValue(),
  commands: {
    read: key => ['HGETALL', key],
    add: (key, texts) => ['HSET', key, ...texts],
    isOrdered: false,
  },
};
