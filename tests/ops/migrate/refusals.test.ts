/**
 * Tests that `migrate` refuses a copy that would not be exact, names only the true cause, and gives a remedy that works.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SILENT } from '../../../src/base/console/progress-line.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { MigrationCheckpoint } from '../../../src/ops/migrate/checkpoint.ts';
import { openEtcd } from '../../../src/ops/migrate/etcd-end.ts';
import { migrate } from '../../../src/ops/migrate/migration.ts';
import { openRedis } from '../../../src/ops/migrate/redis-end.ts';
import type { StoreEnd } from '../../../src/ops/migrate/store-end.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { MemoryStore } from '../../helpers/memory-store.ts';
import { EtcdMembers, hasEtcd } from '../../helpers/servers/etcd-members.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import { Terminal } from '../copies/command.ts';

const test = suite('refusals of migrate');
const withRedis = isRedisInstalled() ? test : test.skip;
const withEtcd = hasEtcd ? test : test.skip;
const HOST = '127.0.0.1';
const LIBRARY = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";
let folder: string;
let stops: (() => unknown)[];

test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-refusals-'));
  stops = [];
});
test.after.each(async () => {
  for (const stop of stops.reverse()) await stop();
  rmSync(folder, { recursive: true, force: true });
});

async function startRedis(...flags: readonly string[]): Promise<StoreEnd> {
  const port = await freePorts(1);
  const server = await RedisProcess.start(port, 7, ['--bind', HOST, ...flags]);
  stops.push(() => server.stop());
  const store = await openRedis({ host: HOST, port });
  stops.push(() => store.close());
  return store;
}

/** Returns `done`, or the message of the failure. */
function run(from: StoreEnd, to: StoreEnd): Promise<string> {
  const checkpoint = new MigrationCheckpoint(join(folder, 'checkpoint.json'), 'from', 'to');
  return migrate({ from, to, checkpoint, progress: SILENT, overwrite: false }).then(() => 'done', messageOf);
}

async function withValueOf(bytes: number): Promise<MemoryStore> {
  const store = new MemoryStore('from');
  await store.write([['MSET', 'a', '1', 'large', 'x'.repeat(bytes)]]);
  return store;
}

withRedis('the copy says which settings of the source will differ', async () => {
  const from = await startRedis('--maxmemory-policy', 'allkeys-lru', '--notify-keyspace-events', 'Ex');
  const to = await startRedis();
  const copy = async () => (await new Terminal(folder).run(['migrate', from.name, to.name])).said;
  const said = await copy();
  assert.match(said, 'warning: the source has notify-keyspace-events "xE", which was not copied');
  assert.match(said, 'warning: the source has maxmemory-policy allkeys-lru, but the target evicts no key');
  await to.write([['CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'notify-keyspace-events', 'Ex']]);
  assert.not.match(await copy(), 'warning');
  await from.write([['ACL', 'SETUSER', 'default', '-config|get']]);
  assert.match(await copy(), 'were not compared, because the source refuses CONFIG GET');
});

withRedis('hidden functions stop the copy unless the source counts none', async () => {
  const [from, to] = [await startRedis(), await startRedis()];
  await from.write([
    ['SET', 'a', '1'],
    ['ACL', 'SETUSER', 'default', '-function|list'],
  ]);
  const copy = (...flags: readonly string[]) =>
    new Terminal(folder).run(['migrate', from.name, to.name, ...flags]);
  const withoutAny = await copy();
  assert.is(withoutAny.code, 0);
  assert.not.match(withoutAny.said, 'warning');

  await to.write([['FLUSHALL']]);
  await from.write([['FUNCTION', 'LOAD', LIBRARY]]);
  const refused = await copy();
  assert.is(refused.code, 1);
  assert.match(refused.said, /hides its function libraries.*\+function\|list.* --skip-functions$/m);
  assert.equal(await to.read([['DBSIZE']]), [0]);
  assert.is((await copy('--skip-functions')).code, 0);
  assert.equal(await to.read([['GET', 'a']]), ['1']);
});

withRedis(
  'a source that may be one master of a Redis Cluster is refused, but such a target is not',
  async () => {
    const start = () => startRedis('--rename-command', 'HELLO', '');
    const [from, to] = [await start(), await start()];
    for (const store of [from, to]) await store.write([['ACL', 'SETUSER', 'default', '-info', '-cluster']]);
    await from.write([['SET', 'a', '1']]);
    const copy = (path = '') => new Terminal(folder).run(['migrate', from.name + path, to.name]);
    for (const path of ['', '/0']) {
      const { code, said } = await copy(path);
      assert.is(code, 1, said);
      assert.match(said, /does not tell whether it belongs to a Redis Cluster.*\+cluster\|slots/);
    }
    assert.equal(await to.read([['DBSIZE']]), [0]);
    await from.write([['ACL', 'SETUSER', 'default', '+cluster|slots']]);
    assert.is((await copy()).code, 0);
    assert.equal(await to.read([['GET', 'a']]), ['1']);
  },
);

withRedis('a target without functions is refused before a key is written', async () => {
  const [from, to] = [await startRedis(), new MemoryStore('to')];
  await from.write([
    ['SET', 'a', '1'],
    ['FUNCTION', 'LOAD', LIBRARY],
  ]);
  assert.match(
    await run(from, to),
    /has function libraries, which to does not support: shop\. .* --skip-functions$/,
  );
  assert.is(to.writes, 0);
});

withRedis('a library that the source has deleted needs --delete-lost, like a key', async () => {
  const [from, to] = [await startRedis(), await startRedis()];
  await from.write([
    ['FUNCTION', 'LOAD', LIBRARY],
    ['FUNCTION', 'LOAD', LIBRARY.replace('shop', 'two').replace('one', 'two')],
  ]);
  const copy = (...flags: readonly string[]) =>
    new Terminal(folder).run(['migrate', from.name, to.name, ...flags]);
  // The target already has a function `two`, so the first run stops after the library `shop`, and keeps its checkpoint.
  await to.write([['FUNCTION', 'LOAD', LIBRARY.replace('shop', 'own').replace('one', 'two')]]);
  assert.match((await copy()).said, 'while loading the function library two');
  await from.write([['FUNCTION', 'FLUSH']]);
  assert.match(
    (await copy('--overwrite')).said,
    /no longer has the function library shop\..* --delete-lost 1$/m,
  );
  assert.is((await to.libraries?.())?.size, 2);
  assert.is((await copy('--delete-lost', '1')).code, 0);
  assert.equal([...((await to.libraries?.())?.keys() ?? [])], ['own']);
});

withRedis('a full target is not blamed on the size of a value', async () => {
  const [from, to] = [await withValueOf(1_200_000), await startRedis('--maxmemory', '1')];
  const said = await run(from, to);
  assert.match(said, 'OOM');
  assert.not.match(said, 'has a value of');
  await to.write([['CONFIG', 'SET', 'maxmemory', '0']]);
  assert.is(await run(from, to), 'done');
});

withRedis('a value above the limit of Redis is named with that limit', async () => {
  const [from, to] = [await withValueOf(1_200_000), await startRedis('--proto-max-bulk-len', '1mb')];
  assert.match(await run(from, to), /key "large" has a value of 1200000 bytes, which .*proto-max-bulk-len/);
});

withEtcd('etcd blames a size only if the value is too large, and not after a timeout', async () => {
  // The engine keeps its own limit, so a higher limit of etcd is no remedy.
  const members = await EtcdMembers.start(1, ['--max-request-bytes', '8000000']);
  stops.push(() => members.stop());
  const to = await openEtcd('etcd', { endpoints: members.endpoints });
  const impatient = await openEtcd('etcd', { endpoints: members.endpoints, timeoutMs: 100 });
  stops.push(
    () => to.close(),
    () => impatient.close(),
  );
  const from = await withValueOf(1_700_000);
  assert.match(await run(from, to), /"large" has a value of 1700000 bytes.* 1\.5 MiB.*: shorten or delete/);

  await from.write([['SET', 'large', 'x'.repeat(1_200_000)]]);
  const stalling: StoreEnd = {
    name: to.name,
    read: commands => to.read(commands),
    write: commands => {
      members.signal(0, 'SIGSTOP');
      return impatient.write(commands).finally(() => members.signal(0, 'SIGCONT'));
    },
    close: () => undefined,
  };
  const said = await run(from, stalling);
  assert.match(said, /Deadline exceeded.*\n.*run the same command again$/);
  assert.not.match(said, 'has a value of');
  assert.is(await run(from, to), 'done');
});

test.run();
