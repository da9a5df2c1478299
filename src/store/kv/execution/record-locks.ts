/**
 * Recognises a record that does nothing but take locks. Only the reply of such a record may be withheld if it is late (`../late-locks.ts`).
 * None of this is part of the state.
 *
 * @module
 */

export class RecordLocks {
  /** Number of changes with which the record has taken its locks. */
  #changes = 0;
  #shortestTtlMs = Number.POSITIVE_INFINITY;
  /** Key that the record has set last because it was missing. */
  #key: string | null = null;

  /** Call this after SET NX or SETNX has set a key. `ttlMs` is null if the key has no deadline. */
  taken(key: string, ttlMs: number | null): void {
    this.#key = key;
    this.#changes++;
    if (ttlMs !== null) this.#shortestTtlMs = Math.min(this.#shortestTtlMs, ttlMs);
  }

  /** Call this after a key has got a deadline. */
  expires(key: string, ttlMs: number): void {
    if (key === this.#key) this.taken(key, ttlMs);
  }

  /**
   * Ends the record.
   *
   * @param changes number of all changes of the record
   * @returns the shortest TTL of its locks, or null if the record has taken none or has changed anything else
   */
  end(changes: number): number | null {
    if (this.#key === null) return null;
    const isOnlyLocking = changes === this.#changes && Number.isFinite(this.#shortestTtlMs);
    const ttlMs = isOnlyLocking ? this.#shortestTtlMs : null;
    this.#changes = 0;
    this.#shortestTtlMs = Number.POSITIVE_INFINITY;
    this.#key = null;
    return ttlMs;
  }
}
