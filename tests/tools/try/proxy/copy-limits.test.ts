/**
 * Tests that nothing is lost on a server that evicts keys, or whose data is too large to copy.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import type { RedisProcess } from '../../../store/kv/redis-process.ts';
import { BEFORE, dataIn, library, send, withSharedRedis } from './shared-redis.ts';

const FILL = ['eval', 'for i = 1, 50002 do redis.call("set", i, i) end', '0'];

const evicting = (limit: number): readonly string[] => [
  'config',
  'set',
  'maxmemory-policy',
  'allkeys-random',
  'maxmemory',
  String(limit),
];

const usedBy = async (port: number): Promise<number> =>
  Number(/used_memory:(\d+)/.exec(await send(port, ['info', 'memory']))?.[1]);

/** The server evicts until the large key is gone, so each attempt takes other keys with it by chance. */
async function evictSome(redis: RedisProcess, gateway: number): Promise<void> {
  const { length } = await dataIn(redis);
  do assert.match(await send(gateway, ['setrange', 'large', '40000000', 'x']), /^:/);
  while ((await dataIn(redis)).length >= length);
}

withSharedRedis('evictions and large databases', ({ test, costlyTest, told, inFront }) => {
  for (const rights of [['+@all'], ['-config']]) {
    test(`evicted keys of all databases are restored (${rights.join(' ')})`, async ({ redis, port }) => {
      for (const command of [...BEFORE, evicting(30e6), ['acl', 'setuser', 'default', ...rights]])
        await redis.call(command);
      const before = await dataIn(redis);
      await inFront(port, async (proxy, footprint) => {
        await footprint.survey();
        await evictSome(redis, proxy.port);
        await footprint.reset();
        assert.equal(await dataIn(redis), before);
        assert.match(told.at(-1) ?? '', /^the server evicted \d+ keys? .*\(evicted_keys\)$/);
      });
    });
  }

  test('evicted keys are restored if another client sets maxmemory after the start', async ({
    redis,
    port,
  }) => {
    for (const command of BEFORE) await redis.call(command);
    const before = await dataIn(redis);
    await inFront(port, async (proxy, footprint) => {
      await footprint.survey();
      await redis.call(evicting(30e6));
      await evictSome(redis, proxy.port);
      await footprint.reset();
      assert.equal(await dataIn(redis), before);
    });
  });

  test('evictions that begin during a run fail the reset, which names the keys', async ({ redis, port }) => {
    for (const command of BEFORE) await redis.call(command);
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ['set', 'first', '1']);
      await redis.call(evicting(1));
      await redis.call(evicting(0));
      assert.match(await footprint.reset().then(String, String), /missing since the start, .*"scores"/);
    });
  });

  test('without the right to RESTORE, the program creates keys and changes none', async ({ redis, port }) => {
    for (const command of [...BEFORE, ['acl', 'setuser', 'default', '-restore']]) await redis.call(command);
    await inFront(port, async proxy => {
      const replies = await send(proxy.port, ['set', 'new', '1'], ['del', 'text']);
      assert.match(replies, /^\+OK\r\n-ERR .*refuses RESTORE/);
    });
  });

  costlyTest('in a large database, only commands that name their keys pass', async ({ redis, port }) => {
    await redis.call(FILL);
    await inFront(port, async (proxy, footprint) => {
      const unlock = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end';
      const replies = await send(
        proxy.port,
        ['eval', unlock, '1', '7', '7'],
        ['flushdb'],
        ['eval', 'redis.call("del", ARGV[1])', '0', '8'],
      );
      assert.match(replies, /^:1\r\n-ERR .* FLUSHDB.* 50,00[12] keys.*\r\n-ERR .* EVAL/);
      await footprint.reset().catch(() => {});
      assert.is(await redis.call(['dbsize']), 50_002);
    });
  });

  costlyTest('beside a large database, nothing passes that could change it', async ({ redis, port }) => {
    await redis.call(FILL);
    const wipe = String(await redis.call(['script', 'load', 'redis.call("flushall")']));
    const source = 'return redis.call("incr", KEYS[1])';
    const count = ['evalsha', String(await redis.call(['script', 'load', source])), '1', 'n'];
    await redis.call(['function', 'load', library('x').replace("'del', 'list'", "'flushall'")]);
    await inFront(port, async (proxy, footprint) => {
      const asked = await send(
        proxy.port,
        ['select', '5'],
        ['evalsha', wipe, '0'],
        count,
        ['script', 'load', source],
        count,
      );
      assert.match(asked, /^\+OK\r\n(-NOSCRIPT .*\r\n){2}\$40\r\n\w+\r\n:1\r\n/);
      await footprint.reset();
      const refused = await send(
        proxy.port,
        ['select', '5'],
        ['fcall', 'f', '0'],
        ['multi'],
        ['evalsha', wipe, '0'],
        ['exec'],
      );
      assert.match(refused, /refused FCALL[\s\S]*refused EVALSHA/);
      await footprint.reset().catch(() => {});
      const through = (name: string): readonly string[] => [
        'eval',
        'local rcall = redis.call rcall(ARGV[1], "x", 1)',
        '0',
        name,
      ];
      const computed = ['eval', 'local rcall = redis.call rcall(("llahsulf"):reverse())', '0'];
      assert.match(
        await send(proxy.port, ['select', '5'], through('lpush'), through('swapdb'), computed),
        /^\+OK\r\n\$-1\r\n(-ERR .* EVAL.*--from.*--spawn.*--flush.*\r\n){2}/,
      );
      await footprint.reset().catch(() => {});
      assert.is(await redis.call(['dbsize']), 50_002);
    });
  });

  costlyTest(
    'beside a large database, nothing passes that could make the server evict',
    async ({ redis, port }) => {
      await redis.call(FILL);
      const used = await usedBy(port);
      await inFront(port, async (proxy, footprint) => {
        const replyTo = async (...commands: readonly (readonly string[])[]): Promise<string> => {
          const replies = await send(proxy.port, ...commands);
          await footprint.reset().catch(() => {});
          return replies;
        };
        const set = ['set', 'new', '1'];
        assert.match(await replyTo(evicting(1)), /^-ERR .* CONFIG.*maxmemory-policy protects the data/);
        await redis.call(evicting(10 * used));
        assert.match(
          await replyTo(set, ['setrange', 'new', String(10 * used), 'x']),
          /^\+OK\r\n-ERR .* SETRANGE.*evicts keys.*--spawn/,
        );
        await redis.call(evicting(Math.round(1.5 * used)));
        assert.match(await replyTo(set), /^-ERR .* evicts keys \(allkeys-random\)/);
        await redis.call(evicting(10 * used));
        await redis.call(['acl', 'setuser', 'default', '-info', '-config']);
        assert.match(await replyTo(set), /^-ERR .*does not tell whether it evicts/);
        assert.is(await redis.call(['dbsize']), 50_002);
      });
    },
  );
});
