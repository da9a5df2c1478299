/**
 * Tests the rates that dashboards read from INFO.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { RecentRate } from '../../../src/cluster/gateway/metrics/metrics.ts';

const test = suite('recent rates');

test('a rate is the growth since the question before', () => {
  const rate = new RecentRate(0, [0, 100]);
  assert.equal(rate.perSecond(2000, [10, 100]), [5, 0]);
  assert.equal(rate.perSecond(12_000, [10, 300]), [0, 20]);
});

test('who asks at nearly the same time as another is told the same', () => {
  const rate = new RecentRate(0, [0]);
  rate.perSecond(10_000, [0]);
  assert.equal(rate.perSecond(20_000, [500]), [50]);
  assert.equal(rate.perSecond(20_000, [500]), [50]);
});

test('a few commands right after the start are no storm', () => {
  assert.equal(new RecentRate(0, [0]).perSecond(1, [3]), [3]);
});

test.run();
