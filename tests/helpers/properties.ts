/**
 * Runs fast-check with one seed for all properties. Every run is therefore the same, and a failure can be repeated.
 *
 * `TEST_SEED=random` searches with other seeds, and `TEST_SEED=N` repeats the seed N.
 *
 * @module
 */
import * as fastCheck from 'fast-check';
import { triesOf } from './long-form.ts';

const FIXED_SEED = 20_261_223;

const given = process.env.TEST_SEED ?? String(FIXED_SEED);
if (given !== 'random') fastCheck.configureGlobal({ seed: Number(given) });

const USUAL_RUNS = 100;

export const fc: typeof fastCheck = {
  ...fastCheck,
  assert: <T>(property: fastCheck.Property<T>, options?: fastCheck.Parameters<T>) =>
    fastCheck.assert(property, {
      ...options,
      noDefaultPlugins: true,
      // uvu does not print the cause of an error.
      plugins: [fastCheck.defaultReporter({ includeErrorInReport: true })],
      numRuns: triesOf(options?.numRuns ?? USUAL_RUNS),
    }),
};

/** The types that tests refer to. */
export declare namespace fc {
  export type Arbitrary<T> = fastCheck.Arbitrary<T>;
}
