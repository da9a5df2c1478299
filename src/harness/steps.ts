/**
 * Runs a long computation in steps, so that its thread notices Ctrl-C and timers meanwhile.
 *
 * @module
 */
import { pause } from './pause.ts';

/** Yields wherever the computation may pause or end. */
export type Steps<Result = void> = Generator<void, Result>;

const SLICE_MS = 100;

export function runSteps<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Resolves with null if the signal has ended the computation. */
export async function runStepsUntil<Result>(
  steps: Steps<Result | null>,
  signal: AbortSignal | undefined,
): Promise<Result | null> {
  for (let startMs = performance.now(); ;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (performance.now() - startMs < SLICE_MS) continue;
    await pause(0);
    if (signal?.aborted === true) return steps.return(null).value ?? null;
    startMs = performance.now();
  }
}
