import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { hasProc } from '../../../src/base/system/proc-files.ts';
import { listeningPorts } from '../../../src/base/system/tcp-sockets.ts';
import { startCluster } from '../../../src/index.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { hasPrograms } from '../../helpers/system-programs.ts';

/** Counts the TCP sockets on which this process listens. */
const listening = (): number => listeningPorts([process.pid]).length;

const seesPorts = hasProc() || hasPrograms('lsof') ? test : test.skip;

seesPorts('without a gateway no port is open, also after a restart, and the methods work', async () => {
  const before = listening();
  const config = { portStart: 5001, controlPort: 5000 };
  const cluster = await startCluster({ nodes: 3, gateway: false, threads: 'one', config });
  try {
    await cluster.put('a', '1');
    await cluster.kill(0);
    await cluster.revive(0);
    assert.is(listening(), before);
    assert.equal(
      (await cluster.status()).nodes.map(({ port }) => port),
      [0, 0, 0],
    );
    await cluster.execute('wait until converged');
    assert.is((await cluster.execute('debug value:a 0')).text.includes('1'), true);
  } finally {
    await cluster.stop();
  }
  const usual = await startCluster({ nodes: 1, threads: 'one' });
  const opened = listening();
  await usual.stop();
  assert.ok(opened > before, 'the count sees the port of a gateway');
});

test('a cluster on several hosts refuses to run without a gateway', async () => {
  const failure = await startCluster({ gateway: false, host: '127.0.0.1' }).catch((error: Error) => error);
  assert.match(String(failure), 'gateway: false cannot be combined with host');
});

test('with port 0, a revived node keeps its port, or takes a free one if another process has that port', async () => {
  const cluster = await startCluster({ nodes: 1 });
  const portOf = async (): Promise<number> => (await cluster.status()).nodes[0]?.port ?? 0;
  const first = await portOf();
  const other = createServer();
  try {
    await cluster.kill(0);
    await once(other.listen(first, '127.0.0.1'), 'listening');
    await cluster.revive(0);
    await cluster.waitForLeader(PATIENTLY);
    const second = await portOf();
    assert.is.not(second, first);
    const client = await connect({ host: '127.0.0.1', port: second, timeoutMs: HANG_MS });
    assert.is(plain(await client.command(['PING'])), 'PONG');
    client.close();
    await cluster.kill(0);
    await cluster.revive(0);
    assert.is(await portOf(), second);
  } finally {
    other.close();
    await cluster.stop();
  }
});

test.run();
