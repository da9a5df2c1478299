/** Tests that a test of a store proves nothing if too few calls were answered. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  doubtAbout,
  doubtAboutShare,
  doubtAboutWrites,
  timeoutAdvice,
} from '../../src/harness/load/thin-evidence.ts';
import { reportPage } from '../../src/harness/report/page.ts';
import { description, result } from './report/sample-report.ts';

test('few acknowledgements prove nothing, unless they are most of the calls', () => {
  assert.is(doubtAbout(11, 313), 'only 11 of 313 calls were acknowledged, too few to judge the store');
  assert.match(doubtAbout(0, 0) ?? '', 'no call was acknowledged');
  assert.equal([doubtAbout(11, 20), doubtAbout(50, 5_000)], [null, null]);
});

test('a run in which almost no call was acknowledged proves nothing, unless its faults explain that', () => {
  const runOf = (ok: number, errors: Record<string, number>) => ({
    ...result.measurements,
    ...{ ok: 20 * ok, operations: 2_000, errors, windowMs: 1_000 },
    windows: Array.from({ length: 20 }, () => ({ ok, failed: 100 - ok, unknown: 0, p50Ms: 1, p99Ms: 1 })),
  });
  const killed = (toMs: number) => [{ kind: 'kill', line: 'kill 0', fromMs: 1_000, toMs }];
  const slow = runOf(4, { timeout: 1_920 });
  assert.is(doubtAboutShare(slow, []), 'only 80 of 2000 calls were acknowledged, and no fault explains that');
  assert.match(doubtAboutShare(slow, killed(2_000)) ?? '', 'only 80 of 2000');
  assert.is(doubtAboutShare(slow, killed(19_000)), null);
  assert.is(doubtAboutShare(runOf(10, { timeout: 1_800 }), []), null);
  assert.is(doubtAboutShare(runOf(4, { conflict: 1_920 }), []), null);
});

test('the advice on timeouts comes only if they have taken much of the time', () => {
  const adviceAfter = (timeout: number): string =>
    timeoutAdvice(
      { ...result.measurements, toMs: 5_000, operations: 40, errors: { timeout } },
      { clients: 1, timeoutMs: 600 },
    );
  assert.match(adviceAfter(6), /6 calls timed out.*--timeout.*--seconds/);
  assert.is(adviceAfter(1), '');
});

test('the page of such a test says UNDECIDED', () => {
  assert.match(reportPage(description, { ...result, isUndecided: true }), '</svg>UNDECIDED</span>');
});

test('answered reads prove nothing if no write was acknowledged', () => {
  const counts = (op: string, ok: number) => ({
    op,
    ok,
    failed: 0,
    unknown: 29,
    timed: 0,
    p50Ms: 0,
    p99Ms: 0,
    maxMs: 0,
  });
  assert.is.not(doubtAboutWrites([counts('get', 266), counts('put', 0)]), null);
  assert.is(doubtAboutWrites([counts('get', 266), counts('put', 0), counts('cas', 1)]), null);
  assert.is(doubtAboutWrites([counts('get', 266)]), null);
});

test.run();
