/**
 * Finds the positions of the keys among the words of a command. The command name is word 0.
 *
 * @module
 */
import { parsePosition } from '../numbers/integer.ts';

/** Returns the word at a position, or undefined after the last word. */
export type WordAt = (place: number) => string | undefined;

/** The keys are every `step`th word from `first` to `last`. A negative `last` counts from the end. If `first` is 0, only `others` finds keys. */
export interface KeyPositions {
  readonly first: number;
  readonly last: number;
  readonly step: number;
  /** Returns the positions of further keys, which depend on the words. `count` is the number of words including the command name. */
  readonly others?: PlacesInWords;
  /** Tells clients how to find the keys if `others` does: see `gateway/commands/key-specifications.ts`. */
  readonly specification?: string;
}

type PlacesInWords = (wordAt: WordAt, count: number) => readonly number[];

export const NO_KEYS = null;
export const ONE_KEY: KeyPositions = { first: 1, last: 1, step: 1 };
export const TWO_KEYS: KeyPositions = { first: 1, last: 2, step: 1 };
export const ALL_KEYS: KeyPositions = { first: 1, last: -1, step: 1 };
export const KEY_VALUE_PAIRS: KeyPositions = { first: 1, last: -1, step: 2 };

/** The word at `place` is the number of keys, which follow directly after it. Returns no positions if that number is invalid. */
function countedAt(place: number): PlacesInWords {
  return (wordAt, count) => {
    const keys = parsePosition(wordAt(place) ?? '') ?? 0;
    if (keys < 1 || keys >= count - place) return [];
    return Array.from({ length: keys }, (_, at) => place + 1 + at);
  };
}

/** From position `from` on, each of `words` is followed by a key. If one of them occurs more than once, its first occurrence counts. */
export function behindWords(words: readonly string[], from: number): PlacesInWords {
  return (wordAt, count) => {
    const found = new Map<string, number>();
    for (let place = from; place < count - 1; place++) {
      const word = wordAt(place)?.toUpperCase() ?? '';
      if (words.includes(word) && !found.has(word)) found.set(word, place + 1);
    }
    return words.flatMap(word => found.get(word) ?? []);
  };
}

/** The word at `place` is the number of keys, which follow directly after it. */
export const countedKeys = (place: number): KeyPositions => ({
  first: 0,
  last: 0,
  step: 0,
  others: countedAt(place),
  specification: `${place} #0,1,1`,
});

/** Example: `ZUNION 2 a b`. */
export const COUNTED_KEYS: KeyPositions = countedKeys(1);
/** Example: `ZUNIONSTORE to 2 a b`. */
export const KEY_AND_COUNTED_KEYS: KeyPositions = {
  ...ONE_KEY,
  others: countedAt(2),
  specification: '1 0,1,0 | 2 #0,1,1',
};

/** Returns the positions of the keys in the order in which COMMAND GETKEYS lists them. */
export function keyPlaces(keys: KeyPositions | null, wordAt: WordAt, count: number): number[] {
  if (keys === null) return [];
  const places: number[] = [];
  const last = keys.last < 0 ? count + keys.last : Math.min(keys.last, count - 1);
  if (keys.first > 0) for (let at = keys.first; at <= last; at += keys.step) places.push(at);
  return keys.others === undefined ? places : places.concat(keys.others(wordAt, count));
}
