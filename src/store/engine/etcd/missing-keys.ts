/**
 * Finds out whether watched keys have stayed missing. etcd compares only the present state of a key, so this module reads its past revisions.
 * A watch stream would not do: etcd 3.4 does not tell reliably when such a stream has delivered the past.
 *
 * @module
 */
import type { BatchRecord } from '../../kv/batch-records.js';
import { type FetchedKeys, isAlive, type KeyFetcher } from './stored-key.js';

/** Number of reads that one step sends. */
const READS_A_STEP = 1024;

/** Returns the version of a key. A missing or expired key has the negative revision of the read. */
export function versionToWatch({ keys, revision }: FetchedKeys, key: string, nowMs: number): number {
  const stored = keys.get(key);
  return stored !== undefined && isAlive(stored, nowMs) ? stored.version : -revision;
}

/** A watched key of one transaction, with the revision up to which it was certainly missing. */
interface MissingKey {
  readonly key: string;
  readonly version: number;
  revision: number;
}

export class MissingKeys {
  readonly #fetcher: KeyFetcher;
  readonly #keys: readonly MissingKey[];
  #hasChanged = false;

  constructor(fetcher: KeyFetcher, watched: BatchRecord['watched']) {
    this.#fetcher = fetcher;
    this.#keys = watched
      .filter(({ version }) => version < 0)
      .map(each => ({ ...each, revision: -each.version }));
  }

  /** The keys, if all have stayed missing. Otherwise none, so that the transaction aborts. */
  unchangedIn(fetched: FetchedKeys, nowMs: number): readonly MissingKey[] {
    // The clock may have gone back since WATCH saw a key expire.
    const isBack = this.#keys.some(({ key }) => isAlive(fetched.keys.get(key), nowMs));
    return this.#hasChanged || isBack ? [] : this.#keys;
  }

  /**
   * Checks the revisions up to `revision`. A revision that etcd has compacted, or does not return in time, counts as a change.
   * @returns whether the check took several steps, so that `revision` is old by now
   */
  async checkUpTo(revision: number, untilMs: number): Promise<boolean> {
    let steps = 0;
    while (!this.#hasChanged) {
      const reads: { key: string; revision: number }[] = [];
      for (const missing of this.#keys)
        while (missing.revision < revision && reads.length < READS_A_STEP)
          reads.push({ key: missing.key, revision: ++missing.revision });
      if (reads.length === 0) return steps > 1;
      this.#hasChanged =
        performance.now() >= untilMs || (await this.#fetcher.wasAnyWritten(reads, untilMs).catch(() => true));
      steps++;
    }
    return false;
  }
}
