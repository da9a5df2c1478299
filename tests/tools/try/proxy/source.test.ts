/**
 * Tests `--from` and `startRedis({ from })`: each run begins with a private copy, and the source is only read.
 *
 * @module
 */

import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import { PrivateCopy } from '../../../../tools/try/proxy/source/private-copy.ts';
import { readSource } from '../../../../tools/try/proxy/source/read-source.ts';
import type { SourceData, SourceOptions } from '../../../../tools/try/proxy/source/source-data.ts';
import { encode, RawClient, until } from '../../../cluster/gateway/helpers.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { casesOf } from '../../../helpers/long-form.ts';
import { eventually } from '../../../helpers/serve.ts';
import { type RedisOptions, startRedis } from '../../../helpers/start-redis.ts';
import { tryOut } from '../../../helpers/try-out.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { freePort } from './redis-setup.ts';
import { BEFORE, dataIn, fillCache, infoOf, library, send, withSharedRedis } from './shared-redis.ts';

const at = (port: number) => ({ host: '127.0.0.1', port });
const read = (port: number, options: Partial<SourceOptions> = {}): Promise<SourceData> =>
  readSource({ server: at(port), database: null, match: null, ...options }, { onProgress: () => {} });

/** Values of every type that are larger than the free memory of `fillCache`. */
const LARGE = `for i = 1, 20000 do local word = redis.sha1hex(i)
  redis.call('rpush', 'large:list', word) redis.call('sadd', 'large:set', word) redis.call('append', 'large:text', word)
  redis.call('zadd', 'large:zset', i / 7, word) redis.call('hset', 'large:hash', word, i) end
  redis.call('pexpire', 'large:list', 3600000)`;

/** Returns all values of database 0 in a form that does not depend on the server. */
async function valuesAt(port: number): Promise<unknown> {
  const client = await connect({ ...at(port), timeoutMs: HANG_MS, encoding: 'latin1' });
  const ask = async (...words: readonly string[]) => plain(await client.command(words));
  const sorted = async (...words: readonly string[]) =>
    [...((await ask(...words)) as readonly string[])].sort();
  const values: Record<string, unknown> = {};
  for (const key of await sorted('keys', '*')) {
    const readers: Readonly<Record<string, () => Promise<unknown>>> = {
      string: () => ask('get', key),
      list: () => ask('lrange', key, '0', '-1'),
      set: () => sorted('smembers', key),
      hash: () => sorted('hgetall', key),
      zset: async () =>
        ((await ask('zrange', key, '0', '-1', 'withscores')) as string[]).map((word, n) =>
          n % 2 ? Number(word) : word,
        ),
      stream: async () => [await ask('xrange', key, '-', '+'), await ask('xpending', key, 'group')],
    };
    values[key] = [await readers[String(await ask('type', key))]?.(), Number(await ask('pttl', key)) > 0];
  }
  client.close();
  return JSON.stringify(values);
}

withSharedRedis('a private copy', ({ test, costlyTest, version }) => {
  async function withStore(
    options: RedisOptions,
    use: (store: Awaited<ReturnType<typeof startRedis>>) => Promise<void>,
  ) {
    await using store = await startRedis(options);
    await use(store);
  }

  costlyTest(
    'of a nearly full cache causes no write and no eviction, also of keys above its free memory',
    async ({ redis, port }) => {
      await redis.call(['eval', LARGE, '0']);
      await fillCache(redis);
      const [monitor, other] = [await RawClient.open(port), await RawClient.open(port)];
      monitor.send(encode(['monitor']));
      await monitor.expect('+OK\r\n');
      // Redis evicts before it runs a command, so another client must send some while the replies are on their way.
      const busy = setInterval(() => other.send(encode(['ping'])), 1);
      const changes = await infoOf(redis, 'rdb_changes_since_last_save');
      const source = await read(port).finally(() => clearInterval(busy));
      await redis.call(['echo', 'the end']);
      await until('the end of the output', () => monitor.received.includes('the end'));
      for (const client of [monitor, other]) client.close();
      assert.equal(
        [await infoOf(redis, 'evicted_keys'), await infoOf(redis, 'rdb_changes_since_last_save')],
        ['0', changes],
      );
      const names = new Set([...monitor.received.matchAll(/\] "([A-Z]+)"/g)].map(([, name = '']) => name));
      assert.ok(names.has('DUMP') && names.has('HSCAN'));
      for (const name of names)
        assert.not.match(
          JSON.stringify(((await redis.call(['command', 'info', name])) as unknown[][])[0]?.[2]),
          'write',
        );
      await redis.call(['config', 'set', 'maxmemory', '0']);
      await withStore({}, async store => {
        await new PrivateCopy(source, assert.unreachable).writeTo(at(store.port));
        assert.ok((await valuesAt(store.port)) === (await valuesAt(port)), 'the copy differs');
      });
    },
  );

  for (const spawn of [undefined, 'redis-server']) {
    const where = spawn === undefined ? 'the built-in store' : 'a spawned Redis 7';
    (isRedisInstalled(7) ? test : test.skip)(
      `is in ${where} at the start and after each reset`,
      async ({ redis, port }) => {
        for (const words of [
          ['xadd', 'events', '1-1', 'a', '1'],
          ['xgroup', 'create', 'events', 'group', '0'],
          ['xreadgroup', 'group', 'group', 'worker', 'streams', 'events', '>'],
          ['hset', 'bytes \xff\x00', '\xfe', '\x00'],
          ['sadd', 'members', 'a', '1'],
          ['function', 'load', library('copied')],
          ...BEFORE,
        ])
          await redis.call(words);
        const [before, expected] = [await dataIn(redis), await valuesAt(port)];
        await withStore(
          { from: `redis://127.0.0.1:${port}`, ...(spawn === undefined ? {} : { spawn }) },
          async store => {
            for (let round = 0; round < 2; round++) {
              assert.is(await valuesAt(store.port), expected);
              assert.match(
                await send(store.port, ['fcall', 'f', '0'], ['select', '3'], ['get', 'text'], ['flushall']),
                /copied[\s\S]*in 3/,
              );
              await store.reset();
            }
          },
        );
        assert.equal(await dataIn(redis), before);
      },
    );

    (isRedisInstalled(7) ? costlyTest : test.skip)(
      `of one database and pattern is where clients of ${where} begin`,
      async ({ redis, port }) => {
        for (const words of [...BEFORE, ['set', 'other', '1']]) await redis.call(words);
        const options = { from: `redis://127.0.0.1:${port}`, database: 3, match: 't*' };
        await withStore({ ...options, ...(spawn === undefined ? {} : { spawn }) }, async store => {
          const replies = await send(
            store.port,
            ['get', 'text'],
            ['select', '3'],
            ['dbsize'],
            ['select', '0'],
            ['dbsize'],
          );
          assert.match(replies, /^\$4\r\nin 3\r\n\+OK\r\n:1\r\n\+OK\r\n:0\r\n/);
        });
      },
    );
  }

  for (const rights of [[], ['-memory', '-strlen']]) {
    costlyTest(
      `counts values that compress well with their real size (${rights.join(' ')})`,
      async ({ redis, port }) => {
        await redis.call(['eval', "for i = 1, 9 do redis.call('setrange', 'page:' .. i, 3e7, 'x') end", '0']);
        await redis.call(['acl', 'setuser', 'default', ...rights]);
        assert.match(await read(port).then(String, String), 'more than 256 MB');
        if (rights.length === 0)
          assert.not.match(String(await redis.call(['info', 'commandstats'])), 'cmdstat_dump');
      },
    );
  }

  if (version >= 8)
    test('gives a hash field in each run the time that it had left', async ({ redis, port }) => {
      await redis.call(['hset', 'hash', 'field', 'v']);
      await redis.call(['hpexpire', 'hash', '600000', 'fields', '1', 'field']);
      const source = await read(port);
      const leftMs = Number(
        String(
          await redis.call(['eval', "return redis.call('hpttl', 'hash', 'fields', 1, 'field')[1]", '0']),
        ),
      );
      const [command] = source.keys.flatMap(({ value }) => (typeof value === 'string' ? [] : value.slice(1)));
      assert.equal([command?.[0], Number(command?.[2]) >= leftMs], ['HPEXPIRE', true]);
    });

  for (const rights of [['+@read'], ['+@read', '-dump', '-memory']]) {
    test(`needs only the right to read (${rights.join(' ')})`, async ({ redis, port }) => {
      for (const words of BEFORE) await redis.call(words);
      await redis.call(['acl', 'setuser', 'reader', 'reset', 'on', '>secret', '~*', ...rights]);
      const source = await read(port, { server: { ...at(port), username: 'reader', password: 'secret' } });
      assert.match(source.notes.join(), /copied 4 keys .*\+function\|list.*\+select/);
      const other = read(port, {
        server: { ...at(port), username: 'reader', password: 'secret' },
        database: 3,
      });
      assert.match(await other.then(String, String), 'the right +select');
      await withStore({}, async store => {
        await new PrivateCopy(source, assert.unreachable).writeTo(at(store.port));
        assert.is(await valuesAt(store.port), await valuesAt(port));
      });
    });
  }

  test('can come from a replica', async ({ redis, port }) => {
    const own = await freePort();
    await using replica = await RedisProcess.start(own, version);
    await redis.call(['config', 'set', 'repl-diskless-sync-delay', '0']);
    await redis.call(['set', 'a', '1']);
    await replica.call(['config', 'set', 'repl-diskless-load', 'swapdb']);
    await replica.call(['replicaof', '127.0.0.1', String(port)]);
    await eventually(
      'the link',
      async () => /link_status:up/.exec(String(await replica.call(['info']))) ?? undefined,
    );
    assert.equal(
      (await read(own)).keys.map(({ key }) => key),
      ['a'],
    );
    await replica.call(['acl', 'setuser', 'default', '-info']);
    assert.match(await read(own).then(String, String), /does not tell whether it is connected to its master/);
  });

  costlyTest(
    'above the limit is refused before a key is read, unless a pattern selects fewer',
    async ({ redis, port }) => {
      await redis.call(['eval', 'for i = 0, 200000 do redis.call("set", i, 1) end', '0']);
      assert.match(
        await read(port).then(String, String),
        /it has 200,001 keys, and a copy takes at most 200,000 keys .*--match/,
      );
      assert.is((await read(port, { match: '1234?' })).keys.length, 10);
    },
  );

  if (version >= 8)
    test('names a type that the store lacks, and has the other keys', async ({ redis, port }) => {
      await redis.call(['vadd', 'vectors', 'values', '2', '1', '1', 'a']);
      await redis.call(['set', 'a', '1']);
      const told: string[] = [];
      const copy = new PrivateCopy(await read(port), text => told.push(text));
      await withStore({}, async store => {
        for (let round = 0; round < 2; round++) await copy.writeTo(at(store.port));
        assert.is(await valuesAt(store.port), '{"a":["1",false]}');
      });
      assert.match(
        told.join('\n'),
        /^warning: the private store lacks the type vectorset, .*1 key, such as "vectors"[^\n]*$/,
      );
    });

  for (const flags of version === 7 ? casesOf([[], ['--spawn', 'redis-server']], 1) : []) {
    test(`is the start of each run of try ${flags.join(' ')}`, async ({ redis, port }) => {
      await redis.call(['set', 'stock', '5']);
      const program = 'set -e; [ "$(redis-cli -p $REDIS_PORT decr stock)" = 4 ]';
      const options = ['--from', `redis://127.0.0.1:${port}`, '--runs', '3', '--faults', 'delay', '--json'];
      const { code, stdout, stderr } = tryOut(...options, ...flags, '--', 'sh', '-c', program);
      assert.match(stderr, /copied 1 key from Redis 7/);
      assert.equal([code, JSON.parse(stdout).calm.calls, await redis.call(['get', 'stock'])], [0, 1, '5']);
    });
  }
});
