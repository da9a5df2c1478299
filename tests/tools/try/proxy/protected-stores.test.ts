/** Tests every store that serves the data of a server with a password: a stranger gets nothing, and the program gets the data. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startTarget } from '../../../../tools/try/proxy/start-target.ts';
import { lockFor } from '../../../../tools/try/proxy/store-lock.ts';
import { freePorts } from '../../../helpers/free-ports.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { RAFTKV, startServer, workspace } from '../../../helpers/serve.ts';
import { startRedis } from '../../../helpers/start-redis.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';

const test = suite('stores with the data of a protected server');
const withRedis = isRedisInstalled() ? test : test.skip;
const PASSWORD = 'the-password-of-the-server';
const PORT = await freePorts(10);
const URL = `redis://:${PASSWORD}@127.0.0.1:${PORT}`;
const scratch = workspace(1, PORT + 1, [`control_port: ${PORT + 2}`]);
let redis: RedisProcess | null = null;

test.before(async () => {
  if (!isRedisInstalled()) return;
  redis = await RedisProcess.start(PORT);
  await redis.call(['set', 'email', 'private']);
  await redis.call(['config', 'set', 'requirepass', PASSWORD]);
});
test.after(async () => {
  await redis?.stop();
  scratch.remove();
});

/** Reads a key as a stranger, with the login of the server, and with the address. */
const CLIENTS = `redis-cli -p $REDIS_PORT get email
  redis-cli -p $REDIS_PORT --no-auth-warning -a ${PASSWORD} get email
  redis-cli -u $REDIS_URL --no-auth-warning get email`;
const EXPECTED = /^NOAUTH .*\s+private\nprivate\n/;

const clientsAt = (port: number, url: string): string =>
  execFileSync('sh', ['-c', CLIENTS], {
    env: { ...process.env, REDIS_PORT: String(port), REDIS_URL: url },
    encoding: 'utf8',
  });

function tryWith(options: readonly string[], line: string): string {
  const args = [RAFTKV, 'try', ...options, '--port', String(PORT + 4), '--runs', '1', '--faults', 'delay'];
  const { stdout, stderr } = spawnSync(process.execPath, [...args, '--', 'sh', '-c', line], {
    cwd: scratch.folder,
    encoding: 'utf8',
    timeout: HANG_MS,
  });
  return stdout + stderr;
}

for (const options of [{ target: URL }, { from: URL }, { from: URL, spawn: 'redis-server' }]) {
  const name = Object.keys(options).join(' and ');

  withRedis(`try with ${name}, and its report`, () => {
    const flags = Object.entries(options).flatMap(([option, value]) => [`--${option}`, value]);
    if ('from' in options) flags.push('--program-uses-url');
    const real = `redis-cli -u $REDIS_URL --no-auth-warning info server | tr -d '\\r' | sed -n 's/^tcp_port://p'`;
    const line = `{ ${CLIENTS}; redis-cli -p $(${real}) get email; } >seen; [ $REDIS_PASSWORD = ${PASSWORD} ] && rm seen; :`;
    const said = tryWith([...flags, '--report', name], line);
    const seen = readFileSync(join(scratch.folder, 'seen'), 'utf8');
    assert.match(seen, EXPECTED, said);
    assert.match(seen, /private\nNOAUTH/, 'the server behind the proxy');
    for (const file of readdirSync(join(scratch.folder, name)))
      assert.is(statSync(join(scratch.folder, name, file)).mode & 0o077, 0, file);
  });

  withRedis(`startRedis with ${name}`, async () => {
    await using server = await startRedis(options);
    await server.reset();
    assert.match(clientsAt(server.port, server.url), EXPECTED);
  });
}

withRedis('a report about a dump is private', () => {
  // An empty dump whose checksum is turned off.
  writeFileSync(join(scratch.folder, 'real.rdb'), `REDIS0009\xff${'\0'.repeat(8)}`, 'latin1');
  const said = tryWith(['--spawn', 'redis-server', '--rdb', 'real.rdb', '--report', 'rdb'], CLIENTS);
  assert.is(statSync(join(scratch.folder, 'rdb', 'report.html')).mode & 0o077, 0, said);
});

withRedis('try tells a program without a login where the password is', () => {
  assert.match(tryWith(['--target', URL], 'redis-cli -p $REDIS_PORT set a 1'), /NOAUTH.*REDIS_PASSWORD/);
});

withRedis('serve, and its control port', async () => {
  await using _server = await startServer([scratch.config, '--engine', 'redis', '--target', URL]);
  assert.match(clientsAt(PORT + 1, `redis://default:${PASSWORD}@127.0.0.1:${PORT + 1}`), EXPECTED);
  const chaos = (...login: readonly string[]): string =>
    spawnSync('redis-cli', ['-p', String(PORT + 2), ...login, 'chaos', 'get', 'email']).stdout.toString();
  assert.match(chaos(), /^NOAUTH/);
  assert.match(chaos('-a', PASSWORD), 'private');
});

test('a client certificate is a login too, and a server without a login gets no lock', async () => {
  const open = { host: '127.0.0.1', port: PORT };
  const target = { ...open, tls: { cert: 'certificate' } };
  assert.is(lockFor(open), null);
  assert.ok(lockFor(target));
  assert.match(await startTarget({ target, users: [] }).then(String, String), 'client certificate');
});

test.run();
