/**
 * Finds the later commands that the mistake has misled, although they change none of its keys.
 *
 * For example, a logout deletes a session that the mistake has already deleted, and the undo must not revive that session. A dry run on the
 * earlier state shows whether a command would have changed the key. A script may do anything with what it reads, so each of its reads counts.
 * A pop differs: its client sees that it got nothing, and the element is still there after the undo.
 *
 * @module
 */
import { commandNamed } from '../../store/kv/commands/all-commands.ts';
import { dryRun, type Setting } from '../../store/kv/dry-run.ts';
import { type Command, keysByUse, keysOf, readingWords } from '../../store/kv/execution/command.ts';
import { hasTrait } from '../../store/kv/execution/usage.ts';
import { globMatcher } from '../../store/kv/glob.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { DATABASE_COUNT } from '../../store/kv/store/databases.ts';
import { type ChangedKey, hasConflict } from './changed-key.ts';
import { excerptFor } from './excerpt.ts';
import { isAlive } from './key-state.ts';
import type { KeyFilter } from './selection.ts';

export interface LaterCall extends Pick<Setting, 'database' | 'valueLimit'> {
  readonly name: string;
  readonly args: readonly string[];
  readonly isInScript: boolean;
  /** The keys for which the call is a part of the mistake. */
  readonly isSelected: KeyFilter;
}

const DATABASES = Array.from({ length: DATABASE_COUNT }, (_, database) => database);

export class MisledCommands {
  readonly #machine: StateMachine;
  readonly #keys: readonly ReadonlyMap<string, ChangedKey>[];
  /** The patterns whose keys all have a conflict, as `DATABASE PATTERN`. So a repeated flush or SCAN costs nothing. */
  readonly #swept = new Set<string>();
  #countsReads = true;
  // The current command of the log:
  readonly #found = new Set<ChangedKey>();
  readonly #popped = new Set<ChangedKey>();
  /** The running call, if it can build on what it reads. */
  #reader: LaterCall | null = null;

  /** @param keys the keys of the mistake, by database */
  constructor(machine: StateMachine, keys: readonly ReadonlyMap<string, ChangedKey>[]) {
    this.#machine = machine;
    this.#keys = keys;
  }

  get hasFound(): boolean {
    return this.#found.size + this.#popped.size > 0;
  }

  /** Returns the keys that have misled the current command. @param hasWritten whether that command has changed any key */
  take(hasWritten: boolean): readonly ChangedKey[] {
    // A script that goes on after an empty pop has acted on that reply.
    const keys = [...this.#found, ...(hasWritten ? this.#popped : [])];
    this.#found.clear();
    this.#popped.clear();
    return keys;
  }

  /** Call this when a key without a conflict appears. */
  lookAgain(): void {
    if (this.#swept.size > 0) this.#swept.clear();
  }

  /** From now on, only the commands count that would have changed a key. */
  ignoreReads(): void {
    this.#countsReads = false;
    this.lookAgain();
  }

  /** Call this before the command runs. */
  willRun(call: LaterCall): void {
    const { name, args, database } = call;
    this.#reader = null;
    const command = commandNamed(name);
    if (command === undefined || command.script !== undefined) return;
    const isScriptRead = call.isInScript && this.#countsReads;
    const isRead = command.access === 'read' || readingWords(command, [name, ...args]) !== null;
    if (this.#countsReads && (call.isInScript || !isRead)) this.#reader = call;
    if (hasTrait(command, 'changes-databases')) {
      for (const each of this.#databasesChangedBy(command, call)) this.#sweep(each, '*', call);
    } else if (command.keys === null) {
      if (isScriptRead && command.access === 'read')
        this.#sweep(database, command.pattern?.(args) ?? '*', call);
    } else if (isRead) {
      if (isScriptRead) this.#noteReads(keysOf(command, args), call, this.#found);
    } else if (hasTrait(command, 'returns-elements')) {
      if (isScriptRead) this.#noteReads(keysOf(command, args), call, this.#popped);
    } else this.#willWrite(command, call);
  }

  /** Call this when the running command reads a key that it does not name, as `SORT … BY` does. */
  lookedUp(name: string): void {
    if (this.#reader !== null) this.#noteReads([name], this.#reader, this.#found);
  }

  #willWrite(command: Command, call: LaterCall): void {
    const { args, database } = call;
    const names = keysOf(command, args);
    const databases = hasTrait(command, 'crosses-databases') ? DATABASES : [database];
    const known = databases.flatMap(each => this.#keysAt(each, names, call));
    if (known.length === 0) return;
    const { written = [], sources = [] } = keysByUse(command, args);
    if (this.#countsReads) this.#noteReads(call.isInScript ? names : sources, call, this.#found);
    // Nobody knows what a key with a conflict would hold, so each further write counts.
    for (const key of this.#keysAt(database, written, call)) if (hasConflict(key)) this.#found.add(key);
    const open = new Set(known.filter(key => !hasConflict(key) && !this.#found.has(key)));
    if (open.size === 0) return;
    const given = databases.flatMap(each =>
      [...new Set(names)].map(key => {
        const changed = this.#keys[each]?.get(key);
        const isEarlier = changed !== undefined && changed.restoredBy === null && !hasConflict(changed);
        const state = isEarlier ? changed.before : this.#machine.observed(each).peek(key);
        const value = excerptFor(command, args, state?.value);
        return { database: each, key, value, deadlineMs: state?.deadlineMs, changed };
      }),
    );
    const { keys } = dryRun(command, args, given, this.#settingOf(call));
    // A move to a key of the wrong type has failed, and has left its source unchanged.
    if (this.#countsReads && keys.some(({ isChanged }) => isChanged))
      this.#noteReads(names, call, this.#found);
    for (const [at, { changed }] of given.entries())
      if (changed !== undefined && open.has(changed) && keys[at]?.isChanged === true)
        this.#found.add(changed);
  }

  #noteReads(names: readonly string[], call: LaterCall, notes: Set<ChangedKey>): void {
    for (const key of this.#keysAt(call.database, names, call))
      if (!hasConflict(key) && this.#isVisible(key)) notes.add(key);
  }

  /** Notes the matching keys that the call finds, or would have found. */
  #sweep(database: number, pattern: string, { isSelected }: LaterCall): void {
    const id = `${database} ${pattern}`;
    if (this.#swept.has(id)) return;
    this.#swept.add(id);
    const matches = globMatcher(pattern);
    for (const key of this.#keys[database]?.values() ?? []) {
      if (key.restoredBy !== null || hasConflict(key) || !matches(key.key) || !this.#isVisible(key)) continue;
      if (isSelected(key.key)) this.#swept.delete(id);
      else this.#found.add(key);
    }
  }

  #databasesChangedBy(command: Command, call: LaterCall): readonly number[] {
    const probes = DATABASES.map(database => ({ database, key: '', value: String(database) }));
    const { keys } = dryRun(command, call.args, probes, this.#settingOf(call));
    return DATABASES.filter(database => keys[database]?.isChanged);
  }

  /** Returns the keys of the mistake that an undo has still to restore. */
  #keysAt(database: number, names: readonly string[], { isSelected }: LaterCall): readonly ChangedKey[] {
    const keys = this.#keys[database];
    return names
      .flatMap(name => keys?.get(name) ?? [])
      .filter(({ key, restoredBy }) => restoredBy === null && !isSelected(key));
  }

  /** Whether the key exists, or would exist without the mistake. */
  #isVisible({ database, key, before }: ChangedKey): boolean {
    const { logTimeMs, aheadMs } = this.#machine;
    const wouldExist = isAlive(before, { unixMs: logTimeMs - aheadMs, aheadMs });
    return wouldExist || this.#machine.observed(database).peek(key) !== undefined;
  }

  #settingOf({ database, valueLimit }: LaterCall): Setting {
    return { database, valueLimit, nowMs: this.#machine.logTimeMs, aheadMs: this.#machine.aheadMs };
  }
}
