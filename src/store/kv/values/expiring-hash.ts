/**
 * A hash whose fields can have their own TTL. A hash that never had such fields is a `HashValue`, so it has no overhead for deadlines.
 *
 * Deadlines are in log time. An expired field stays in the hash until the log removes it: each log entry removes some. Until then, `livingAt` hides
 * it.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { assert } from '../assert.ts';
import type { CollectionType } from './collection.ts';
import { HASH_TYPE, HashValue } from './hash-value.ts';
import { SortedSetValue } from './sorted-set-value.ts';

/** Memory of a deadline in bytes, in addition to the second copy of the field name. */
const DEADLINE_OVERHEAD = 82;
/** Text that stands for "no deadline" in `texts`. */
const NEVER = '';
/** All hashes without deadlines share this set, so that they take no more memory than a `HashValue`. It stays empty. */
const NO_DEADLINES = new SortedSetValue();

export class ExpiringHash extends HashValue {
  /** Deadlines by field. */
  #deadlines = NO_DEADLINES;

  /** Returns an independent copy of `hash`. */
  static of(hash: HashValue): ExpiringHash {
    return hash instanceof ExpiringHash ? hash.copy() : hash.copyTo(new ExpiringHash());
  }

  /** Whether any field has a deadline. */
  get isExpiring(): boolean {
    return this.#deadlines.size > 0;
  }

  override get contentHash(): number {
    return (super.contentHash + this.#deadlines.contentHash) | 0;
  }

  override get byteSize(): number {
    return super.byteSize + this.#deadlines.byteSize + DEADLINE_OVERHEAD * this.#deadlines.size;
  }

  override get encoding(): string {
    const encoding = super.encoding;
    return encoding === 'listpack' && this.isExpiring ? 'listpackex' : encoding;
  }

  /** Returns the deadline of a field, or undefined if the field has no deadline or does not exist. */
  deadlineOf(field: string): number | undefined {
    return this.#deadlines.scoreOf(field);
  }

  /** Deadline of the field that expires first; null if no field expires. */
  get nextDeadlineMs(): number | null {
    return this.isExpiring ? (this.#deadlines.at([0])[0]?.[1] ?? null) : null;
  }

  /** Returns the number of fields that have expired by `nowMs`. */
  dueCount(nowMs: number): number {
    return this.#deadlines.rankOf(nowMs, null);
  }

  isDue(field: string, nowMs: number): boolean {
    const deadlineMs = this.#deadlines.scoreOf(field);
    return deadlineMs !== undefined && deadlineMs <= nowMs;
  }

  /** Returns the fields that have expired by `nowMs`, earliest deadline first, at most `max` of them. */
  dueFields(nowMs: number, max: number): string[] {
    const fields: string[] = [];
    this.#deadlines.visit(0, Math.min(max, this.dueCount(nowMs)), field => fields.push(field));
    return fields;
  }

  /** Returns the hash as readers see it at `nowMs`, or undefined if all fields have expired. */
  livingAt(nowMs: number): HashValue | undefined {
    const due = this.dueCount(nowMs);
    if (due === 0) return this;
    return due === this.size ? undefined : new LivingFields(this, nowMs);
  }

  /** Sets the deadline of an existing field. */
  expire(field: string, deadlineMs: number): void {
    const before = this.changes === null ? undefined : this.deadlineOf(field);
    if (!this.isExpiring) this.#deadlines = new SortedSetValue();
    this.#deadlines.set(field, deadlineMs);
    this.#logDeadline(field, before);
  }

  /** Removes the deadline of a field. Returns false if the field had none. */
  persist(field: string): boolean {
    const before = this.isExpiring ? this.deadlineOf(field) : undefined;
    if (before === undefined) return false;
    this.#deadlines.delete(field);
    if (!this.isExpiring) this.#deadlines = NO_DEADLINES;
    this.#logDeadline(field, before);
    return true;
  }

  #logDeadline(field: string, before: number | undefined): void {
    this.changes?.add(field.length, hash => {
      assert(hash instanceof ExpiringHash, 'the copy of a hash with deadlines has deadlines');
      if (before === undefined) hash.persist(field);
      else hash.expire(field, before);
    });
  }

  /** Replaces each deadline with the result of `moved`. */
  moveDeadlines(moved: (deadlineMs: number) => number): void {
    for (const [field, deadlineMs] of [...this.#deadlines]) this.expire(field, moved(deadlineMs));
  }

  /** Removes the field's deadline, as in Redis. */
  override set(field: string, value: string): boolean {
    this.persist(field);
    return super.set(field, value);
  }

  override replace(field: string, value: string): boolean {
    return super.set(field, value);
  }

  override delete(field: string): boolean {
    this.persist(field);
    return super.delete(field);
  }

  override copy(): ExpiringHash {
    const hash = this.copyTo(new ExpiringHash());
    if (this.isExpiring) hash.#deadlines = this.#deadlines.copy();
    return hash;
  }

  override get textCount(): number {
    return (this.isExpiring ? 3 : 2) * this.size;
  }

  override texts(): Generator<string, undefined> {
    return this.isExpiring ? withDeadlines(this.entries(), this.#deadlines) : super.texts();
  }

  override frozenTexts(): Generator<string, undefined> {
    if (!this.isExpiring) return super.frozenTexts();
    return withDeadlines(super.frozenEntries(), this.#deadlines.copy());
  }

  /** `texts` repeats field, value and deadline. */
  override addTexts(texts: readonly string[]): void {
    for (let at = 0; at < texts.length; at += 3) {
      const [field = '', value = '', deadline = ''] = texts.slice(at, at + 3);
      this.set(field, value);
      if (Number(deadline) > 0) this.expire(field, Number(deadline));
    }
  }
}

function* withDeadlines(
  entries: Iterable<[string, string] | undefined>,
  deadlines: SortedSetValue,
): Generator<string, undefined> {
  for (const entry of entries) {
    if (entry === undefined) continue;
    const [field, value] = entry;
    yield field;
    yield value;
    yield String(deadlines.scoreOf(field) ?? NEVER);
  }
}

/** Number of expired fields that a walk skips before it pauses. */
let PASSED_AT_ONCE = 4096;

shrinkable(size => {
  PASSED_AT_ONCE = size(PASSED_AT_ONCE, 2);
});

/** Read-only view of a hash without its expired fields that were not removed yet. To find a field by position, the view counts through all fields. */
class LivingFields extends HashValue {
  readonly #hash: ExpiringHash;
  readonly #nowMs: number;
  #living: [string, string][] | null = null;

  constructor(hash: ExpiringHash, nowMs: number) {
    super();
    this.#hash = hash;
    this.#nowMs = nowMs;
  }

  override get size(): number {
    return this.#hash.size - this.#hash.dueCount(this.#nowMs);
  }

  override get encoding(): string {
    return this.#hash.encoding;
  }

  override get(field: string): string | undefined {
    return this.#hash.isDue(field, this.#nowMs) ? undefined : this.#hash.get(field);
  }

  override has(field: string): boolean {
    return this.get(field) !== undefined;
  }

  override *entries(): Generator<[string, string], undefined> {
    for (const entry of this.#hash.entries()) if (!this.#hash.isDue(entry[0], this.#nowMs)) yield entry;
  }

  override pairs(): string[] {
    return this.#all.flat();
  }

  override get walkedCount(): number {
    return this.#hash.size;
  }

  override frozenEntries(): Generator<[string, string] | undefined, undefined> {
    return livingEntries(this.#hash.copy(), this.#nowMs);
  }

  override *blocks(): Generator<readonly [string, string][], undefined> {
    yield this.#all;
  }

  override slice(start: number, end: number): [string, string][] {
    return this.#all.slice(start, end);
  }

  override at(places: readonly number[]): [string, string][] {
    return places.flatMap(place => this.#all.slice(place, place + 1));
  }

  override copy(): HashValue {
    return new LivingFields(this.#hash.copy(), this.#nowMs);
  }

  get #all(): readonly [string, string][] {
    this.#living ??= [...this.entries()];
    return this.#living;
  }
}

function* livingEntries(
  hash: ExpiringHash,
  nowMs: number,
): Generator<[string, string] | undefined, undefined> {
  let passed = 0;
  for (const entry of hash.entries()) {
    if (!hash.isDue(entry[0], nowMs)) yield entry;
    else if (++passed % PASSED_AT_ONCE === 0) yield undefined;
  }
}

/** Used in snapshots and in etcd while any field has a deadline. Clients see an ordinary hash. */
export const EXPIRING_HASH_TYPE: CollectionType<HashValue> = {
  ...HASH_TYPE,
  snapshotNumber: 6,
  etcdLetter: 'H',
  textsPerElement: 3,
  create: () => new ExpiringHash(),
};
