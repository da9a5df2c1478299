/**
 * Expiry of hash fields in one database: which hash has the next deadline, and which fields are removed then.
 *
 * @module
 */
import { assert } from '../assert.ts';
import { ownText } from '../bytes/latin1.ts';
import { ExpiringHash } from '../values/expiring-hash.ts';
import { SortedSetValue } from '../values/sorted-set-value.ts';
import type { Value } from '../values/value-types.ts';
import type { Entry } from './entry.ts';
import type { KeyTable } from './key-table.ts';
import type { Shared } from './shared.ts';
import { isUnixDeadline } from './unix-deadline.ts';

/** Redis's name of the keyspace event for expired fields. */
export const FIELDS_EXPIRED = 'hexpired';
const EARLIEST_DEADLINE = 'the index has the earliest deadline of each hash';

/** The part of a store that removes expired fields. */
interface FieldOwner {
  peek(key: string): Entry | undefined;
  beforeChange(entry: Entry): void;
  afterElementsChange(entry: Entry): void;
  notify(key: string, event: string): void;
  remove(entry: Entry): void;
}

export class FieldExpiry {
  readonly #store: FieldOwner;
  readonly #shared: Shared;
  /** Keys of hashes, scored by the earliest deadline of their fields. A snapshot omits this index, so it must follow from the keys alone. */
  #keys = new SortedSetValue();

  constructor(store: FieldOwner, shared: Shared) {
    this.#store = store;
    this.#shared = shared;
  }

  /** Log time in ms at which the next field expires, or null. */
  get nextDeadlineMs(): number | null {
    return this.#keys.size === 0 ? null : (this.#keys.at([0])[0]?.[1] ?? null);
  }

  /** Like `nextDeadlineMs`, for the hash at `key`. */
  nextDeadlineOf(key: string): number | null {
    return this.#keys.scoreOf(key) ?? null;
  }

  /** Number of hashes that have fields with a TTL. */
  get size(): number {
    return this.#keys.size;
  }

  /** Checks that the index equals the one that a snapshot of `table` would give. @throws KvError `invariant-violated` */
  verify(table: KeyTable): void {
    let count = 0;
    for (let slot = 0; slot < table.slots.length; slot++) {
      const ref = table.slots.get(slot);
      const value = table.pagesOf(ref) === null ? table.objectOf(ref) : null;
      if (!(value instanceof ExpiringHash) || !value.isExpiring) continue;
      assert(this.nextDeadlineOf(table.keyOf(ref)) === value.nextDeadlineMs, EARLIEST_DEADLINE);
      count++;
    }
    assert(this.size === count, 'the index has only hashes with deadlines');
  }

  /** Returns the hashes that have fields with a TTL. */
  entries(): readonly Entry[] {
    return Array.from(this.#keys, ([key]) => this.#store.peek(key)).filter(entry => entry !== undefined);
  }

  /** Whether the hash at `key` has expired fields that were not removed yet. */
  areDue(key: string): boolean {
    if (this.#keys.size === 0) return false;
    return dueFieldsOf(this.#store.peek(key)?.value ?? '', this.#shared.nowMs, 1).length > 0;
  }

  /** Updates the deadline of `key` after its value or the TTL of a field changed. `value` is the current value. */
  watch(key: string, value: Value): void {
    const deadlineMs = value instanceof ExpiringHash ? value.nextDeadlineMs : null;
    if (deadlineMs === null) this.forget(key);
    // The key may be a part of a much longer string of a script.
    else if (this.#keys.scoreOf(key) !== deadlineMs) this.#keys.set(ownText(key), deadlineMs);
  }

  forget(key: string): void {
    if (this.#keys.size > 0) this.#keys.delete(key);
  }

  /** Returns a function that reverses the next `clear`. */
  saveBeforeClear(): () => void {
    const keys = this.#keys;
    return () => {
      this.#keys = keys;
    };
  }

  clear(): void {
    this.#keys = new SortedSetValue();
  }

  /** Removes expired fields, at most `limit`, and returns their number. The hash with the earliest deadline comes first. */
  removeDue(limit: number): number {
    const { nowMs } = this.#shared;
    let removed = 0;
    while (removed < limit && this.#keys.size > 0) {
      const [key, deadlineMs] = this.#keys.at([0])[0] ?? ['', Number.POSITIVE_INFINITY];
      if (deadlineMs > nowMs) break;
      const entry = this.#store.peek(key);
      const hash = entry?.value;
      // A key that has expired as a whole takes its fields with it.
      if (entry === undefined || !(hash instanceof ExpiringHash)) break;
      const fields = hash.dueFields(nowMs, limit - removed);
      assert(fields.length > 0, EARLIEST_DEADLINE);
      this.remove(entry, fields);
      removed += fields.length;
    }
    return removed;
  }

  /** Removes the given expired fields from the hash of `entry`. */
  remove(entry: Entry, fields: readonly string[]): void {
    const { value } = entry;
    if (!(value instanceof ExpiringHash)) return;
    this.notifyAs(FIELDS_EXPIRED, () => {
      this.#store.beforeChange(entry);
      for (const field of fields) value.delete(field);
      this.#store.afterElementsChange(entry);
    });
  }

  /** Removes a key whose fields have all expired. */
  removeKey(entry: Entry): void {
    this.#store.notify(entry.key, FIELDS_EXPIRED);
    this.#store.remove(entry);
  }

  /** Runs `change`. Observers receive `event` instead of the name of the command being executed. */
  notifyAs(event: string, change: () => void): void {
    const shared = this.#shared;
    const { cause, args } = shared;
    shared.cause = event;
    shared.args = [];
    change();
    shared.cause = cause;
    shared.args = args;
  }
}

/** Moves the field deadlines that were given as Unix times. */
export function moveFieldDeadlines(value: Value, moveMs: number): void {
  if (!(value instanceof ExpiringHash)) return;
  value.moveDeadlines(deadlineMs => (isUnixDeadline(deadlineMs) ? deadlineMs + moveMs : deadlineMs));
}

const dueFieldsOf = (value: Value, nowMs: number, max: number): readonly string[] =>
  value instanceof ExpiringHash ? value.dueFields(nowMs, max) : [];
