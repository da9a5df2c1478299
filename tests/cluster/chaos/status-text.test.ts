import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import { type LinkFaults, PERFECT_LINK } from '../../../src/contract/link-faults.ts';
import { FakeControl } from './fake-control.ts';

test('nodes that were removed are not counted among those that could be up', () => {
  const control = new FakeControl(5);
  control.states[4] = 'removed';
  control.states[3] = 'down';
  assert.match(statusText(control.status()), '3 of 4 up');
});

test('injected faults of disks and clocks are named, also on a node that does not run', () => {
  for (const state of ['up', 'paused', 'down'] as const) {
    const status = new FakeControl(3).status();
    const nodes = status.nodes.map(each =>
      each.node === 2 ? { ...each, state, diskFault: 'slow' as const, clockOffsetMs: 5000 } : each,
    );
    assert.equal(statusText({ ...status, nodes }).match(/.*injected.*/g), [
      'node 2: injected fault: disk slow',
      'node 2: injected fault: clock offset 5000 ms, rate 1',
    ]);
  }
});

/** Returns the lines below the table of four nodes and the line about the voters. */
function linesWith(faultsOf: (from: number, to: number) => Partial<LinkFaults>): readonly string[] {
  const status = new FakeControl(4).status();
  const links = status.links.map(link => ({
    ...link,
    faults: { ...PERFECT_LINK, ...faultsOf(link.from, link.to) },
  }));
  return statusText({ ...status, links })
    .split('\n')
    .slice(7);
}

test('each fault of links has one line, with its direction', () => {
  assert.equal(
    linesWith(() => ({})),
    [],
  );
  assert.equal(
    linesWith((from, to) => ({ drop: Number(from < 2 !== to < 2), delayMs: 20 })),
    ['links 0,1→2,3 2,3→0,1: cut', 'all links: delay 20ms'],
  );
  assert.equal(
    linesWith((from, to) =>
      from === 3 && to === 1 ? { drop: 0.6, clogged: true, filtered: ['PreVote'] } : {},
    ),
    ['links 3→1: packet loss 0.6', 'links 3→1: clog', 'links 3→1: filter PreVote'],
  );
});

test('of many different faults, the cuts come first and the rest is counted', () => {
  const lines = linesWith((from, to) => ({ drop: (4 * from + to) / 14 }));
  assert.equal(
    [lines.length, lines[0], lines[7]],
    [8, 'links 3→2: cut', '5 more faults of links: see raftkv status --json'],
  );
});

test.run();
