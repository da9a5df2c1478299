/**
 * The results of the last look-ups by text. A command often looks its key up twice, for its cost and to run, and a script uses the same few keys again
 * and again. Comparing two texts is several times faster than converting a key to bytes, hashing it and searching the index.
 *
 * @module
 */

const PLACE_BITS = 7;
const PLACES = 2 ** PLACE_BITS;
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
  /** Filled on demand, because many stores live for one command only. */
  readonly #places = new Array<RecentKey | null>(PLACES).fill(null);
  /** For each group of hashes, how often the index has added, moved or removed an entry. */
  readonly #changes = new Array<number>(PLACES).fill(0);

  /** Returns the place of `key`. It may hold another key. The keys of one script differ mostly in their length and at their end. */
  placeOf(key: string): RecentKey {
    const { length } = key;
    const end = length < 2 ? 0 : (key.charCodeAt(length - 1) << 8) | key.charCodeAt(length - 2);
    const at = Math.imul((length << 16) | end, 0x9e3779b1) >>> (32 - PLACE_BITS);
    this.#places[at] ??= { key: '', hash: 0, ref: 0, changes: NEVER };
    return this.#places[at];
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
