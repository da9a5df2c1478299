/**
 * Tests that `add` and `transfer` wait for a node as long as it comes closer to the leader.
 *
 * @module
 */
import '../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CatchUpMeter, whileCatchingUp } from '../../../src/cluster/runtime/catch-up.ts';
import type { ClusterStatus, FollowerProgress, RaftStatus } from '../../../src/contract/status/status.ts';
import { inVirtualTime } from '../../helpers/virtual/clock.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';
import { putSurely } from '../cluster-helpers.ts';

const leading = (lastIndex: number, member: Partial<FollowerProgress>, term = 1): RaftStatus =>
  ({
    term,
    lastIndex,
    progress: [{ node: 1, state: 'replicate', match: 0, ...member }],
  }) as unknown as RaftStatus;

const sending = (snapshotBytes: number, term = 1): RaftStatus =>
  leading(100, { state: 'snapshot', snapshotBytes }, term);

const advances = (reports: readonly RaftStatus[]): readonly boolean[] => {
  const meter = new CatchUpMeter(1);
  return reports.map(raft => meter.hasAdvanced(raft));
};

test('more bytes of a snapshot are progress, and a transfer that starts again is none', () => {
  const reports = [0, 10, 10, 20, 0, 10, 30].map(bytes => sending(bytes));
  assert.equal(advances(reports), [false, true, false, true, false, false, true]);
});

test('the transfer of a new leader counts from its own start', () => {
  assert.equal(advances([sending(0), sending(50), sending(0, 2), sending(10, 2)]), [
    false,
    true,
    false,
    true,
  ]);
});

test('a node that lacks fewer bytes makes progress, although it lacks more entries', () => {
  const reports = [9_000, 8_000, 8_000].map((behindBytes, at) =>
    leading(100 + 10 * at, { match: at, behindBytes }),
  );
  assert.equal(advances(reports), [true, true, false]);
});

test('a node that follows the log at the same distance makes no progress', () => {
  const reports = [leading(100, { match: 50 }), leading(110, { match: 70 }), leading(130, { match: 90 })];
  assert.equal(advances(reports), [true, true, false]);
});

test('the wait outlasts its limit while there is progress, and ends without', () =>
  inVirtualTime(async () => {
    let bytes = 0;
    const status = (): ClusterStatus =>
      ({ leader: 0, nodes: [{ node: 0, raft: sending(Math.min(++bytes, 20)) }] }) as unknown as ClusterStatus;
    assert.is(
      await whileCatchingUp(
        status,
        1,
        () => bytes === 20,
        () => 50,
      ),
      true,
    );
    assert.is(
      await whileCatchingUp(
        status,
        1,
        () => false,
        () => 50,
      ),
      false,
    );
  }));

test('a transfer to a node that needs many election timeouts for its snapshot waits for it', async () => {
  const config = {
    heartbeatMs: 100,
    electionTimeoutMinMs: 600,
    electionTimeoutMaxMs: 800,
    snapshotEntries: 4,
  };
  await withVirtualCluster({ nodes: 3, config }, async cluster => {
    const slow = ((await cluster.waitForLeader()) + 1) % 3;
    await cluster.kill(slow);
    for (let key = 0; key < 14; key++) await putSurely(cluster, `k${key}`, 'x'.repeat(1 << 20));
    await cluster.snapshot(await cluster.waitForLeader());
    await cluster.execute(`delay * ${slow} 150ms`);
    await cluster.revive(slow);
    await cluster.transferLeadership(slow);
    assert.is((await cluster.status()).leader, slow);
  });
});

test.run();
