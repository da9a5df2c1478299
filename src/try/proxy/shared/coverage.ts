/**
 * Decides which keys and databases a write needs a copy of, and has them copied. Only one `copyFor` may run at a time.
 *
 * @module
 */
import { messageOf } from '../../../base/text/errors.js';
import type { CommandArguments } from '../../../store/engine/engine.js';
import { type Copier, TooLarge } from './copier.js';
import type { CopyFile } from './copy-file.js';
import type { Evictions } from './evictions.js';
import { isUsed, needsCopy } from './ledger.js';
import { evictableText } from './restore-texts.js';
import { type ScriptReach, ScriptReaches } from './script-reach.js';
import { listOf, type ServerData } from './server-data.js';
import { limitsMemory, type Place, placesOf, type WriteEffect, type WriteEffects } from './write-effect.js';

/** A command that can change data. */
export interface Write {
  readonly args: CommandArguments;
  readonly database: number;
  /** `copyFor` replaces an unknown effect with what the server says. */
  effect: WriteEffect;
  /** How far the command can write beyond the keys that it names. */
  reach: ScriptReach;
}

/** Thrown if a write could make the server evict keys that have no copy. The message names the ways out. */
export class MayEvict extends Error {}

interface CoverageParts {
  readonly copier: Copier;
  readonly data: ServerData;
  readonly effects: WriteEffects;
  readonly evictions: Evictions;
  readonly file: CopyFile;
}

export class CopyCoverage {
  readonly #copier: Copier;
  readonly #data: ServerData;
  readonly #effects: WriteEffects;
  readonly #evictions: Evictions;
  readonly #file: CopyFile;
  readonly #scripts: ScriptReaches;
  /** Databases that are known to contain keys in this round. */
  readonly #filled = new Set<number>();
  #databases: readonly number[] | null = null;
  /** Why all databases together could not be copied in this round. */
  #serverFailure: unknown = null;
  /** All commands that the server executed before this time are known. */
  #settledAtMs = 0;
  #hasBegun = false;

  constructor({ copier, data, effects, evictions, file }: CoverageParts) {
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
    this.#hasBegun = false;
  }

  /** Whether `beginRound` has nothing to do. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** Must be called before each write that is not covered, and before MULTI, because queued commands already take memory. */
  async beginRound(): Promise<void> {
    if (this.#hasBegun) return;
    await this.#evictions.look();
    if (this.#evictions.policy !== null) await this.#tryWholeServer();
    this.#hasBegun = true;
  }

  /** Returns null if the command changes no data. */
  writeOf(args: CommandArguments, database: number): Write | null {
    if (/^(?:script|function)$/i.test(args[0] ?? '')) this.#scripts.learn(args);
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
    if (effect.places.length === 0 && limitsMemory(args)) return false;
    // The proxy must know what other clients wrote before the program sent this command.
    const isSettled = this.#settledAtMs >= sinceMs;
    if (this.#evictions.policy !== null && !(isSettled && this.hasWholeServer)) return false;
    if (reach !== 'named-keys') {
      const databases = reach === 'database' ? [database] : this.#databases;
      if (copier.isRestoreInDoubt) return false;
      if (!isSettled || databases?.every(each => copier.hasWhole(each)) !== true) return false;
    }
    return effect.places.every(place => {
      const entry = copier.ledger.find(place);
      if (entry === undefined) return isSettled && copier.ledger.whole.has(place.database);
      if (copier.isRestoreInDoubt && entry.copy?.value != null) return false;
      return entry.isMonitored && (isUsed(entry) || (isSettled && !needsCopy(entry)));
    });
  }

  get hasWholeServer(): boolean {
    return this.#databases?.every(each => this.#copier.hasWhole(each)) === true;
  }

  /** @throws TooLarge, MayEvict, ControlError `refused` */
  async copyFor(write: Write): Promise<void> {
    const copier = this.#copier;
    const startedAtMs = performance.now();
    if (write.effect.kind === 'unknown') await this.#askServer(write);
    else if (write.effect.kind === 'script') write.reach = await this.#reachOfScript(write);
    const { effect, reach, database } = write;
    if (effect.kind === 'replace') throw new TooLarge('no copy can take that back');
    const isIdle = effect.kind === 'keys' && effect.places.length === 0;
    if (limitsMemory(write.args)) await this.#copyBeforeLimit();
    else if (this.#evictions.policy !== null && !isIdle) await this.#copyEvictable(write.args);
    if ('places' in effect) {
      if (reach !== 'named-keys')
        await copier.copyDatabases(reach === 'database' ? [database] : await this.#allDatabases(), 'script');
      const places = await this.#existing(effect.places, database);
      write.effect = { ...effect, places };
      await this.#findEmpty(places);
      await copier.copyKeys(places);
    } else {
      const isLocal = effect.databases?.every(each => each === database) === true;
      const all = isLocal ? [database] : await this.#allDatabases();
      const databases = effect.databases ?? all;
      // The server refuses a number that it has no database for.
      if (databases.every(each => all.includes(each))) await copier.copyDatabases(databases, 'flush');
      else write.effect = { kind: 'keys', places: [] };
    }
    const isHarmless =
      reach === 'named-keys' &&
      'places' in effect &&
      effect.places.every(place => copier.ledger.find(place)?.copy?.value == null);
    if (!isHarmless) await copier.checkRestore();
    this.#settledAtMs = Math.max(this.#settledAtMs, startedAtMs);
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
    if (name === 'eval' || name === 'evalsha') return this.#scripts.of(args);
    // Another client may replace the function before it runs.
    if (name !== 'fcall' || (await this.#tryWholeServer())) return 'server';
    const libraries = await this.#data.libraries().catch(() => null);
    return libraries === null ? reach : this.#scripts.ofFunctions(libraries.map(([, code]) => code));
  }

  /** A server that may evict needs a copy of all keys. Without one, it must be known to stay far from its memory limit. */
  async #copyEvictable(args: CommandArguments): Promise<void> {
    const { policy } = this.#evictions;
    if (policy === null || (await this.#tryWholeServer()) || (await this.#evictions.hasRoomFor(args))) return;
    const failure = this.#serverFailure;
    throw new MayEvict(
      evictableText(policy, failure instanceof TooLarge ? failure.what : messageOf(failure)),
    );
  }

  async #copyBeforeLimit(): Promise<void> {
    if (!(await this.#tryWholeServer())) throw this.#serverFailure;
    this.#evictions.policy ??= 'unknown';
    this.#noteEvictable();
  }

  /** Returns whether all databases have a copy. */
  async #tryWholeServer(): Promise<boolean> {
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
