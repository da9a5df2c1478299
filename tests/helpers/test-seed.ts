/**
 * The seed of a generated test. It is fixed, unless a search or a contributor sets `TEST_SEED`.
 *
 * @module
 */
export const testSeed = (fixed = 1): number => Number(process.env.TEST_SEED) || fixed;
