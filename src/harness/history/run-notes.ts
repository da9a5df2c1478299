/**
 * Lines of a history that describe the run. With them, a saved history gives the same verdict as its test.
 *
 * @module
 */
import type { Operation } from './history.ts';

export const RUN_KEY = 'run';

/**
 * - `begin`, `end`: the first and the last line of a test.
 * - `workloads`: the workloads that the test was to run.
 * - `skipped`: a workload that the store cannot run, or a guarantee that it does not give, and the reason.
 * - `clocks`: somebody has set the clocks of the nodes, so the length of a TTL proves nothing.
 * - `unread`: the number of keys that the test has not read at the end.
 */
export const runNote = (
  name: 'begin' | 'end' | 'workloads' | 'skipped' | 'clocks' | 'unread',
  value: readonly string[],
): Operation => ({
  client: 0,
  op: `probe/${RUN_KEY}/${name}`,
  key: RUN_KEY,
  value,
  ok: true,
  callNs: 0,
  returnNs: 0,
});
