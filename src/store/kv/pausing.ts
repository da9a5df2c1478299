/**
 * Long work that pauses regularly, so that its thread can do other work in between.
 *
 * @module
 */
import { shrinkable } from '../thresholds.ts';

export { CHANGED_IN_A_STEP, LONG_ELEMENTS, SEEN_IN_A_STEP, STEP_ELEMENTS } from '../thresholds.ts';

/** A generator that yields at each pause and returns the result. */
export type Pausing<Result> = Generator<undefined, Result>;

/** Number of bytes of a string that takes as long as `LONG_ELEMENTS` elements. */
export let LONG_BYTES = 1024 * 1024;
/** Size in bytes from which a dump may hold `LONG_ELEMENTS` elements. */
export let LONG_DUMP = LONG_BYTES / 8;

shrinkable(size => {
  LONG_BYTES = size(LONG_BYTES, 256);
  LONG_DUMP = size(LONG_DUMP, 32);
});

/** Runs all remaining steps at once. */
export function resultOf<Result>(steps: Pausing<Result>): Result {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}
