/**
 * Estimates from the arguments how many elements of a large collection a command will handle. A command that handles few elements counts as short, no
 * matter how many its key holds.
 *
 * @module
 */
import type { Reply } from '../replies/reply.js';

/**
 * @param args arguments without the command name
 * @param size number of elements that the keys hold
 * @param look executes a read-only command, command name first, on the current state
 */
export type Reach = (
  args: readonly string[],
  size: number,
  look: (words: readonly string[]) => Reply,
) => number;

/** Reach of commands like LPOP: the count after the key, or one element without a count. */
export const countReach: Reach = ([, count = '1']) => Math.abs(Number(count));

/** Reach of a range of positions, both included. Negative positions count from the end. */
export const spanReach: Reach = ([, start = '', end = ''], size) => {
  const from = Number(start) < 0 ? Math.max(0, size + Number(start)) : Number(start);
  const to = Number(end) < 0 ? size + Number(end) : Math.min(Number(end), size - 1);
  return Math.max(0, to - from + 1);
};

/** Reach of a command that handles the elements outside of the range. */
export const restReach: Reach = (args, size, look) => size - spanReach(args, size, look);

/** Reach of a range of scores. */
export const scoresReach: Reach = ([key = '', min = '', max = ''], size, look) => {
  const count = look(['ZCOUNT', key, min, max]);
  return typeof count === 'number' ? count : size;
};

/**
 * Reach of a command with an option that limits the number of elements. The number is the last word of the option. Without the option, `otherwise`
 * decides.
 */
export function optionReach(option: 'COUNT' | 'LIMIT', otherwise: Reach): Reach {
  const length = option === 'LIMIT' ? 2 : 1;
  return (args, size, look) => {
    const at = args.findIndex((word, place) => place > 1 && word.toUpperCase() === option);
    const max = at < 0 ? -1 : Number(args[at + length]);
    return max < 0 ? otherwise(args, size, look) : Math.min(max, size);
  };
}

export const wholeReach: Reach = (_args, size) => size;

/** Reach of commands like ZRANGE, whose limits are ranks unless BYSCORE or BYLEX is given. */
export const rangeReach = optionReach('LIMIT', (args, size, look) =>
  args.some((word, place) => place > 2 && /^by(score|lex)$/i.test(word)) ? size : spanReach(args, size, look),
);

/** Reach of commands like LMPOP, which take one element without COUNT. */
export const popReach = optionReach('COUNT', () => 1);

/** Reach of commands like SSCAN, which return ten elements without COUNT. */
export const scanReach = optionReach('COUNT', () => 10);

/** Reach of commands like MGET: only the number of arguments counts, not the size of the values. */
export const wordsReach: Reach = args => args.length;

/** Reach of commands that cannot know the number in advance. Usually it is small. */
export const unknownReach: Reach = () => 0;
