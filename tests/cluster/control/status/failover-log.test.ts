/** Tests when a failover begins and ends. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FailoverLog } from '../../../../src/cluster/control/status/failover-log.ts';

const test = suite('failover log');

const voters = [0, 1, 2, 3, 4];

function ledByNodeZero(): FailoverLog {
  const log = new FailoverLog();
  for (const node of voters) log.reported(node, { leader: 0, term: 1, voters }, 0);
  return log;
}

test('a failover lasts from the crash of the leader until a majority follows the next one', () => {
  const log = ledByNodeZero();
  log.ended(0, 100);
  // The followers still report the dead leader.
  for (const node of [1, 2, 3]) log.reported(node, { leader: 0, term: 1, voters }, 150);
  log.reported(1, { leader: 1, term: 2, voters }, 250);
  log.reported(2, { leader: 1, term: 2, voters }, 260);
  assert.equal(log.newest, [{ sequence: 1, crashedAtMs: 100, endedAtMs: null }]);
  log.reported(3, { leader: 1, term: 2, voters }, 270);
  log.reported(4, { leader: 1, term: 2, voters }, 280);
  log.ended(1, 400);
  assert.equal(log.newest, [
    { sequence: 1, crashedAtMs: 100, endedAtMs: 270 },
    { sequence: 2, crashedAtMs: 400, endedAtMs: null },
  ]);
});

test('the crash of a follower, or of a leader that has stepped down, is no failover', () => {
  const log = ledByNodeZero();
  log.ended(1, 100);
  log.reported(0, { leader: null, term: 2, voters }, 150);
  log.ended(0, 200);
  assert.equal(log.newest, []);
});

test.run();
