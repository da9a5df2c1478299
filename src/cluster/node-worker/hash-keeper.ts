/**
 * Remembers the results of a node's audits (`checkpoints.ts`), and stores them in the node's directory.
 *
 * @module
 */
import type { Comparison, HashCheckpoint } from '../../store/node/apply/checkpoints.ts';
import type { StoredHashes } from '../data/stored-hashes.ts';

const KEPT_HASHES = 16;

export interface HashFile {
  read(): StoredHashes;
  write(stored: StoredHashes): Promise<void>;
}

export class HashKeeper {
  readonly #file: HashFile | undefined;
  readonly #mayWrite: () => boolean;
  #stored: StoredHashes;
  #last: HashCheckpoint | null = null;
  #writing = Promise.resolve();

  /** @param file undefined for a node in memory */
  constructor(file: HashFile | undefined, mayWrite: () => boolean) {
    this.#file = file;
    this.#mayWrite = mayWrite;
    this.#stored = file?.read() ?? { hashes: [], differsAt: null };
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
    if (this.#mayWrite()) await this.#file?.write(this.#stored);
  }
}
