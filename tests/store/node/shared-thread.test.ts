/**
 * Tests the order of the work when all nodes share a thread: the client's reply does not wait for the followers.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Cluster, repliesOf, TICK_MS } from './cluster.ts';

/** Returns, for each acknowledgement, how many committed entries the follower has not applied yet when its turn is over. */
function behindAfterTurn(sharesThread: boolean): readonly number[] {
  const cluster = new Cluster({ seed: 91, sharesThread });
  const leader = cluster.awaitLeader();
  cluster.converge();
  const behind: number[] = [];
  cluster.onFrame = ({ from, to }) => {
    if (to !== leader) return;
    // The next turn of the follower comes after this action.
    cluster.at(0, () => {
      const { applied, commit } = cluster.driver(from).status().raft;
      behind.push(commit - applied);
    });
  };
  for (let i = 0; i < 20; i++) cluster.execute(leader, ['incr', 'n']);
  return behind;
}

test('a follower acknowledges a write one turn before it applies the previous one', () => {
  const late = (sharesThread: boolean): number =>
    behindAfterTurn(sharesThread).filter(entries => entries > 0).length;
  assert.ok(late(true) >= 15);
  assert.is(late(false), 0);
});

test('it applies what is committed in the next turn, without a tick or a message', () => {
  const cluster = new Cluster({ seed: 92, sharesThread: true });
  const leader = cluster.awaitLeader();
  cluster.converge();
  for (let i = 0; i < 20; i++) {
    cluster.execute(leader, ['incr', 'n']);
    const { appliedIndex } = cluster.driver(leader);
    const all = (): boolean => cluster.nodes.every(({ driver }) => driver?.appliedIndex === appliedIndex);
    cluster.until(all, 'all to have applied it', TICK_MS + 3);
  }
});

test('clients of a follower get their replies as soon as without a shared thread', () => {
  const cluster = new Cluster({ seed: 93, sharesThread: true });
  const leader = cluster.awaitLeader();
  cluster.converge();
  const follower = (leader + 1) % 3;
  for (let i = 1; i <= 20; i++) {
    const write = cluster.submit(follower, ['incr', 'n']);
    assert.equal(repliesOf(cluster.awaitOutcome(write, 5)), [i]);
    const read = cluster.read(follower, ['get', 'n']);
    assert.equal(repliesOf(cluster.awaitOutcome(read, 6)), [`${i}`]);
  }
});

test.run();
