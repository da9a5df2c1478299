/**
 * Tests that a planned stop or the removal of a node loses no element of a blocking pop.
 *
 * @module
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { startCluster } from '../../src/cluster/library/start-cluster.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS, PATIENTLY } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { assertNoJobLost } from '../helpers/popping-workers.ts';
import { eventually } from '../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';

const OPTIONS = {
  nodes: 3,
  config: { ...STABLE_ELECTIONS, rpcTimeoutMs: 10_000, portStart: await freePorts(10) },
};

const servingNodes = async (cluster: Cluster) =>
  (await cluster.waitFor(status => status.nodes.every(({ phase }) => phase === 'serving'), PATIENTLY)).nodes;

test('each job is with a worker or in the list after a stop', async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'raftkv-stop-'));
  let cluster = await startCluster({ ...OPTIONS, dataDirectory });
  try {
    await assertNoJobLost(await servingNodes(cluster), async () => {
      await cluster.stop();
      cluster = await startCluster({ ...OPTIONS, dataDirectory });
      return (await servingNodes(cluster))[0];
    });
  } finally {
    await cluster.stop();
    rmSync(dataDirectory, { recursive: true, force: true });
  }
});

inLongForm(test)('each job is with a worker or in the list after a stop without a majority', async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'raftkv-stop-'));
  let cluster = await startCluster({ ...OPTIONS, dataDirectory });
  try {
    const nodes = await servingNodes(cluster);
    const leader = await cluster.waitForLeader(PATIENTLY);
    const { host = '', port = 0 } = nodes[leader] ?? {};
    const late = await connect({ host, port, timeoutMs: HANG_MS });
    await assertNoJobLost([{ host, port }], async () => {
      // The followers store the pops, but the leader never hears of that.
      for (const { node } of nodes) if (node !== leader) await cluster.execute(`edit ${node} ${leader} 1`);
      // All workers may be between two pops now, so one more client pops. The node reads its BRPOP together with the PING.
      late.cork();
      const pong = late.command(['PING']);
      const pop = late.execute(['BRPOP', 'jobs', '0']);
      await pong;
      await cluster.stop();
      assert.is((await pop).kind, 'unknown');
      assert.equal(cluster.unresolvedPops, []);
      const list = join(dataDirectory, `node-${leader}`, 'undelivered');
      assert.ok(existsSync(list), 'the leader has stored its unresolved pops');
      cluster = await startCluster({ ...OPTIONS, dataDirectory });
      await eventually('the return of the jobs', async () => (existsSync(list) ? undefined : true));
      return (await servingNodes(cluster))[0];
    });
  } finally {
    await cluster.stop();
    rmSync(dataDirectory, { recursive: true, force: true });
  }
});

inLongForm(test)('each job is with a worker or in the list after the removal of their node', async () => {
  await using cluster = await startCluster(OPTIONS);
  const nodes = await servingNodes(cluster);
  await assertNoJobLost(nodes.slice(2), () => cluster.removeNode(2).then(() => nodes[0]));
});

inLongForm(test)('a node whose removal cannot be completed serves again', async () => {
  await using cluster = await startCluster(OPTIONS);
  const nodes = await servingNodes(cluster);
  const { leader } = await cluster.waitFor(status => status.leader !== null, PATIENTLY);
  const [dead, leaving] = nodes.filter(({ node }) => node !== leader);
  assert.ok(dead && leaving);
  await cluster.kill(dead.node);
  // The leader stays, but no majority can store the change.
  await cluster.execute(`disk ${leaving.node} full`);
  // Without `force`, the leader would refuse the removal before the node drains.
  const removal = cluster.execute(`remove ${leaving.node} force`);
  for (const phase of ['draining', 'serving']) {
    await eventually(phase, async () =>
      (await cluster.status()).nodes[leaving.node]?.phase === phase ? true : undefined,
    );
  }
  const connection = await connect({ host: leaving.host, port: leaving.port, timeoutMs: HANG_MS });
  assert.is(plain(await connection.command(['ECHO', 'again'])), 'again');
  connection.close();
  assert.is((await removal).kind, 'failed');
});

test.run();
