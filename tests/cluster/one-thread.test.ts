/**
 * Tests nodes that share one thread. An action on one node affects only that node, and the final state is the same as with a thread for
 * each node.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { suite } from 'uvu';
import type { Cluster, ClusterOptions } from '../../src/index.ts';
import { HANG_MS, PATIENTLY } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { ask, getSurely, portOf, putSurely, withCluster, withDirectory } from './cluster-helpers.ts';

const oneThread = suite('one thread');
const ONE = { threads: 'one' } as const;

const otherThan = (node: number): number => (node + 1) % 3;

/** Causes every kind of fault, with a write during each. */
async function breakAndWrite(cluster: Cluster): Promise<void> {
  await putSurely(cluster, 'before', '1');
  await cluster.kill(0);
  await putSurely(cluster, 'killed', '2');
  await cluster.revive(0);
  await cluster.pause(1);
  await putSurely(cluster, 'paused', '3');
  await cluster.resume(1);
  await cluster.setDisk(1, { kind: 'slow', delayMs: 5 });
  await cluster.setClock(1, 60_000, 2);
  await cluster.setLink(null, null, { drop: 0.2, delayMs: 1, duplicate: 0.2 });
  await putSurely(cluster, 'lossy', '4');
  await cluster.heal();
  const alone = await cluster.waitForLeader(PATIENTLY);
  await cluster.isolate(alone);
  assert.equal((await cluster.command(['SET', 'lost', 'x'], alone)).ok, false);
  await putSurely(cluster, 'isolated', '5');
  await cluster.heal();
  await cluster.setDisk(1, { kind: 'ok' });
  await cluster.setSpeed(0.5);
  await putSurely(cluster, 'slowed', '6');
  await cluster.setSpeed(1);
  await cluster.addNode(3);
  await cluster.removeNode(2);
  await putSurely(cluster, 'moved', '7');
}

async function endStateOf(options: ClusterOptions): Promise<unknown> {
  let end: unknown = null;
  await withCluster({ config: { rpcTimeoutMs: 600 }, ...options }, async cluster => {
    await breakAndWrite(cluster);
    const { nodes, links, quorum } = await cluster.waitForConverged({ timeoutMs: HANG_MS });
    const { text: keys } = await cluster.command(['KEYS', '*']);
    const names = ['before', 'killed', 'paused', 'lossy', 'lost', 'isolated', 'slowed', 'moved'];
    end = {
      quorum,
      keys: keys.split(/\s+/).sort(),
      values: await Promise.all(names.map(name => getSurely(cluster, name))),
      nodes: nodes.map(({ node, state, clockOffsetMs, diskFault }) => [
        node,
        state,
        clockOffsetMs,
        diskFault,
      ]),
      faults: links.map(({ from, to, faults }) => [from, to, faults]),
    };
  });
  return end;
}

inLongForm(oneThread)('the same faults and writes end in the same state with threads and without', () =>
  withDirectory(async one => {
    const [inOne, inMany] = [
      await endStateOf({ ...ONE, dataDirectory: one }),
      await endStateOf({ threads: 'many' }),
    ];
    assert.deepEqual(inOne, inMany);
  }),
);

oneThread('a killed node cuts its clients, waiting ones too, and closes its port; the others go on', () =>
  withCluster(ONE, async cluster => {
    const leader = await cluster.waitForLeader(PATIENTLY);
    const killed = otherThan(leader);
    const port = await portOf(cluster, killed);
    const waiting = connect(port, '127.0.0.1');
    waiting.on('error', () => {});
    waiting.write('BLPOP jobs 0\r\n');
    await cluster.waitFor(({ nodes }) => nodes[killed]?.clients === 1, { ...PATIENTLY, what: 'the client' });
    // `once` would reject if the kill resets the connection, which happens if the node has not read the command yet.
    const cut = new Promise(resolve => waiting.once('close', resolve));
    await cluster.kill(killed);
    await cut;
    assert.equal(await ask(port, 'PING', HANG_MS), null);
    assert.equal(await ask(await portOf(cluster, leader), 'PING', HANG_MS), '+PONG');
    await putSurely(cluster, 'k', 'v');
    await cluster.revive(killed);
    assert.equal(await ask(port, 'PING', HANG_MS), '+PONG');
    assert.equal(await getSurely(cluster, 'k', killed), 'v');
  }),
);

oneThread('a paused node takes connections and answers nobody until it goes on; the others answer', () =>
  withCluster(ONE, async cluster => {
    const leader = await cluster.waitForLeader(PATIENTLY);
    const paused = otherThan(leader);
    const port = await portOf(cluster, paused);
    const before = connect(port, '127.0.0.1');
    before.write('PING\r\n');
    assert.equal(String((await once(before, 'data'))[0]), '+PONG\r\n');
    await cluster.pause(paused);
    const after = connect(port, '127.0.0.1');
    await once(after, 'connect');
    const told: string[] = [];
    for (const socket of [before, after]) socket.on('data', data => told.push(String(data)));
    before.write('PING\r\n');
    after.write('PING\r\n');
    for (let i = 0; i < 20; i++) await putSurely(cluster, 'k', `${i}`);
    assert.deepEqual(told, []);
    await cluster.resume(paused);
    while (told.length < 2) await new Promise(resolve => setTimeout(resolve, 5));
    assert.deepEqual(told, ['+PONG\r\n', '+PONG\r\n']);
    assert.equal(await getSurely(cluster, 'k', paused), '19');
    before.destroy();
    after.destroy();
  }),
);

oneThread('a disk that fails ends its node and no other, and what was acknowledged is there again', () =>
  withDirectory(dataDirectory =>
    withCluster({ ...ONE, dataDirectory }, async cluster => {
      await putSurely(cluster, 'k', 'v');
      const failing = otherThan(await cluster.waitForLeader(PATIENTLY));
      await cluster.setDisk(failing, { kind: 'eio' });
      for (let i = 0; (await cluster.status()).nodes[failing]?.state === 'up'; i++) {
        await putSurely(cluster, 'n', `${i}`);
      }
      await putSurely(cluster, 'k', 'w');
      await cluster.setDisk(failing, { kind: 'ok' });
      if ((await cluster.status()).nodes[failing]?.state !== 'up') {
        await cluster.revive(failing).catch(() => {});
      }
      await cluster.waitForConverged({ timeoutMs: HANG_MS });
      assert.equal(await getSurely(cluster, 'k', failing), 'w');
    }),
  ),
);

oneThread('scripts call themselves as deep as in a thread of their own', async () => {
  const count = 'local n = 0 local function f() n = n + 1 return 1 + f() end pcall(f) return n';
  const depths: string[] = [];
  for (const threads of ['one', 'many'] as const) {
    await withCluster({ threads, nodes: 1 }, async cluster => {
      depths.push((await cluster.command(['EVAL', count, '0'])).text);
    });
  }
  assert.match(depths[0] ?? '', /^\(integer\) \d{4,}$/);
  assert.equal(depths[0], depths[1]);
});

oneThread('what threads cannot be is said in one line', () =>
  assert.rejects(
    withCluster({ threads: 'two' as 'one' }, async () => {}),
    /threads: expected many or one, found two/,
  ),
);

oneThread.run();
