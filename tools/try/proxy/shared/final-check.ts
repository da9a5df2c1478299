/**
 * Compares the keys of a shared server after a restore with those before the program's first write. It finds losses that the copies did
 * not foresee, such as a restart, an eviction or a write of a module.
 *
 * @module
 */
import { fingerprintOf, hasExpiringFields, isUnchanged, MISSING } from './key-state.ts';
import { isLasting, isUsed, type Ledger, type LedgerEntry } from './ledger.ts';
import { batchesOf, type ServerData } from './server-data.ts';
import type { ServerState } from './server-state.ts';
import type { Place } from './write-effect.ts';

/** Of a larger server, only the number of keys is compared. */
const MAX_LISTED = 200_000;
/** A key that expires this soon counts as expired. */
const EXPIRY_MARGIN_MS = 1_000;

export interface Losses {
  readonly missing: readonly Place[];
  /** Number of keys that are gone from a server that is too large to list. */
  readonly unnamed: number;
}

export class StartKeys {
  readonly #data: ServerData;
  /** For each database, the keys and their expiry by `performance.now`. A key leaves the list when another client writes it. */
  readonly #keys = new Map<number, Map<string, number>>();
  /** The writes of other clients while the keys are being listed. */
  #early: (() => void)[] | null = null;
  /** The server at the start or at the last comparison. Null before the first write. */
  #state: ServerState | null = null;
  #isListed = false;
  #isFollowed = false;

  constructor(data: ServerData) {
    this.#data = data;
  }

  /** Lists the keys, unless they are listed. @param isMonitored whether `otherWrote` is called for every write from now on */
  async begin(state: ServerState, isMonitored: boolean): Promise<void> {
    const isNew = !this.#isListed;
    if (isNew || this.#state === null) this.#state = state;
    if (!isNew || state.keys > MAX_LISTED) return;
    this.#isFollowed = isMonitored;
    this.#early = [];
    try {
      for (const { database, expiring, hasExpiringFields } of state.databases) {
        const keys = await this.#expiries(database, expiring !== 0);
        // A hash disappears without a command when its last field expires.
        for (const key of hasExpiringFields ? await this.#data.keys(database, 'hash') : []) keys.delete(key);
        this.#keys.set(database, keys);
      }
      this.#isListed = true;
    } catch {
      // This user may not list keys. Their number is compared instead.
      this.#keys.clear();
    }
    for (const forget of this.#early.splice(0)) forget();
    this.#early = null;
  }

  otherWrote(places: readonly Place[]): void {
    if (this.#early !== null) this.#early.push(() => this.#forget(places));
    else this.#forget(places);
  }

  /** Must be called when the writes of other clients are no longer known. */
  unfollow(): void {
    this.#isFollowed = false;
  }

  /**
   * Returns the keys that are gone, although they have not expired and no other client has written them. Each is returned once.
   *
   * @param evicted number of keys that the server has evicted since the last call
   * @param settle resolves when `otherWrote` has been called for all executed commands
   */
  async losses(now: ServerState, evicted: number, settle: () => Promise<void>): Promise<Losses> {
    const before = this.#state;
    if (before === null) return { missing: [], unnamed: 0 };
    this.#state = now;
    const hasRestarted = before.runId !== now.runId;
    if (!this.#isListed) {
      const fewer = hasRestarted ? lastingIn(before) - lastingIn(now) : 0;
      return { missing: [], unnamed: Math.max(evicted, fewer) };
    }
    const gone: Place[] = [];
    for (const [database, keys] of this.#keys) {
      const present = keys.size === 0 ? new Set() : await this.#data.keys(database);
      for (const key of keys.keys()) if (!present.has(key)) gone.push({ database, key });
    }
    await settle();
    const soonMs = performance.now() + EXPIRY_MARGIN_MS;
    const missing = gone.filter(({ database, key }) => (this.#keys.get(database)?.get(key) ?? 0) > soonMs);
    this.#forget(gone);
    // Without MONITOR, other clients may have deleted the keys. Only the server itself can be blamed then.
    return { missing: this.#isFollowed || hasRestarted || evicted > 0 ? missing : [], unnamed: 0 };
  }

  #forget(places: readonly Place[]): void {
    for (const { database, key } of places) this.#keys.get(database)?.delete(key);
  }

  async #expiries(database: number, mayExpire: boolean): Promise<Map<string, number>> {
    const keys = [...(await this.#data.keys(database))];
    const expiries = new Map(keys.map(key => [key, Number.POSITIVE_INFINITY]));
    for (const batch of batchesOf(mayExpire ? keys : [])) {
      const askedAtMs = performance.now();
      const calls = [this.#data.select(database), ...batch.map(key => this.#data.call('PTTL', key))];
      const [, ...times] = await Promise.all(calls);
      batch.forEach((key, at) => {
        if (Number(times[at]) !== -1) expiries.set(key, askedAtMs + Number(times[at]));
      });
    }
    return expiries;
  }
}

const lastingIn = ({ databases }: ServerState): number =>
  databases.reduce((sum, { keys, expiring }) => sum + keys - (expiring ?? 0), 0);

/** Returns the keys that differ from their copies, although MONITOR has shown no write of them. */
export async function changedUnseen(
  data: ServerData,
  ledger: Ledger,
  settle: () => Promise<void>,
): Promise<readonly LedgerEntry[]> {
  const isUntouched = (entry: LedgerEntry): boolean =>
    entry.isMonitored && !isUsed(entry) && isLasting(entry) && !ledger.movedUnseen.has(entry.database);
  const changed: LedgerEntry[] = [];
  for (const batch of batchesOf(ledger.entries().filter(isUntouched))) {
    const states = await data.states(batch);
    batch.forEach((entry, at) => {
      const [copy, now] = [entry.copy ?? MISSING, states[at] ?? MISSING];
      // `StartKeys` finds the missing keys.
      if (now.value === null || hasExpiringFields(copy)) return;
      const isSame = copy.value?.equals(now.value) === true && copy.expiresAtMs === now.expiresAtMs;
      if (!isSame && !isUnchanged(fingerprintOf(copy), fingerprintOf(now))) changed.push(entry);
    });
  }
  await settle();
  return changed.filter(isUntouched);
}
