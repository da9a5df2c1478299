/** Compares the linearizability checker with brute force, on random histories of every model. */
import { compareWithBruteForce, MODEL_NAMES } from '../../harness/random-histories.ts';

const HISTORIES = 500;

export function run(seed: number): void {
  for (const model of MODEL_NAMES) compareWithBruteForce(model, HISTORIES, seed);
}
