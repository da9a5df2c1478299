/**
 * The keys of a database as they were before a write: what a replica has that has received nothing since.
 *
 * @module
 */
import type { KeyCopies, KeyCopy } from './key-copies.js';

/** A script can write keys that it does not name, so a database up to this size is copied whole. In a larger one, only named keys are. */
const MAX_WHOLE_KEYS = 5000;

export class DataCheckpoint {
  readonly #copies: KeyCopies;
  readonly #database: number;
  readonly #isWhole: boolean;
  readonly #known = new Map<string, KeyCopy>();

  /** @param keys the keys that the write names */
  static async take(copies: KeyCopies, database: number, keys: readonly string[]): Promise<DataCheckpoint> {
    const all = await copies.names(database, MAX_WHOLE_KEYS);
    const checkpoint = new DataCheckpoint(copies, database, all !== null);
    await checkpoint.#copy(all ?? keys);
    return checkpoint;
  }

  private constructor(copies: KeyCopies, database: number, isWhole: boolean) {
    this.#copies = copies;
    this.#database = database;
    this.#isWhole = isWhole;
  }

  /** Call this before a later write runs, with the keys that it names. */
  async cover(keys: readonly string[]): Promise<void> {
    if (!this.#isWhole) await this.#copy(keys.filter(key => !this.#known.has(key)));
  }

  /**
   * Gives keys their old values.
   *
   * @param keys default: all keys
   * @returns copies of the newer values that this has replaced
   */
  async revert(keys?: readonly string[]): Promise<readonly KeyCopy[]> {
    const present =
      this.#isWhole && keys === undefined ? await this.#copies.names(this.#database, Infinity) : null;
    const names = (keys ?? [...new Set([...this.#known.keys(), ...(present ?? [])])]).filter(
      key => this.#isWhole || this.#known.has(key),
    );
    const oldOf = (copy: KeyCopy): KeyCopy =>
      this.#known.get(copy.key) ?? { ...copy, payload: null, expiresAtMs: null };
    const newer = (await this.#copies.take(this.#database, names)).filter(copy =>
      isChanged(oldOf(copy), copy),
    );
    await this.#copies.restore(newer.map(oldOf));
    return newer;
  }

  async #copy(keys: readonly string[]): Promise<void> {
    for (const copy of await this.#copies.take(this.#database, keys)) this.#known.set(copy.key, copy);
  }
}

/** Expiry times are computed from replies, so those of an unchanged key differ by the time that a reply takes. */
const SAME_EXPIRY_MS = 500;

const isChanged = (old: KeyCopy, now: KeyCopy): boolean =>
  old.payload !== now.payload || Math.abs((old.expiresAtMs ?? 0) - (now.expiresAtMs ?? 0)) > SAME_EXPIRY_MS;
