import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LatencyCounts } from '../../src/harness/load/latency-counts.ts';

test('a percentile is the time of the call at its rank, rounded down to three digits', () => {
  const counts = new LatencyCounts();
  for (let ms = 1; ms <= 1_000; ms++) counts.count(ms * 1e6 + 999);
  assert.equal(
    [1, 50, 99, 99.9, 100].map(percent => counts.percentile(percent, null).ms),
    [10, 500, 990, 999, 1_000],
  );
});

test('a failed call is slower than any other, and calls before a snapshot can be left out', () => {
  const counts = new LatencyCounts();
  for (const ns of [null, null, 0, 49_999_999]) counts.count(ns);
  assert.equal(
    [counts.percentile(50, null).ms, counts.percentile(51, null).ms],
    [49.9, Number.POSITIVE_INFINITY],
  );
  const since = counts.snapshot();
  new LatencyCounts(counts.memory).count(2_500);
  assert.equal(counts.percentile(100, since), { ms: 0.0025, calls: 1, failed: 0 });
});

test.run();
