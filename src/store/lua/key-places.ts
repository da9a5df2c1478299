/**
 * Finds the place of a key in a table. The engine hashes a very long string by its length alone, so in a plain `Map`, each lookup would compare it with
 * all keys of the same length. Here such a string is looked up piece by piece.
 *
 * @module
 */

/** The engine hashes all characters of a string up to this length. */
const PIECE_LENGTH = 16_383;

/** The long keys that begin with the same pieces. */
interface Prefix {
  /** Place of the key that ends here. */
  place: number | undefined;
  readonly longer: Map<string, Prefix>;
}

const newPrefix = (): Prefix => ({ place: undefined, longer: new Map() });

export class KeyPlaces<Key> {
  readonly #places = new Map<Key, number>();
  #long: Prefix | undefined;

  get(key: Key): number | undefined {
    if (typeof key !== 'string' || key.length <= PIECE_LENGTH) return this.#places.get(key);
    let prefix = this.#long;
    for (let at = 0; at < key.length && prefix !== undefined; at += PIECE_LENGTH)
      prefix = prefix.longer.get(key.slice(at, at + PIECE_LENGTH));
    return prefix?.place;
  }

  set(key: Key, place: number): void {
    if (typeof key !== 'string' || key.length <= PIECE_LENGTH) {
      this.#places.set(key, place);
      return;
    }
    this.#long ??= newPrefix();
    let prefix = this.#long;
    for (let at = 0; at < key.length; at += PIECE_LENGTH) {
      const piece = key.slice(at, at + PIECE_LENGTH);
      const next = prefix.longer.get(piece) ?? newPrefix();
      prefix.longer.set(piece, next);
      prefix = next;
    }
    prefix.place = place;
  }
}
