/** Tests the commands that take lists of nodes, in simulated scripts. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { simulateLines } from './simulate-lines.ts';

async function delayedLinks(line: string): Promise<string> {
  const { status } = (await simulateLines([line])).outcome;
  return status.links
    .flatMap(({ from, to, faults }) => (from !== to && faults.delayMs > 0 ? `${from}${to}` : []))
    .join(' ');
}

test('a link command changes the link from each node of the first list to each other node of the second', async () => {
  assert.is(await delayedLinks('delay 0,1 2 5ms'), '02 12');
  assert.is(await delayedLinks('delay 0,1 0,1 5ms'), '01 10');
  assert.is(await delayedLinks('delay leader followers 5ms'), '01 02');
  assert.is(await delayedLinks('delay * 1,2 5ms'), '01 02 12 21');
});

test('no node of a list takes a snapshot if one of them is down', async () => {
  const { outcome } = await simulateLines([
    'put a 1',
    'kill 2',
    'try snapshot 1,2',
    'wait 1s',
    'expect snapshot of 1 = 0',
  ]);
  assert.is(outcome.verdict, 'PASS');
});

test('disk, clock and snapshot act on each node of their list', async () => {
  const { verdict, status } = (
    await simulateLines([
      'put a 1',
      'disk 1,2 slow 5',
      'clock 0,2 +1s',
      'disk 2 ok',
      'snapshot followers',
      'expect up = 3',
    ])
  ).outcome;
  assert.is(verdict, 'PASS');
  assert.equal(
    status.nodes.map(({ diskFault, clockOffsetMs, raft }) => [
      diskFault !== null,
      clockOffsetMs,
      raft?.snapshotIndex !== 0,
    ]),
    [
      [false, 1_000, false],
      [true, 0, true],
      [false, 1_000, true],
    ],
  );
});

test('the clients of a workload stay at the nodes of via, also after a failure and after a check', async () => {
  const { outcome } = await simulateLines([
    'workload register rate 100 via leader,1',
    'isolate 2',
    'expect throughput > 70',
    'workload stop',
    'wait 100ms',
    'let before = commit',
    'workload register rate 100 via 2',
    'wait 2s',
    'expect linearizable',
    'expect throughput = 0 for 3s',
    'expect commit = $before',
    'heal',
    'expect throughput > 20 within 10s',
  ]);
  assert.is(outcome.verdict, 'PASS', outcome.failure?.result.text);
});

test.run();
