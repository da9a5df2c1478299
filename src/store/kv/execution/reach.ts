/**
 * Estimates from the arguments how many elements of a large collection a command will handle. A command that handles few elements counts as short, no
 * matter how many its key holds.
 *
 * @module
 */
import { LONG_BYTES, LONG_ELEMENTS } from '../pausing.ts';
import type { Reply } from '../replies/reply.ts';

/** The current values at the keys of a call. */
export interface KeySizes {
  /** Total number of their elements. */
  elements(): number;
  /** Total length of their strings. */
  bytes(): number;
  /** Executes a read-only command, command name first, on the current state. */
  readonly look: (words: readonly string[]) => Reply;
}

/** Returns the number of elements that a call handles. `args` excludes the command name. */
export type Reach = (args: readonly string[], keys: KeySizes) => number;

/** Reach of a command that reads whole strings. */
export const bytesReach: Reach = (_, keys) => (keys.bytes() / LONG_BYTES) * LONG_ELEMENTS;

/** Reach of a command that handles a part of its collections. The part matters only if the collections are large. */
export const withinKeys =
  (part: ElementsReach): Reach =>
  (args, keys) => {
    const size = keys.elements();
    return size <= LONG_ELEMENTS ? size : part(args, size, keys.look);
  };

/**
 * @param args arguments without the command name
 * @param size number of elements that the keys hold
 * @param look executes a read-only command, command name first, on the current state
 */
export type ElementsReach = (
  args: readonly string[],
  size: number,
  look: (words: readonly string[]) => Reply,
) => number;

/** Reach of commands like LPOP: the count after the key, or one element without a count. */
export const countReach: ElementsReach = ([, count = '1']) => Math.abs(Number(count));

/** Reach of a range of positions, both included. Negative positions count from the end. */
export const spanReach: ElementsReach = ([, start = '', end = ''], size) => {
  const from = Number(start) < 0 ? Math.max(0, size + Number(start)) : Number(start);
  const to = Number(end) < 0 ? size + Number(end) : Math.min(Number(end), size - 1);
  return Math.max(0, to - from + 1);
};

/** Reach of a command that handles the elements outside of the range. */
export const restReach: ElementsReach = (args, size, look) => size - spanReach(args, size, look);

/** Reach of a range of scores. */
export const scoresReach: ElementsReach = ([key = '', min = '', max = ''], size, look) => {
  const count = look(['ZCOUNT', key, min, max]);
  return typeof count === 'number' ? count : size;
};

/**
 * Reach of a command with an option that limits the number of elements. The number is the last word of the option. Without the option, `otherwise`
 * decides.
 */
export function optionReach(option: 'COUNT' | 'LIMIT', otherwise: ElementsReach): ElementsReach {
  const length = option === 'LIMIT' ? 2 : 1;
  return (args, size, look) => {
    const at = args.findIndex((word, place) => place > 1 && word.toUpperCase() === option);
    const max = at < 0 ? -1 : Number(args[at + length]);
    return max < 0 ? otherwise(args, size, look) : Math.min(max, size);
  };
}

export const wholeReach: ElementsReach = (_args, size) => size;

/** Reach of commands like ZRANGE, whose limits are ranks unless BYSCORE or BYLEX is given. */
export const rangeReach = optionReach('LIMIT', (args, size, look) =>
  args.some((word, place) => place > 2 && /^by(score|lex)$/i.test(word)) ? size : spanReach(args, size, look),
);

/** Reach of commands like LMPOP, which take one element without COUNT. */
export const popReach = optionReach('COUNT', () => 1);

/** Reach of commands like SSCAN, which return ten elements without COUNT. */
export const scanReach = optionReach('COUNT', () => 10);
