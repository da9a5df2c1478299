/** Tests the rebuild of nodes whose disks in memory a chaos command has corrupted or lost. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { nodeLook } from '../../../tui/pictures/node-look.ts';
import { addClusterEvents, NO_EVENTS } from '../../../tui/state/event-lines.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

async function run(cluster: Cluster, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const result = await cluster.execute(line);
    assert.equal(result.kind, 'done', `${line}: ${result.text}`);
  }
}

const votes = (node: number): string => `expect node ${node} is voter within 30s`;
const textOf = async (cluster: Cluster): Promise<string> => statusText(await cluster.status());

async function stepsOf(cluster: Cluster): Promise<readonly string[]> {
  const codes = (await cluster.status()).events.map(({ detail }) => detail?.code ?? '');
  return codes.filter(code => ['faulty', 'rebuilding', 'rebuilt', 'removed'].includes(code));
}

for (const damage of ['corrupt', 'lose']) {
  test(`${damage}: the data survives the disks of all nodes, one after the other, and each keeps its port`, () =>
    withVirtualCluster({}, async cluster => {
      const ports = async () => (await cluster.status()).nodes.map(({ port }) => port);
      const before = await ports();
      for (const node of [0, 1, 2, 0]) await run(cluster, 'incr n', `disk ${node} ${damage}`, votes(node));
      await run(cluster, 'expect value of n is 4', 'expect converged within 10s');
      assert.deepEqual((await stepsOf(cluster)).slice(-3), ['faulty', 'rebuilding', 'rebuilt']);
      assert.deepEqual(await ports(), before);
      assert.match(await textOf(cluster), /3 of 3 up, 2 needed.*\n1 voter may stop/s);
    }));

  test(`${damage}: a node that has forgotten a write forms no majority with a node that never had it`, () =>
    withVirtualCluster({}, async cluster => {
      await run(cluster, 'transfer 0', 'kill 2', 'put a 1', 'kill 0,1');
      await run(cluster, `disk 1 ${damage}`, `disk 1 ${damage}`, 'expect node 1 is down', 'revive 1,2');
      await run(cluster, 'expect no leader for 10s');
      assert.deepEqual(await stepsOf(cluster), ['faulty']);
      assert.match(
        await textOf(cluster),
        /\nno majority of 2 voters: the files of node 1 are .*; node 0 is down\nnode 1: faulty: \w/,
      );
      await run(cluster, 'revive 0', votes(1), 'expect value of a is 1');
    }));
}

for (const [nodes, damaged] of [
  [1, 1],
  [2, 1],
  [3, 2],
  [10, 5],
] as const) {
  test(`with ${damaged} of ${nodes} disks lost, no node is rebuilt, and the status says why`, () =>
    withVirtualCluster({ nodes }, async cluster => {
      for (let node = 0; node < damaged; node++) await run(cluster, `disk ${node} lose`);
      await sleep(10_000);
      assert.ok(!(await stepsOf(cluster)).includes('rebuilding'));
      assert.match(await textOf(cluster), /No node is rebuilt.*start a new cluster/);
    }));
}

test('four of ten nodes are rebuilt at once', () =>
  withVirtualCluster({ nodes: 10 }, async cluster => {
    const damaged = [0, 3, 4, 9];
    await run(cluster, 'put a 1', ...damaged.map(node => `disk ${node} corrupt`), ...damaged.map(votes));
    await run(cluster, 'kill 1,2,5,6', 'expect value of a is 1 within 10s');
  }));

test('status and the screen show a learner and its snapshot, and a learner may lose its disk too', () =>
  withVirtualCluster({ config: { snapshotEntries: 10 } }, async cluster => {
    await run(cluster, 'transfer 0', ...[...'abcd'].map(key => `redis setrange ${key} 900000 x`));
    for (let write = 0; write < 30; write++) await run(cluster, 'incr n');
    await run(cluster, 'snapshot 0', 'bandwidth 0 2 2MB/s', 'disk 2 lose');
    const status = await cluster.waitFor(now => /snapshot, [1-9][\d.]*M/.test(statusText(now)));
    const text = statusText(status);
    assert.match(text, /2 of 3 voters up, 2 needed, 1 learner/);
    assert.match(text, /\n2 .* up +learner /);
    assert.match(text, /\nno voter may stop/);
    assert.match(text, /\nnode 2: receives a snapshot, [\d.]+[KM] of 3\.4M so far/);
    assert.deepEqual(
      status.nodes.map(node => nodeLook(node).word),
      ['leader', 'follower', 'learner'],
    );
    await run(cluster, 'expect node 2 is learner', 'disk 2 corrupt', 'heal', votes(2));
    await run(cluster, 'kill 0', 'expect value of n is 30 within 10s');
  }));

test('the events panel has one line for each step of a rebuild, although ten nodes report them', () =>
  withVirtualCluster({ nodes: 10 }, async cluster => {
    await run(cluster, 'transfer 0', 'disk 1 corrupt', votes(1), 'wait 1s');
    const codes = addClusterEvents(NO_EVENTS, await cluster.status()).lines.map(({ detail }) => detail?.code);
    const steps = codes.filter(code => code === 'voters' || code === 'rebuilding');
    assert.deepEqual(steps, ['voters', 'rebuilding', 'voters', 'voters']);
  }));

test('a damaged node that the operator removes stays removed, and can be added again', () =>
  withVirtualCluster({}, async cluster => {
    await run(cluster, 'transfer 0', 'disk 2 corrupt', 'remove 2', 'expect node 2 is removed for 5s');
    await run(cluster, 'add 2', votes(2));
  }));

test.run();
