/**
 * What `raftkv try` says about a test suite, and about the cost of a search that has to repeat a whole command.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import { printableLine } from '../../../src/base/text/printable.ts';
import type { SuiteSummary, TestCost } from '../suite/suite-search.ts';

const MAX_LEFT_OUT = 10;
/** A shorter search needs no warning. */
const LONG_SEARCH_MS = 120_000;

export const roughly = (ms: number): string =>
  ms < 120_000 ? `${Math.ceil(ms / 1000)} s` : `${Math.round(ms / 60_000)} minutes`;

export const planText = ({ tests, struck }: SuiteSummary, runs: number, expectedMs: number): string =>
  `${plainCount(tests, 'test')}; ${plainCount(runs, 'fault')} and orders go to ${struck} of them, each repeated inside its runner: about ${roughly(expectedMs)}`;

export const restText = (runs: number, runMs: number): string =>
  `no test could repeat some calls, so the whole command gets their ${plainCount(runs, 'fault')}: about ${roughly(runs * runMs)}`;

export const unhookedText = (calls: number): string =>
  [
    `the hook did not see ${plainCount(calls, 'call')}, so they have no source line, and may be those of a test. Likely causes:`,
    '  a script sets NODE_OPTIONS or PYTHONPATH; keep the old value, as in NODE_OPTIONS="$NODE_OPTIONS …"',
    '  the client is bundled, or is not ioredis, node-redis or redis-py',
  ].join('\n');

/** Says why tests got no faults. */
export function leftOutText(suite: SuiteSummary | null): string {
  const { leftOut = [] } = suite ?? {};
  const lines = leftOut
    .slice(0, MAX_LEFT_OUT)
    .map(({ test, reason }) => printableLine(`  ${test}: ${reason}`));
  const rest = leftOut.length > MAX_LEFT_OUT ? [`  … and ${leftOut.length - MAX_LEFT_OUT} more`] : [];
  return lines.length === 0 ? '' : ['These tests got no faults:', ...lines, ...rest, '\n'].join('\n');
}

/** Returns null if the search is short. @param limitMs its time limit */
export function costText(runs: number, runMs: number, jobs: number, limitMs: number): string | null {
  const totalMs = (runs * runMs) / jobs;
  if (totalMs < LONG_SEARCH_MS) return null;
  const isCut = totalMs > limitMs;
  return [
    `the search repeats the whole command: ${plainCount(runs, 'run')} of ${(runMs / 1000).toFixed(1)} s, about ${Math.round(totalMs / 60_000)} minutes${isCut ? `; it stops after ${roughly(limitMs)}, or --search-time` : ''}`,
    '  to narrow it, run fewer tests, or choose faults with --faults; --jobs 2 does two runs at a time',
  ].join('\n');
}

/** Returns null if the runs of the test are short. */
export function slowTestText(cost: TestCost | undefined): string | null {
  if (cost === undefined || cost.runs * cost.runMs < LONG_SEARCH_MS) return null;
  const { test, runs, runMs } = cost;
  return [
    `${test} needs ${plainCount(runs, 'run')} of ${(runMs / 1000).toFixed(1)} s, about ${Math.round((runs * runMs) / 60_000)} minutes, because no faster test makes its calls`,
    '  to narrow it, add a faster test of the same code, or let the runner leave this one out',
  ].join('\n');
}
