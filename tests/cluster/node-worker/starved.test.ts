/**
 * Tests nodes that wait long for the processor before each turn.
 *
 * @module
 */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { MACHINE_TIME } from '../../../src/cluster/common/time/cluster-time.ts';
import { openGateway } from '../../../src/cluster/gateway/open-gateway.ts';
import { InThreadNode } from '../../../src/cluster/node-worker/one-thread/in-thread-node.ts';
import { THIS_COMPUTER } from '../../../src/cluster/node-worker/this-computer.ts';
import type { LaunchNode } from '../../../src/cluster/supervisor/running-node.ts';
import type { Cluster } from '../../../src/index.ts';
import { sharedProgress } from '../../../src/store/kv/progress.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

const config = { heartbeatMs: 50, electionTimeoutMinMs: 300, electionTimeoutMaxMs: 600, rpcTimeoutMs: 2_000 };

/** `use` sets in `waitsMs` how long each node waits for a turn. */
function withScheduler(use: (cluster: Cluster, waitsMs: number[]) => Promise<void>): Promise<void> {
  const waitsMs = [0, 0, 0];
  const launchNode: LaunchNode = (launch, hooks) => {
    const soon = (turn: () => void): void => {
      const waitMs = waitsMs[launch.identity.node] ?? 0;
      if (waitMs === 0) MACHINE_TIME.soon(turn);
      else MACHINE_TIME.later(turn, waitMs);
    };
    return new InThreadNode(
      launch,
      hooks,
      openGateway,
      { ...MACHINE_TIME, soon, next: soon },
      sharedProgress(),
      { computer: THIS_COMPUTER },
    );
  };
  return withVirtualCluster({ config }, cluster => use(cluster, waitsMs), launchNode);
}

const starvedNodes = async (cluster: Cluster): Promise<readonly number[]> =>
  (await cluster.status()).nodes.filter(node => node.timerLagMs !== undefined).map(({ node }) => node);

test('a leader that runs once within each election timeout stays the leader', () =>
  withScheduler(async (cluster, waitsMs) => {
    const leader = await cluster.waitForLeader();
    const { term } = await cluster.status();
    waitsMs[leader] = 200;
    assert.ok((await cluster.put('key', 'value')).ok);
    await sleep(10_000);
    assert.equal((await cluster.status()).term, term);
  }));

test('starved followers with waiting clients notice a dead leader within 20 turns', () =>
  withScheduler(async (cluster, waitsMs) => {
    await cluster.waitForConverged();
    const leader = await cluster.waitForLeader();
    await cluster.kill(leader);
    const writes = [1, 2].map(step =>
      cluster.command(['INCR', 'count'], (leader + step) % 3).catch(() => {}),
    );
    await sleep(20);
    waitsMs.fill(500);
    await cluster.waitFor(({ nodes }) => nodes.some(({ raft }) => raft?.leader !== leader), {
      timeoutMs: 20 * 500,
    });
    await cluster.waitForLeader({ timeoutMs: 60_000 });
    waitsMs.fill(0);
    await Promise.all(writes);
  }));

test('the status names a starved node until it has recovered', () =>
  withScheduler(async (cluster, waitsMs) => {
    const leader = await cluster.waitForLeader();
    waitsMs[leader] = 120;
    await sleep(2_000);
    assert.deepEqual(await starvedNodes(cluster), [leader]);
    const { text } = await cluster.execute('status');
    assert.match(
      text,
      new RegExp(`^node ${leader}: starved of CPU, timers are up to 1[012]\\d ms late$`, 'm'),
    );
    waitsMs[leader] = 0;
    await sleep(12_000);
    assert.deepEqual(await starvedNodes(cluster), []);
  }));

test('pauses, stopped time, fast clocks and slow disks are no starvation', () =>
  withScheduler(async cluster => {
    const faults = [
      ['pause all', 'resume all'],
      ['speed 0', 'speed 1'],
      ['clock 0 +10s 5', 'clock 0 +0s 1'],
      ['disk 0 slow 400ms', 'disk 0 ok'],
    ];
    for (const fault of faults) {
      for (const line of [...fault, ...fault, ...fault, ...fault]) {
        assert.equal((await cluster.execute(line)).kind, 'done', line);
        await sleep(700);
        assert.deepEqual(await starvedNodes(cluster), [], line);
      }
    }
  }));

test.run();
