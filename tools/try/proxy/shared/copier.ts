/**
 * Copies keys, and follows who writes them afterwards. Only one of its asynchronous methods may run at a time.
 *
 * @module
 */
import { count } from '../../../../src/base/text/count.ts';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import type { TargetServer } from '../open-server.ts';
import { BlockedMoves } from './blocked-moves.ts';
import type { CopyFile } from './copy-file.ts';
import type { StartKeys } from './final-check.ts';
import { type Fingerprint, fingerprintOf, isUnchanged, type KeyState, MISSING } from './key-state.ts';
import { isLasting, isUsed, Ledger, type LedgerEntry, needsCopy } from './ledger.ts';
import { Monitor } from './monitor.ts';
import { Unprovable } from './preflight.ts';
import { batchesOf, type ServerData } from './server-data.ts';
import { FUNCTIONS, type Place, placesOf, type WriteEffect, type WriteEffects } from './write-effect.ts';

/** A command that needs a copy of more than this is refused. */
const MAX_KEYS = 50_000;
const MAX_BYTES = 128 * 1024 * 1024;

const tooLarge = (what: string): Unprovable => new Unprovable(`it could change any key, and ${what}`);

export interface CopierParts {
  readonly target: TargetServer;
  readonly data: ServerData;
  readonly file: CopyFile;
  readonly effects: WriteEffects;
  readonly startKeys: StartKeys;
  /** Whether the server's MONITOR shows all its clients. */
  readonly mayMonitor: boolean;
  readonly mayEvict: () => boolean;
  /** Called when keys need a new fingerprint. */
  readonly onDue: () => void;
}

interface Reading {
  readonly entry: LedgerEntry;
  readonly state: KeyState;
  /** The counters of the entry just before the key was read. */
  readonly ownWrites: number;
  readonly otherWrites: number;
}

export class Copier {
  readonly ledger = new Ledger();
  /** Keys that the program has written since their last fingerprint. */
  readonly due = new Set<LedgerEntry>();
  /** Existing keys for which nobody has checked that the copy can be restored. */
  readonly unchecked = new Set<LedgerEntry>();
  /** Keys that the program and another client have both written. The value of the other client has no copy. */
  readonly contested = new Set<LedgerEntry>();
  /** Null before the first write. */
  monitor: Monitor | null = null;
  /** Whether the server shows one address for all clients. */
  hasSharedAddress = false;
  readonly #parts: CopierParts;
  /** Databases in which every write of another client is noted. */
  readonly #followed = new Set<number>();
  /** Keys in those databases that another client has written since their copy. */
  readonly #stale = new Set<LedgerEntry>();
  #blockedMoves = new BlockedMoves();
  /** Whether MONITOR has shown all commands of this round, and no write of another client among them. */
  #isAlone = true;
  #isMonitorRefused: boolean;

  constructor(parts: CopierParts) {
    this.#parts = parts;
    this.#isMonitorRefused = !parts.mayMonitor;
  }

  get isMonitored(): boolean {
    return this.monitor?.isListening === true;
  }

  /** Whether `prepare` has nothing to do. */
  get isPrepared(): boolean {
    return this.monitor !== null && (this.isMonitored || this.#isMonitorRefused);
  }

  /** Whether every key of the database has a valid copy. */
  hasWhole(database: number): boolean {
    return this.ledger.whole.has(database) && this.#stale.size === 0;
  }

  /** Connects, and starts MONITOR if the server allows it. */
  async prepare(): Promise<void> {
    const { data, effects, target } = this.#parts;
    if (await data.open()) this.monitor?.close();
    if (this.isPrepared) return;
    await data.loaded();
    if (this.monitor === null) effects.known = await data.commands();
    this.monitor = new Monitor(data, {
      executed: (args, database, by) => this.#executed(args, database, by),
      isOfModule: name => effects.known?.get(name.toLowerCase())?.isOfModule === true,
      ended: () => this.#monitorEnded(),
    });
    this.#blockedMoves = new BlockedMoves();
    if (this.#isMonitorRefused) this.monitor.close();
    else await this.monitor.start(target);
    this.#isMonitorRefused = !this.monitor.isOn;
    this.hasSharedAddress ||= this.monitor.hasSharedAddress;
    // Asked after MONITOR has begun, so that no client can block in between.
    if (this.monitor.isOn) this.#blockedMoves.begin(await data.withBlockedMoves());
  }

  async settle(): Promise<void> {
    await this.monitor?.mark();
  }

  /** Copies the keys that have no valid copy. @throws ControlError `refused` */
  async copyKeys(places: readonly Place[]): Promise<void> {
    const { ledger } = this;
    await this.settle();
    const wanted = new Set<LedgerEntry>();
    for (const place of places) {
      const isKnown = this.isMonitored && ledger.whole.has(place.database);
      const entry = isKnown ? ledger.written(place, this.isMonitored) : ledger.entry(place);
      // Without MONITOR, only a new look shows whether a copy is still valid.
      if (needsCopy(entry) || (!this.isMonitored && this.#mayRenew(entry))) wanted.add(entry);
    }
    await this.#copy([...wanted], Number.POSITIVE_INFINITY);
    await this.#findOtherWrites(places.map(place => ledger.entry(place)));
  }

  /** Copies all keys of the databases that have no valid copy. @throws Unprovable, ControlError `refused` */
  async copyDatabases(databases: readonly number[], need: 'flush' | 'script' | 'once'): Promise<void> {
    const { data } = this.#parts;
    const { whole } = this.ledger;
    await this.settle();
    // Without MONITOR, only a new look shows the keys that other clients have created since the last copy.
    const renews = need !== 'once' && !this.isMonitored;
    const missing = databases.filter(database => renews || !whole.has(database));
    if (this.isMonitored) for (const database of missing) this.#followed.add(database);
    const sizes = await Promise.all(missing.map(database => data.size(database)));
    const total = sizes.reduce((sum, size) => sum + size, 0);
    try {
      if (total > MAX_KEYS) {
        throw tooLarge(`${count(total, 'key')} are too many to copy (at most ${count(MAX_KEYS, 'key')})`);
      }
      for (const database of missing.filter((_, at) => sizes[at] !== 0)) {
        for (const key of await data.keys(database)) this.ledger.entry({ database, key });
      }
      const entries = new Set([...this.ledger.entries(missing), ...this.#stale]);
      const wanted = [...entries].filter(entry => needsCopy(entry) || (renews && this.#mayRenew(entry)));
      for (const entry of renews ? wanted : [])
        if (this.ledger.unobserved.has(entry.database)) this.ledger.copiedLate.add(entry);
      await this.#copy(wanted, MAX_BYTES);
      // Only now, because other connections ask `hasWhole` during the copy.
      for (const entry of this.#stale) if (!needsCopy(entry)) this.#stale.delete(entry);
      if (renews && need === 'flush') await this.#findOtherWrites([...entries]);
    } catch (error) {
      for (const database of missing) this.#followed.delete(database);
      throw error;
    }
    for (const database of missing)
      if (!this.isMonitored || this.#followed.has(database)) whole.add(database);
  }

  /** Notes how the keys look after the writes of the program. A later process needs this to tell these writes from those of others. */
  async takeFingerprints(
    isWanted: (entry: LedgerEntry) => boolean = () => true,
    max = Number.POSITIVE_INFINITY,
  ): Promise<void> {
    const entries: LedgerEntry[] = [];
    for (const entry of this.due) {
      if (entries.length === max) break;
      this.due.delete(entry);
      if (entry.unanswered + entry.otherWrites === 0 && isWanted(entry)) entries.push(entry);
    }
    for (const batch of batchesOf(entries)) {
      const valid = (await this.#read(batch)).filter(
        ({ entry, ownWrites }) =>
          entry.ownWrites === ownWrites &&
          entry.unanswered + entry.otherWrites === 0 &&
          (this.isMonitored || !this.due.has(entry)),
      );
      for (const { entry, state } of valid) entry.left = fingerprintOf(state);
      this.#parts.file.note(valid.map(({ entry }) => entry));
    }
  }

  /** Returns the entries of all keys that a command with this effect writes, as far as they are known. */
  entriesOf(effect: WriteEffect): readonly LedgerEntry[] {
    const { ledger } = this;
    if (effect.kind === 'replace') return [];
    if ('places' in effect) return effect.places.map(place => ledger.written(place, this.isMonitored));
    const entries = ledger
      .entries(effect.databases)
      .filter(({ database }) => database !== FUNCTIONS.database);
    if (effect.kind === 'flush') return entries.filter(entry => entry.copy !== null || entry.otherWrites > 0);
    const keys = [...new Set(entries.map(({ key }) => key))];
    return effect.databases
      .flatMap(database => placesOf(keys, database))
      .map(place => ledger.written(place, this.isMonitored));
  }

  /** Forgets all keys but these. */
  keepOnly(entries: readonly LedgerEntry[]): void {
    this.ledger.keepOnly(entries);
    for (const all of [this.due, this.unchecked, this.contested, this.#followed, this.#stale]) all.clear();
    this.#isAlone = entries.length === 0;
  }

  /**
   * MONITOR does not show which keys a command of a module writes. If no other client has written anything, every change is that of the
   * program, and all keys of such a database count as written.
   */
  async claimUnobserved(): Promise<void> {
    const { ledger } = this;
    for (const database of [...ledger.unobserved]) {
      const keys = await this.#parts.data.keys(database);
      await this.settle();
      if (!this.#isAlone || !this.isMonitored || !ledger.whole.has(database)) continue;
      for (const key of keys) ledger.written({ database, key }, true);
      for (const entry of ledger.entries([database]))
        Object.assign(entry, { isNamed: true, isMonitored: true, otherWrites: 0, left: null });
      ledger.unobserved.delete(database);
    }
  }

  /** Returns the keys that are gone, although they have a copy, have not expired, and no other client is known to have deleted them. */
  async vanished(): Promise<readonly LedgerEntry[]> {
    const present = new Map<number, ReadonlySet<string>>();
    for (const database of this.ledger.whole) present.set(database, await this.#parts.data.keys(database));
    await this.settle();
    return this.ledger
      .entries([...present.keys()])
      .filter(entry => isLasting(entry) && present.get(entry.database)?.has(entry.key) !== true);
  }

  #mayRenew(entry: LedgerEntry): boolean {
    return !isUsed(entry) && !this.ledger.unobserved.has(entry.database);
  }

  async #copy(entries: readonly LedgerEntry[], maxBytes: number): Promise<void> {
    let bytes = 0;
    for (const batch of batchesOf(entries)) {
      const readings = await this.#read(batch);
      bytes += readings.reduce((sum, { state }) => sum + (state.value?.length ?? 0), 0);
      if (bytes > maxBytes)
        throw tooLarge(`the data is too large to copy (at most ${MAX_BYTES / 2 ** 20} MB)`);
      // If the server has evicted the key, its older copy is the only one. Another client may also have deleted it.
      for (const { entry, state } of readings) {
        if (state.value === null && !this.isMonitored && this.#parts.mayEvict() && isLasting(entry))
          Object.assign(entry, { isNamed: true, otherWrites: 1 });
      }
      // A script that was already on its way may have written a key meanwhile. That key keeps its older copy.
      const copies = readings
        .filter(({ entry }) => !isUsed(entry))
        .map(({ entry, state, otherWrites }) => ({
          ...entry,
          copy: state,
          otherWrites: entry.otherWrites - otherWrites,
          isMonitored: this.isMonitored && !this.ledger.unobserved.has(entry.database),
        }));
      // A copy counts only when it is on disk.
      this.#parts.file.addCopies(copies);
      for (const copy of copies) {
        const entry = Object.assign(this.ledger.entry(copy), copy);
        if (copy.copy.value !== null && entry.database >= 0) this.unchecked.add(entry);
      }
    }
  }

  /** Compares keys that MONITOR has not followed with their last known state, before the program writes them. */
  async #findOtherWrites(entries: readonly LedgerEntry[]): Promise<void> {
    const knownOf = (entry: LedgerEntry): Fingerprint | null => {
      if (entry.isMonitored || entry.unanswered > 0) return null;
      const isOldCopy = !isUsed(entry) && !this.#mayRenew(entry);
      return isOldCopy && entry.copy !== null ? fingerprintOf(entry.copy) : entry.left;
    };
    for (const batch of batchesOf(entries.filter(entry => knownOf(entry) !== null))) {
      for (const { entry, state } of await this.#read(batch)) {
        const known = knownOf(entry);
        if (known === null || isUnchanged(known, fingerprintOf(state))) continue;
        entry.otherWrites++;
        // A script of the program may have made the change.
        if (!this.ledger.unobserved.has(entry.database)) this.contested.add(entry);
      }
    }
  }

  /** When this resolves, the entries know of all commands that were executed before the last key was read. */
  async #read(entries: readonly LedgerEntry[]): Promise<readonly Reading[]> {
    let before: readonly Omit<Reading, 'state'>[] = [];
    const noteCounters = (): void => {
      before = entries.map(entry => ({ entry, ownWrites: entry.ownWrites, otherWrites: entry.otherWrites }));
    };
    const [, states] = await Promise.all([
      this.monitor?.mark(noteCounters),
      this.#parts.data.states(entries),
      this.settle(),
    ]);
    return before.map((counters, at) => ({ ...counters, state: states[at] ?? MISSING }));
  }

  #executed(args: CommandArguments, database: number, by: 'program' | 'other'): void {
    const effect = this.#parts.effects.of(args, database);
    // MONITOR shows the commands of a script one by one.
    if (effect === null || effect.kind === 'script') return;
    const named = effect.kind === 'unknown' ? placesOf(args.slice(1), database) : [];
    if (by === 'program') {
      // A script may have called this command of a module.
      if (effect.kind === 'unknown' && effect.isOpaque === true) this.ledger.noteUnobserved(database);
      this.#programWrote([
        ...this.entriesOf(effect),
        ...named.flatMap(place => this.ledger.find(place) ?? []),
      ]);
      return;
    }
    this.#isAlone = false;
    this.#otherWrote(effect, [...named, ...this.#movedOn(args, effect)]);
    this.#blockedMoves.note(args, database);
  }

  /** Returns the lists into which blocked clients may have moved what another client has just written. */
  #movedOn([name = '']: CommandArguments, effect: WriteEffect): readonly Place[] {
    const { movedUnseen } = this.ledger;
    return ('places' in effect ? effect.places : []).flatMap(({ database, key }) => {
      const lists = this.#blockedMoves.reachedBy(name, database, key);
      // A later copy contains the moved element.
      const hasCopies = (): boolean =>
        this.#followed.has(database) || this.ledger.entries([database]).length > 0;
      if (lists === null && !movedUnseen.has(database) && hasCopies()) {
        movedUnseen.add(database);
        this.#parts.file.noteMovedUnseen(database);
      }
      return placesOf(lists ?? [], database);
    });
  }

  #programWrote(entries: readonly LedgerEntry[]): void {
    const changed = entries.filter(entry => !isUsed(entry) || entry.left !== null);
    for (const entry of entries) {
      entry.ownWrites++;
      entry.left = null;
      this.due.add(entry);
    }
    this.#parts.file.note(changed);
    this.#parts.onDue();
  }

  /** @param named words of the command that may be keys */
  #otherWrote(effect: WriteEffect, named: readonly Place[]): void {
    const { ledger } = this;
    let entries: readonly LedgerEntry[];
    if ('places' in effect) {
      this.#parts.startKeys.otherWrote([...effect.places, ...named]);
      entries = [...effect.places, ...named].flatMap(place =>
        this.#followed.has(place.database) ? ledger.entry(place) : (ledger.find(place) ?? []),
      );
    } else {
      const databases = effect.kind === 'replace' ? null : effect.databases;
      entries = ledger.entries(databases);
      this.#parts.startKeys.unfollow();
      for (const database of databases ?? [...this.#followed]) this.#unfollow(database);
    }
    const first = entries.filter(({ otherWrites, copy }) => otherWrites === 0 && copy !== null);
    for (const entry of entries) {
      entry.otherWrites++;
      if (isUsed(entry)) this.contested.add(entry);
      if (this.#followed.has(entry.database) && !isUsed(entry)) this.#stale.add(entry);
      // Other clients must not fill the memory. The keys of such a database are copied one by one again.
      if (this.#stale.size > MAX_KEYS) this.#unfollow(entry.database);
    }
    this.#parts.file.note(first);
  }

  #unfollow(database: number): void {
    this.#followed.delete(database);
    this.ledger.whole.delete(database);
  }

  #monitorEnded(): void {
    const { ledger } = this;
    this.#isAlone = false;
    this.#parts.startKeys.unfollow();
    for (const entry of ledger.entries()) {
      entry.isMonitored = false;
      // Another client may write the key unseen, so the program's first write needs a new copy.
      if (!isUsed(entry) && !ledger.scripted.has(entry.database)) entry.copy = null;
    }
    for (const database of ledger.scripted) ledger.unobserved.add(database);
    for (const all of [ledger.whole, this.#followed, this.#stale]) all.clear();
  }
}
