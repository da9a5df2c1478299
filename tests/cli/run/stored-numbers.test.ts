/** Tests that `let` stores the figures of a workload, and that conditions compare with them. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { simulateLines } from './simulate-lines.ts';

const verdictOf = async (...lines: readonly string[]) => (await simulateLines(lines)).outcome.verdict;

test('a slow network raises the latency above the stored one, and lowers the throughput', async () => {
  const lines = [
    'delay * * 1.3ms',
    'workload register clients 2 rate 100',
    'let speed = throughput',
    'let quick = latency p50',
    'delay * * 40ms',
  ];
  const worse = [
    'latency p50 > $quick for 1s',
    '$quick < latency p99',
    'throughput < $speed',
    '$speed > throughput',
    '$quick > 1',
  ];
  assert.is(await verdictOf(...lines, ...worse.map(condition => `expect ${condition}`)), 'PASS');
  assert.is(await verdictOf(...lines, 'expect latency p50 <= $quick for 1s'), 'FAIL');
});

test('the latency of a workload does not count the calls of the workload before', async () => {
  const lines = ['workload register clients 2 rate 100', 'wait 2s', 'workload stop', 'delay * * 50ms'];
  const second = ['workload register clients 2 rate 10', 'wait 1s'];
  assert.is(await verdictOf(...lines, ...second, 'expect latency p50 > 50ms'), 'PASS');
  assert.is(await verdictOf(...lines, ...second, 'expect latency p50 < 10ms'), 'FAIL');
});

test('without a workload, or if the percentile is a failed call, there is no number to store', async () => {
  assert.is(await verdictOf('let speed = throughput'), 'UNDECIDED');
  assert.is(
    await verdictOf('workload register rate 50', 'kill 1,2', 'wait 2s', 'let slow = latency p100'),
    'UNDECIDED',
  );
});

test.run();
