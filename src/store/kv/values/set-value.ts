/**
 * A Redis set. The members keep the order in which they were added, which is the same on every replica.
 *
 * @module
 */
import { type Integer, parseInteger } from '../numbers/integer.ts';
import { ChangeLog, type Changes } from './change-log.ts';
import type { Collection, CollectionType, Tracked } from './collection.ts';
import { hashText, mix } from './content-hash.ts';
import { INTSET_ELEMENTS } from './encoding-limits.ts';
import { OrderedMap } from './ordered-map.ts';
import { PackedMembers } from './packed-members.ts';
import type { PackedContent } from './packed-texts.ts';

export class SetValue implements Collection {
  readonly type = 'set';
  #members: OrderedMap<undefined> | PackedMembers;
  #hash: number;
  #byteSize: number;
  /** Null unless the changes are tracked. */
  changes: Changes<SetValue> | null = null;

  constructor(packed?: PackedContent) {
    this.#members = packed === undefined ? new OrderedMap() : new PackedMembers(packed.texts, packed.size);
    this.#hash = packed?.contentHash ?? 0;
    this.#byteSize = packed?.byteSize ?? 0;
  }

  get size(): number {
    return this.#members.size;
  }

  /** Does not depend on the order of the members. */
  get contentHash(): number {
    return this.#hash;
  }

  get byteSize(): number {
    return this.#byteSize;
  }

  get textCount(): number {
    return this.#members.size;
  }

  get encoding(): string {
    if (this.size > INTSET_ELEMENTS) return 'hashtable';
    for (const [member] of this.#walked().entries()) if (parseInteger(member) === null) return 'hashtable';
    return 'intset';
  }

  has(member: string): boolean {
    return this.#used().has(member);
  }

  /** Adds a member. Returns true if the member is new. */
  add(member: string): boolean {
    if (!this.#used(member.length).add(member, undefined)) return false;
    this.#count(member, 1);
    this.changes?.add(member.length, set => set.delete(member));
    return true;
  }

  delete(member: string): boolean {
    const neighbour = this.changes === null ? null : this.#unpacked().neighbourOf(member);
    if (!this.#used().delete(member)) return false;
    this.#count(member, -1);
    this.changes?.add(member.length, set => {
      set.#unpacked().insert(member, undefined, neighbour);
      set.#count(member, 1);
    });
    return true;
  }

  #count(member: string, sign: 1 | -1): void {
    this.#hash = (this.#hash + sign * memberHash(member)) | 0;
    this.#byteSize += sign * member.length;
  }

  /** Returns the members in their order. The set must not change during the iteration. */
  values(): Generator<string, undefined> {
    return namesOf(this.#walked().entries());
  }

  [Symbol.iterator](): Generator<string, undefined> {
    return this.values();
  }

  /** Like `values`, but returns several members at a time. */
  blocks(): Generator<readonly string[], undefined> {
    return this.#walked().nameBlocks();
  }

  members(): string[] {
    return this.#used().names();
  }

  /** Returns the members from position `start` (included) to `end` (not included). */
  slice(start: number, end: number): string[] {
    return this.#walked()
      .slice(start, end)
      .map(([member]) => member);
  }

  /** Returns the members at `places`, which must be less than the size. */
  at(places: readonly number[]): string[] {
    return this.#walked()
      .at(places)
      .map(([member]) => member);
  }

  track(): Tracked<SetValue> {
    return new ChangeLog<SetValue>(this);
  }

  copy(): SetValue {
    const set = new SetValue();
    set.#members = this.#members.copy();
    set.#hash = this.#hash;
    set.#byteSize = this.#byteSize;
    return set;
  }

  texts(): Generator<string, undefined> {
    return this.values();
  }

  frozenTexts(): Generator<string, undefined> {
    return namesOf(this.#walked().frozenEntries());
  }

  addTexts(texts: readonly string[]): void {
    for (const text of texts) this.add(text);
  }

  /** Writes the members as `PackedMembers` has them. Returns the position after them. */
  pack(to: Uint8Array, at: number): number {
    return this.#members.pack(to, at);
  }

  /** Returns the members for one operation. */
  #used(addedBytes = 0): OrderedMap<undefined> | PackedMembers {
    const members = this.#members;
    return members instanceof PackedMembers && members.isHot(addedBytes) ? this.#unpacked() : members;
  }

  /** Returns the members for one walk, which leaves a cold set packed. */
  #walked(): OrderedMap<undefined> {
    const members = this.#used();
    return members instanceof PackedMembers ? members.unpack() : members;
  }

  #unpacked(): OrderedMap<undefined> {
    if (this.#members instanceof PackedMembers) this.#members = this.#members.unpack().indexed();
    return this.#members;
  }
}

/**
 * Returns the members in the order in which Redis lists them: those of a small set of integers by value. For other sets, Redis defines no order, so
 * the members keep theirs.
 */
export function inAnswerOrder(members: readonly string[]): readonly string[] {
  if (members.length > INTSET_ELEMENTS) return members;
  const integers: Integer[] = [];
  for (const member of members) {
    const integer = parseInteger(member);
    if (integer === null) return members;
    integers.push(integer);
  }
  return integers.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0)).map(String);
}

function* namesOf(entries: Iterable<[string, undefined]>): Generator<string, undefined> {
  for (const [name] of entries) yield name;
}

function memberHash(member: string): number {
  return mix(hashText(member), member.length);
}

export const SET_TYPE: CollectionType<SetValue> = {
  name: 'set',
  snapshotNumber: 3,
  etcdLetter: 's',
  textsPerElement: 1,
  create: packed => new SetValue(packed),
  commands: {
    read: key => ['SMEMBERS', key],
    add: (key, texts) => ['SADD', key, ...texts],
    isOrdered: false,
  },
};
