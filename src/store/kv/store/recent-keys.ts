/**
 * The results of the last look-ups by text. A command often looks its key up twice, for its cost and to run, and a script uses the same few keys again
 * and again. Comparing two texts is several times faster than converting a key to bytes, hashing it and searching the index.
 *
 * @module
 */

const PLACES = 32;
const MASK = PLACES - 1;
/** A count that no group of hashes ever has. */
const NEVER = -1;

export interface RecentKey {
  key: string;
  hash: number;
  ref: number;
  /** Number of changes in the key's group of hashes at the time of the look-up. */
  changes: number;
}

export class RecentKeys {
  readonly #places: readonly RecentKey[] = Array.from({ length: PLACES }, () => ({
    key: '',
    hash: 0,
    ref: 0,
    changes: NEVER,
  }));
  /** For each group of hashes, how often the index has added, moved or removed an entry. */
  readonly #changes = new Float64Array(PLACES);

  /** Returns the place of `key`. It may hold another key. The keys of one script differ mostly in their length and at their end. */
  placeOf(key: string): RecentKey {
    const { length } = key;
    const end = length < 2 ? 0 : 3 * key.charCodeAt(length - 1) + key.charCodeAt(length - 2);
    return this.#places[(end + 5 * length) & MASK] as RecentKey;
  }

  /** Whether `place` has the result that the index would give for `key` now. */
  holds(place: RecentKey, key: string): boolean {
    return place.changes === this.#changes[place.hash & MASK] && place.key === key;
  }

  remember(place: RecentKey, key: string, hash: number, ref: number): void {
    place.key = key;
    place.hash = hash;
    place.ref = ref;
    place.changes = this.#changes[hash & MASK] ?? NEVER;
  }

  /** Call this when the index adds, moves or removes an entry with this hash. */
  changed(hash: number): void {
    this.#changes[hash & MASK] = (this.#changes[hash & MASK] ?? 0) + 1;
  }
}
