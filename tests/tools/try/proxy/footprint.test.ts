/**
 * Tests that a server with data of its own has the same data again after a reset, whatever clients did in between.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { FaultList } from '../../../../src/cluster/control/clients/fault-list.ts';
import { finishRestore } from '../../../../tools/try/proxy/shared/finish-restore.ts';
import { ServerData } from '../../../../tools/try/proxy/shared/server-data.ts';
import { encode, RawClient, until } from '../../../cluster/gateway/helpers.ts';
import { hasProgram } from '../../../helpers/serve.ts';
import { RedisProcess } from '../../../store/kv/redis-process.ts';
import { buildModule } from './index-module.ts';
import { freePort } from './redis-setup.ts';
import { BEFORE, dataIn, library, send, withSharedRedis } from './shared-redis.ts';

withSharedRedis('what clients write is taken back', ({ test, version, told, inFront }) => {
  test('changed, deleted, renamed and new keys, in several databases', async ({ redis, port }) => {
    for (const command of BEFORE) await redis.call(command);
    const before = await dataIn(redis);
    await inFront(port, async (proxy, footprint) => {
      const replies = await send(
        proxy.port,
        ['set', 'text', 'other'],
        ['rpush', 'list', 'c'],
        ['rename', 'scores', 'renamed'],
        ['persist', 'brief'],
        ['incr', 'new'],
        ['multi'],
        ['select', '3'],
        ['del', 'text'],
        ['exec'],
        ['eval', 'redis.call("set", KEYS[1], 1)', '1', 'by a script'],
        ['select', '5'],
        ['set', 'alone', '1'],
      );
      assert.not.match(replies, /^-/m);
      assert.not.equal(await dataIn(redis), before);
      await footprint.reset();
      assert.equal(await dataIn(redis), before);
      await send(proxy.port, ['append', 'text', 'again']);
      await footprint.reset();
      assert.equal(await dataIn(redis), before, 'a second time');
      assert.equal(told, []);
      assert.not.ok(existsSync(footprint.path));
    });
  });

  const WRITTEN = [
    ['set', 'a', '1'],
    ['eval', 'redis.call("set", "unnamed", 1)', '0'],
    ['select', '5'],
    ['set', 'b', '1'],
  ];

  test('another program has written to an empty database: its data stay', async ({ redis, port }) => {
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ...WRITTEN);
      await redis.call(['select', '5']);
      await redis.call(['set', 'of another program', '1']);
      await redis.call(['eval', 'redis.call("set", "of its script", 1)', '0']);
      await footprint.reset();
      await redis.call(['select', '5']);
      assert.equal(((await redis.call(['keys', '*'])) as string[]).sort(), [
        'of another program',
        'of its script',
      ]);
      await redis.call(['select', '0']);
      assert.equal(await redis.call(['keys', '*']), [], 'MONITOR has named the key of the script');
    });
  });

  test('a server that refuses MONITOR keeps keys that only a script knows, and all else works', async ({
    redis,
    port,
  }) => {
    await redis.call(['acl', 'setuser', 'default', '-monitor']);
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ...WRITTEN);
      await footprint.reset();
      assert.equal(await redis.call(['keys', '*']), ['unnamed']);
      assert.match(told.join(), /unknown whether the program or another client wrote there: "unnamed"$/);
    });
    await redis.call(['acl', 'setuser', 'default', '+monitor']);
  });

  test('without MONITOR, each script is preceded by a copy of the new keys', async ({ redis, port }) => {
    await redis.call(['acl', 'setuser', 'default', '-monitor']);
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ['eval', 'redis.call("set", "unnamed", 1)', '0']);
      await redis.call(['set', 'late', 'theirs']);
      await send(proxy.port, ['eval', 'redis.call("del", "late")', '0']);
      assert.match(
        await footprint.reset().then(String, String),
        /unknown whether .*: ("unnamed", "late"|"late", "unnamed")/,
      );
      footprint.close();
      const data = new ServerData({ host: '127.0.0.1', port });
      await finishRestore(footprint.path, data, true).finally(() => data.close());
      assert.is(await redis.call(['get', 'late']), 'theirs');
    });
  });

  const SWEEPING: Readonly<Record<string, readonly (readonly string[])[]>> = {
    FLUSHDB: [['flushdb'], ['set', 'text', 'new']],
    FLUSHALL: [['multi'], ['flushall'], ['exec']],
    SWAPDB: [
      ['swapdb', '0', '3'],
      ['swapdb', '5', '3'],
    ],
    'MOVE and COPY': [
      ['move', 'list', '5'],
      ['copy', 'scores', 'text', 'db', '3', 'replace'],
    ],
    'a script with unnamed keys': [
      ['eval', 'redis.call("del", "list") redis.call("set", "a\\"\\n\\255", 1)', '0'],
    ],
    'a script in another database': [['eval', 'redis.call("select", 3) redis.call("del", "text")', '0']],
    'a script that computes its command': [['eval', 'redis.call(ARGV[1]:reverse())', '0', 'llahsulf']],
    'the last of several STORE options': [
      ['geoadd', 'places', '1', '1', 'here'],
      ['georadius', 'places', '1', '1', '5', 'km', 'store', 'first', 'store', 'text'],
      ['georadiusbymember', 'places', 'here', '5', 'km', 'storedist', 'first', 'storedist', 'scores'],
      ['sort', 'list', 'alpha', 'store', 'first', 'store', 'brief'],
    ],
    'a function': [
      ['function', 'load', 'replace', library('new')],
      ['fcall', 'f', '0'],
    ],
    'a write behind a SELECT that fails': [
      ['select', '99'],
      ['del', 'list'],
    ],
    'writes without replies': [
      ['client', 'reply', 'off'],
      ['del', 'list'],
      ['client', 'reply', 'on'],
    ],
  };
  for (const [what, commands] of Object.entries(SWEEPING)) {
    test(`is taken back: ${what}`, async ({ redis, port }) => {
      for (const command of [...BEFORE, ['function', 'load', library('old')]]) await redis.call(command);
      const all = async (): Promise<unknown> => [
        await dataIn(redis),
        await redis.call(['function', 'list', 'withcode']),
      ];
      const before = await all();
      await inFront(port, async (proxy, footprint) => {
        await send(proxy.port, ...commands);
        assert.not.equal(await all(), before);
        await footprint.reset();
        assert.equal(await all(), before);
        assert.equal(told, []);
      });
    });
  }

  for (const monitor of ['+monitor', '-monitor']) {
    test(`writes of another client stay, and shared keys are named (${monitor})`, async ({ redis, port }) => {
      await redis.call(['acl', 'setuser', 'default', monitor]);
      await redis.call(['sadd', 'source', 'a']);
      await inFront(port, async (proxy, footprint) => {
        await send(proxy.port, ['sunionstore', 'union', 'source'], ['hset', 'both', 'program', '1']);
        await redis.call(['set', 'late', 'other']);
        await footprint.takeFingerprints();
        await redis.call(['sadd', 'source', 'b']);
        await redis.call(['hset', 'both', 'other', '1']);
        await send(proxy.port, ['set', 'late', 'program']);
        await footprint.reset();
        assert.equal(((await redis.call(['keys', '*'])) as string[]).sort(), ['both', 'late', 'source']);
        assert.is(await redis.call(['get', 'late']), 'other');
        assert.is(await redis.call(['scard', 'source']), 2);
        assert.equal(told, ['not restored, because another client also wrote there: "both"']);
      });
    });
  }

  for (const look of ['before', 'after'])
    test(`a job that an earlier BLMOVE delivers stays (fingerprint ${look} it)`, async ({ redis, port }) => {
      const worker = await RawClient.open(port);
      worker.send(encode(['ping']) + encode(['blmove', 'inbox', 'jobs', 'left', 'right', '0']));
      await until('the worker', () => worker.received.includes('PONG'));
      await inFront(port, async (proxy, footprint) => {
        await send(proxy.port, ['rpush', 'jobs', 'own']);
        if (look === 'before') await footprint.takeFingerprints();
        await redis.call(['rpush', 'inbox', 'theirs']);
        if (look === 'after') {
          await send(proxy.port, ['lset', 'jobs', '0', 'own']);
          await footprint.takeFingerprints();
        }
        await until('the move', () => worker.received.includes('theirs'));
        await footprint.reset();
        assert.equal(await redis.call(['lrange', 'jobs', '0', '-1']), ['own', 'theirs']);
        assert.match(told.join(), /not restored, .*: "jobs"/);
      }).finally(() => worker.close());
    });

  for (const when of ['after MONITOR began', 'unseen by CLIENT LIST'])
    test(`a job stays that a BLMOVE delivers which blocked ${when}`, async ({ redis, port }) => {
      const isLate = when === 'after MONITOR began';
      if (!isLate) await redis.call(['acl', 'setuser', 'default', '-client']);
      const worker = await RawClient.open(port);
      await inFront(port, async (proxy, footprint) => {
        await redis.call(['set', 'filled', '1']);
        if (isLate) await send(proxy.port, ['set', 'first', '1']);
        worker.send(encode(['ping']) + encode(['blmove', 'inbox', 'jobs', 'left', 'right', '0']));
        await until('the worker', () => worker.received.includes('PONG'));
        await send(proxy.port, ['rpush', 'jobs', 'own']);
        await redis.call(['rpush', 'inbox', 'theirs']);
        await send(proxy.port, ['lset', 'jobs', '0', 'own']);
        await footprint.takeFingerprints();
        // As after a crash, another process finishes from the file.
        footprint.close();
        const data = new ServerData({ host: '127.0.0.1', port });
        const { lines } = await finishRestore(footprint.path, data, false).finally(() => data.close());
        assert.equal(await redis.call(['lrange', 'jobs', '0', '-1']), ['own', 'theirs']);
        assert.match(lines.join(), /not restored, .*: "jobs"/);
      }).finally(() => worker.close());
    });

  test('a key that another client creates while a fault holds the write is copied', async ({
    redis,
    port,
  }) => {
    await inFront(port, async (proxy, footprint) => {
      const faults = new FaultList({ seed: 1, onExpired: () => undefined });
      const about = { clients: {}, next: 1, probability: 1, forMs: null };
      faults.add({ ...about, commands: { name: 'set', key: null }, effect: { kind: 'silence' } });
      proxy.clients.setClientFaults(faults.shared);
      const replies = send(proxy.port, ['set', 'lock', 'program']);
      await until('the fault', () => proxy.clients.clients()[0]?.state === 'held');
      await redis.call(['set', 'lock', 'theirs']);
      proxy.clients.setClientFaults([]);
      await replies;
      await footprint.reset();
      assert.equal([await redis.call(['get', 'lock']), told], ['theirs', []]);
    });
  });

  test('a write of another client between the last look and the restore stays', async ({ redis, port }) => {
    await redis.call(['set', 'key', 'old']);
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ['set', 'key', 'program']);
      await footprint.takeFingerprints();
      footprint.close();
      const data = new ServerData({ host: '127.0.0.1', port });
      const states = data.states.bind(data);
      data.states = async places => {
        const seen = await states(places);
        data.states = states;
        await redis.call(['set', 'key', 'theirs']);
        return seen;
      };
      const { lines } = await finishRestore(footprint.path, data, false).finally(() => data.close());
      assert.match(lines.join(), /another client also wrote there: "key"/);
      assert.is(await redis.call(['get', 'key']), 'theirs');
    });
  });

  test('MIGRATE with the option KEYS has no empty key', async ({ redis, port }) => {
    await inFront(port, async (proxy, footprint) => {
      await redis.call(['set', 'filled', '1']);
      assert.match(
        await send(proxy.port, ['migrate', '127.0.0.1', String(port), '', '0', '1', 'keys', 'none']),
        /^\+NOKEY/,
      );
      await footprint.reset();
      assert.equal(told, []);
    });
  });

  test('a client that waits in BLPOP does not take from a restored list', async ({ redis, port }) => {
    await redis.call(['rpush', 'jobs', 'a']);
    await inFront(port, async (proxy, footprint) => {
      const worker = await RawClient.open(proxy.port);
      worker.send(encode(['blpop', 'jobs', '0']).repeat(2));
      await until('the first job', () => worker.received.includes('jobs'));
      await footprint.reset();
      assert.equal(await redis.call(['lrange', 'jobs', '0', '-1']), ['a']);
      worker.close();
    });
  });

  test('a command whose data cannot be copied does not reach the server', async ({ redis, port }) => {
    await redis.call(['set', 'kept', '1']);
    for (const right of ['dump', 'restore']) {
      await redis.call(['acl', 'setuser', 'default', '+@all', `-${right}`]);
      await inFront(port, async (proxy, footprint) => {
        const replies = await send(
          proxy.port,
          ['del', 'kept'],
          ['multi'],
          ['del', 'kept'],
          ['exec'],
          ['get', 'kept'],
        );
        assert.match(replies, /^-ERR the proxy refused DEL.*\r\n\+OK\r\n\+QUEUED\r\n-ERR .*\r\n\$1\r\n1\r\n/);
        assert.match(
          await footprint.reset().then(String, String),
          new RegExp(`NOPERM .*'${right}'.*--from.*--spawn.*--flush`),
        );
      });
    }
  });

  /** Like `inFront`, for a server that only this test uses. */
  async function inFrontOfOwn(redis: RedisProcess, ...rest: Parameters<typeof inFront>): Promise<void> {
    try {
      await inFront(...rest);
    } finally {
      await redis.stop();
    }
  }

  test('a renamed command is copied for like its original', async () => {
    const port = await freePort();
    const redis = await RedisProcess.start(port, version, ['--rename-command', 'FLUSHALL', 'wipe']);
    await inFrontOfOwn(redis, port, async (proxy, footprint) => {
      for (const command of BEFORE) await redis.call(command);
      const before = await dataIn(redis);
      assert.match(
        await send(proxy.port, ['set', 'a', '1'], ['nonsense'], ['wipe']),
        /^\+OK\r\n-ERR unknown.*\r\n\+OK/,
      );
      await footprint.reset();
      assert.equal(await dataIn(redis), before);
    });
  });

  (hasProgram('cc') ? test : test.skip)(
    'keys that a module writes without naming them (needs cc)',
    async () => {
      const [port, module] = [await freePort(), buildModule()];
      const redis = await RedisProcess.start(port, version, ['--loadmodule', module.path]).finally(
        module.remove,
      );
      await inFrontOfOwn(redis, port, async (proxy, footprint) => {
        await redis.call(['set', 'old', 'theirs']);
        await send(proxy.port, ['index.add', 'index'], ['index.add', 'index']);
        assert.equal(await redis.call(['mget', 'old', 'new']), ['index', 'index']);
        await footprint.reset();
        assert.equal(
          [await redis.call(['keys', '*']), await redis.call(['get', 'old']), told],
          [['old'], 'theirs', []],
        );
        await send(proxy.port, ['eval', 'redis.call("index.add", KEYS[1])', '1', 'index']);
        await footprint.reset();
        assert.equal([await redis.call(['mget', 'old', 'new']), told], [['theirs', null], []], 'in a script');
        await send(proxy.port, ['index.add', 'index']);
        await redis.call(['set', 'of another client', '1']);
        const failure = await footprint.reset().then(String, String);
        assert.is(await redis.call(['get', 'of another client']), '1');
        assert.match(failure, /not restored, .*"old".*\n.*restore-keys --force/);
      });
    },
  );

  test('after a refused RESTORE the other keys are restored, and the copy stays', async ({ redis, port }) => {
    await redis.call(['set', 'old', '1']);
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ['del', 'old'], ['set', 'new', '1']);
      await redis.call(['acl', 'setuser', 'default', '-restore']);
      assert.match(
        await footprint.reset().then(String, String),
        /could not restore "old" .*NOPERM.* raftkv restore-keys /,
      );
      assert.equal(await redis.call(['keys', '*']), []);
      assert.ok(existsSync(footprint.path));
      await redis.call(['acl', 'setuser', 'default', '+restore']);
      await footprint.reset();
      assert.equal(await redis.call(['keys', '*']), ['old']);
    });
  });
});
