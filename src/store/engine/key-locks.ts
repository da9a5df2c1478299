/**
 * Runs transactions of this gateway that share a key one after the other, in order of arrival. If they ran in parallel, they would only make
 * each other fail.
 *
 * @module
 */

export class KeyLocks {
  /** For each key, a promise that settles when the last transaction that uses the key is done. */
  readonly #last = new Map<string, Promise<unknown>>();

  /** Runs `work` when all earlier transactions that share a key with it are done. */
  async take<T>(keys: readonly string[], work: () => Promise<T>): Promise<T> {
    const before = keys.flatMap(key => this.#last.get(key) ?? []);
    const done = Promise.all(before).then(work);
    const settled = done.then(ignore, ignore);
    for (const key of keys) this.#last.set(key, settled);
    try {
      return await done;
    } finally {
      for (const key of keys) if (this.#last.get(key) === settled) this.#last.delete(key);
    }
  }
}

const ignore = (): void => undefined;
