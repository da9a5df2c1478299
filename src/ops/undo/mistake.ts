/**
 * Observes a replay, and learns what the selected commands have changed: each key with its earlier state, and the other commands that have
 * written to it since.
 *
 * @module
 */
import type { DatabaseKey } from '../../cluster/data/affected-keys.ts';
import type { LogPlace } from '../../cluster/data/log-place.ts';
import { recordsOf, type StoredCommand } from '../../cluster/data/stored-entry.ts';
import { readHeader } from '../../store/kv/batch/batch.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { DATABASE_COUNT } from '../../store/kv/store/databases.ts';
import { FIELDS_EXPIRED } from '../../store/kv/store/field-expiry.ts';
import { livingAt } from '../../store/kv/values/value-types.ts';
import { type Clock, isSameState, type KeyState, stateOf, wouldChange } from './key-state.ts';
import { isUndoKey, markerIn } from './marker.ts';
import { ALL_KEYS, type KeyFilter, type Selector } from './selection.ts';

/** A command that has changed keys. It lacks `command` if it stands for the blocked clients that an entry has served. */
export interface Write extends LogPlace {
  readonly timeMs: number;
  readonly database: number;
}

export interface ChangedKey extends DatabaseKey {
  /** The state before the first selected command that has changed the key. */
  readonly before: KeyState;
  /** The other writes since then. For a restored key, those that the undo has dropped. */
  later: Write[] | null;
  /** Whether an undo has brought `before` back. What follows is no conflict. */
  isRestored: boolean;
  /** The states that an undo of the later writes brings back, each with the number of the later writes that it has. */
  milestones: { readonly state: KeyState; readonly laterCount: number }[] | null;
}

/** A key that the current command is changing. */
interface OpenChange {
  readonly version: number;
  /** Undefined if nobody needs the state. */
  readonly state: KeyState | undefined;
}

/**
 * These commands ask for a state, and the client relies on that state also if they have found nothing to do. For example, a logout deletes a
 * session that the mistake has already deleted. The undo must not revive that session. A pop differs: its client sees that it got nothing.
 */
const DELETIONS: ReadonlySet<string> = new Set(['del', 'getdel', 'unlink']);
const EXPIRIES: ReadonlySet<string> = new Set(['expire', 'expireat', 'pexpire', 'pexpireat']);
const FLUSHES: ReadonlySet<string> = new Set(['flushall', 'flushdb']);
const ELEMENT_WISHES: ReadonlySet<string> = new Set([
  'hdel',
  'hgetdel',
  'lrem',
  'sadd',
  'srem',
  'xdel',
  'zadd',
  'zrem',
]);
const NOTED = DELETIONS.union(EXPIRIES).union(FLUSHES).union(ELEMENT_WISHES).add('function');

/** A deadline in the past deletes the key. */
function expiresAtOnce([name = '', , time]: StoredCommand, nowMs: number): boolean {
  const timeMs = Number(time) * (name.startsWith('p') ? 1 : 1_000);
  return timeMs <= (name.endsWith('at') ? nowMs : 0);
}

const byDatabase = <Value>(): readonly Map<string, Value>[] =>
  Array.from({ length: DATABASE_COUNT }, () => new Map<string, Value>());

export class Mistake {
  /** The selected commands that have changed something, in the order of the log. */
  readonly commands: Write[] = [];
  /** The earlier code of each function library that a selected command has changed. Undefined if it did not exist. */
  readonly libraries = new Map<string, string | undefined>();
  readonly #machine: StateMachine;
  readonly #selector: Selector;
  readonly #nowMs: () => number;
  readonly #keys = byDatabase<ChangedKey>();
  #hasKeys = false;
  #batch: Uint8Array = new Uint8Array();
  #records: readonly (readonly StoredCommand[])[] | null = null;
  #loaded: ReadonlyMap<string, string>;
  #served: Write | null = null;
  // The current command:
  readonly #open = new Map<number, Map<string, OpenChange>>();
  #noted: { readonly words: StoredCommand; readonly database: number }[] = [];
  #filter: KeyFilter | null = null;

  /** @param nowMs returns the Unix time */
  constructor(machine: StateMachine, selector: Selector, nowMs: () => number) {
    this.#machine = machine;
    this.#selector = selector;
    this.#nowMs = nowMs;
    this.#loaded = machine.libraries;
    machine.onBatch = batch => {
      this.settle();
      this.#batch = batch;
      this.#records = null;
      return batch;
    };
    machine.observe({
      keyChanged: () => {},
      allChanged: () => {},
      needsOnlyKeys: true,
      willChange: (database, key, cause) => {
        const isExpiry = cause === FIELDS_EXPIRED && machine.observed(database).fields.areDue(key);
        if (!isExpiry) this.#willChange(database, key, cause === null);
      },
      willChangeAll: databases => {
        for (const store of databases.map(database => machine.observed(database)))
          for (let slot = 0; slot < store.size; slot++)
            for (const database of databases) this.#willChange(database, store.headAt(slot).key, false);
      },
      called: ([name = '', ...args], database) => {
        if (NOTED.has(name.toLowerCase()))
          this.#noted.push({ words: [name.toLowerCase(), ...args], database });
      },
      recordExecuted: () => this.settle(),
      recordEnded: () => {
        this.settle(null);
        return false;
      },
    });
  }

  /** The keys that the selected commands have changed, database by database. */
  *keys(): Generator<ChangedKey> {
    for (const keys of this.#keys) yield* keys.values();
  }

  get clock(): Clock {
    const { logTimeMs, aheadMs } = this.#machine;
    return { unixMs: Math.max(this.#nowMs(), logTimeMs - aheadMs), aheadMs };
  }

  /** Assigns the open changes to their command. Call this after each entry, whose blocked clients may have changed keys. */
  settle(record = this.#machine.place?.record ?? null): void {
    if (this.#open.size > 0 || this.#noted.length > 0) {
      const write = this.#writeAt(record);
      const isSelected = this.#filter ?? this.#filterAt(record);
      const isUndo = this.#hasKeys && markerIn(this.#commandsAt(record)) !== null;
      for (const [database, changes] of this.#open) {
        for (const [key, { version, state }] of changes) {
          if (this.#versionOf(database, key) === version) continue;
          const known = this.#keys[database]?.get(key);
          if (known !== undefined && isUndo && this.#isUndone(known, state ?? null, isSelected(key)))
            continue;
          if (isSelected(key)) this.#select(write, { database, key }, state ?? null);
          else if (known?.isRestored === false) this.#addLater(known, write, state);
        }
      }
      for (const { words, database } of this.#noted) {
        if (words[0] === 'function') this.#compareLibraries(write, isSelected === ALL_KEYS);
        else if (isUndo) this.#deletedByUndo(words, database);
        else
          for (const key of this.#wishedKeys(words, database))
            if (!isSelected(key.key)) this.#addLater(key, write);
      }
      this.#open.clear();
      this.#noted = [];
    }
    this.#filter = null;
  }

  #willChange(database: number, key: string, isNew: boolean): void {
    const record = this.#machine.place?.record ?? null;
    this.#filter ??= this.#filterAt(record);
    const known = this.#keys[database]?.get(key);
    const isSelected = this.#filter(key);
    if ((known === undefined && !isSelected) || isUndoKey(key)) return;
    const changes = this.#open.getOrInsertComputed(database, () => new Map());
    if (changes.has(key)) return;
    if (isNew) {
      changes.set(key, { version: 0, state: null });
      return;
    }
    // A copy makes the next change of a large collection slower, so a busy key is not copied for each write.
    const isFirst =
      known === undefined || (isSelected ? known.isRestored : !known.isRestored && known.milestones === null);
    const isNeeded = isFirst || markerIn(this.#commandsAt(record)) !== null;
    const state = isNeeded ? stateOf(this.#machine, database, key) : undefined;
    changes.set(key, { version: this.#versionOf(database, key), state });
  }

  /** Returns 0 for a missing key, and for a hash whose fields have all expired. */
  #versionOf(database: number, key: string): number {
    const store = this.#machine.observed(database);
    const isOver = store.fields.areDue(key) && !livingAt(store.peek(key)?.value, this.#machine.logTimeMs);
    return isOver ? 0 : store.versionOf(key);
  }

  #select(write: Write, { database, key }: DatabaseKey, before: KeyState): void {
    if (this.commands.at(-1) !== write) this.commands.push(write);
    const known = this.#keys[database]?.get(key);
    if (known?.isRestored === false) known.milestones = null;
    else
      this.#keys[database]?.set(key, {
        database,
        key,
        before,
        later: null,
        isRestored: false,
        milestones: null,
      });
    this.#hasKeys = true;
  }

  #addLater(key: ChangedKey, write: Write, state?: KeyState): void {
    key.later ??= [];
    if (state !== undefined) key.milestones ??= [{ state, laterCount: key.later.length }];
    if (key.later.at(-1) !== write) key.later.push(write);
  }

  /** Returns whether an undo has taken the key back to `before` or to a milestone. @param replaced the state before that undo */
  #isUndone(key: ChangedKey, replaced: KeyState, isSelected: boolean): boolean {
    const { clock } = this;
    const now = stateOf(this.#machine, key.database, key.key);
    if (!key.isRestored && isSameState(now, key.before, clock)) {
      key.milestones = [...(key.milestones ?? []), { state: replaced, laterCount: key.later?.length ?? 0 }];
      key.isRestored = true;
      return true;
    }
    const milestone = key.milestones?.findLast(({ state }) => isSameState(now, state, clock));
    if (milestone === undefined || isSelected) return false;
    key.isRestored = false;
    key.later?.splice(milestone.laterCount);
    return true;
  }

  /** An undo may find that the key which it deletes is already missing. */
  #deletedByUndo([, name = '']: StoredCommand, database: number): void {
    const key = this.#keys[database]?.get(name);
    if (key?.isRestored === false && this.#open.get(database)?.has(name) !== true)
      this.#isUndone(key, null, true);
  }

  /** Returns the keys without a conflict that the command has not changed, but would have changed without the mistake. */
  #wishedKeys(words: StoredCommand, database: number): readonly ChangedKey[] {
    const [name = '', ...args] = words;
    const isOpen = (key: ChangedKey | undefined): key is ChangedKey =>
      key?.isRestored === false && (key.later ?? []).length === 0;
    const existed = (key: ChangedKey | undefined): key is ChangedKey => isOpen(key) && key.before !== null;
    const keys = this.#keys[database];
    if (DELETIONS.has(name)) return args.map(key => keys?.get(key)).filter(existed);
    if (name === 'flushall') return this.keys().filter(existed).toArray();
    if (name === 'flushdb') return keys?.values().filter(existed).toArray() ?? [];
    const key = keys?.get(args[0] ?? '');
    if (EXPIRIES.has(name)) return existed(key) && expiresAtOnce(words, this.#nowMs()) ? [key] : [];
    const isAddition = name.endsWith('add') && key?.before === null;
    return isOpen(key) && (isAddition || wouldChange(words, key.before)) ? [key] : [];
  }

  #compareLibraries(write: Write, isSelected: boolean): void {
    const [before, after] = [this.#loaded, this.#machine.libraries];
    this.#loaded = after;
    if (!isSelected) return;
    for (const name of new Set([...before.keys(), ...after.keys()])) {
      if (before.get(name) === after.get(name)) continue;
      if (this.commands.at(-1) !== write) this.commands.push(write);
      if (!this.libraries.has(name)) this.libraries.set(name, before.get(name));
    }
  }

  #filterAt(record: number | null): KeyFilter {
    const place = { index: this.#machine.lastApplied, command: record === null ? undefined : record + 1 };
    return this.#selector.keysOf(place, () => this.#commandsAt(record));
  }

  #commandsAt(record: number | null): readonly StoredCommand[] {
    if (record === null) return [];
    this.#records ??= recordsOf(this.#batch);
    return this.#records[record] ?? [];
  }

  #writeAt(record: number | null): Write {
    const { lastApplied: index, logTimeMs, aheadMs } = this.#machine;
    const timeMs = logTimeMs - aheadMs;
    if (record !== null)
      return { index, command: record + 1, timeMs, database: readHeader(this.#batch).database };
    if (this.#served?.index !== index) this.#served = { index, timeMs, database: 0 };
    return this.#served;
  }
}
