/**
 * Tests that election timeouts are uniformly distributed over the range in the config, including both ends.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { resolveOptions } from '../../../src/store/node/driver-options.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import { ElectionWatch } from '../../../src/store/raft/election-watch.ts';
import { raftId } from '../../../src/store/raft/types/ids.ts';

const watch = suite('election watch');

const base = {
  node: nodeIndex(0),
  raftId: raftId(1),
  epoch: 1,
  tickMs: 10,
  electionTicks: 30,
  heartbeatTicks: 5,
};

watch('the smallest and the largest timeout are drawn, and nothing outside', () => {
  let drawn = 0;
  const elections = new ElectionWatch(3, () => (drawn++ % 100) / 100, 5);
  const timeouts = Array.from({ length: 100 }, () => elections.draw());
  assert.deepEqual([...new Set(timeouts)].sort(), [3, 4, 5]);
});

watch('a range of one value always draws it', () => {
  const elections = new ElectionWatch(7, () => 0.999, 7);
  assert.equal(elections.draw(), 7);
});

watch('without a largest timeout it is the usual 2E - 1', () => {
  assert.equal(resolveOptions(base).electionTicksMax, 59);
  assert.equal(resolveOptions({ ...base, electionTicksMax: 30 }).electionTicksMax, 30);
});

watch('a largest timeout below the smallest is refused', () => {
  assert.throws(() => resolveOptions({ ...base, electionTicksMax: 29 }), { code: 'invalid-option' });
});

watch('the ticks count from the last draw or the last message of a leader', () => {
  const elections = new ElectionWatch(3, () => 0.999, 5);
  assert.equal(elections.timeoutTicks, 3);
  elections.tick();
  elections.tick();
  elections.heard(false);
  assert.equal(elections.elapsedTicks, 2);
  elections.heard(true);
  assert.equal(elections.elapsedTicks, 0);
  elections.tick();
  elections.draw();
  assert.deepEqual([elections.elapsedTicks, elections.timeoutTicks], [0, 5]);
});

watch('a change of role forgets the call of the leader', () => {
  const elections = new ElectionWatch(3, () => 0, 5);
  elections.isCalled = true;
  elections.roleChanged();
  assert.equal(elections.isCalled, false);
});

watch.run();
