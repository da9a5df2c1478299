/** Gives invalid input to the parser that the seed chooses. */
import { fuzz } from '../../fuzz/fuzz.ts';
import { TARGETS } from '../../fuzz/parsers.ts';

const NAMES = Object.keys(TARGETS);
const ROUNDS = 5_000;

export async function run(seed: number): Promise<void> {
  const failure = await fuzz({ target: NAMES[seed % NAMES.length] ?? '', seed, rounds: ROUNDS });
  if (failure !== null) throw new Error(failure);
}
