/** @module Tests that health means recent progress: in `/health`, in the advice of `status`, and in the log. */
import '../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { statusText } from '../../src/cluster/chaos/status-text.ts';
import { doAllWork } from '../../src/cluster/control/status/majority-text.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { healthOf } from '../../src/ops/metrics/metrics-server.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

/** Longer than the 5 s after which a node is stalled. */
const LONG_MS = 7_000;
const TIMERS = { heartbeatMs: 500, electionTimeoutMinMs: 3_000, electionTimeoutMaxMs: 4_000 };

async function run(cluster: Cluster, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) assert.equal((await cluster.execute(line)).kind, 'done', line);
}

const statesOf = ({ nodes }: ClusterStatus) => nodes.map(({ health }) => health?.state);

for (const role of ['follower', 'leader']) {
  test(`a ${role} whose syncs hang is stalled until it has caught up, and the others are not`, () =>
    withVirtualCluster({ config: TIMERS }, async cluster => {
      const leader = await cluster.waitForLeader();
      const sick = role === 'leader' ? leader : (leader + 1) % 3;
      await run(cluster, `disk ${sick} slow 12000`);
      const write = (): Promise<unknown> => cluster.execute(`try via ${(sick + 1) % 3} put k v`);
      await write();
      await sleep(LONG_MS);
      // The disk finishes a sync meanwhile.
      for (let look = 0; look < 30; look++) {
        await write();
        await sleep(500);
        const expected = [0, 1, 2].map(node => (node === sick ? 'stalled' : 'ok'));
        assert.deepEqual(statesOf(await cluster.status()), expected);
      }
      const status = await cluster.status();
      assert.match(
        statusText(status),
        /\nno voter may stop: writes need 2 .* has 2\nnode \d: health stalled: /,
      );
      assert.equal(doAllWork(status), false);
      assert.equal(healthOf(status, undefined).facts.status, 'degraded');
      await run(cluster, `disk ${sick} ok`);
      await cluster.waitFor(doAllWork, { timeoutMs: 30_000 });
    }));
}

test('a node is stalled if it hears its leader, but gets no entries', () =>
  withVirtualCluster({ config: TIMERS }, async cluster => {
    const leader = await cluster.waitForLeader();
    const sick = (leader + 1) % 3;
    await run(cluster, `filter * ${sick} AppendEntries`, `via ${leader} put k v`);
    await sleep(3_500);
    assert.match(statusText(await cluster.status()), /has 2\nnode \d: behind, has applied entry 1 of 2\n/);
    await sleep(LONG_MS);
    assert.equal(statesOf(await cluster.status())[sick], 'stalled');
  }));

for (const nodes of [1, 3]) {
  test(`/health fails if the syncs of all ${nodes} nodes hang, although no node is behind`, () =>
    withVirtualCluster({ nodes, config: TIMERS }, async cluster => {
      for (let node = 0; node < nodes; node++) await run(cluster, `disk ${node} slow 60000`);
      await run(cluster, 'try put k v');
      await sleep(LONG_MS);
      assert.equal(healthOf(await cluster.status(), undefined).isHealthy, false);
    }));
}

test('an idle cluster is not stalled, and neither is a node that is behind while time stands still', () =>
  withVirtualCluster({ config: TIMERS }, async cluster => {
    const leader = await cluster.waitForLeader();
    await run(cluster, 'put k v');
    await sleep(3 * LONG_MS);
    assert.ok(doAllWork(await cluster.status()));
    await run(cluster, `filter * ${(leader + 1) % 3} AppendEntries`, `via ${leader} put k w`, 'speed 0');
    await sleep(3 * LONG_MS);
    const status = await cluster.status();
    assert.deepEqual(statesOf(status), ['ok', 'ok', 'ok']);
    assert.ok(status.nodes.every(({ isBehind }) => isBehind === undefined));
  }));

test('a voter that receives a snapshot for long is not stalled, but counts for no spare voter', () =>
  withVirtualCluster({ config: { ...TIMERS, snapshotEntries: 10 } }, async cluster => {
    const leader = await cluster.waitForLeader();
    const late = (leader + 1) % 3;
    await run(cluster, `pause ${late}`);
    for (let key = 0; key < 40; key++) await cluster.command(['SET', `${key}`, 'x'.repeat(400_000)]);
    await run(cluster, `snapshot ${leader}`, `delay ${leader} ${late} 3s`, `resume ${late}`);
    let transferMs = 0;
    for (
      let status = await cluster.status();
      status.nodes[late]?.keys !== 40;
      status = await cluster.status()
    ) {
      assert.deepEqual(statesOf(status), ['ok', 'ok', 'ok']);
      if (/receives a snapshot/.test(statusText(status))) transferMs += 500;
      if (transferMs > 3_000) assert.match(statusText(status), /no voter may stop: writes need/);
      await sleep(500);
    }
    assert.ok(transferMs > LONG_MS, `the transfer took only ${transferMs} ms`);
  }));

test.run();
