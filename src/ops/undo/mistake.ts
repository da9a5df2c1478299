/**
 * Observes a replay, and learns what the selected commands have changed: each key with its earlier state, and the other commands that have
 * written to it since.
 *
 * @module
 */

import type { DatabaseKey } from '../../cluster/data/affected-keys.ts';
import { recordsOf, type StoredCommand } from '../../cluster/data/stored-entry.ts';
import { readHeader } from '../../store/kv/batch/batch.ts';
import { isCommandWith } from '../../store/kv/command-facts.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { DATABASE_COUNT } from '../../store/kv/store/databases.ts';
import { FIELDS_EXPIRED } from '../../store/kv/store/field-expiry.ts';
import { livingAt } from '../../store/kv/values/value-types.ts';
import type { ChangedKey, Write } from './changed-key.ts';
import { type Clock, isSameState, type KeyState, stateOf } from './key-state.ts';
import { acceptedIndexIn, isUndoKey, markerIn } from './marker.ts';
import { MisledCommands } from './misled-commands.ts';
import { ALL_KEYS, type KeyFilter, NO_KEYS, type Selector } from './selection.ts';

/** A key that the current command is changing. */
interface OpenChange {
  readonly version: number;
  /** Undefined if nobody needs the state. */
  readonly state: KeyState | undefined;
}

const byDatabase = <Value>(): readonly Map<string, Value>[] =>
  Array.from({ length: DATABASE_COUNT }, () => new Map<string, Value>());

function nameOf(commands: readonly StoredCommand[]): string {
  if (markerIn(commands) !== null) return 'undo';
  return commands.length > 1 ? 'MULTI' : (commands[0]?.[0]?.toUpperCase() ?? 'blocked client');
}

export class Mistake {
  /** The selected commands that have changed something, in the order of the log. */
  readonly commands: Write[] = [];
  /** Their numbers by name. */
  readonly names = new Map<string, number>();
  /** The earlier code of each function library that a selected command has changed. Undefined if it did not exist. */
  readonly libraries = new Map<string, string | undefined>();
  readonly #machine: StateMachine;
  readonly #selector: Selector;
  readonly #nowMs: () => number;
  readonly #keys = byDatabase<ChangedKey>();
  readonly #misled: MisledCommands;
  #hasKeys = false;
  #batch: Uint8Array = new Uint8Array();
  #valueLimit: number | null = null;
  #records: readonly (readonly StoredCommand[])[] | null = null;
  #loaded: ReadonlyMap<string, string>;
  #served: Write | null = null;
  // The current command:
  readonly #open = new Map<number, Map<string, OpenChange>>();
  #hasWritten = false;
  #mayChangeLibraries = false;
  #filter: KeyFilter | null = null;

  /** @param nowMs returns the Unix time */
  constructor(machine: StateMachine, selector: Selector, nowMs: () => number) {
    this.#machine = machine;
    this.#selector = selector;
    this.#nowMs = nowMs;
    this.#loaded = machine.libraries;
    this.#misled = new MisledCommands(machine, this.#keys);
    machine.onBatch = batch => {
      this.settle();
      this.#batch = batch;
      this.#records = null;
      this.#valueLimit = null;
      return batch;
    };
    machine.observe({
      keyChanged: () => {},
      allChanged: () => {},
      needsOnlyKeys: true,
      willChange: (database, key, cause) => {
        if (cause !== FIELDS_EXPIRED || !this.#isExpiring(database, key))
          this.#willChange(database, key, cause === null);
      },
      willChangeAll: databases => {
        for (const store of databases.map(database => machine.observed(database)))
          for (let slot = 0; slot < store.size; slot++)
            for (const database of databases) this.#willChange(database, store.headAt(slot).key, false);
      },
      willRun: (name, args, database, isInScript) => this.#willRun(name, args, database, isInScript),
      lookedUp: key => this.#misled.lookedUp(key),
      undone: () => {
        this.#misled.take(false);
        this.#misled.lookAgain();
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

  /** The user lets the undo drop the later commands that the replay has seen so far, and any reads. */
  acceptConflicts(): void {
    for (const key of this.keys()) if (key.restoredBy === null) key.acceptedIndex = this.#machine.lastApplied;
    this.#misled.ignoreReads();
  }

  /** Assigns the open changes to their command. Call this after each entry, whose blocked clients may have changed keys. */
  settle(record = this.#machine.place?.record ?? null): void {
    if (this.#open.size > 0 || this.#misled.hasFound || this.#mayChangeLibraries) {
      const write = this.#writeAt(record);
      const isSelected = this.#filter ?? this.#filterAt(record);
      const commands = this.#hasKeys ? this.#commandsAt(record) : [];
      for (const [database, changes] of this.#open) {
        for (const [key, { version, state }] of changes) {
          if (this.#versionOf(database, key) === version) continue;
          const known = this.#keys[database]?.get(key);
          if (known !== undefined && this.#isUndone(known, commands, state ?? null, isSelected(key)))
            continue;
          if (isSelected(key)) this.#select(write, { database, key }, state ?? null);
          else if (known?.restoredBy === null) this.#addLater(known, write, state);
        }
      }
      for (const key of this.#misled.take(this.#hasWritten))
        if (this.commands.at(-1) !== write || !isSelected(key.key)) this.#addLater(key, write);
      if (this.#mayChangeLibraries) this.#compareLibraries(write, isSelected === ALL_KEYS);
      this.#open.clear();
    }
    this.#filter = null;
    this.#hasWritten = false;
    this.#mayChangeLibraries = false;
  }

  #willRun(name: string, args: readonly string[], database: number, isInScript: boolean): void {
    this.#mayChangeLibraries ||= name === 'function';
    if (!this.#hasKeys) return;
    const record = this.#machine.place?.record ?? null;
    const commands = this.#commandsAt(record);
    if (markerIn(commands) !== null) {
      if (isCommandWith(name, 'deletes-key')) this.#deletedByUndo(database, args[0] ?? '', commands);
      return;
    }
    this.#filter ??= this.#filterAt(record);
    this.#valueLimit ??= readHeader(this.#batch).valueLimit;
    // `--match del --apply` reverts the one DEL that its plan shows. A logout that has found nothing matches too, but is no part of that mistake.
    const isBeyondPlan =
      this.#selector.isOpenEnded && this.commands.length === 1 && !isCommandWith(name, 'changes-databases');
    this.#misled.willRun({
      name,
      args,
      database,
      isInScript,
      isSelected: isBeyondPlan ? NO_KEYS : this.#filter,
      valueLimit: this.#valueLimit,
    });
  }

  /** Whether fields of a hash expire, or the hash goes because its last field has expired. */
  #isExpiring(database: number, key: string): boolean {
    const store = this.#machine.observed(database);
    const value = store.peek(key)?.value;
    return store.fields.areDue(key) || (typeof value === 'object' && value.size === 0);
  }

  #willChange(database: number, key: string, isNew: boolean): void {
    const record = this.#machine.place?.record ?? null;
    this.#hasWritten = true;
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
    const isRestored = known?.restoredBy !== null;
    const isFirst =
      known === undefined || (isSelected ? isRestored : !isRestored && known.milestones === null);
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

  #addCommand(write: Write): void {
    if (this.commands.at(-1) === write) return;
    this.commands.push(write);
    const name = nameOf(write.command === undefined ? [] : this.#commandsAt(write.command - 1));
    this.names.set(name, (this.names.get(name) ?? 0) + 1);
  }

  #select(write: Write, { database, key }: DatabaseKey, before: KeyState): void {
    this.#addCommand(write);
    const known = this.#keys[database]?.get(key);
    if (known?.restoredBy === null) known.milestones = null;
    else {
      const changed = {
        database,
        key,
        before,
        later: null,
        acceptedIndex: 0,
        restoredBy: null,
        milestones: null,
      };
      this.#keys[database]?.set(key, changed);
      this.#misled.lookAgain();
    }
    this.#hasKeys = true;
  }

  #addLater(key: ChangedKey, write: Write, state?: KeyState): void {
    key.later ??= [];
    if (state !== undefined) key.milestones ??= [{ state, laterCount: key.later.length }];
    if (key.later.at(-1) !== write) key.later.push(write);
  }

  /** Returns whether the commands are an undo that has taken the key back to `before` or to a milestone. @param replaced the state before that undo */
  #isUndone(
    key: ChangedKey,
    commands: readonly StoredCommand[],
    replaced: KeyState,
    isSelected: boolean,
  ): boolean {
    const marker = markerIn(commands);
    if (marker === null) return false;
    const { clock } = this;
    const now = stateOf(this.#machine, key.database, key.key);
    if (key.restoredBy === null && isSameState(now, key.before, clock)) {
      key.milestones = [...(key.milestones ?? []), { state: replaced, laterCount: key.later?.length ?? 0 }];
      key.restoredBy = marker;
      key.acceptedIndex = acceptedIndexIn(commands);
      return true;
    }
    const milestone = key.milestones?.findLast(({ state }) => isSameState(now, state, clock));
    if (milestone === undefined || isSelected) return false;
    key.restoredBy = null;
    key.acceptedIndex = 0;
    key.later?.splice(milestone.laterCount);
    this.#misled.lookAgain();
    return true;
  }

  /** An undo may find that the key which it deletes is already missing. It then drops nothing. */
  #deletedByUndo(database: number, name: string, commands: readonly StoredCommand[]): void {
    const key = this.#keys[database]?.get(name);
    if (
      key?.restoredBy === null &&
      this.#versionOf(database, name) === 0 &&
      this.#isUndone(key, commands, null, true)
    )
      key.acceptedIndex = Number.POSITIVE_INFINITY;
  }

  #compareLibraries(write: Write, isSelected: boolean): void {
    const [before, after] = [this.#loaded, this.#machine.libraries];
    this.#loaded = after;
    if (!isSelected) return;
    for (const name of new Set([...before.keys(), ...after.keys()])) {
      if (before.get(name) === after.get(name)) continue;
      this.#addCommand(write);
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
