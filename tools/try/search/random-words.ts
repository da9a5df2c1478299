/**
 * Recognises the random parts of keys that have no digit, such as `dGbzQehXPj`. One in six ids of ten letters or digits is of this kind.
 *
 * @module
 */

/** Splits a key into its parts and the separators between them. */
export const SEPARATOR = /([:/.{}|#=\s])/;

const HUMPS = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g;
const SYLLABLES = /^(?=.{3}).*[aeiouy]|^(id|by|db|in|is|my|of|on|to)$/i;
const LONG_CAPITALS = /^[A-Z]{5}/;

/** Whether a part mixes small and capital letters, but not as a name in camel case does. */
export function isJumbled(part: string): boolean {
  const pieces = part
    .split(/[_-]/)
    .filter(piece => piece.length > 3 && /[a-z][A-Z]|[A-Z]{2}[a-z]/.test(piece));
  const humps = pieces.flatMap(piece => piece.match(HUMPS) ?? []);
  return humps.filter(hump => !SYLLABLES.test(hump) || LONG_CAPITALS.test(hump)).length >= 2;
}

/** Stands for any id. */
const ID = '0';

const partsOf = (key: string): readonly string[] =>
  key.split(SEPARATOR).map(part => (/\d/.test(part) || isJumbled(part) ? ID : part));

/** The keys of the first run of a test suite. A test makes the same calls in each run, so a new word in the place of another is random. */
export class FirstKeys<Owner> {
  readonly #words = new Set([ID]);
  /** The keys, by the place that sends them. */
  readonly #keys = new Map<
    string,
    Map<string, { readonly parts: readonly string[]; readonly owner: Owner }>
  >();

  add(place: string, key: string, owner: Owner): void {
    const parts = partsOf(key);
    for (const part of parts) this.#words.add(part);
    this.#keys.getOrInsert(place, new Map()).set(parts.join(''), { parts, owner });
  }

  /** Returns the key with an id for each random word, and the owners of the first keys that differ from it only there. */
  match(place: string, key: string): { readonly key: string; readonly owners: readonly Owner[] } {
    const parts = partsOf(key);
    const isNew = parts.map((part, at) => at % 2 === 0 && !this.#words.has(part));
    const owners = (isNew.includes(true) ? [...(this.#keys.get(place)?.values() ?? [])] : []).flatMap(
      first =>
        first.parts.length === parts.length &&
        parts.every((part, at) => isNew[at] || part === first.parts[at])
          ? [first.owner]
          : [],
    );
    return {
      key: owners.length === 0 ? key : parts.map((part, at) => (isNew[at] ? ID : part)).join(''),
      owners,
    };
  }
}
