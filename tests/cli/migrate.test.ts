/**
 * Tests the migration of all data from one store to another. No data is lost, an interrupted migration can continue, and remaining
 * differences are reported.
 *
 * @module
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { InvalidOperation, OperationFailed } from '../../src/base/console/cli-error.ts';
import { SILENT } from '../../src/base/console/progress-line.ts';
import { migrateCommand } from '../../src/cli/commands/migrate.ts';
import { startCluster } from '../../src/index.ts';
import { MigrationCheckpoint } from '../../src/ops/migrate/checkpoint.ts';
import { openEtcd } from '../../src/ops/migrate/etcd-end.ts';
import { type MigrationResult, migrate } from '../../src/ops/migrate/migration.ts';
import { openRedis, redisAddressOf } from '../../src/ops/migrate/redis-end.ts';
import type { StoreEnd } from '../../src/ops/migrate/store-end.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { triesOf } from '../helpers/long-form.ts';
import { MemoryStore } from '../helpers/memory-store.ts';
import { fillStore, hashOfStore } from '../helpers/migration-data.ts';
import { EtcdMembers, hasEtcd } from '../helpers/servers/etcd-members.ts';
import { isRedisInstalled, RedisProcess } from '../store/kv/redis-process.ts';
import { freePort } from '../tools/try/proxy/redis-setup.ts';

const test = suite('migrate');
const KEYS = 700;
const KEYS_TO_ETCD = triesOf(5_000);
let folder: string;

test.before(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-migrate-'));
});
test.after(() => rmSync(folder, { recursive: true, force: true }));

const fileFor = (name: string): string => join(folder, `${name}.json`);

function move(
  from: StoreEnd,
  to: StoreEnd,
  file: string,
  overwrite = false,
  deletesLost?: number,
): Promise<MigrationResult> {
  const checkpoint = new MigrationCheckpoint(fileFor(file), from.name, to.name);
  return migrate({ from, to, checkpoint, progress: SILENT, overwrite, deletesLost });
}

/** Returns the error message. */
async function failureOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
  } catch (error) {
    if (error instanceof OperationFailed) return error.message;
    throw error;
  }
  throw new Error('it did not fail');
}

async function filled(name: string): Promise<MemoryStore> {
  const store = new MemoryStore(name);
  await fillStore(store, KEYS);
  return store;
}

test('an interrupted migration goes on where it was, and ends with the same as one that was not', async () => {
  const [from, whole, parts] = [await filled('from'), new MemoryStore('whole'), new MemoryStore('parts')];
  const expected = await move(from, whole, 'whole');
  assert.is(expected.keys, KEYS);
  assert.is(expected.resumedAfter, 0);
  assert.is(
    [...expected.byType.values()].reduce((sum, count) => sum + count),
    KEYS,
  );
  let left = 3;
  const breaking: StoreEnd = {
    name: parts.name,
    read: commands => parts.read(commands),
    write: async commands => {
      // Only a part of the page is written before the connection closes.
      if (left-- === 0) {
        await parts.write(commands.slice(0, commands.length >> 1));
        throw new OperationFailed('the connection was closed');
      }
      await parts.write(commands);
    },
    close: () => undefined,
  };
  assert.match(
    await failureOf(move(from, breaking, 'parts')),
    /^the connection was closed \(while writing "key/,
  );
  assert.ok(existsSync(fileFor('parts')));
  const resumed = await move(from, parts, 'parts');
  assert.ok(resumed.resumedAfter > 0 && resumed.resumedAfter < KEYS);
  assert.equal({ ...resumed, resumedAfter: 0 }, expected);
  assert.is(await hashOfStore(parts, KEYS), await hashOfStore(from, KEYS));
  assert.not(existsSync(fileFor('parts')));
});

test('a target that holds keys is refused, and with overwrite keeps those of other names', async () => {
  const [from, to] = [await filled('from'), new MemoryStore('to')];
  await to.write([
    ['SET', 'other', 'x'],
    ['SET', 'key\0\xff4\r\n', 'old'],
  ]);
  assert.match(await failureOf(move(from, to, 'full')), /^to already has 2 keys; use --overwrite /);
  assert.is(to.writes, 1);
  const { keys } = await move(from, to, 'full', true);
  assert.is(keys, KEYS);
  assert.equal(await to.read([['GET', 'other'], ['DBSIZE']]), ['x', KEYS + 1]);
});

for (const [what, spoil, said] of [
  [
    'a lost key',
    (words: readonly string[]) => (words[1]?.includes('9\r\n') ? ['DEL', words[1]] : words),
    /is missing in the target/,
  ],
  [
    'a changed byte',
    (words: readonly string[]) => (words[0] === 'SET' ? ['SET', words[1] ?? '', `${words[2]}!`] : words),
    /differs/,
  ],
  [
    'a deadline a millisecond off',
    (words: readonly string[]) =>
      words[0] === 'PEXPIREAT' ? ['PEXPIREAT', words[1] ?? '', String(Number(words[2]) + 1)] : words,
    /differs/,
  ],
  [
    'a list in another order',
    (words: readonly string[]) => (words[0] === 'RPUSH' ? ['LPUSH', ...words.slice(1)] : words),
    /differs/,
  ],
] as const) {
  test(`${what} is found and named`, async () => {
    const [from, to] = [await filled('from'), new MemoryStore('to')];
    to.spoil = spoil;
    const message = await failureOf(move(from, to, 'spoiled'));
    assert.match(message, said);
    assert.match(message, /^key "key/);
    rmSync(fileFor('spoiled'), { force: true });
  });
}

for (const [change, said] of [
  [['SET', 'z\xc3\xa4hler', '1'], /key "zähler" is new in the source/],
  [['SET', 'a', 'changed'], /key "a" differs/],
  [['DEL', 'a'], /key "a" is gone from the source/],
] as const) {
  test(`${change.join(' ')} in the source is noticed, and the advised second run succeeds`, async () => {
    const [from, to] = [new MemoryStore('from'), new MemoryStore('to')];
    await from.write([['MSET', 'a', '1', 'b', '2']]);
    const slow: StoreEnd = {
      name: to.name,
      read: commands => to.read(commands),
      write: commands => to.write(commands).then(() => from.write([change])),
      close: () => undefined,
    };
    assert.match(await failureOf(move(from, slow, 'changed')), said);
    await move(from, to, 'changed', false, change[0] === 'DEL' ? 1 : undefined);
    const all = [['DBSIZE'], ['MGET', 'a', 'b', change[1]]];
    assert.equal(await to.read(all), await from.read(all));
  });
}

test('a large stream is copied in small commands, with its groups, pending entries and counters', async () => {
  const [from, to] = [new MemoryStore('from'), new MemoryStore('to')];
  await from.write([
    ...Array.from({ length: 300 }, (_, at) => ['XADD', 's', `${at + 1}-0`, 'body', `${at} `.repeat(1500)]),
    ['XGROUP', 'CREATE', 's', 'g', '0'],
    ['XREADGROUP', 'GROUP', 'g', 'anna', 'COUNT', '3', 'STREAMS', 's', '>'],
    ['XDEL', 's', '2-0', '150-0', '300-0'],
  ]);
  let longest = 0;
  to.spoil = words => {
    longest = Math.max(longest, ...words.map(({ length }) => length));
    return words;
  };
  await move(from, to, 'stream');
  assert.ok(longest <= 6000, String(longest));
  const all = [
    ['XRANGE', 's', '-', '+'],
    ['XPENDING', 's', 'g'],
    ['XINFO', 'GROUPS', 's'],
  ];
  assert.equal(await to.read(all), await from.read(all));
});

test('a key that somebody else writes into the target is found', async () => {
  const [from, to] = [await filled('from'), new MemoryStore('to')];
  const shared: StoreEnd = {
    name: to.name,
    read: commands => to.read(commands),
    write: commands => to.write([...commands, ['SET', 'intruder', 'x']]),
    close: () => undefined,
  };
  assert.match(
    await failureOf(move(from, shared, 'intruder')),
    /a key that the source does not have: "intruder"/,
  );
});

test('a checkpoint of another migration is refused, and left alone', async () => {
  writeFileSync(
    fileFor('foreign'),
    JSON.stringify({ raftkvMigration: 1, from: 'a', to: 'b', lastKey: '', copied: 1 }),
  );
  const before = readFileSync(fileFor('foreign'), 'utf8');
  for (const content of [before, 'not JSON']) {
    writeFileSync(fileFor('foreign'), content);
    try {
      await move(new MemoryStore('from'), new MemoryStore('to'), 'foreign');
      assert.unreachable('it was taken');
    } catch (error) {
      assert.match(String(error), /belongs to the migration from a to b|expected a checkpoint/);
    }
    assert.is(readFileSync(fileFor('foreign'), 'utf8'), content);
  }
});

const LIBRARY =
  "#!lua name=counts\nredis.register_function('up', function(keys) return redis.call('incr', keys[1]) end)";

test('libraries of functions come along; one with another text is replaced only with overwrite', async () => {
  const clusters = await Promise.all([1, 2].map(seed => startCluster({ nodes: 1, seed })));
  const open = async (cluster: (typeof clusters)[number]): Promise<StoreEnd> => {
    const [node] = (await cluster.status()).nodes;
    return openRedis({ host: node?.host ?? '', port: node?.port ?? 0 });
  };
  const [from, to] = (await Promise.all(clusters.map(open))) as [StoreEnd, StoreEnd];
  try {
    await from.write([
      ['SET', 'n', '4'],
      ['FUNCTION', 'LOAD', LIBRARY],
    ]);
    const { libraries, librariesLeft } = await move(from, to, 'libraries');
    assert.equal({ libraries, librariesLeft }, { libraries: ['counts'], librariesLeft: null });
    assert.equal(await to.read([['FCALL', 'up', '1', 'n']]), [5]);
    await from.write([['FUNCTION', 'LOAD', 'REPLACE', LIBRARY.replace('incr', 'decr')]]);
    await to.write([['DEL', 'n']]);
    assert.match(
      await failureOf(move(from, to, 'libraries')),
      /another function library with the name counts.* --overwrite$/,
    );
    assert.is((await move(from, to, 'libraries', true)).librariesLeft, null);
    assert.equal(await to.read([['FCALL', 'up', '1', 'n']]), [3]);
    assert.match(
      await failureOf(move(from, new MemoryStore('elsewhere'), 'elsewhere')),
      /has function libraries, which elsewhere does not support: counts\. .* --skip-functions$/,
    );
  } finally {
    from.close();
    to.close();
    await Promise.all(clusters.map(cluster => cluster.stop()));
  }
});

const withEtcd = hasEtcd ? test : test.skip;

test('a rerun that reaches another node of the source does not take that for a restart', async () => {
  const cluster = await startCluster({ nodes: 2, seed: 3 });
  const { nodes } = await cluster.status();
  const opened = nodes.map(({ host, port }) => openRedis({ host, port }));
  const [first, second] = (await Promise.all(opened)) as [StoreEnd, StoreEnd];
  const to = new MemoryStore('to');
  const interrupted: StoreEnd = {
    name: to.name,
    read: commands => to.read(commands),
    write: async commands => {
      await to.write(commands);
      throw new OperationFailed('the connection was closed');
    },
    close: () => undefined,
  };
  const moveFrom = (from: StoreEnd, target: StoreEnd): Promise<MigrationResult> => {
    const checkpoint = new MigrationCheckpoint(fileFor('other-node'), 'one address', to.name);
    return migrate({ from, to: target, checkpoint, progress: SILENT, overwrite: false });
  };
  try {
    await first.write([['SET', 'n', '1']]);
    await failureOf(moveFrom(first, interrupted));
    await first.write([['SET', 'n', '2']]);
    await moveFrom(second, to);
    assert.equal(await to.read([['GET', 'n']]), ['2']);
  } finally {
    first.close();
    second.close();
    await cluster.stop();
  }
});

withEtcd(
  'from the embedded cluster to etcd and back, every key, value and deadline is the same',
  async () => {
    const [cluster, members] = await Promise.all([startCluster({ nodes: 1, seed: 5 }), EtcdMembers.start()]);
    try {
      const [node] = (await cluster.status()).nodes;
      const embedded = await openRedis({ host: node?.host ?? '', port: node?.port ?? 0 });
      const etcd = await openEtcd('etcd', { endpoints: members.endpoints, timeoutMs: HANG_MS });
      await fillStore(embedded, KEYS_TO_ETCD);
      const before = await hashOfStore(embedded, KEYS_TO_ETCD);
      const there = await move(embedded, etcd, 'there');
      assert.is(there.keys, KEYS_TO_ETCD);
      await embedded.write([['FLUSHALL']]);
      assert.equal(await move(etcd, embedded, 'back'), there);
      assert.is(await hashOfStore(embedded, KEYS_TO_ETCD), before);
      embedded.close();
      etcd.close();
    } finally {
      await Promise.all([cluster.stop(), members.stop()]);
    }
  },
);

/** Starts a server that replies to every command with an error and keeps the data that it receives. */
async function listeningStore(asksForPassword: boolean): Promise<{ server: Server; received: () => string }> {
  let received = '';
  const server = createServer(socket => {
    let isKnown = !asksForPassword;
    socket.on('data', bytes => {
      received += bytes.toString();
      const isAuth = bytes.toString().includes('AUTH');
      isKnown ||= isAuth;
      socket.write(
        isAuth && asksForPassword
          ? '+OK\r\n'
          : isKnown
            ? '-ERR no\r\n'
            : '-NOAUTH Authentication required.\r\n',
      );
    });
  });
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve));
  return { server, received: () => received };
}

test('the password of the environment is shown to a store that asks for one, and to no other', async () => {
  process.env.RAFTKV_PASSWORD = 'our-own';
  try {
    for (const asks of [false, true]) {
      const { server, received } = await listeningStore(asks);
      const { port } = server.address() as AddressInfo;
      const store = await openRedis(redisAddressOf(`redis://127.0.0.1:${port}`, 'FROM'));
      store.close();
      server.close();
      assert.is(received().includes('our-own'), asks);
    }
  } finally {
    delete process.env.RAFTKV_PASSWORD;
  }
});

test('of two stores that ask, each is shown its own password, and none the one of the other', async () => {
  const [from, to] = [await listeningStore(true), await listeningStore(true)];
  const addresses = [from, to].map(
    ({ server }) => `redis://127.0.0.1:${(server.address() as AddressInfo).port}`,
  );
  const run = (): Promise<unknown> => migrateCommand().parseAsync(addresses, { from: 'user' });
  const variables = {
    RAFTKV_PASSWORD: 'of-one',
    RAFTKV_FROM_PASSWORD: 'from-own',
    RAFTKV_TO_PASSWORD: 'to-own',
  };
  try {
    process.env.RAFTKV_PASSWORD = variables.RAFTKV_PASSWORD;
    assert.match(
      await failureOf(run()),
      /^both stores need a password, but RAFTKV_PASSWORD is only for one: /,
    );
    assert.not.match(from.received() + to.received(), /of-one/);
    Object.assign(process.env, variables);
    await failureOf(run());
    assert.match(from.received(), /from-own/);
    assert.match(to.received(), /to-own/);
    assert.not.match(from.received(), /of-one|to-own/);
    assert.not.match(to.received(), /of-one|from-own/);
  } finally {
    for (const name of Object.keys(variables)) delete process.env[name];
    from.server.close();
    to.server.close();
  }
});

test('bad input is one clear line', async () => {
  for (const [from, to, kind, said] of [
    ['redis://127.0.0.1:1', 'etcd://127.0.0.1:1', OperationFailed, /^cannot connect to 127.0.0.1:1: /],
    [
      'file:///x',
      'redis://127.0.0.1:1',
      InvalidOperation,
      /^expected redis:\/\/HOST:PORT or etcd:.*, found "file:/,
    ],
    [
      'redis://u:secret@h:1/seven',
      'etcd://h:1',
      InvalidOperation,
      /^expected redis:\/\/HOST:PORT or redis:\/\/HOST:PORT\/DATABASE, found "redis:\/\/…@h:1\/seven"$/,
    ],
    ['redis://u:sec/ret@h:1', 'etcd://h:1', InvalidOperation, /, found "redis:\/\/…@h:1"$/],
    ['valkey://u:sec@ret@h:1', 'etcd://h:1', InvalidOperation, /, found "valkey:\/\/…@h:1"$/],
    [
      'etcd://u:secret@h:1',
      'redis://127.0.0.1:1',
      InvalidOperation,
      /^endpoints of etcd: expected HOST:PORT, found a user or a password; use --etcd-user instead$/,
    ],
    [
      'etcd://h',
      'redis://127.0.0.1:1',
      InvalidOperation,
      /^endpoints of etcd: expected HOST:PORT, found "h"$/,
    ],
    ['localhost:6379', 'etcd://h:1', InvalidOperation, /^expected redis:.*, found "localhost:6379"$/],
    ['https://h:1', 'etcd://h:1', InvalidOperation, /; for etcd, put etcd:\/\/ in front of it$/],
    ['etcd://h:1?prefix=100%', 'etcd://h:1', InvalidOperation, /write a percent sign as %25$/],
    ['etcd://h:1', 'etcd://h:1', InvalidOperation, /^FROM and TO are the same store$/],
  ] as const) {
    try {
      await migrateCommand().parseAsync([from, to], { from: 'user' });
      assert.unreachable(`${from} was taken`);
    } catch (error) {
      assert.instance(error, kind, String(error));
      assert.match(error instanceof Error ? error.message : '', said);
    }
  }
});

if (!hasEtcd) test.skip('there is no etcd on this machine', () => undefined);

(isRedisInstalled() ? test : test.skip)(
  'a source without PEXPIRETIME, like Redis 6.2, is copied with its TTLs (needs redis-server)',
  async () => {
    const port = await freePort();
    const redis = await RedisProcess.start(port, 7, ['--rename-command', 'PEXPIRETIME', '']);
    const cluster = await startCluster({ nodes: 1 });
    const from = await openRedis({ host: '127.0.0.1', port });
    const to = await openRedis({ host: '127.0.0.1', port: (await cluster.status()).nodes[0]?.port ?? 0 });
    try {
      const deadlineMs = Date.now() + 86_400_000;
      await from.write(
        Array.from({ length: 500 }, (_, at) => ['SET', `k${at}`, 'v', 'PXAT', String(deadlineMs)]),
      );
      await from.write([['RPUSH', 'lasting', 'a']]);
      assert.is((await move(from, to, 'redis-6')).keys, 501);
      const [ending, lasting] = await to.read([
        ['PEXPIRETIME', 'k7'],
        ['PEXPIRETIME', 'lasting'],
      ]);
      assert.ok(Math.abs(Number(ending) - deadlineMs) <= 2_000, String(ending));
      assert.is(lasting, -1);
    } finally {
      for (const store of [from, to]) store.close();
      await Promise.all([cluster.stop(), redis.stop()]);
    }
  },
);

test.run();
