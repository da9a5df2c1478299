/**
 * One database as it was at a moment, for a long read. The store calls `keep` for each entry before the entry changes, moves or is removed. FLUSHALL
 * leaves the whole old table to the moment. Until `end` is called, every changed key uses extra memory here.
 *
 * @module
 */
import { copyOf, livingAt, type Value } from '../values/value-types.ts';
import { NO_REF } from './entry-log.ts';
import type { KeyTable } from './key-table.ts';
import { TextBytes } from './text-bytes.ts';

interface Kept {
  readonly key: string;
  readonly deadlineMs: number;
  readonly value: Value;
}

const keyBytes = new TextBytes();

export class FrozenView {
  /** Number of slots in use at that moment. */
  readonly size: number;
  readonly #table: KeyTable;
  readonly #nowMs: number;
  /** Number of the last change before that moment. */
  readonly #changeCount: number;
  readonly #bySlot = new Map<number, Kept>();
  readonly #byKey = new Map<string, Kept>();

  constructor(table: KeyTable, nowMs: number, changeCount: number) {
    this.#table = table;
    this.#nowMs = nowMs;
    this.#changeCount = changeCount;
    this.size = table.slots.length;
    table.moments = [...table.moments, this];
  }

  /** Returns the key in `slot`, or undefined if the key had expired. `slot` must be less than `size`. */
  keyAt(slot: number): string | undefined {
    const kept = this.#bySlot.get(slot);
    if (kept !== undefined) return this.#isDue(kept.deadlineMs) ? undefined : kept.key;
    const ref = this.#table.slots.get(slot);
    return this.#isDue(this.#table.deadlineOf(ref)) ? undefined : this.#table.keyOf(ref);
  }

  /** Returns the value of `key`, or undefined if the key did not exist. */
  valueOf(key: string): Value | undefined {
    const kept = this.#byKey.get(key);
    if (kept !== undefined)
      return this.#isDue(kept.deadlineMs) ? undefined : livingAt(kept.value, this.#nowMs);
    const { index, log } = this.#table;
    const length = keyBytes.write(key);
    const ref = index.find(keyBytes.bytes, 0, length, index.hashOf(keyBytes.bytes, 0, length));
    if (ref === NO_REF || log.versionOf(ref) > this.#changeCount) return undefined;
    return this.#isDue(this.#table.deadlineOf(ref))
      ? undefined
      : livingAt(this.#table.valueOf(ref), this.#nowMs);
  }

  /** Keeps the entry in `slot`. The store calls this before the entry changes, moves or is removed. */
  keep(slot: number): void {
    const table = this.#table;
    const ref = table.slots.get(slot);
    // An entry with a later version was created after the moment, or its old value has already been kept.
    if (table.log.versionOf(ref) > this.#changeCount) return;
    const key = table.keyOf(ref);
    if (this.#byKey.has(key)) return;
    const kept = { key, deadlineMs: table.deadlineOf(ref), value: copyOf(table.valueOf(ref)) };
    this.#byKey.set(key, kept);
    this.#bySlot.set(slot, kept);
  }

  /** Ends the read: the store stops keeping old entries for it. */
  end(): void {
    this.#table.moments = this.#table.moments.filter(each => each !== this);
  }

  #isDue(deadlineMs: number): boolean {
    return deadlineMs !== 0 && deadlineMs <= this.#nowMs;
  }
}
