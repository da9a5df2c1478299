/** @module Tests the durations of syncs, as the status and the metrics show them. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { SyncTimes } from '../../../src/cluster/node-worker/sync-times.ts';
import { histogramsOf } from '../../../src/ops/metrics/histograms.ts';

test('a slow sync leaves the percentiles of an idle node after a minute', () => {
  const syncs = new SyncTimes();
  syncs.record(500);
  assert.ok(syncs.sample(0).percentileMs(0.99) > 450);
  assert.ok(syncs.sample(59_000).percentileMs(0.99) > 450);
  assert.equal(syncs.sample(61_000).percentileMs(0.99), 0);
  assert.equal(syncs.totals().sumMs, 500);
});

test('a bucket of the histogram includes its bound and all lower buckets', () => {
  const syncs = new SyncTimes();
  for (const ms of [0, 100, 150, 60_000]) syncs.record(ms);
  const text = histogramsOf([{ durations: { sync: syncs.totals() } }]);
  const buckets = ['{le="0.05"} 1', '{le="0.1"} 2', '{le="10"} 3', '{le="+Inf"} 4'];
  for (const end of [...buckets, '_sum 60.25', '_count 4']) assert.ok(text.includes(`${end}\n`), end);
});

test.run();
