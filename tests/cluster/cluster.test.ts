/**
 * Tests whole clusters of threads. They start, serve clients, survive faults, and leave nothing behind.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { suite } from 'uvu';
import { startCluster } from '../../src/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS, PATIENTLY } from '../helpers/hang-limit.ts';
import { ask, getSurely, portOf, putSurely, withCluster } from './cluster-helpers.ts';
import { until } from './echo-process.ts';

const cluster = suite('cluster');

/** Resources of the test runner: its output and its timers. */
const IGNORED: ReadonlySet<string> = new Set(['TTYWrap', 'PipeWrap', 'Timeout', 'Immediate']);

/** Returns what keeps the process alive: threads, ports and sockets. A leaked timer would do the same and cause a timeout. */
const resources = (): readonly string[] =>
  process.getActiveResourcesInfo().filter(name => !IGNORED.has(name));

cluster('three nodes start, stop, and leave no thread or handle', async () => {
  const before = resources();
  const started = await startCluster({ nodes: 3 });
  await started.put('key', 'value');
  await started.stop();
  // Closed ports disappear within a few turns of the event loop.
  await until('no handle left', () => resources().length <= before.length);
});

cluster('a start that was called off before it began leaves nothing running', async () => {
  const before = resources();
  await assert.rejects(startCluster({ nodes: 3, signal: AbortSignal.abort() }), { name: 'AbortError' });
  await until('no handle left', () => resources().length <= before.length);
});

cluster('more nodes than one machine carries are refused at once', async () => {
  await assert.rejects(startCluster({ nodes: 51 }), /expected at most 50 nodes on one machine, found 51/);
});

cluster('a value written is read at every node', () =>
  withCluster({}, async cluster => {
    const written = await cluster.put('key', 'value');
    assert.deepEqual([written.ok, written.text], [true, 'OK']);
    assert.ok((written.index ?? 0) > 0 && (written.term ?? 0) > 0);
    for (const node of [0, 1, 2]) assert.equal(await getSurely(cluster, 'key', node), 'value');
    assert.equal(await getSurely(cluster, 'nothing'), null);
    assert.equal((await cluster.command(['NOSUCH'])).ok, false);
  }),
);

cluster('when the leader is killed another takes over, and the revived node catches up', () =>
  withCluster({}, async cluster => {
    await putSurely(cluster, 'before', '1');
    const first = await cluster.waitForLeader(PATIENTLY);
    await cluster.kill(first);
    const { leader } = await cluster.waitFor(status => status.leader !== null && status.leader !== first, {
      ...PATIENTLY,
      what: 'another leader',
    });
    assert.notEqual(leader, first);
    assert.equal(await getSurely(cluster, 'before'), '1');
    await putSurely(cluster, 'after', '2');
    await cluster.revive(first);
    await cluster.waitForConverged(PATIENTLY);
    assert.equal(await getSurely(cluster, 'after', first), '2');
  }),
);

cluster('the status of a converged cluster includes the last write', () =>
  withCluster({}, async cluster => {
    for (let keys = 1; keys <= 10; keys++) {
      await putSurely(cluster, `key${keys}`, 'value');
      const { nodes } = await cluster.waitForConverged(PATIENTLY);
      assert.deepEqual(
        nodes.map(node => node.keys),
        [keys, keys, keys],
      );
    }
  }),
);

cluster('a memory disk outlives its threads: all nodes killed and revived keep the data', () =>
  withCluster({}, async cluster => {
    for (let i = 0; i < 20; i++) await putSurely(cluster, `key${i}`, `value${i}`);
    await Promise.all([0, 1, 2].map(node => cluster.kill(node)));
    await assert.rejects(cluster.get('key0'), { code: 'node-down' });
    await Promise.all([0, 1, 2].map(node => cluster.revive(node)));
    await cluster.waitForLeader(PATIENTLY);
    for (let i = 0; i < 20; i++) assert.equal(await getSurely(cluster, `key${i}`), `value${i}`);
  }),
);

cluster('a command whose node is killed meanwhile has an unknown outcome, not a refusal', () =>
  withCluster({}, async cluster => {
    const leader = await cluster.waitForLeader(PATIENTLY);
    await cluster.isolate(leader);
    const pending = cluster.command(['SET', 'key', 'value'], leader);
    await cluster.kill(leader);
    const result = await pending;
    assert.deepEqual([result.ok, result.unknown], [false, true]);
    await assert.rejects(cluster.command(['SET', 'key', 'value'], leader), { code: 'node-down' });
  }),
);

cluster('a paused node freezes with its port; its status stays; resumed, it catches up', () =>
  withCluster({}, async cluster => {
    const leader = await cluster.waitForLeader(PATIENTLY);
    const port = await portOf(cluster, leader);
    assert.equal(await ask(port, 'PING', HANG_MS), '+PONG');
    await cluster.pause(leader);
    assert.equal(await ask(port, 'PING', 200), null);
    await cluster.waitFor(status => status.leader !== null && status.leader !== leader, PATIENTLY);
    await putSurely(cluster, 'meanwhile', 'yes');
    const paused = (await cluster.status()).nodes[leader];
    assert.equal(paused?.state, 'paused');
    assert.equal(paused?.raft?.role, 'leader', 'as it was when it last spoke');
    await cluster.resume(leader);
    await cluster.waitForConverged(PATIENTLY);
    assert.equal(await ask(port, 'GET meanwhile', HANG_MS), '$3\r\nyes');
  }),
);

cluster('a killed node’s port is closed, a revived one’s open again at the same place', () =>
  withCluster({}, async cluster => {
    const port = await portOf(cluster, 1);
    await cluster.kill(1);
    assert.equal(await ask(port, 'PING', 500), null);
    await cluster.revive(1);
    assert.equal(await portOf(cluster, 1), port);
    assert.equal(await ask(port, 'PING', HANG_MS), '+PONG');
  }),
);

cluster('the only server of a config has nobody to wait for', async () => {
  await using started = await startCluster({ nodes: 1, host: '127.0.0.1' });
  assert.equal((await started.put('key', 'value')).ok, true);
});

cluster('a port in use is named, and nothing stays behind', async () => {
  const portStart = await freePorts(3);
  const server = createServer();
  await new Promise<void>(resolve => server.listen(portStart + 1, '127.0.0.1', resolve));
  const before = resources();
  await assert.rejects(startCluster({ nodes: 3, config: { portStart } }), {
    code: 'port-in-use',
    message: new RegExp(String(portStart + 1)),
  });
  // Closed ports disappear within a few turns of the event loop.
  await until('no handle left', () => resources().length <= before.length);
  await new Promise(resolve => server.close(resolve));
});

cluster('commands of the language reach the cluster; what does not parse changes nothing', () =>
  withCluster({}, async cluster => {
    assert.equal((await cluster.execute('put a b')).kind, 'done');
    assert.equal((await cluster.execute('put')).kind, 'invalid');
    assert.equal((await cluster.execute('edit 0 1 0.25')).kind, 'done');
    const { links } = await cluster.status();
    assert.equal(links.find(({ from, to }) => from === 0 && to === 1)?.faults.drop, 0.25);
  }),
);

cluster.run();
