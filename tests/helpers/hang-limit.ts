/**
 * The one limit for every real wait that only guards against a hang. It is so long that a slow machine fails no test. It ends before the
 * runner kills a silent file, so that the failure says what the test was waiting for.
 *
 * A shorter timeout belongs only in virtual time, or in a test that expects the timeout.
 *
 * @module
 */
export const HANG_MS = 280_000;

/** Options for `waitFor`, `waitForLeader` and `waitForConverged` of a cluster, which give up after 10 s by default. */
export const PATIENTLY = { timeoutMs: HANG_MS } as const;
