/**
 * What the proxy knows about the keys of a shared server: their copies, and who has written them since.
 *
 * @module
 */
import { type Fingerprint, type KeyState, MISSING } from './key-state.ts';
import type { Place } from './write-effect.ts';

export interface LedgerEntry extends Place {
  /** The key before the program wrote it. Null if there is no copy. */
  copy: KeyState | null;
  /** Whether a command of the program that may write the key has gone to the server. */
  isNamed: boolean;
  /** Number of the program's writes that MONITOR has shown. */
  ownWrites: number;
  /** Number of writes of other clients since the copy. */
  otherWrites: number;
  /** Whether MONITOR has shown every command since the copy. */
  isMonitored: boolean;
  /** The key after the last write of the program. Null if that is not known. */
  left: Fingerprint | null;
  /** Number of the program's commands for this key that the server has not answered yet. */
  unanswered: number;
}

/** Whether the program has written the key, or may have. */
export const isUsed = (entry: LedgerEntry): boolean => entry.isNamed || entry.ownWrites > 0;

/** Whether the key existed when it was copied. */
export const hadValue = ({ copy }: LedgerEntry): boolean => copy?.value != null;

/** Whether the key must be copied before the program writes it. */
export const needsCopy = (entry: LedgerEntry): boolean =>
  !isUsed(entry) && (entry.copy === null || entry.otherWrites > 0);

/** Whether the key existed, has not expired, and no other client is known to have written it. */
export const isLasting = ({ copy, otherWrites }: LedgerEntry): boolean =>
  copy?.value != null && otherWrites === 0 && (copy.expiresAtMs === 0 || copy.expiresAtMs > Date.now());

export class Ledger {
  readonly #databases = new Map<number, Map<string, LedgerEntry>>();
  /** Databases in which every key has an entry. A key without an entry did not exist. */
  readonly whole = new Set<number>();
  /** Databases in which the program may have written keys that it did not name. */
  readonly scripted = new Set<number>();
  /** Those of them in which MONITOR cannot have shown all these keys. */
  readonly unobserved = new Set<number>();
  /** Databases in which a blocked client may have moved an element into a list, unseen by MONITOR. */
  readonly movedUnseen = new Set<number>();
  /** Keys that were first seen after a script had run without MONITOR. That script may have created them. */
  readonly copiedLate = new Set<LedgerEntry>();

  find({ database, key }: Place): LedgerEntry | undefined {
    return this.#databases.get(database)?.get(key);
  }

  /** Returns the entry of the key. A new one has no copy. */
  entry(place: Place): LedgerEntry {
    const { database, key } = place;
    const entries = this.#databases.getOrInsert(database, new Map());
    const entry = entries.get(key) ?? {
      database,
      key,
      copy: null,
      isNamed: false,
      ownWrites: 0,
      otherWrites: 0,
      isMonitored: false,
      left: null,
      unanswered: 0,
    };
    entries.set(key, entry);
    return entry;
  }

  /** Like `entry`, but a key that a whole database has no entry for is known to be new. */
  written(place: Place, isMonitored: boolean): LedgerEntry {
    const found = this.find(place);
    if (found !== undefined) return found;
    const entry = this.entry(place);
    if (this.whole.has(place.database)) Object.assign(entry, { copy: MISSING, isMonitored });
    return entry;
  }

  /** @param databases null for all of them */
  entries(databases: readonly number[] | null = null): readonly LedgerEntry[] {
    const numbers = databases ?? [...this.#databases.keys()];
    return numbers.flatMap(database => [...(this.#databases.get(database)?.values() ?? [])]);
  }

  /** Notes that the program may write keys of the database that MONITOR does not show. */
  noteUnobserved(database: number): void {
    if (this.unobserved.has(database)) return;
    this.unobserved.add(database);
    for (const entry of this.entries([database])) entry.isMonitored &&= isUsed(entry);
  }

  /** Forgets everything but these entries. */
  keepOnly(entries: readonly LedgerEntry[]): void {
    for (const all of [this.#databases, this.whole, this.scripted, this.unobserved, this.movedUnseen])
      all.clear();
    this.copiedLate.clear();
    for (const entry of entries) Object.assign(this.entry(entry), entry);
  }
}
