/**
 * Tests a follower that catches up while the leader has little bandwidth, with real sizes and timers.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { statusText } from '../../src/cluster/chaos/status-text.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { clusterMetrics } from '../../src/ops/metrics/cluster-metrics.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

const config = { electionTimeoutMinMs: 300, electionTimeoutMaxMs: 600 };
const VALUE = 'v'.repeat(5_000);

async function run(cluster: Cluster, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const { kind, text } = await cluster.execute(line);
    assert.equal(kind, 'done', `${line}: ${text}`);
  }
}

/** Lets the nodes miss 1 MB. */
async function miss(cluster: Cluster, nodes: string, needs: 'log' | 'snapshot'): Promise<void> {
  await run(cluster, 'transfer 0', `kill ${nodes}`);
  for (let key = 0; key < 200; key++) await cluster.put(`key${key}`, VALUE);
  await run(cluster, ...(needs === 'snapshot' ? ['snapshot 0'] : []), 'wait 1s');
}

for (const needs of ['log', 'snapshot'] as const) {
  const options = { config: { ...config, snapshotEntries: needs === 'log' ? 10_000 : 300 } };

  test(`two of five nodes get the ${needs} at the speed of the leader's card, and fifty callers get their replies`, () =>
    withVirtualCluster({ ...options, nodes: 5 }, async cluster => {
      await miss(cluster, '3,4', needs);
      const { term } = await cluster.status();
      await run(cluster, 'bandwidth * * 300kB/s', 'revive 3,4');
      for (let second = 0; second < 10; second++) {
        const calls = Array.from({ length: 50 }, (_, caller) => cluster.put(`caller${caller}`, 'x'));
        const [results] = await Promise.all([Promise.all(calls), sleep(1_000)]);
        assert.ok(results.every(({ ok }) => ok));
      }
      await run(cluster, 'expect converged within 1s');
      assert.equal((await cluster.status()).term, term);
    }));

  test(`status and metrics show how much of the ${needs} a node lacks, and the node is never stalled`, () =>
    withVirtualCluster(options, async cluster => {
      await miss(cluster, '2', needs);
      await run(cluster, 'bandwidth 0 2 50kB/s', 'revive 2', 'wait 10s');
      const status = await cluster.status();
      const { bytes = 0, entries = 0, snapshot } = status.nodes[2]?.lag ?? {};
      assert.ok(bytes > 500_000 && bytes < 650_000 && entries > 90, `${bytes} bytes, ${entries} entries`);
      assert.equal(
        snapshot && snapshot.totalBytes - snapshot.receivedBytes,
        needs === 'log' ? undefined : bytes,
      );
      assert.match(statusText(status), /\nnode 2: behind, has applied entry \d+ of \d+, \d+k to go/);
      const metrics = await clusterMetrics(status);
      assert.match(metrics, new RegExp(`^raftkv_raft_lag_bytes{node="2"} ${bytes}$`, 'm'));
      assert.equal(/^raftkv_snapshot_received_ratio{node="2"} 0\.4/m.test(metrics), needs === 'snapshot');
      assert.equal(status.nodes[2]?.health?.state, 'ok');
      await run(cluster, 'expect converged within 20s', 'wait 3s');
      assert.ok((await cluster.status()).nodes.every(({ lag }) => lag === undefined));
    }));
}

test('a backlog of large entries, each of which fills the link for long, costs no election', () =>
  withVirtualCluster({ config, nodes: 5 }, async cluster => {
    await run(cluster, 'transfer 0', 'wait until converged', 'kill 2');
    for (let key = 0; key < 40; key++) await cluster.put('hot', 'v'.repeat(80_000));
    const { term } = await cluster.status();
    await run(cluster, 'wait 1s', 'bandwidth * * 1MB/s', 'revive 2', 'expect converged within 5s');
    assert.equal((await cluster.status()).term, term);
  }));

test('a follower that has died while it caught up does not slow down another', () =>
  withVirtualCluster(
    { config: { electionTimeoutMinMs: 150, electionTimeoutMaxMs: 300 }, nodes: 5 },
    async cluster => {
      await run(cluster, 'transfer 0', 'wait until converged', 'kill 3,4');
      for (let write = 0; write < 80; write++)
        await cluster.put('hot', 'v'.repeat(write % 2 === 0 ? 1 : 40_000));
      await run(cluster, 'delay 0 4 20ms', 'delay 4 0 20ms', 'bandwidth 0 3 20kB/s', 'bandwidth 0 4 500kB/s');
      await run(
        cluster,
        'revive 3',
        'wait 500ms',
        'kill 3',
        'revive 4',
        'expect applied of 4 >= 82 within 4s',
      );
    },
  ));

test('jitter does not keep the window small', () =>
  withVirtualCluster({ config: { ...config, snapshotEntries: 300 } }, async cluster => {
    await miss(cluster, '2', 'snapshot');
    await run(cluster, 'delay 0 2 1ms 200ms', 'revive 2', 'expect converged within 3s');
  }));

for (const needs of ['log', 'snapshot'] as const) {
  test(`the ${needs} still fills a link whose round trip rises during the transfer`, () =>
    withVirtualCluster(
      { config: { ...config, snapshotEntries: needs === 'log' ? 10_000 : 300 } },
      async cluster => {
        await miss(cluster, '2', needs);
        await run(
          cluster,
          'bandwidth 0 2 200kB/s',
          'delay 0 2 40ms',
          'revive 2',
          'wait 1s',
          'delay 0 2 280ms',
        );
        await run(cluster, 'expect converged within 7s');
      },
    ));
}

test('copies of lost entries do not flood a narrow link after a node has caught up', () =>
  withVirtualCluster({ config }, async cluster => {
    await run(cluster, 'transfer 0', 'wait until converged', 'kill 2');
    for (let key = 0; key < 40; key++) await cluster.put('hot', 'v'.repeat(1_250));
    const sentBytes = async (): Promise<number> =>
      (await cluster.status()).links.find(({ from, to }) => from === 0 && to === 2)?.counters.bytes ?? 0;
    const before = await sentBytes();
    await run(cluster, 'wait 1s', 'bandwidth 0 2 10kB/s', 'loss 0 2 0.1', 'loss 2 0 0.1', 'revive 2');
    for (let round = 0; round < 60; round++)
      await Promise.all([cluster.execute(`via 2 set hot ${'v'.repeat(1_250)}`), sleep(500)]);
    await run(cluster, 'expect converged within 1s');
    const bytes = (await sentBytes()) - before;
    assert.ok(bytes < 3 * 100 * 1_250, `${bytes} bytes for 100 values`);
  }));

test.run();
