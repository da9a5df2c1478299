/**
 * Commands with extreme arguments and repetitions. They are variations of the sample that each row of the command table has.
 *
 * @module
 */
import { SAMPLES, sampleWords } from '../../../../bench/loads/command-samples.ts';
import type { Random } from '../random/random.ts';
import type { Words } from '../replica.ts';

/** Limit on the length of an argument and of a string. */
export const VALUE_BYTES = 256 * 1024;

const NUMBERS = [
  '0',
  '-1',
  '1000',
  '-20000',
  String(VALUE_BYTES - 2),
  String(8 * VALUE_BYTES - 64),
  '4294967296',
  '9223372036854775807',
  '-9223372036854775808',
  '1e308',
  'inf',
  'nan',
];
const PIECES = ['a', '1', '0', ' ', '*a', '[', '\0', '9.'];
const LENGTHS = [100, 17_000, 30_000];
const REPETITIONS = [2, 100, 3000];
const ALL_SAMPLES = Object.values(SAMPLES);

function varied(random: Random, words: Words): Words {
  const at = 1 + random.draw(words.length);
  const replaced = (word: string): Words => words.toSpliced(at, 1, word);
  return random.pick([
    () => words,
    () => replaced(random.pick(NUMBERS)),
    () => words.map((word, place) => (place > 0 && /^-?\d+$/.test(word) ? random.pick(NUMBERS) : word)),
    () => replaced(random.pick(PIECES).repeat(random.pick(LENGTHS)) + random.pick(['', 'x'])),
    () => {
      const tail = words.slice(Math.max(words.length - 1 - random.draw(3), 1));
      return [...words, ...Array.from({ length: random.pick(REPETITIONS) }, () => tail).flat()];
    },
  ])();
}

/** Returns the commands of one log entry. */
export function extremeCommands(random: Random): readonly Words[] {
  const commands = sampleWords(random.pick(ALL_SAMPLES), random.draw(1000)).map(words =>
    varied(random, words),
  );
  const bytes = commands.flat().reduce((sum, word) => sum + 4 + word.length, 0);
  const times = bytes < 1000 ? random.pick([1, 1, 60]) : 1;
  // The repetitions write to keys of their own, or all to the same key.
  const keyAt = random.pick([0, 1, 2]);
  return Array.from({ length: times }, (_, time) =>
    commands.map(words =>
      words.map((word, at) => (at === keyAt && at > 0 && time > 0 ? `${word}:${time}` : word)),
    ),
  ).flat();
}
