/** Tests which calls count for the figures of a run, and what counts as an outage. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { callFiguresOf } from '../../../src/harness/series/call-figures.ts';
import type { CallSetting, MeasuredCall } from '../../../src/harness/series/outages.ts';

const test = suite('figures of the calls');

const ok = (dueMs: number, returnMs: number, op: MeasuredCall['op'] = 'put'): MeasuredCall => ({
  op,
  node: 0,
  outcome: 'ok',
  error: undefined,
  returnMs,
  latencyMs: returnMs - dueMs,
});
const timedOut = (dueMs: number, returnMs: number): MeasuredCall => ({
  ...ok(dueMs, returnMs),
  outcome: 'unknown',
  error: 'timeout',
});

const CLOSED: CallSetting = {
  period: { fromMs: 1000, toMs: 2000 },
  backlogs: null,
  clients: 3,
  delayMs: () => 0,
};
const OPEN: CallSetting = { ...CLOSED, backlogs: [] };

test('a reply after the end counts for the latency, but not for the throughput', () => {
  const figures = callFiguresOf(
    [ok(900, 950), ok(1000, 1010), ok(1010, 1020, 'get'), ok(1020, 2420)],
    CLOSED,
  );
  assert.equal([figures.calls, figures.acknowledged, figures.acknowledgedWrites], [3, 2, 1]);
  assert.equal(figures.p99, { ms: 1400, isLowerBound: false });
  assert.equal(figures.outages, [{ fromMs: 1020, toMs: 2000 }]);
});

test('a timeout makes only the quantiles above it lower bounds', () => {
  const { p50, p99, errors } = callFiguresOf([ok(1000, 1010), ok(1010, 1020), timedOut(1020, 1620)], CLOSED);
  assert.equal([p50, p99, errors], [{ ms: 10, isLowerBound: false }, { ms: 600, isLowerBound: true }, 1]);
});

test('with a fixed rate, idle time before and after an outage does not count', () => {
  const calls = [ok(1000, 1010), ok(1300, 1310), timedOut(1400, 1500), timedOut(1600, 1700), ok(1950, 1960)];
  assert.equal(callFiguresOf(calls, OPEN).outages, [{ fromMs: 1400, toMs: 1700 }]);
});

test('calls that were never sent count as waiting', () => {
  const { p50, outages } = callFiguresOf([ok(1000, 1010)], {
    ...OPEN,
    backlogs: [{ calls: 800, longestWaitMs: 800 }],
  });
  assert.equal([p50, outages], [{ ms: 400, isLowerBound: true }, [{ fromMs: 1200, toMs: 2000 }]]);
});

const at = (node: number, call: MeasuredCall): MeasuredCall => ({ ...call, node });

test('calls that wait at one of three nodes are no outage, but calls that wait at two are', () => {
  const later = [0, 1, 2].map(node => at(node, ok(1950, 1960)));
  for (const slow of [ok(1100, 1900), timedOut(1100, 1900)]) {
    assert.equal(callFiguresOf([at(2, slow), ...later], OPEN).outages, []);
    assert.equal(callFiguresOf([at(1, slow), at(2, slow), ...later], OPEN).outages, [
      { fromMs: 1100, toMs: 1900 },
    ]);
  }
});

test('a slow link extends only the deadline of the calls that use it', () => {
  const setting = { ...OPEN, delayMs: (node: number) => (node === 2 ? 600 : 0) };
  assert.equal(callFiguresOf([at(2, ok(1000, 1650))], setting).outages, []);
  assert.equal(callFiguresOf([at(1, ok(1000, 1650))], setting).outages, [{ fromMs: 1000, toMs: 1650 }]);
});

test('a closed loop without any call is one outage', () => {
  assert.equal(callFiguresOf([], CLOSED).outages, [CLOSED.period]);
});

test.run();
