/**
 * Tests that servers in front of which the gateway cannot stand are refused with one line that names the reason.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClientTls } from '../../../../src/base/client/connection.ts';
import { greetTarget } from '../../../../tools/try/proxy/greet-target.ts';
import { hasProgram } from '../../../helpers/serve.ts';
import { Authority } from '../../../helpers/servers/certificates.ts';
import { isRedisInstalled } from '../../../store/kv/redis-process.ts';
import { freePort } from './redis-setup.ts';

const test = suite('greeting a server');
const withRedis = isRedisInstalled(7) ? test : test.skip;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-greet-'));
const started: ChildProcess[] = [];

test.after(async () => {
  for (const child of started) {
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }
  rmSync(folder, { recursive: true });
});

/** Starts a server with these arguments and returns its port when it is open. */
async function startRedis(...args: readonly string[]): Promise<number> {
  const port = await freePort();
  const options = ['--port', String(port), '--save', '', '--dir', folder];
  started.push(spawn('redis-server', [...args, ...options], { stdio: 'ignore' }));
  for (;;) {
    const socket = connect(port, '127.0.0.1');
    const isOpen = await Promise.race([
      once(socket, 'connect').then(() => true),
      once(socket, 'close').then(() => false),
    ]).catch(() => false);
    socket.destroy();
    if (isOpen) return port;
    await new Promise(resolve => setTimeout(resolve, 20));
  }
}

/** Returns the reason for which the server is refused. */
async function refusalOf(port: number, password?: string, tls?: ClientTls): Promise<string> {
  const target = {
    host: '127.0.0.1',
    port,
    ...(password === undefined ? {} : { password }),
    ...(tls === undefined ? {} : { tls }),
  };
  const outcome = await greetTarget(target).then(
    facts => `accepted: ${facts.program}`,
    (error: Error) => error.message,
  );
  assert.not.match(outcome, /\n/);
  return outcome.replace(`127.0.0.1:${port} `, '');
}

/** Starts a server that is no Redis. */
async function listen(receive: (socket: Socket) => void): Promise<number> {
  const port = await freePort();
  const server = createServer(receive).listen(port, '127.0.0.1');
  server.unref();
  await once(server, 'listening');
  return port;
}

test('nobody listens there', async () => {
  assert.is(await refusalOf(await freePort()), 'is not there: connection refused');
});

test('a server that closes connections', async () => {
  const port = await listen(socket => socket.destroy());
  assert.match(await refusalOf(port), /^closes connections at once: /);
  assert.match(await refusalOf(port, 'secret'), /^closes connections at once: /);
});

test('a server that speaks something else', async () => {
  const port = await listen(socket => {
    socket.on('error', () => undefined);
    socket.once('data', () => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  });
  assert.match(await refusalOf(port), /^does not speak the Redis protocol: /);
});

withRedis('passwords: none, a wrong one, the right one, and one that nobody asked for', async () => {
  const port = await startRedis('--requirepass', 'secret');
  assert.match(await refusalOf(port), /^asks for a password: RAFTKV_TARGET_PASSWORD /);
  assert.match(await refusalOf(port, 'wrong'), /^refuses the password: WRONGPASS /);
  assert.match(await refusalOf(port, 'secret'), /^accepted: Redis 7\./);
  assert.match(await refusalOf(await startRedis(), 'secret'), /^refuses the password: ERR AUTH /);
});

(hasProgram('openssl') ? withRedis : test.skip)(
  'a certificate that nobody knows, a known one, and a server without TLS',
  async () => {
    const authority = new Authority();
    const { certFile, keyFile } = authority.issue('server', ['IP:127.0.0.1']);
    const tlsPort = await freePort();
    const port = await startRedis(
      ...['--tls-port', String(tlsPort), '--tls-auth-clients', 'no'],
      ...['--tls-cert-file', certFile, '--tls-key-file', keyFile, '--tls-ca-cert-file', authority.caFile],
    );
    assert.match(await refusalOf(tlsPort), /^closes connections at once: .* rediss:/);
    assert.match(
      await refusalOf(tlsPort, undefined, {}),
      /^has a certificate that is not trusted here \(.*RAFTKV_TLS_CA/,
    );
    assert.match(await refusalOf(tlsPort, undefined, { ca: authority.ca }), /^accepted: Redis 7\./);
    authority.remove();
    assert.match(await refusalOf(port, undefined, {}), /^does not answer: .*begins with redis:/);
  },
);

withRedis('a replica names its master', async () => {
  const master = await startRedis();
  const port = await startRedis('--replicaof', '127.0.0.1', String(master));
  assert.is(await refusalOf(port), `is a replica and takes no writes: its master is 127.0.0.1:${master}`);
});

withRedis('a node of a Redis Cluster', async () => {
  assert.match(await refusalOf(await startRedis('--cluster-enabled', 'yes')), /^belongs to a Redis Cluster/);
});

withRedis('a sentinel', async () => {
  const file = join(folder, 'sentinel.conf');
  writeFileSync(file, '');
  assert.match(await refusalOf(await startRedis(file, '--sentinel')), /^is a sentinel: /);
});

test.run();
