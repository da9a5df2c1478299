/**
 * Slow tests have a short form for `npm test` and `.ci/run`, and a long form for `npm test -- --all`. Random tests start with the same seeds in both forms.
 * Tests that try many similar cases on real clusters try some of them in the short form, and all in the long form.
 *
 * @module
 */
export const isLong = process.env.RAFTKV_LONG_TESTS === '1';
/** A search runs the short form with its own seed. It is not bound by the budget of CI, so some files give it more cases. */
export const isLongOrSearch = isLong || process.env.TEST_SEED !== undefined;
const TIMES_LONGER = 10;
const LEAST = 50;

/** Returns the number of repetitions. The long form makes `many`. */
export const triesOf = (many: number): number =>
  isLong ? many : Math.min(many, Math.max(LEAST, Math.ceil(many / TIMES_LONGER)));

/** Returns the cases to try. The short form tries `few` of them, taken at equal distances. */
export const casesOf = <T>(all: readonly T[], few: number): readonly T[] =>
  isLong ? all : all.filter((_, at) => at % Math.ceil(all.length / few) === 0);

/**
 * `inLongForm(test)(name, run)` adds a test only to the long form. Use it for an expensive variation of a test that the short form has. A
 * whole file of that kind is named `*.long.test.ts`.
 */
export const inLongForm = <Args extends unknown[]>(
  test: (...args: Args) => void,
): ((...args: Args) => void) => (isLong ? test : () => undefined);
