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
import { PackedFields } from './packed-fields.ts';
import type { PackedContent } from './packed-texts.ts';

export class HashValue implements Collection {
  readonly type = 'hash';
  #fields: OrderedMap<string> | PackedFields;
  #hash: number;
  #byteSize: number;
  sharedCount: number;
  /** Null unless the changes are tracked. */
  changes: Changes<HashValue> | null = null;

  constructor(packed?: PackedContent) {
    this.#fields = packed === undefined ? new OrderedMap() : new PackedFields(packed.texts, packed.size);
    this.#hash = packed?.contentHash ?? 0;
    this.#byteSize = packed?.byteSize ?? 0;
    this.sharedCount = packed?.sharedCount ?? 0;
  }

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
    for (const [field, value] of this.#walked().entries()) {
      if (field.length > LISTPACK_TEXT || value.length > LISTPACK_TEXT) return 'hashtable';
    }
    return 'listpack';
  }

  get(field: string): string | undefined {
    return this.#used().get(field);
  }

  has(field: string): boolean {
    return this.#used().has(field);
  }

  /** Sets a field. Returns true if the field is new. */
  set(field: string, value: string): boolean {
    const before = this.#used(field.length + value.length).set(field, value);
    const nameHash = hashText(field);
    if (before === undefined) this.#byteSize += field.length;
    else this.#take(nameHash, before);
    this.#put(nameHash, value);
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
    const before = this.#used().get(field);
    if (before === undefined) return false;
    this.#take(hashText(field), before);
    this.#byteSize -= field.length;
    const neighbour = this.changes === null ? null : this.#unpacked().neighbourOf(field);
    this.#fields.delete(field);
    this.changes?.add(field.length + before.length, hash => {
      hash.#unpacked().insert(field, before, neighbour);
      hash.#byteSize += field.length;
      hash.#put(hashText(field), before);
    });
    return true;
  }

  /** Returns the fields in their order. The hash must not change during the iteration. */
  entries(): Generator<[string, string], undefined> {
    return this.#walked().entries();
  }

  [Symbol.iterator](): Generator<[string, string], undefined> {
    return this.entries();
  }

  /** Returns fields and values in turn. */
  pairs(): string[] {
    return this.#used().pairs();
  }

  /** Like `entries`, but returns several fields at a time. */
  blocks(): Generator<readonly [string, string][], undefined> {
    return this.#walked().entryBlocks();
  }

  /** Returns the fields with their values from position `start` (included) to `end` (not included). */
  slice(start: number, end: number): [string, string][] {
    return this.#walked().slice(start, end);
  }

  /** Returns field and value at each of `places`, which must be less than the size. */
  at(places: readonly number[]): [string, string][] {
    return this.#walked().at(places);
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
    return this.#walked().frozenEntries();
  }

  texts(): Generator<string, undefined> {
    return flat(this.#walked().entries());
  }

  frozenTexts(): Generator<string, undefined> {
    return flat(this.#walked().frozenEntries());
  }

  addTexts(texts: readonly string[]): void {
    for (let at = 0; at < texts.length; at += 2) this.set(texts[at] ?? '', texts[at + 1] ?? '');
  }

  /** Writes the fields as `PackedFields` has them. Returns the position after them. */
  pack(to: Uint8Array, at: number): number {
    return this.#fields.pack(to, at);
  }

  /** Returns the fields for one operation. */
  #used(addedBytes = 0): OrderedMap<string> | PackedFields {
    const fields = this.#fields;
    return fields instanceof PackedFields && fields.isHot(addedBytes) ? this.#unpacked() : fields;
  }

  /** Returns the fields for one walk, which leaves a cold hash packed. */
  #walked(): OrderedMap<string> {
    const fields = this.#used();
    return fields instanceof PackedFields ? fields.unpack() : fields;
  }

  #unpacked(): OrderedMap<string> {
    if (this.#fields instanceof PackedFields) this.#fields = this.#fields.unpack().indexed();
    return this.#fields;
  }

  #put(nameHash: number, value: string): void {
    this.#hash = (this.#hash + fieldHashOf(nameHash, hashText(value), value.length)) | 0;
    this.#byteSize += value.length;
    this.sharedCount += sharedCountOf(value);
  }

  #take(nameHash: number, value: string): void {
    this.#hash = (this.#hash - fieldHashOf(nameHash, hashText(value), value.length)) | 0;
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

export const fieldHashOf = (nameHash: number, valueHash: number, valueBytes: number): number =>
  mix(mix(nameHash, valueHash), valueBytes);

export const HASH_TYPE: CollectionType<HashValue> = {
  name: 'hash',
  snapshotNumber: 2,
  etcdLetter: 'h',
  textsPerElement: 2,
  create: packed => new HashValue(packed),
  commands: {
    read: key => ['HGETALL', key],
    add: (key, texts) => ['HSET', key, ...texts],
    isOrdered: false,
  },
};
