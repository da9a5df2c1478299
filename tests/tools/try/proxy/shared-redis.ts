/**
 * Sets up tests of a gateway in front of a Redis that has data and other users.
 *
 * @module
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { type Callback, suite, type Test } from 'uvu';
import { COMMAND_TABLE } from '../../../../src/cluster/gateway/commands/lookup.ts';
import { greetTarget } from '../../../../tools/try/proxy/greet-target.ts';
import type { ProxyServer } from '../../../../tools/try/proxy/proxy-server.ts';
import { type Finished, finishRestore } from '../../../../tools/try/proxy/shared/finish-restore.ts';
import { Footprint } from '../../../../tools/try/proxy/shared/footprint.ts';
import { ServerData } from '../../../../tools/try/proxy/shared/server-data.ts';
import { encode, RawClient, until } from '../../../cluster/gateway/helpers.ts';
import { inLongForm } from '../../../helpers/long-form.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { keepCopiesApart } from './copies-folder.ts';
import { freePort, openProxy } from './redis-setup.ts';

interface Context {
  redis: RedisProcess;
  port: number;
}

interface SharedSuite {
  readonly test: Test<Context>;
  /** Defines a test that the short form runs only with Redis 7. */
  readonly costlyTest: (name: string, body: Callback<Context>) => void;
  readonly version: number;
  /** What the gateway has told the user in this test. */
  readonly told: readonly string[];
  /** Opens a gateway in front of the server as it is, and closes it after `use`. */
  readonly inFront: (
    port: number,
    use: (proxy: ProxyServer, footprint: Footprint) => Promise<void>,
  ) => Promise<void>;
}

/** Data of the server before any client came. */
export const BEFORE = [
  ['select', '0'],
  ['set', 'text', 'a\r\nb'],
  ['rpush', 'list', 'a', 'b'],
  ['zadd', 'scores', '1.5', 'a'],
  ['set', 'brief', 'v', 'px', '3600000'],
  ['select', '3'],
  ['set', 'text', 'in 3'],
];

export const library = (reply: string): string =>
  `#!lua name=lib\nredis.register_function('f', function() redis.call('del', 'list') return '${reply}' end)`;

/** Runs the tests that `define` adds with Redis 7 and with Redis 8. */
export function withSharedRedis(title: string, define: (suite: SharedSuite) => void): void {
  for (const version of [7, 8]) {
    const test = suite<Context>(`Redis ${version}: ${title}`);
    if (!isRedisInstalled(version)) {
      test.skip('it is not installed', () => undefined);
      test.run();
      continue;
    }
    test.before(async context => {
      context.port = await freePort();
      context.redis = await RedisProcess.start(context.port, version);
    });
    keepCopiesApart(test);
    const told: string[] = [];
    test.after(({ redis }) => redis.stop());
    test.after.each(async ({ redis }) => {
      told.length = 0;
      for (const command of [
        ['acl', 'setuser', 'default', '+@all'],
        ['config', 'set', 'maxmemory-policy', 'noeviction', 'maxmemory', '0'],
        ['config', 'resetstat'],
        ['flushall'],
        ['function', 'flush'],
        ['select', '0'],
      ])
        await redis.call(command);
    });

    const inFront: SharedSuite['inFront'] = async (port, use) => {
      const target = { host: '127.0.0.1', port };
      const footprint = new Footprint(await greetTarget(target), COMMAND_TABLE, target, text =>
        told.push(text),
      );
      const proxy = await openProxy(port, { footprint });
      try {
        await use(proxy, footprint);
      } finally {
        footprint.close();
        await proxy.close();
      }
    };
    const costlyTest = version === 7 ? test : inLongForm(test);
    define({ test, costlyTest, version, told, inFront });
    test.run();
  }
}

/** Sends the commands in one pipeline and waits for all replies. */
export async function send(port: number, ...commands: readonly (readonly string[])[]): Promise<string> {
  const client = await RawClient.open(port);
  client.send([...commands, ['echo', 'the end']].map(encode).join(''));
  await until('the replies', () => client.received.includes('the end'));
  client.close();
  return client.received;
}

export async function dataIn(redis: RedisProcess): Promise<readonly unknown[]> {
  const all: unknown[] = [];
  for (const database of ['0', '3', '5']) {
    await redis.call(['select', database]);
    for (const key of ((await redis.call(['keys', '*'])) as string[]).sort()) {
      all.push([database, key, await redis.call(['dump', key]), Number(await redis.call(['ttl', key])) > 0]);
    }
  }
  return all;
}

export const infoOf = async (redis: RedisProcess, field: string): Promise<string | undefined> =>
  new RegExp(`^${field}:(\\S+)`, 'm').exec(await redis.callRaw(['info']))?.[1];

/** Makes the server a cache with 600 KB of free memory, of which Redis takes 24 KB at the first call of each command. Returns its number of keys. */
export async function fillCache(redis: RedisProcess): Promise<unknown> {
  const page = 'local t = {} for j = 1, 100 do t[j] = redis.sha1hex(i .. ":" .. j) end';
  await redis.call([
    'eval',
    `for i = 1, 600 do ${page} redis.call("set", "page:" .. i, table.concat(t)) end`,
    '0',
  ]);
  const limit = Number(await infoOf(redis, 'used_memory')) + 600_000;
  await redis.call(['config', 'set', 'maxmemory-policy', 'allkeys-lru', 'maxmemory', String(limit)]);
  return redis.call(['dbsize']);
}

/**
 * Forwards a free port to this address. Like `ssh -L`, the tunnel forwards the replies of a half-closed connection.
 *
 * @param requestsOf can delay what a client sends
 */
export async function openTunnel(
  address: NetConnectOpts,
  requestsOf = (client: Socket): Readable => client,
): Promise<{ readonly port: number; close(): void }> {
  const listener = createServer({ noDelay: true, allowHalfOpen: true }, client => {
    const server = connect({ ...address, noDelay: true });
    requestsOf(client).pipe(server).pipe(client);
    for (const end of [client, server])
      end.on('error', () => end.destroy()).on('close', () => (end === client ? server : client).end());
  }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  return { port: (listener.address() as AddressInfo).port, close: () => void listener.close() };
}

/** Does what `raftkv restore-keys` does. */
export function restoreFrom(path: string, port: number, force: boolean): Promise<Finished> {
  const data = new ServerData({ host: '127.0.0.1', port });
  return finishRestore(path, data, force).finally(() => data.close());
}
