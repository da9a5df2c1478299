/**
 * Tests who may use the gateway in front of a real server, and CHAOS.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import type { ProxyOptions } from '../../../../tools/try/proxy/proxy-server.ts';
import { lockFor } from '../../../../tools/try/proxy/store-lock.ts';
import { encode, RawClient, until } from '../../../cluster/gateway/helpers.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { freePort, openProxy } from './redis-setup.ts';

const test = suite('access to the gateway in front of a server');
const withRedis = isRedisInstalled() ? test : test.skip;
let port = 0;
let redis: RedisProcess | null = null;

test.before(async () => {
  if (!isRedisInstalled()) return;
  port = await freePort();
  redis = await RedisProcess.start(port);
  await redis.call(['select', '5']);
  await redis.call(['set', 'place', 'five']);
  await redis.call(['acl', 'setuser', 'guest', 'on', '>guest', '~*', '+@read', '+select']);
  await redis.call(['config', 'set', 'requirepass', 'server']);
});
test.after(() => redis?.stop());

const passwordSha256 = createHash('sha256').update('config').digest('hex');
const USERS = [
  { name: 'default', role: 'admin', passwordSha256 },
  { name: 'reader', role: 'read-only', passwordSha256 },
] as const;

/** Sends the lines in one pipeline, and returns the first word of each reply. */
async function replies(options: Partial<ProxyOptions>, ...lines: readonly string[]): Promise<string> {
  const target = { host: '127.0.0.1', port, password: 'server', database: 5 };
  const admin = { execute: async () => ({ kind: 'done', text: 'ran' }), status: async () => ({}) };
  const proxy = await openProxy(port, {
    target,
    admin: admin as unknown as ProxyOptions['admin'],
    ...options,
  });
  const client = await connect({ host: '127.0.0.1', port: proxy.port, timeoutMs: HANG_MS });
  const outcomes = await Promise.all(lines.map(line => client.execute(line.split(' '))));
  await proxy.close();
  return outcomes
    .map(each => (each.kind === 'ok' ? String(plain(each.reply)) : each.error.message).split(/[ ,]/)[0])
    .join(' ');
}

withRedis('the password of the config is asked for', async () => {
  const lines = [
    'get place',
    'chaos status',
    'auth wrong',
    'auth reader config',
    'auth config',
    'get place',
    'chaos status',
    'reset',
    'chaos status',
    'get place',
  ];
  assert.is(
    await replies({ users: USERS }, ...lines),
    'NOAUTH NOAUTH WRONGPASS NOPERM OK five ran RESET NOAUTH NOAUTH',
  );
  assert.is(
    await replies({ users: USERS }, 'hello 2 auth default config setname a', 'client getname'),
    'server a',
  );
});

withRedis(
  'clients that log in themselves begin in the chosen database, and only the operator gets CHAOS',
  async () => {
    const own = { users: lockFor({ host: '', port, password: 'server' })?.users ?? [] };
    assert.is(
      await replies(own, 'chaos status', 'auth guest guest', 'get place', 'chaos status'),
      'NOAUTH OK five NOPERM',
    );
    assert.is(
      await replies(own, 'auth wrong', 'hello 2 auth default server', 'get place', 'chaos status'),
      'WRONGPASS server five ran',
    );
    const both = { users: USERS };
    assert.is(await replies(both, 'auth server', 'get place', 'chaos status'), 'OK five NOPERM');
    assert.is(await replies(both, 'auth config', 'get place', 'chaos status'), 'OK five ran');
  },
);

withRedis('a big number that is no integer passes unchanged', async () => {
  const proxy = await openProxy(port, { target: { host: '127.0.0.1', port, password: 'server' } });
  const client = await RawClient.open(proxy.port);
  const commands = [
    ['hello', '3', 'auth', 'default', 'server'],
    ['multi'],
    ['eval', 'return { big_number = "1.5" }', '0'],
    ['exec'],
    ['echo', 'the end'],
  ];
  client.send(commands.map(encode).join(''));
  await until('the replies', () => client.received.includes('the end'));
  assert.match(client.received, '*1\r\n(1.5\r\n');
  await proxy.close();
});

test.run();
