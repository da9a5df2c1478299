/**
 * Remembers the results of a node's audits (`checkpoints.ts`), and stores them in the node's directory.
 *
 * @module
 */
import type { Comparison, HashCheckpoint } from '../../store/node/apply/checkpoints.ts';
import { NO_HASHES, readStoredHashes, type StoredHashes, writeStoredHashes } from '../data/stored-hashes.ts';

const KEPT_HASHES = 16;

export class HashKeeper {
  readonly #directory: string | null;
  readonly #mayWrite: () => boolean;
  #stored: StoredHashes;
  #last: HashCheckpoint | null = null;
  #writing = Promise.resolve();

  /** @param directory null for a node in memory */
  constructor(directory: string | null, mayWrite: () => boolean) {
    this.#directory = directory;
    this.#mayWrite = mayWrite;
    this.#stored = directory === null ? NO_HASHES : readStoredHashes(directory);
  }

  /** Whether the state differed in the last comparison, which may have been before the node's start. */
  get isDifferent(): boolean {
    return this.#stored.differsAt !== null;
  }

  get isOutvoted(): boolean {
    return this.#stored.isOutvoted === true;
  }

  /** Called after each turn. Writes only if there is news. */
  note(audited: HashCheckpoint | null, comparison: Comparison | undefined): void {
    const hasNewHash =
      audited !== null && (audited.index !== this.#last?.index || audited.hash !== this.#last.hash);
    const hasNewResult = comparison !== undefined && comparison.isDifferent !== this.isDifferent;
    const isOutvoted =
      comparison === undefined || comparison.isTie === true ? this.isOutvoted : comparison.isDifferent;
    if (!hasNewHash && !hasNewResult && isOutvoted === this.isOutvoted) return;
    let { hashes, differsAt } = this.#stored;
    if (hasNewResult) differsAt = comparison.isDifferent ? comparison.index : null;
    // The node agrees with its peers again, so its earlier hashes describe a state that is gone.
    if (hasNewResult && !comparison.isDifferent)
      hashes = hashes.filter(({ index }) => index >= comparison.index);
    if (hasNewHash)
      hashes = [...hashes.filter(({ index }) => index < audited.index), audited].slice(-KEPT_HASHES);
    this.#last = audited;
    this.#stored = { hashes, differsAt, ...(isOutvoted && { isOutvoted }) };
    this.#writing = this.#writing.then(() => this.#write());
  }

  /** Resolves when everything noted so far is written. */
  written(): Promise<void> {
    return this.#writing;
  }

  async #write(): Promise<void> {
    if (this.#directory !== null && this.#mayWrite()) await writeStoredHashes(this.#directory, this.#stored);
  }
}
