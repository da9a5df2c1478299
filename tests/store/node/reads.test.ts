/**
 * Tests leases, stale reads and confirmation rounds.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Cluster, ELECTION_TICKS, TICK_MS } from './cluster.ts';

/** A cluster with one node that runs only once in ten milliseconds, as if its scripts took that long. */
class ClusterWithSlowNode extends Cluster {
  slow: number | null = null;
  #nextTurnMs = 0;

  override turn(node: number): void {
    if (node !== this.slow) super.turn(node);
    else if (this.nowMs >= this.#nextTurnMs) {
      this.#nextTurnMs = this.nowMs + 10;
      super.turn(node);
    } else this.at(this.#nextTurnMs - this.nowMs, () => this.turn(node));
  }
}

test('lease reads at the leader need no round while the lease holds', () => {
  const cluster = new Cluster({ seed: 71, leaseReads: true });
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['set', 'k', 'v']);
  assert.is(cluster.get(leader, 'k', 'lease'), 'v');
  const beganMs = cluster.nowMs;
  assert.is(cluster.get(leader, 'k', 'lease'), 'v');
  assert.is(cluster.nowMs, beganMs);
});

test('a leader that is cut off stops to serve lease reads before another one can be elected', () => {
  const cluster = new Cluster({ size: 5, seed: 72, leaseReads: true });
  const old = cluster.awaitLeader();
  const rest = [0, 1, 2, 3, 4].filter(node => node !== old);
  cluster.execute(old, ['set', 'k', '1']);
  cluster.get(old, 'k', 'lease');
  cluster.cut([old], rest);
  cluster.until(() => rest.includes(cluster.leader() ?? -1), 'another leader');
  cluster.execute(rest[0] ?? 0, ['set', 'k', '2']);
  const outcome = cluster.awaitOutcome(cluster.read(old, ['get', 'k'], 'lease'));
  assert.is(outcome.kind, 'refused');
});

test('with leases a node that has just started does not vote for an election timeout', () => {
  const cluster = new Cluster({ size: 3, seed: 73, leaseReads: true });
  const leader = cluster.awaitLeader();
  const [voter = 0, candidate = 0] = [0, 1, 2].filter(node => node !== leader);
  cluster.get(leader, 'k', 'lease');
  cluster.cut([voter, candidate], [leader]);
  cluster.kill(voter);
  cluster.start(voter);
  const startedMs = cluster.nowMs;
  cluster.driver(candidate).control({ kind: 'campaign' }, () => {});
  cluster.until(() => [voter, candidate].includes(cluster.leader() ?? -1), 'another leader');
  assert.ok(cluster.nowMs - startedMs >= (ELECTION_TICKS - 1) * TICK_MS);
});

test('stale reads are answered by a node alone', () => {
  const cluster = new Cluster({ seed: 74 });
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['set', 'k', 'v']);
  cluster.converge();
  const other = (leader + 1) % 3;
  cluster.cut([0], [1], [2]);
  assert.is(cluster.get(other, 'k', 'stale'), 'v');
});

test('a read waits until its node has applied up to the read index', () => {
  const cluster = new Cluster({ seed: 75 });
  const leader = cluster.awaitLeader();
  const behind = (leader + 1) % 3;
  cluster.member(behind).faulty.setFault({ kind: 'slow', ms: 150 });
  cluster.execute(leader, ['set', 'k', 'v']);
  assert.is(cluster.get(behind, 'k', 'stale'), null);
  assert.is(cluster.get(behind, 'k'), 'v');
});

test('a read at a node in the middle of a long entry sees all of it: others have acknowledged it', () => {
  const cluster = new ClusterWithSlowNode({ seed: 76 });
  const leader = cluster.awaitLeader();
  const slow = (leader + 1) % 3;
  cluster.execute(leader, ['set', 'k', 'old']);
  cluster.converge();
  cluster.slow = slow;
  // Together they stay below `LONG_WORK_STEPS`, so that the SET is not deferred to another entry.
  const long = ['eval', 'for i = 1, 150000 do end', '0'];
  cluster.execute(leader, ...Array.from({ length: 12 }, () => long), ['set', 'k', 'new']);
  assert.is(cluster.get(leader, 'k'), 'new');
  cluster.until(() => cluster.driver(slow).isWithinEntry, 'the slow node to begin with the entry');
  assert.is(cluster.get(slow, 'k'), 'new');
});

test.run();
