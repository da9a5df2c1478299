/**
 * Tests reruns of `migrate` whose source is a replica of a real Redis. The replica keeps its `run_id` whatever happens to its master.
 *
 * @module
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { SILENT } from '../../../src/base/console/progress-line.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { MigrationCheckpoint } from '../../../src/ops/migrate/checkpoint.ts';
import { migrate } from '../../../src/ops/migrate/migration.ts';
import { openRedis } from '../../../src/ops/migrate/redis-end.ts';
import type { StoreEnd } from '../../../src/ops/migrate/store-end.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { MemoryStore } from '../../helpers/memory-store.ts';
import { eventually } from '../../helpers/serve.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';

const test = suite('migrate from a replica (needs redis-server)');
const withRedis = isRedisInstalled() ? test : test.skip;
const HOST = '127.0.0.1';
let folder: string;
let masterPort: number;
let master: RedisProcess;
let replica: RedisProcess;
let target: MemoryStore;

const checkpointFile = (): string => join(folder, 'checkpoint.json');

function startRedis(port: number, file: string): Promise<RedisProcess> {
  const files = ['--dir', folder, '--dbfilename', file];
  return RedisProcess.start(port, 7, ['--bind', HOST, '--repl-diskless-sync', 'no', ...files]);
}

/** Waits until the replica has this number of keys. */
const replicated = (keys: number): Promise<true> =>
  eventually(`${keys} keys in the replica`, async () =>
    (await replica.call(['DBSIZE'])) === keys ? true : undefined,
  );

/** Returns `done`, or the message of the failure. */
async function run(changes: Partial<StoreEnd> = {}): Promise<string> {
  const from = Object.assign(await openRedis({ host: HOST, port: masterPort + 1 }), changes);
  const checkpoint = new MigrationCheckpoint(checkpointFile(), 'from', 'to');
  return migrate({ from, to: target, checkpoint, progress: SILENT, overwrite: false })
    .then(() => 'done', messageOf)
    .finally(() => from.close());
}

/** The master has four keys, and its dump lacks the key `late` and the value of `c`. A first run has copied them, and has kept its checkpoint. */
test.before.each(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-replica-'));
  target = new MemoryStore('to');
  masterPort = await freePorts(2);
  master = await startRedis(masterPort, 'master.rdb');
  replica = await startRedis(masterPort + 1, 'replica.rdb');
  await master.call(['MSET', 'a', '1', 'b', '2', 'c', '3']);
  await replica.call(['REPLICAOF', HOST, String(masterPort)]);
  await replicated(3);
  await master.call(['SAVE']);
  await master.call(['MSET', 'late', '4', 'c', 'newer']);
  await replicated(4);
  const census = () => Promise.reject(new OperationFailed('the connection was closed'));
  assert.match(await run({ census }), 'connection was closed');
});
test.after.each(async () => {
  await Promise.all([master.stop(), replica.stop()]);
  rmSync(folder, { recursive: true, force: true });
});

const inTarget = async (key: string): Promise<unknown> => (await target.read([['GET', key]]))[0];

async function changeValue(): Promise<void> {
  await master.call(['MSET', 'a', 'new', 'more', '5']);
  await replicated(5);
}

withRedis('a rerun follows a change after the promotion of the replica', async () => {
  await changeValue();
  await replica.call(['REPLICAOF', 'NO', 'ONE']);
  assert.equal([await run(), await inTarget('a')], ['done', 'new']);
});

withRedis('a rerun follows a change with a checkpoint of 0.13.0, which has only the run_id', async () => {
  const lines = readFileSync(checkpointFile(), 'utf8');
  const older = lines.replace(/("runId":"\w+) \w+/, '$1');
  assert.is.not(older, lines);
  writeFileSync(checkpointFile(), older);
  await changeValue();
  assert.equal([await run(), await inTarget('a')], ['done', 'new']);
});

withRedis('a rerun keeps what a restart of the master has lost, also after a promotion', async () => {
  await master.stop();
  master = await startRedis(masterPort, 'master.rdb');
  await replicated(3);
  await eventually('the link', async () =>
    /link_status:up/.test(String(await replica.call(['INFO']))) ? true : undefined,
  );
  assert.match(await run(), /no longer has 1 key \("late"\), and has a master that has restarted/);
  await replica.call(['REPLICAOF', 'NO', 'ONE']);
  assert.match(
    await run(),
    /no longer has 1 key \("late"\), and has restarted with other values in 1 key \("c"\)/,
  );
  assert.equal([await inTarget('late'), await inTarget('c')], ['4', 'newer']);
});

test.run();
