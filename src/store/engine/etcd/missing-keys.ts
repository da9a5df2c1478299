/**
 * Finds out whether watched keys have stayed missing. etcd compares only the present state of a key, so this module reads its past revisions.
 * That takes one read for each key and revision. In place of many reads it follows a stream, and reads only what the stream has not delivered.
 *
 * @module
 */
import type { BatchRecord } from '../../kv/batch-records.ts';
import type { History } from './history.ts';
import { type FetchedKeys, isAlive, type KeyFetcher } from './stored-key.ts';

/** Number of reads that one step sends. */
const READS_A_STEP = 1024;
/** This many reads take about as long as the start of a stream. */
const READS_WORTH_A_STREAM = 256;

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
  readonly #history: History;
  readonly #keys: readonly MissingKey[];
  #hasChanged = false;

  constructor(fetcher: KeyFetcher, history: History, watched: BatchRecord['watched']) {
    this.#history = history;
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
   * @returns whether the check took long, so that `revision` is old by now
   */
  async checkUpTo(revision: number, untilMs: number): Promise<boolean> {
    const hasStartedStream = await this.#stream(revision, untilMs);
    let steps = 0;
    while (!this.#hasChanged) {
      const reads: { key: string; revision: number }[] = [];
      for (const missing of this.#keys)
        while (missing.revision < revision && reads.length < READS_A_STEP)
          reads.push({ key: missing.key, revision: ++missing.revision });
      if (reads.length === 0) return hasStartedStream || steps > 1;
      this.#hasChanged =
        performance.now() >= untilMs || (await this.#fetcher.wasAnyWritten(reads, untilMs).catch(() => true));
      steps++;
    }
    return false;
  }

  /** @returns whether this call has started the stream */
  async #stream(revision: number, untilMs: number): Promise<boolean> {
    const reads = this.#keys.reduce((sum, missing) => sum + Math.max(0, revision - missing.revision), 0);
    if (this.#hasChanged || reads < READS_WORTH_A_STREAM) return false;
    const history = this.#history;
    const isNew = history.revision === 0;
    if (isNew) {
      const missingAt = new Map(this.#keys.map(missing => [missing.key, missing.revision]));
      await history.follow(Math.min(...missingAt.values()), untilMs, (key, writtenAt) => {
        this.#hasChanged ||= writtenAt > (missingAt.get(key) ?? writtenAt);
      });
    }
    await history.reach(revision, untilMs);
    for (const missing of this.#keys) missing.revision = Math.max(missing.revision, history.revision);
    return isNew;
  }
}
