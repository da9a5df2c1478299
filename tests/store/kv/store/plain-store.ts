/**
 * A store in its simplest form, with a map, a list for the order of SCAN, and hashes that are always computed anew. The compact store must
 * behave in the same way.
 *
 * @module
 */

import { AppliedState } from '../../../../src/store/kv/applied-state.ts';
import type { Command } from '../../../../src/store/kv/execution/command.ts';
import { DEFAULT_LIMITS } from '../../../../src/store/kv/limits.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { DATABASE_COUNT, Databases } from '../../../../src/store/kv/store/databases.ts';
import type { HashWords } from '../../../../src/store/kv/store/hash-terms.ts';
import {
  CollectionTotals,
  DEADLINE_OVERHEAD,
  KEY_OVERHEAD,
  memoryOfValue,
} from '../../../../src/store/kv/store/memory-bytes.ts';
import type { Shared } from '../../../../src/store/kv/store/shared.ts';
import type { Store } from '../../../../src/store/kv/store/store.ts';
import { isUnixDeadline, wholeDeadline } from '../../../../src/store/kv/store/unix-deadline.ts';
import { hashText, mix, mixNumber } from '../../../../src/store/kv/values/content-hash.ts';
import { type Patch, patched } from '../../../../src/store/kv/values/paged-text.ts';
import type { Value } from '../../../../src/store/kv/values/value-types.ts';

interface PlainEntry {
  readonly key: string;
  value: Value;
  version: number;
  /** 0 means never. */
  deadlineMs: number;
}

const hashOfValue = (value: Value): number =>
  typeof value === 'string' ? hashText(value) : value.contentHash;

function hashOf({ key, value, deadlineMs, version }: PlainEntry): HashWords {
  const kind = typeof value === 'string' ? value.length : -value.size;
  const content = mix(mix(mix(1, hashText(key)), hashOfValue(value)), kind);
  return {
    high: mixNumber(mixNumber(content, wholeDeadline(deadlineMs)), version),
    low: mix(mix(2, hashOfValue(value)), hashText(key)),
  };
}

class PlainStore {
  database: number;
  readonly #shared: Shared;
  #byKey = new Map<string, PlainEntry>();
  #slots: PlainEntry[] = [];

  constructor(shared: Shared, database: number) {
    this.#shared = shared;
    this.database = database;
  }

  get nowMs(): number {
    return this.#shared.nowMs;
  }

  get aheadMs(): number {
    return this.#shared.aheadMs;
  }

  countKeys(): number {
    return this.size;
  }

  get size(): number {
    return this.#slots.length;
  }

  get byteSize(): number {
    const bytes = this.#slots.reduce((sum, { key, value }) => sum + key.length + memoryOfValue(value), 0);
    return bytes + KEY_OVERHEAD * this.size + DEADLINE_OVERHEAD * this.volatileCount;
  }

  get totals(): CollectionTotals {
    const totals = new CollectionTotals();
    for (const { value } of this.#slots) totals.add(value, 1);
    return totals;
  }

  /** This store packs nothing. */
  readonly openBytes = 0;

  get volatileCount(): number {
    return this.#slots.filter(({ deadlineMs }) => deadlineMs !== 0).length;
  }

  hash(): HashWords {
    let [high, low] = [0, 0];
    for (const entry of this.#slots) {
      const words = hashOf(entry);
      high = (high + words.high) | 0;
      low = (low + words.low) | 0;
    }
    return { high, low };
  }

  isDue({ deadlineMs }: PlainEntry): boolean {
    return deadlineMs !== 0 && deadlineMs <= this.#shared.nowMs;
  }

  get(key: string): PlainEntry | undefined {
    const entry = this.#byKey.get(key);
    return entry === undefined || this.isDue(entry) ? undefined : entry;
  }

  head(key: string): PlainEntry | undefined {
    return this.get(key);
  }

  text(key: string): string | null | undefined {
    const value = this.get(key)?.value;
    return typeof value === 'object' ? null : value;
  }

  headAt(slot: number): PlainEntry | undefined {
    return this.#slots[slot];
  }

  valueOf(entry: PlainEntry): Value {
    return entry.value;
  }

  /** Every command runs to its end without a pause. */
  moment() {
    return {
      size: this.size,
      keyAt: (slot: number) => {
        const entry = this.#slots[slot];
        return entry === undefined || this.isDue(entry) ? undefined : entry.key;
      },
      valueOf: (key: string) => this.get(key)?.value,
      end: () => {},
    };
  }

  getForWrite(key: string): PlainEntry | undefined {
    const entry = this.#byKey.get(key);
    if (entry === undefined || !this.isDue(entry)) return entry && { ...entry };
    this.remove(entry);
    return undefined;
  }

  headForWrite(key: string): PlainEntry | undefined {
    return this.getForWrite(key);
  }

  create(key: string, value: Value, _side?: unknown, deadlineMs = 0): void {
    this.put(key, value, deadlineMs);
  }

  delete(_key: string, entry: PlainEntry | undefined): void {
    if (entry !== undefined) this.remove(entry);
  }

  /** Only blocked clients need this, and this store has none. */
  expireMissing(): void {}

  /** Only blocked clients need this too. */
  beforeCopyChange(): void {}

  put(key: string, value: Value, deadlineMs = 0): void {
    const present = this.#byKey.get(key);
    const entry = present ?? { key, value, version: 0, deadlineMs };
    if (present === undefined) {
      this.#byKey.set(key, entry);
      this.#slots.push(entry);
      this.notify(key, 'new');
    }
    this.#change(entry, { value, deadlineMs });
  }

  replaceValue({ key }: PlainEntry, value: Value): void {
    this.#change(this.#byKey.get(key), { value });
  }

  appendValue({ key }: PlainEntry, value: string): void {
    this.#change(this.#byKey.get(key), { value });
  }

  partsOf(_entry: PlainEntry, text: string): string {
    return text;
  }

  patchValue(key: string, entry: PlainEntry | undefined, text: string, patches: readonly Patch[]): void {
    if (entry === undefined) this.put(key, patched(text, patches));
    else this.replaceValue(entry, patched(text, patches));
  }

  setDeadline({ key }: PlainEntry, deadlineMs: number): void {
    this.#change(this.#byKey.get(key), { deadlineMs });
  }

  beforeChange(): void {}

  notify(key: string, event: string): void {
    this.#shared.observer?.keyEvent?.(key, event, this.database);
  }

  afterChange({ key }: PlainEntry): void {
    this.#change(this.#byKey.get(key), {});
  }

  afterElementsChange(entry: PlainEntry): void {
    this.afterChange(entry);
    if (typeof entry.value !== 'string' && entry.value.size === 0) this.remove(entry);
  }

  remove(entry: PlainEntry): void {
    const { observer, cause, args } = this.#shared;
    observer?.keyChanged(entry.key, this.isDue(entry) ? 'expired' : 'del', cause, this.database, args);
    this.#shared.changeCount++;
    this.#byKey.delete(entry.key);
    const slot = this.#slots.findIndex(({ key }) => key === entry.key);
    const last = this.#slots.pop();
    if (last !== undefined && last.key !== entry.key) this.#slots[slot] = last;
  }

  vacate(entry: PlainEntry): void {
    this.remove(entry);
  }

  removeDue(limit: number): number {
    const isBefore = (a: PlainEntry, b: PlainEntry): number =>
      a.deadlineMs - b.deadlineMs || (a.key < b.key ? -1 : 1);
    const due = this.#slots
      .filter(entry => this.isDue(entry))
      .sort(isBefore)
      .slice(0, limit);
    for (const entry of due) this.remove(entry);
    return due.length;
  }

  moveUnixDeadlines(moveMs: number): void {
    this.removeDue(Number.POSITIVE_INFINITY);
    for (const entry of this.#slots) {
      if (entry.deadlineMs !== 0 && isUnixDeadline(entry.deadlineMs)) entry.deadlineMs += moveMs;
    }
  }

  clear(): void {
    this.#shared.changeCount++;
    this.#byKey = new Map();
    this.#slots = [];
    this.#shared.observer?.allChanged();
  }

  #change(entry: PlainEntry | undefined, changes: Partial<PlainEntry>): void {
    if (entry === undefined) throw new Error('the entry has left the store');
    Object.assign(entry, changes, { version: ++this.#shared.changeCount });
    const { observer, cause, args } = this.#shared;
    observer?.keyChanged(entry.key, cause, cause, this.database, args);
  }
}

/** Runs commands on simple stores instead of a state machine. */
export class PlainReplica {
  readonly databases = new Databases(
    DATABASE_COUNT,
    (shared, number) => new PlainStore(shared, number) as unknown as Store,
  );
  readonly state = new AppliedState(this.databases);

  /** Starts the next log entry. */
  begin(nowMs: number): void {
    const { context } = this.state;
    const { shared } = this.databases;
    shared.nowMs = Math.max(shared.nowMs, nowMs);
    this.databases.removeDue(1000);
    this.state.lastApplied++;
    context.clockMs = shared.nowMs;
    context.valueLimit = DEFAULT_LIMITS.valueBytes;
    context.seedRandom(mixNumber(1, this.state.lastApplied));
  }

  run(command: Command, args: readonly string[], database: number): Reply {
    const { context } = this.state;
    const { shared } = this.databases;
    context.select(database);
    shared.cause = command.name;
    shared.args = args;
    return command.execute(context, args);
  }
}
