/**
 * Tests the migration of a complete Redis Cluster, whichever of its nodes is named. Values that no type here can store are reported, not
 * lost.
 *
 * @module
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SILENT } from '../../src/base/console/progress-line.ts';
import { MigrationCheckpoint } from '../../src/ops/migrate/checkpoint.ts';
import { ClusterEnd, slotRangesOf } from '../../src/ops/migrate/cluster-end.ts';
import { mustKeepFieldDeadlines } from '../../src/ops/migrate/field-deadlines.ts';
import { migrateMatching } from '../../src/ops/migrate/matching-keys.ts';
import { migrate } from '../../src/ops/migrate/migration.ts';
import { listKeys } from '../../src/ops/migrate/pages.ts';
import { openRedis } from '../../src/ops/migrate/redis-end.ts';
import { commandsFor, readRecords } from '../../src/ops/migrate/stored-record.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { MemoryStore } from '../helpers/memory-store.ts';
import { fillStore, hashOfStore } from '../helpers/migration-data.ts';
import { eventually } from '../helpers/serve.ts';
import { isRedisInstalled } from '../store/kv/redis-process.ts';

const test = suite('migrate from a Redis Cluster');
const FIRST_PORT = await freePorts(3);
const PORTS = [FIRST_PORT, FIRST_PORT + 1, FIRST_PORT + 2];
const KEYS = 300;

(isRedisInstalled() ? test : test.skip)('three masters: every key arrives, there and back', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-redis-cluster-'));
  const masters: ChildProcess[] = PORTS.map(port =>
    spawn(
      'redis-server',
      [
        ...[
          '--port',
          String(port),
          '--cluster-enabled',
          'yes',
          '--cluster-config-file',
          join(folder, `${port}.conf`),
        ],
        ...['--save', '', '--bind', '127.0.0.1', '--dir', folder],
      ],
      { stdio: 'ignore' },
    ),
  );
  const ended = Promise.all(masters.map(master => once(master, 'exit')));
  const address = { host: '127.0.0.1', port: PORTS[1] ?? 0 };
  try {
    const nodes = PORTS.map(port => `127.0.0.1:${port}`);
    await eventually('the cluster to be made', async () => {
      const { status } = spawnSync('redis-cli', ['--cluster', 'create', ...nodes, '--cluster-yes']);
      return status === 0 ? true : undefined;
    });
    // Each master detects separately that all slots are served.
    await eventually('every master to serve', async () => {
      const states = PORTS.map(
        port => spawnSync('redis-cli', ['-p', String(port), 'cluster', 'info']).stdout,
      );
      return states.every(state => String(state).includes('cluster_state:ok')) ? true : undefined;
    });
    const cluster = await eventually('all slots to be served', async () => {
      const opened = await openRedis(address).catch(() => null);
      if (opened instanceof ClusterEnd) return opened;
      opened?.close();
      return undefined;
    });
    const [from, to] = [new MemoryStore('from'), new MemoryStore('to')];
    await fillStore(from, KEYS);
    const move = (a: typeof from | typeof cluster, b: typeof from | typeof cluster) =>
      migrate({
        from: a,
        to: b,
        checkpoint: new MigrationCheckpoint(join(folder, 'checkpoint.json'), a.name, b.name),
        progress: SILENT,
        overwrite: false,
      });
    assert.is((await move(from, cluster)).keys, KEYS);
    assert.is((await move(cluster, to)).keys, KEYS);
    assert.is(await hashOfStore(to, KEYS), await hashOfStore(from, KEYS));
    await cluster.write((await listKeys(from)).slice(0, 40).map(key => ['DEL', key]));
    const checkpoint = new MigrationCheckpoint(join(folder, 'match.json'), 'from', 'cluster');
    const some = await migrateMatching(
      { from, to: cluster, checkpoint, progress: SILENT, overwrite: false },
      ['*'],
    );
    assert.equal([some.keys, some.kept, await cluster.read([['DBSIZE']])], [40, KEYS - 40, [KEYS]]);
    cluster.close();
  } finally {
    for (const master of masters) master.kill('SIGKILL');
    await ended;
    rmSync(folder, { recursive: true, force: true });
  }
});

test('a cluster of which a part is served by nobody is refused', () => {
  const ranges = slotRangesOf(
    [
      [0, 100, ['', 1, 'a']],
      [200, 16_383, ['10.0.0.1', 2, 'b']],
    ],
    'asked',
  );
  assert.equal(ranges[0], { first: 0, last: 100, host: 'asked', port: 1 });
  const store = new MemoryStore('part');
  assert.throws(() => new ClusterEnd('it', [{ ranges, store }]), /only 16285 of 16384 slots/);
});

/** Tests a store that answers HPEXPIRETIME like `t_hash.c` of Redis 7.4: -1 for a field without a time to live. */
test('a field of a hash moves with its time to live; a target that has none for it is named', async () => {
  const inner = new MemoryStore('redis');
  await inner.write([['HSET', 'h', 'plain', '1', 'short', '2']]);
  const store = {
    name: 'redis',
    hasFieldDeadlines: true,
    read: async (commands: readonly (readonly string[])[]) =>
      Promise.all(
        commands.map(async words =>
          words[0] === 'HPEXPIRETIME'
            ? words.slice(4).map(field => (field === 'short' ? 1.9e12 : -1))
            : ((await inner.read([words]))[0] ?? null),
        ),
      ),
    write: async () => undefined,
    close: () => undefined,
  };
  const records = await readRecords(store, ['h']);
  assert.equal(records.flatMap(commandsFor), [
    ['DEL', 'h'],
    ['HSET', 'h', 'plain', '1', 'short', '2'],
    ['HPEXPIREAT', 'h', '1900000000000', 'FIELDS', '1', 'short'],
  ]);
  assert.throws(
    () => mustKeepFieldDeadlines(new MemoryStore('old'), records),
    /field "short" of hash "h" .* old does not support/,
  );
});

test.run();
