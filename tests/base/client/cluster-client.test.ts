/**
 * Tests the cluster client. It tries other nodes when a retry is safe.
 *
 * @module
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient } from '../../../src/base/client/cluster-client.ts';
import { plain } from '../../../src/base/client/reply.ts';
import { DATA_FULL } from '../../../src/store/kv/replies/error-replies.ts';
import { startGateway, type TestGateway } from '../../cluster/gateway/helpers.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';

const test = suite('cluster client');
const servers: TestGateway[] = [];

async function start(options: Parameters<typeof startGateway>[0] = {}): Promise<TestGateway> {
  const server = await startGateway(options);
  servers.push(server);
  return server;
}

test.after.each(async () => {
  for (const server of servers.splice(0)) await server.gateway.close();
});

const addressOf = ({ port }: TestGateway) => ({ host: '127.0.0.1', port });

test('it goes on to the next node when a command was certainly not executed', async () => {
  const [down, leaderless, good] = [await start(), await start(), await start()];
  await down.gateway.close();
  servers.shift();
  leaderless.engine.mode = { kind: 'refuse', code: 'no-leader' };
  const client = new ClusterClient({ nodes: [down, leaderless, good].map(addressOf), timeoutMs: HANG_MS });
  assert.is(plain(await client.command(['SET', 'k', 'v'])), 'OK');
  assert.is(good.engine.machine.readWords(['GET', 'k']), 'v');
  assert.is(leaderless.engine.writeBatches, 1);
  assert.is(plain(await client.command(['GET', 'k'])), 'v');
  assert.is(leaderless.engine.readBatches, 0);
  client.close();
});

test('it follows MOVED, and waits for a leader until its deadline', async () => {
  const follower = await start({ node: 1, redirect: true });
  const leader = await start();
  follower.engine.hint = { node: 0, host: '127.0.0.1', port: leader.port };
  const options = { nodes: [follower, leader].map(addressOf), timeoutMs: HANG_MS, retryDelayMs: 10 };
  const client = new ClusterClient({ ...options, deadlineMs: HANG_MS });
  const impatient = new ClusterClient({ ...options, deadlineMs: 300 });
  assert.is(plain(await client.command(['INCR', 'n'])), 1);
  leader.engine.mode = { kind: 'refuse', code: 'no-quorum' };
  const outcome = await impatient.execute(['INCR', 'n']);
  impatient.close();
  assert.is(outcome.kind, 'failed');
  setTimeout(() => {
    leader.engine.mode = { kind: 'execute' };
  }, 100);
  assert.is(plain(await client.command(['INCR', 'n'])), 2);
  client.close();
});

test('with failsWhenFull, it leaves an overloaded node, but reports a full store', async () => {
  const [overloaded, good] = [await start(), await start()];
  overloaded.engine.mode = { kind: 'refuse', code: 'overloaded' };
  const full = createServer(socket => socket.once('data', () => socket.end(`-${DATA_FULL.text}\r\n`)));
  await once(full.listen(0, '127.0.0.1'), 'listening');
  const { port } = full.address() as AddressInfo;
  const nodes = [addressOf(overloaded), { host: '127.0.0.1', port }, addressOf(good)];
  const client = new ClusterClient({ nodes, timeoutMs: HANG_MS, failsWhenFull: true });
  const outcome = await client.execute(['INCR', 'n']);
  client.close();
  full.close();
  assert.is(outcome.kind === 'failed' && outcome.error.message, DATA_FULL.text);
});

test('a write with an unknown outcome is not retried', async () => {
  const server = await start();
  server.engine.mode = { kind: 'lose' };
  const client = new ClusterClient({ nodes: [addressOf(server)], timeoutMs: HANG_MS });
  const outcome = await client.execute(['INCR', 'n']);
  assert.is(outcome.kind, 'unknown');
  assert.is(server.engine.machine.readWords(['GET', 'n']), '1');
  client.close();
});

test('a node that is silent is left: the next command goes to another one', async () => {
  const silent = createServer(() => {}).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  const nodes = [{ host: '127.0.0.1', port }, addressOf(await start())];
  // The deadline leaves no time for a second attempt.
  const client = new ClusterClient({ nodes, timeoutMs: 1000, deadlineMs: 100 });
  try {
    assert.is((await client.execute(['GET', 'k'])).kind, 'unknown');
    assert.is((await client.execute(['GET', 'k'])).kind, 'ok');
  } finally {
    client.close();
    silent.close();
  }
});

test('an error of the command itself is not retried', async () => {
  const server = await start();
  const client = new ClusterClient({ nodes: [addressOf(server)], timeoutMs: HANG_MS });
  await client.command(['SET', 'text', 'x']);
  const outcome = await client.execute(['INCR', 'text']);
  assert.is(outcome.kind, 'failed');
  assert.match(outcome.kind === 'failed' ? outcome.error.message : '', /not an integer/);
  client.close();
});

test.run();
