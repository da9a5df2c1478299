/** Tests which calls of a history count for its latency. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { measureHistory, WARM_UP_PHASE } from '../../src/harness/load/measure.ts';

const call = (tookMs: number, more: object = {}) => ({
  op: 'put',
  key: 'k',
  ok: true,
  phase: 'mixed',
  call_ns: 0,
  return_ns: tookMs * 1e6,
  ...more,
});
const timedOut = (waitedMs: number) =>
  call(0, { ok: 'unknown', error: 'timeout', return_ns: null, waited_ms: waitedMs });

function latencyOf(...calls: readonly object[]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-latency-'));
  const path = join(folder.path, 'history.jsonl');
  writeFileSync(path, calls.map(line => `${JSON.stringify(line)}\n`).join(''));
  return measureHistory(path, 1_000).latency;
}

test('a call that timed out counts with the time that its client waited', () => {
  assert.equal(latencyOf(call(2), timedOut(20), timedOut(600)), {
    timed: 3,
    p50Ms: 20,
    p99Ms: 600,
    maxMs: 600,
  });
});

test('a slow rejection counts, but a quick one does not', () => {
  const rejected = { ok: false, error: 'CLUSTERDOWN' };
  assert.equal(latencyOf(call(1, rejected), call(300, rejected)), {
    timed: 1,
    p50Ms: 300,
    p99Ms: 300,
    maxMs: 300,
  });
});

test('the warm-up and the final reads do not count', () => {
  assert.is(latencyOf(call(9, { phase: WARM_UP_PHASE }), call(2), call(9, { phase: 'final' })).timed, 1);
});

test.run();
