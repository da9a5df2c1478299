/**
 * Passes inputs to one parser, in a thread that can hang or run out of memory.
 *
 * @module
 */
import { parentPort, workerData } from 'node:worker_threads';
import { mutated, randomFrom } from './mutate.ts';
import { TARGETS } from './parsers.ts';

export interface FuzzTask {
  readonly target: string;
  readonly seed: number;
  readonly rounds: number;
  /** The current round. */
  readonly progress: SharedArrayBuffer;
}

const { target, seed, rounds, progress } = workerData as FuzzTask;
const round = new Int32Array(progress);
const { samples, refusals, take } = TARGETS[target] as (typeof TARGETS)[string];

for (let at = 0; at < rounds; at += 1) {
  Atomics.store(round, 0, at);
  const random = randomFrom(Math.imul(seed, 1_000_003) + at);
  const bytes = mutated(samples, random);
  try {
    take(bytes, random);
  } catch (error) {
    if (refusals.some(refusal => error instanceof refusal)) continue;
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    parentPort?.postMessage(`${text}\ninput: ${JSON.stringify(bytes.toString('latin1').slice(0, 2_000))}`);
    break;
  }
}
