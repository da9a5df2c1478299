/**
 * The entries of one database as they were before a record changed them. The store calls `keep` before an entry changes, moves or is removed.
 *
 * Only the first change of each slot is saved, so the memory never exceeds that of the entries themselves. A slot that was not saved still holds
 * its entry unchanged.
 *
 * @module
 */
import { assert } from '../assert.ts';
import { textOf, writeText } from '../bytes/latin1.ts';
import { STEP_ELEMENTS } from '../pausing.ts';
import type { Tracked } from '../values/collection.ts';
import type { CollectionValue, Value } from '../values/value-types.ts';
import { NO_REF } from './entry-log.ts';
import type { FieldExpiry } from './field-expiry.ts';
import type { KeyTable, LoadedPlace } from './key-table.ts';
import { loadEntry } from './loading.ts';
import { collectionOf, packing } from './packed-value.ts';
import type { ChangedKeys } from './rollback-log.ts';

interface KeptEntry extends LoadedPlace {
  readonly key: string;
  readonly value: string | Tracked<CollectionValue>;
  /** If not null, `value` has the bytes of a packed collection with this hash. So a record that changes many collections keeps no objects. */
  readonly packedHash: number | null;
}

/** What an undo needs from a store. */
interface UndoneStore {
  readonly table: KeyTable;
  readonly fields: FieldExpiry;
  /** Called when the tracking ends, before any entry is restored. */
  endUndo(): void;
}

export class TableRollback implements ChangedKeys {
  /** The table before the record. After FLUSHDB the store has another one, whose entries need no saving. */
  readonly table: KeyTable;
  readonly #store: UndoneStore;
  readonly #size: number;
  readonly #changeCount: number;
  readonly #kept = new Map<number, KeptEntry>();
  /** Gives the store its table back, if FLUSHDB has replaced it. */
  unclear: (() => void) | null = null;

  constructor(store: UndoneStore, changeCount: number) {
    this.#store = store;
    this.table = store.table;
    this.#size = store.table.slots.length;
    this.#changeCount = changeCount;
  }

  /** @param key of the entry, if the caller knows it */
  keep(slot: number, key?: string): void {
    if (this.unclear !== null || slot >= this.#size || this.#kept.has(slot)) return;
    const { table } = this;
    const ref = table.slots.get(slot);
    const version = table.log.versionOf(ref);
    assert(version <= this.#changeCount, 'an entry is saved before its first change');
    const { log } = table;
    const isPacked = table.hasPackedBytes(ref);
    const start = log.valueStart(ref);
    const value = isPacked
      ? textOf(log.chunkOf(ref).bytes, start, start + log.valueBytes(ref))
      : table.valueOf(ref);
    this.#kept.set(slot, {
      slot,
      version,
      deadlineMs: table.deadlineOf(ref),
      key: key ?? table.keyOf(ref),
      value: typeof value === 'string' ? value : value.track(),
      packedHash: isPacked ? table.packedHashOf(ref) : null,
    });
  }

  end(): void {
    this.#store.endUndo();
    for (const { value } of this.#kept.values()) if (typeof value !== 'string') value.end();
  }

  remove(keepAlive: () => void): void {
    this.#store.endUndo();
    this.unclear?.();
    const { slots, hash } = this.table;
    // No entry may wait for its hash by slot or by version, because both are used again.
    hash.words(this.#changeCount);
    while (slots.length > this.#size) {
      this.#removeEntry(slots.pop());
      if (slots.length % STEP_ELEMENTS === 0) keepAlive();
    }
    while (slots.length < this.#size) slots.push(NO_REF);
    let count = 0;
    for (const slot of this.#kept.keys()) {
      if (slots.get(slot) !== NO_REF) this.#removeEntry(slots.get(slot));
      slots.set(slot, NO_REF);
      if (++count % STEP_ELEMENTS === 0) keepAlive();
    }
  }

  restore(keepAlive: () => void): void {
    let count = 0;
    for (const kept of this.#kept.values()) {
      const value = keptValueOf(kept);
      assert(loadEntry(this.#store, { ...kept, value }), 'the key and the slot of a restored entry are free');
      if (++count % STEP_ELEMENTS === 0) keepAlive();
    }
  }

  #removeEntry(ref: number): void {
    const { table } = this;
    const { log, index } = table;
    if (this.#store.fields.size > 0) this.#store.fields.forget(table.keyOf(ref));
    table.uncount(ref);
    table.remove(ref, index.hashOf(log.chunkOf(ref).bytes, log.keyStart(ref), log.valueStart(ref)));
  }
}

function keptValueOf({ value, packedHash }: KeptEntry): Value {
  if (typeof value !== 'string') return value.undo();
  if (packedHash === null) return value;
  writeText(value, packing, 0);
  return collectionOf(packing, 0, value.length, packedHash);
}
