/**
 * Decides which keys and databases a write needs a copy of, and has them copied. Only one `copyFor` may run at a time.
 *
 * @module
 */

import { evictsText } from '../../../../src/base/client/server-memory.ts';
import { messageOf } from '../../../../src/base/text/errors.ts';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import { isEval } from '../../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import type { Copier } from './copier.ts';
import type { CopyFile } from './copy-file.ts';
import type { Evictions } from './evictions.ts';
import type { StartKeys } from './final-check.ts';
import { type LedgerEntry, needsCopy } from './ledger.ts';
import {
  checkCopy,
  checkFlushAll,
  checkMemory,
  checkRestart,
  checkRights,
  checkSetting,
  Unprovable,
} from './preflight.ts';
import { placeText } from './restore-texts.ts';
import { type ScriptReach, ScriptReaches } from './script-reach.ts';
import { listOf, type ServerData } from './server-data.ts';
import { readServerState, type ServerState } from './server-state.ts';
import { type Place, placesOf, riskySetting, type WriteEffect, type WriteEffects } from './write-effect.ts';

/** A command that can change data. */
export interface Write {
  readonly args: CommandArguments;
  readonly database: number;
  /** `copyFor` replaces an unknown effect with what the server says. */
  effect: WriteEffect;
  /** How far the command can write beyond the keys that it names. */
  reach: ScriptReach;
}

interface CoverageParts {
  readonly copier: Copier;
  readonly data: ServerData;
  readonly effects: WriteEffects;
  readonly evictions: Evictions;
  readonly file: CopyFile;
  readonly startKeys: StartKeys;
  /** Whether a fault may restart the server. */
  readonly mayRestart: boolean;
}

export class CopyCoverage {
  readonly #copier: Copier;
  readonly #data: ServerData;
  readonly #effects: WriteEffects;
  readonly #evictions: Evictions;
  readonly #file: CopyFile;
  readonly #startKeys: StartKeys;
  readonly #mayRestart: boolean;
  readonly #scripts: ScriptReaches;
  /** Databases that are known to contain keys in this round. */
  readonly #filled = new Set<number>();
  #databases: readonly number[] | null = null;
  /** Why all databases together could not be copied in this round. */
  #serverFailure: unknown = null;
  /** All commands that the server executed before this time are known. */
  #settledAtMs = 0;
  #start: ServerState | null = null;
  #hasCheckedRestore = false;

  constructor({ copier, data, effects, evictions, file, startKeys, mayRestart }: CoverageParts) {
    this.#startKeys = startKeys;
    this.#mayRestart = mayRestart;
    this.#copier = copier;
    this.#data = data;
    this.#effects = effects;
    this.#evictions = evictions;
    this.#file = file;
    this.#scripts = new ScriptReaches(effects);
  }

  /** Must be called after each restore. */
  nextRound(): void {
    this.#filled.clear();
    this.#serverFailure = null;
    this.#start = null;
    this.#hasCheckedRestore = false;
  }

  /** The server before the first write of this round. Null until `beginRound` has succeeded. */
  get start(): ServerState | null {
    return this.#start;
  }

  /**
   * Must be called before each write that is not covered, and before MULTI, because queued commands already take memory.
   *
   * @throws Unprovable, ControlError
   */
  async beginRound(): Promise<ServerState> {
    if (this.#start !== null) return this.#start;
    await this.#data.open();
    await this.#data.loaded();
    const state = await readServerState(this.#data);
    this.#evictions.update(state);
    // This comes before MONITOR and the list of commands, which take memory themselves.
    if (state.keys > 0) {
      checkMemory(state);
      if (this.#mayRestart) checkRestart(state);
      await checkRights(this.#data);
    }
    await this.#copier.prepare();
    if (state.keys > 0 && this.#copier.hasSharedAddress) {
      throw new Unprovable(
        'the server shows one address for all clients, as behind a tunnel to a Unix socket, so the writes of the program look like those of others',
      );
    }
    await this.#startKeys.begin(state, this.#copier.isMonitored);
    if (state.policy !== null) await this.tryWholeServer();
    this.#start = state;
    return state;
  }

  /** Returns null if the command changes no data. */
  writeOf(args: CommandArguments, database: number): Write | null {
    if (commandNamed(args[0] ?? '')?.family === 'scripting') this.#scripts.learn(args);
    const effect = this.#effects.of(args, database);
    if (effect === null) return null;
    return {
      args,
      database,
      effect,
      reach: effect.kind === 'script' ? this.#scripts.of(args) : 'named-keys',
    };
  }

  /** Whether all that the command can change has a valid copy. @param sinceMs when the proxy received it, by `performance.now` */
  isCovered({ args, effect, reach, database }: Write, sinceMs: number): boolean {
    const copier = this.#copier;
    if (!copier.isMonitored || (effect.kind !== 'keys' && effect.kind !== 'script')) return false;
    if (effect.places.length === 0 && riskySetting(args) !== null) return false;
    // The proxy must know what other clients wrote before the program sent this command.
    if (this.#settledAtMs < sinceMs) return false;
    if (this.#evictions.policy !== null && !this.hasWholeServer) return false;
    if (reach !== 'named-keys') {
      const databases = reach === 'database' ? [database] : this.#databases;
      if (copier.unchecked.size + copier.contested.size > 0) return false;
      if (databases?.every(each => copier.hasWhole(each)) !== true) return false;
    }
    return effect.places.every(place => {
      const entry = copier.ledger.find(place);
      if (entry === undefined) return copier.ledger.whole.has(place.database);
      if (copier.unchecked.has(entry) || copier.contested.has(entry)) return false;
      return entry.isMonitored && !needsCopy(entry);
    });
  }

  get hasWholeServer(): boolean {
    return this.#databases?.every(each => this.#copier.hasWhole(each)) === true;
  }

  /** @throws Unprovable, ControlError */
  async copyFor(write: Write): Promise<void> {
    const copier = this.#copier;
    const startedAtMs = performance.now();
    const start = await this.beginRound();
    if (write.effect.kind === 'unknown') await this.#askServer(write);
    else if (write.effect.kind === 'script') write.reach = await this.#reachOfScript(write);
    const { args, effect, reach, database } = write;
    if (effect.kind === 'replace') throw new Unprovable('no copy can take that back');
    if (riskySetting(args) !== null) await this.#beforeSetting(args, start);
    const isIdle = effect.kind === 'keys' && effect.places.length === 0;
    if (this.#evictions.policy !== null && !isIdle) await this.#copyEvictable(args);
    let databases: readonly number[] = [];
    if ('places' in effect) {
      if (reach !== 'named-keys') databases = reach === 'database' ? [database] : await this.#allDatabases();
      const isUnobserved =
        !copier.isMonitored && start.databases.some(each => databases.includes(each.database));
      if (isUnobserved)
        throw new Unprovable('it may change keys that it does not name, and MONITOR does not show them here');
      if (databases.length > 0) await copier.copyDatabases(databases, 'script');
      const places = await this.#existing(effect.places, database);
      write.effect = { ...effect, places };
      await this.#findEmpty(places);
      await copier.copyKeys(places);
    } else {
      const isLocal = effect.databases?.every(each => each === database) === true;
      const all = isLocal ? [database] : await this.#allDatabases();
      if (effect.databases === null && start.keys > 0) await checkFlushAll(this.#data, start);
      // The server refuses a number that it has no database for.
      if ((effect.databases ?? []).every(each => all.includes(each))) {
        databases = effect.databases ?? all;
        await copier.copyDatabases(databases, 'flush');
      } else write.effect = { kind: 'keys', places: [] };
    }
    await this.#checkUndo('places' in write.effect ? write.effect.places : [], databases, start);
    this.#settledAtMs = Math.max(this.#settledAtMs, startedAtMs);
  }

  /** Checks that the copies can undo a write of these keys and of any key in these databases. */
  async #checkUndo(
    places: readonly Place[],
    databases: readonly number[],
    start: ServerState,
  ): Promise<void> {
    const { ledger, contested, unchecked } = this.#copier;
    const named = places.flatMap(place => ledger.find(place) ?? []);
    const reached = (all: ReadonlySet<LedgerEntry>): readonly LedgerEntry[] => [
      ...named.filter(entry => all.has(entry)),
      ...(databases.length === 0 ? [] : [...all].filter(({ database }) => databases.includes(database))),
    ];
    const [shared] = reached(contested);
    if (shared !== undefined) {
      throw new Unprovable(
        `it could change ${placeText(shared)}, which another client has written since the program did`,
      );
    }
    const existing = reached(unchecked);
    for (const entry of existing) checkCopy(entry, start);
    if (existing[0] !== undefined && !this.#hasCheckedRestore) await this.#data.checkRestore(existing[0]);
    this.#hasCheckedRestore ||= existing.length > 0;
    for (const entry of existing) unchecked.delete(entry);
  }

  /** Learns what other clients have written so far. It may run beside `copyFor`. */
  async catchUp(): Promise<void> {
    this.#settledAtMs = Math.max((await this.#copier.monitor?.catchUp()) ?? 0, this.#settledAtMs);
  }

  /** Asks for the keys of a command of a module or of a later version. A write without keys can change any key of its database. */
  async #askServer(write: Write): Promise<void> {
    const { args, database } = write;
    const { known } = this.#effects;
    const name = (args[0] ?? '').toLowerCase();
    const row =
      known?.get(name) ??
      (known === null ? undefined : await this.#data.command(name).catch(() => undefined));
    if (row != null) known?.set(name, row);
    // The server refuses a command that it does not have.
    const effect = (row === null ? null : this.#effects.of(args, database)) ?? { kind: 'keys', places: [] };
    write.effect = effect;
    // This is EVAL, EVALSHA or FCALL under another name.
    if (effect.kind === 'script') write.reach = 'server';
    if (effect.kind !== 'unknown') return;
    const keys = listOf(await this.#data.call('COMMAND', 'GETKEYS', ...args).catch(() => null)).map(String);
    const isOpaque = effect.isOpaque ?? (known === null && name.includes('.'));
    if (keys.length > 0 && !isOpaque) write.effect = { kind: 'keys', places: placesOf(keys, database) };
    else write.reach = 'database';
  }

  /** The server tells the source of its functions, but not that of its cached scripts. */
  async #reachOfScript({ args, reach }: Write): Promise<ScriptReach> {
    const name = args[0]?.toLowerCase();
    // Meanwhile, the proxy may have seen the source or the server's list of commands.
    if (isEval(name)) return this.#scripts.of(args);
    // Another client may replace the function before it runs.
    if (name !== 'fcall' || (await this.tryWholeServer())) return 'server';
    const libraries = await this.#data.libraries().catch(() => null);
    return libraries === null ? reach : this.#scripts.ofFunctions(libraries.map(([, code]) => code));
  }

  /** A server that may evict needs a copy of all keys. Without one, it must be known to stay far from its memory limit. */
  async #copyEvictable(args: CommandArguments): Promise<void> {
    const { policy } = this.#evictions;
    if (policy === null || (await this.tryWholeServer()) || (await this.#evictions.hasRoomFor(args))) return;
    throw new Unprovable(`${evictsText(policy)}, ${messageOf(this.#serverFailure)}`);
  }

  /** Only a server without data takes such a setting. It may evict from then on. */
  async #beforeSetting(args: CommandArguments, start: ServerState): Promise<void> {
    if (start.keys > 0) checkSetting(args);
    if (!(await this.tryWholeServer())) throw this.#serverFailure;
    this.#evictions.policy ??= 'unknown';
    this.#noteEvictable();
  }

  /** Returns whether all databases have a copy. */
  async tryWholeServer(): Promise<boolean> {
    if (this.#serverFailure !== null) return false;
    try {
      const all = await this.#allDatabases();
      const isNew = !all.every(each => this.#copier.ledger.whole.has(each));
      await this.#copier.copyDatabases(all, 'once');
      if (isNew && this.#evictions.policy !== null) this.#noteEvictable();
    } catch (error) {
      this.#serverFailure = error;
    }
    return this.#serverFailure === null;
  }

  /** After a crash, the next process must compare all keys to find the evicted ones. */
  #noteEvictable(): void {
    for (const database of this.#databases ?? []) this.#file.noteScripted(database);
  }

  async #allDatabases(): Promise<readonly number[]> {
    this.#databases ??= await this.#data.databases();
    return this.#databases;
  }

  /** Leaves out keys in databases that do not exist. The server refuses a command that names one. */
  async #existing(places: readonly Place[], own: number): Promise<readonly Place[]> {
    if (places.every(({ database }) => database === own || database < 0)) return places;
    const all = await this.#allDatabases();
    return places.filter(({ database }) => database === own || all.includes(database));
  }

  /** An empty database is copied as a whole, so that its keys need not be read one by one. */
  async #findEmpty(places: readonly Place[]): Promise<void> {
    const copier = this.#copier;
    for (const database of new Set(places.map(place => place.database))) {
      if (!copier.isMonitored || database < 0 || this.#filled.has(database)) continue;
      if (copier.ledger.whole.has(database)) continue;
      const size = await this.#data.size(database).catch(() => null);
      if (size === 0) await copier.copyDatabases([database], 'once');
      else this.#filled.add(database);
    }
  }
}
