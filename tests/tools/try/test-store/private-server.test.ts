/**
 * Tests `startRedis({ spawn })`: a real server that only the test uses.
 *
 * @module
 */
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, type PlainReply, plain } from '../../../../src/base/client/index.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { type RedisServer, startRedis } from '../../../helpers/start-redis.ts';
import { isRedisInstalled } from '../../../store/kv/redis-process.ts';

const test = suite('a test with a private real server');
const withRedis = isRedisInstalled() ? test : test.skip;

async function call({ host, port }: RedisServer, ...words: readonly string[]): Promise<PlainReply> {
  const connection = await connect({ host, port, timeoutMs: HANG_MS });
  return connection
    .command(words)
    .then(plain)
    .finally(() => connection.close());
}

const setting = async (server: RedisServer, name: string): Promise<string> =>
  String(await call(server, 'config', 'get', name)).slice(name.length + 1);

withRedis('it restarts with its data, is reset to its file, and leaves nothing behind', async () => {
  const own = mkdtempSync(join(tmpdir(), 'raftkv-rdb-'));
  const rdb = join(own, 'first.rdb');
  const first = await startRedis({ spawn: 'redis-server --maxmemory 99mb' });
  const folder = await setting(first, 'dir');
  const pid = (): Promise<unknown> =>
    call(first, 'info', 'server').then(info => /process_id:(\d+)/.exec(String(info))?.[1]);
  const before = await pid();
  await call(first, 'set', 'kept', '1');
  await first.execute('restart 0');
  assert.is.not(await pid(), before);
  assert.is(await call(first, 'get', 'kept'), '1');
  copyFileSync(join(folder, 'dump.rdb'), rdb);
  await call(first, 'config', 'set', 'maxmemory', '1');
  await first.reset();
  assert.is(await call(first, 'dbsize'), 0);
  assert.is(await setting(first, 'maxmemory'), String(99 * 2 ** 20));
  await first.stop();
  assert.not.ok(existsSync(folder));

  const bytes = readFileSync(rdb);
  const second = await startRedis({ spawn: 'redis-server', rdb });
  for (const last of [['save'], ['shutdown', 'nosave']]) {
    await call(second, 'mset', 'kept', '2', 'new', '2');
    await call(second, ...last).catch(() => {});
    await second.reset();
    assert.equal(await call(second, 'mget', 'kept', 'new'), ['1', null]);
  }
  await second.stop();
  assert.equal(readFileSync(rdb), bytes);
  rmSync(own, { recursive: true });
});

withRedis('a server that cannot start is reported with its reason', async () => {
  for (const [options, reason] of [
    [{ spawn: 'no-such-server' }, /`no-such-server` ended at its start: .*not found/],
    [{ spawn: 'redis-server --loadmodule /none.so' }, /ended at its start: .*none\.so/],
    [{ spawn: 'redis-server --requirepass x' }, /must run without a password/],
    [{ spawn: 'redis-server', rdb: '/none.rdb' }, /cannot copy \/none\.rdb/],
    [{ spawn: 'redis-server', target: 'redis://localhost' }, /spawn: expected no target/],
    [{ rdb: 'dump.rdb' }, /rdb: expected a server to spawn/],
  ] as const) {
    assert.match(await startRedis(options).then(String, String), reason);
  }
});

test.run();
