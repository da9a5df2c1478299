/**
 * Tests the checks of `--target` before the first write and after each restore.
 *
 * @module
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Transform } from 'node:stream';
import * as assert from 'uvu/assert';
import type { Footprint } from '../../../../tools/try/proxy/shared/footprint.ts';
import { moduleTypeOf } from '../../../../tools/try/proxy/shared/key-state.ts';
import { checkCopy } from '../../../../tools/try/proxy/shared/preflight.ts';
import { encode, RawClient, until } from '../../../cluster/gateway/helpers.ts';
import { eventually } from '../../../helpers/serve.ts';
import { tryOut } from '../../../helpers/try-out.ts';
import { RedisProcess } from '../../../store/kv/redis-process.ts';
import { freePort } from './redis-setup.ts';
import {
  BEFORE,
  dataIn,
  fillCache,
  infoOf,
  openTunnel,
  restoreFrom,
  send,
  withSharedRedis,
} from './shared-redis.ts';

const WAYS_OUT = /--from.*--spawn.*--flush/;
const resultOf = (footprint: Footprint): Promise<string> => footprint.reset().then(() => 'whole', String);

withSharedRedis('the checks of --target', ({ test, costlyTest, version, told, inFront }) => {
  /** Runs `use` with a server that keeps its files in a folder of its own. `restart` kills the server and starts it again. */
  async function withOwnServer(
    options: readonly string[],
    use: (own: {
      redis: RedisProcess;
      port: number;
      folder: string;
      restart(): Promise<void>;
    }) => Promise<void>,
  ): Promise<void> {
    const [port, folder] = [await freePort(), mkdtempSync(join(tmpdir(), 'raftkv-own-'))];
    const start = (): Promise<RedisProcess> =>
      RedisProcess.start(port, version, ['--dir', folder, '--unixsocket', join(folder, 's'), ...options]);
    const own = {
      redis: await start(),
      port,
      folder,
      async restart() {
        await own.redis.stop();
        own.redis = await start();
        while (typeof (await own.redis.call(['dbsize'])) !== 'number');
      },
    };
    try {
      await use(own);
    } finally {
      await own.redis.stop();
      rmSync(folder, { recursive: true });
    }
  }

  test('a nearly full cache takes reads, refuses the first write and evicts nothing', async ({
    redis,
    port,
  }) => {
    const keys = await fillCache(redis);
    await inFront(port, async (proxy, footprint) => {
      await footprint.survey();
      const replies = await send(proxy.port, ['strlen', 'page:1'], ['set', 'mine', '1']);
      assert.match(
        replies,
        /^:4000\r\n-ERR the proxy refused SET, because the server evicts keys .* \d+ % of maxmemory/,
      );
      assert.match(await resultOf(footprint), WAYS_OUT);
    });
    assert.equal([await redis.call(['dbsize']), await infoOf(redis, 'evicted_keys')], [keys, '0']);
  });

  const REFUSED: Readonly<Record<string, readonly [setUp: string, command: string, reason: RegExp]>> = {
    'a user who cannot see evictions': ['acl setuser default -info -config', 'set new 1', /does not tell/],
    'a user without WATCH': ['acl setuser default -watch', 'set new 1', /refuses WATCH/],
    'a user without DEL': ['acl setuser default -del', 'set new 1', /refuses DEL/],
    'a user without MULTI': ['acl setuser default -multi', 'set new 1', /refuses MULTI/],
    'a user without EXEC': ['acl setuser default -exec', 'set new 1', /refuses EXEC/],
    'a script without MONITOR': [
      'acl setuser default -monitor',
      'eval redis.call("del",ARGV[1]) 0 text',
      /MONITOR/,
    ],
    SHUTDOWN: ['ping', 'shutdown nosave', /no copy can take that back/],
    'a lower maxmemory': ['ping', 'config set maxmemory 1', /maxmemory protects the data/],
    'the end of persistence': ['ping', 'config set appendonly no', /appendonly protects the data/],
  };
  for (const [what, [setUp, command, reason]] of Object.entries(REFUSED)) {
    test(`a server with data refuses ${what}`, async ({ redis, port }) => {
      for (const words of BEFORE) await redis.call(words);
      const before = await dataIn(redis);
      await redis.call(setUp.split(' '));
      await inFront(port, async (proxy, footprint) => {
        assert.match(await send(proxy.port, command.split(' ')), reason);
        assert.match(await resultOf(footprint), WAYS_OUT);
      });
      assert.equal(await dataIn(redis), before);
      if (!setUp.includes('-info') && !setUp.includes('-monitor')) return;
      await redis.call(['flushall']);
      await inFront(port, async proxy => assert.not.match(await send(proxy.port, command.split(' ')), /^-/));
    });
  }

  for (const limit of ['proto-max-bulk-len', 'maxmemory']) {
    costlyTest(`a key that ${limit} would keep from RESTORE is not written, and other keys are`, () =>
      withOwnServer(['--rdbcompression', 'no'], async ({ redis, port }) => {
        await redis.call(['setrange', 'large', '3000000', 'x']);
        await redis.call(['set', 'small', '1']);
        const used = Number(await infoOf(redis, 'used_memory'));
        await redis.call(['config', 'set', limit, String(limit === 'maxmemory' ? used + 4e6 : 2 ** 20)]);
        await inFront(port, async (proxy, footprint) => {
          const replies = await send(proxy.port, ['del', 'small'], ['del', 'large'], ['flushdb']);
          assert.match(replies, new RegExp(`^:1\r\n(-ERR .*could change "large".*${limit}.*\r\n){2}`));
          await resultOf(footprint);
        });
        assert.is(await redis.call(['exists', 'small', 'large']), 2);
      }),
    );
  }

  test('the dump of a module names its type, and only complete dumps may be restored', async ({ redis }) => {
    // "TSDB-TYPE" and version 7, encoded as in `moduleTypeEncodeId`.
    const series = Buffer.from('07814d20c1f9360f1007', 'hex');
    assert.is(moduleTypeOf(series), 'TSDB-TYPE');
    const check = (value: Buffer): void =>
      checkCopy(
        { database: 0, key: 'k', copy: { value } } as never,
        { maxArgumentBytes: Infinity, limitBytes: Infinity } as never,
      );
    assert.throws(() => check(series), /"k", whose module type TSDB-TYPE may not survive RESTORE/);
    if (version < 8) return;
    await redis.call(['vadd', 'vectors', 'values', '2', '1', '1', 'a']);
    const vectors = Buffer.from(String(await redis.call(['dump', 'vectors'])), 'latin1');
    assert.is(moduleTypeOf(vectors), 'vectorset');
    check(vectors);
  });

  test('behind a tunnel to a Unix socket, only a server without data takes writes', () =>
    withOwnServer([], async ({ redis, folder }) => {
      const tunnel = await openTunnel({ path: join(folder, 's') });
      try {
        await inFront(tunnel.port, async (proxy, footprint) => {
          await send(proxy.port, ['set', 'mine', '1']);
          await redis.call(['set', 'theirs', '1']);
          assert.is(await resultOf(footprint), 'whole');
          assert.equal(await redis.call(['keys', '*']), ['theirs']);
          assert.match(await send(proxy.port, ['del', 'theirs']), /^-ERR .*one address for all clients/);
        });
      } finally {
        tunnel.close();
      }
    }));

  test('a write that arrives after its client has disconnected is undone', async ({ redis, port }) => {
    await redis.call(['set', 'cart', 'old']);
    const held = { hasEnded: false, release: null as (() => void) | null };
    const tunnel = await openTunnel({ host: '127.0.0.1', port }, client =>
      client.pipe(
        new Transform({
          transform(chunk: Buffer, _encoding, forward) {
            if (!chunk.includes('in flight')) return forward(null, chunk);
            held.release = () => forward(null, chunk);
            client.once('end', () => {
              held.hasEnded = true;
            });
          },
        }),
      ),
    );
    try {
      await inFront(tunnel.port, async (proxy, footprint) => {
        const client = await RawClient.open(proxy.port);
        client.send(encode(['set', 'cart', 'answered']));
        await client.expect('+OK\r\n');
        client.send(encode(['set', 'cart', 'in flight']));
        await until('the write in the tunnel', () => held.release !== null);
        client.socket.resetAndDestroy();
        await until('the half-close of the proxy', () => held.hasEnded);
        // Each write waits for MONITOR, so the proxy has handled the disconnect when this write returns.
        await send(proxy.port, ['set', 'next', '1']);
        held.release?.();
        await eventually(
          'the write at Redis',
          async () => (await redis.call(['get', 'cart'])) === 'in flight' || undefined,
        );
        assert.is(await resultOf(footprint), 'whole');
        assert.is(await redis.call(['get', 'cart']), 'old');
      });
    } finally {
      tunnel.close();
    }
  });

  test('a second FLUSHDB does not delete what another client wrote after the first', async ({
    redis,
    port,
  }) => {
    await redis.call(['set', 'cart', 'oldest']);
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ['flushdb']);
      await redis.call(['set', 'cart', 'theirs']);
      const replies = await send(proxy.port, ['set', 'cart', 'program'], ['flushdb']);
      assert.match(replies, /^(-ERR .*"cart", which another client has written.*\r\n){2}/);
      assert.match(
        await resultOf(footprint),
        /not restored, because another client .*"cart"\n.*restore-keys --force/,
      );
      assert.is(await redis.call(['get', 'cart']), 'theirs');
    });
  });

  test('reads that change a dump do not count as writes of another client', async ({ redis, port }) => {
    await redis.call(['pfadd', 'visitors', 'a']);
    await redis.call(['eval', 'for i = 1, 1024 do redis.call("hset", "large", i, i) end', '0']);
    await redis.call(['acl', 'setuser', 'default', '-monitor']);
    await inFront(port, async (proxy, footprint) => {
      await send(proxy.port, ['pfadd', 'visitors', 'b'], ['hset', 'large', 'new', '1']);
      await footprint.takeFingerprints();
      await send(
        proxy.port,
        ['pfcount', 'visitors'],
        ...Array.from({ length: 2000 }, () => ['hget', 'large', '1']),
      );
      assert.is(await resultOf(footprint), 'whole');
    });
    assert.equal([await redis.call(['pfcount', 'visitors']), await redis.call(['hlen', 'large'])], [1, 1024]);
  });

  test('the writes of a user without ECHO are restored', async ({ redis, port }) => {
    await redis.call(['set', 'old', '1']);
    await redis.call(['acl', 'setuser', 'app', 'on', '>secret', '~*', '+@read', '+@write']);
    await inFront(port, async (proxy, footprint) => {
      await send(
        proxy.port,
        ['auth', 'app', 'secret'],
        ['mset', 'old', '2', 'new', '2'],
        ['auth', 'default', ''],
      );
      assert.equal([await resultOf(footprint), told], ['whole', []]);
    });
    assert.equal(await redis.call(['mget', 'old', 'new']), ['1', null]);
  });

  for (const options of [
    ['--save', '3600 1'],
    ['--appendonly', 'yes'],
  ]) {
    costlyTest(`after FLUSHALL, the keys survive a crash of the server (${options.join(' ')})`, () =>
      withOwnServer(options, async own => {
        await own.redis.call(['mset', 'a', '1', 'b', '2']);
        await own.redis.call(['save']);
        await inFront(own.port, async (proxy, footprint) => {
          const files = (): readonly string[] =>
            readdirSync(dirname(footprint.path)).filter(name => name.includes(`-${own.port}-`));
          await send(proxy.port, ['flushall']);
          assert.is(await resultOf(footprint), 'whole');
          assert.is(files().length, options[0] === '--appendonly' ? 1 : 0);
          await footprint.synced();
          assert.equal(files(), []);
        });
        await own.restart();
        assert.equal(await own.redis.call(['mget', 'a', 'b']), ['1', '2']);
      }),
    );
  }

  test('the copies stay if the server has saved the writes of the program and refuses to save again', () =>
    withOwnServer([], async ({ redis, port }) => {
      await redis.call(['set', 'a', 'old']);
      await redis.call(['acl', 'setuser', 'default', '-bgsave']);
      await inFront(port, async (proxy, footprint) => {
        await send(proxy.port, ['del', 'a'], ['save']);
        assert.match(
          await resultOf(footprint),
          /a crash of the server could lose them .*BGSAVE.*restore-keys/,
        );
        assert.match(readFileSync(footprint.path, 'utf8'), '"key":"a"');
        await redis.call(['config', 'set', 'save', '3600 1']);
        assert.match(await send(proxy.port, ['flushall']), /^-ERR .*empties dump.rdb/);
      });
    }));

  test('a restart is refused if the server has keys and saves nothing', async ({ redis, port }) => {
    await redis.call(['set', 'a', '1']);
    await inFront(port, async (_, footprint) => {
      assert.match(
        await footprint.beforeRestart().then(String, String),
        /refused the restart, .*saves none of them/,
      );
    });
  });

  costlyTest(
    'a restart keeps unsaved keys, and keys that it loses all the same are named with their copies',
    () =>
      withOwnServer(['--save', '3600 1'], async own => {
        await own.redis.call(['mset', 'a', '1', 'b', '2']);
        await inFront(own.port, async (_, footprint) => {
          await footprint.beforeRestart();
          await own.restart();
          assert.is(await resultOf(footprint), 'whole');
          await footprint.beforeRestart();
          rmSync(join(own.folder, 'dump.rdb'));
          await own.restart();
          assert.match(
            await resultOf(footprint),
            /missing since the start.*: ("a", "b"|"b", "a")\n.*restore-keys --force/,
          );
          footprint.close();
          await restoreFrom(footprint.path, own.port, true);
          assert.equal(
            [await own.redis.call(['mget', 'a', 'b']), existsSync(footprint.path)],
            [['1', '2'], false],
          );
        });
      }),
  );

  test('a key that vanishes without a command fails the reset; an expired or deleted key does not', () =>
    withOwnServer(['--enable-debug-command', 'yes'], async ({ redis, port }) => {
      await redis.call(['mset', 'deleted', '1', 'stays', '1']);
      await redis.call(['save']);
      await redis.call(['set', 'unsaved', '1']);
      await redis.call(['set', 'brief', '1', 'px', '200']);
      await inFront(port, async (proxy, footprint) => {
        await send(proxy.port, ['set', 'mine', '1']);
        await redis.call(['del', 'deleted']);
        while ((await redis.call(['exists', 'brief'])) === 1);
        assert.is(await resultOf(footprint), 'whole');
        await send(proxy.port, ['set', 'mine', '1']);
        // MONITOR does not show this command.
        await redis.call(['debug', 'reload', 'nosave']);
        assert.match(await resultOf(footprint), /missing since the start, and without a copy: "unsaved"$/);
      });
    }));

  test('a copied key that changes without a command fails the reset, and keeps its copy', () =>
    withOwnServer(['--enable-debug-command', 'yes'], async ({ redis, port }) => {
      await redis.call(['set', 'a', 'older']);
      await redis.call(['save']);
      await redis.call(['set', 'a', 'newer']);
      await inFront(port, async (proxy, footprint) => {
        await send(proxy.port, ['eval', 'redis.call("del", ARGV[1])', '0', 'none']);
        await redis.call(['debug', 'reload', 'nosave']);
        assert.match(await resultOf(footprint), /not restored, .*: "a"\n.*restore-keys --force/);
      });
    }));

  costlyTest(
    'try prints no PASS and fails if a key of the start is left changed',
    async ({ redis, port }) => {
      await redis.call(['set', 'both', 'old']);
      const program = `[ "$(redis-cli -p $REDIS_PORT incr runs)" ]; if [ "$(redis-cli -p ${port} incr all)" -ge 2 ]; then redis-cli -p $REDIS_PORT set both program; redis-cli -p ${port} set both theirs; fi`;
      const flags = ['--target', `redis://127.0.0.1:${port}`, '--runs', '1', '--faults', 'delay'];
      const { code, stdout, stderr } = tryOut(...flags, '--', 'sh', '-c', program);
      assert.not.match(stdout, 'PASS');
      assert.match(stderr, /not restored, .*"both"\n.*restore-keys --force/);
      assert.is(code, 1);
    },
  );
});
