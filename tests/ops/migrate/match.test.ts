/**
 * Tests `migrate --match`, whose target is in use.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { SILENT } from '../../../src/base/console/progress-line.ts';
import { bytesOfText } from '../../../src/base/stored-text.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { MigrationCheckpoint } from '../../../src/ops/migrate/checkpoint.ts';
import { migrateMatching } from '../../../src/ops/migrate/matching-keys.ts';
import type { CommandWords, StoreEnd } from '../../../src/ops/migrate/store-end.ts';
import { MemoryStore } from '../../helpers/memory-store.ts';

const test = suite('migrate --match');
const ITEMS = Array.from({ length: 1100 }, (_, at) => String(at));
const DEADLINE_MS = Date.now() + 3_600_000;
let folder: string;
let from: MemoryStore;
let to: MemoryStore;

test.before.each(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-match-'));
  [from, to] = [new MemoryStore('from'), new MemoryStore('to')];
  await from.write([
    ['MSET', 'user:1', 'old', 'user:2', 'old', 'order:1', 'old', bytesOfText('zähler'), '1'],
    ['RPUSH', 'user:list', ...ITEMS],
    ['PEXPIREAT', 'user:list', String(DEADLINE_MS)],
  ]);
  await to.write([['MSET', 'user:1', 'new', 'other', 'new']]);
});
test.after.each(() => rmSync(folder, { recursive: true, force: true }));

/** Returns the counts, or the message of the failure. */
const run = (patterns: readonly string[], overwrite = false, write = to.write.bind(to)): Promise<string> => {
  const target: StoreEnd = { name: 'to', read: commands => to.read(commands), write, close: () => undefined };
  const checkpoint = new MigrationCheckpoint(join(folder, 'checkpoint.json'), 'from', 'to');
  return migrateMatching({ from, to: target, checkpoint, progress: SILENT, overwrite }, patterns).then(
    ({ keys, kept }) => `${keys} copied, ${kept} kept`,
    messageOf,
  );
};

const values = async (): Promise<unknown> =>
  (
    await to.read([['MGET', 'user:1', 'user:2', 'order:1', 'other'], ['LLEN', 'user:list'], ['DBSIZE']])
  ).flat();

const isRename = (commands: readonly CommandWords[]): boolean => /^RENAME/.test(commands[0]?.[0] ?? '');

test('an existing key is kept and counted, and is replaced only with overwrite', async () => {
  assert.is(await run(['user:*']), '2 copied, 1 kept');
  assert.equal(await values(), ['new', 'old', null, 'new', 1100, 4]);
  assert.equal(await to.read([['PEXPIRETIME', 'user:list']]), [DEADLINE_MS]);
  assert.is(await run(['user:*'], true), '3 copied, 0 kept');
  assert.equal(await values(), ['old', 'old', null, 'new', 1100, 4]);
});

test('the result names the existing keys that differ, whether it keeps or replaces them', async () => {
  await to.write([['SET', 'user:2', 'old']]);
  const differing = async (overwrite: boolean) => {
    const checkpoint = new MigrationCheckpoint(join(folder, 'checkpoint.json'), 'from', 'to');
    return (await migrateMatching({ from, to, checkpoint, progress: SILENT, overwrite }, ['user:*']))
      .differing;
  };
  const named = [{ database: 0, key: 'user:1' }];
  assert.equal([await differing(false), await differing(true), await differing(false)], [named, named, []]);
});

test('each pattern counts, in UTF-8, and no match is a failure', async () => {
  assert.is(await run(['zä*', 'order:?']), '2 copied, 0 kept');
  assert.match(await run(['users:*']), /^no key of from matches "users:\*"/);
});

test('what clients write during the copy stays, and is no failure', async () => {
  const write: StoreEnd['write'] = async commands => {
    if (isRename(commands)) await to.write([['SET', 'user:2', 'new']]);
    await to.write(commands);
    if (isRename(commands)) await to.write([['LPOP', 'user:list']]);
  };
  assert.is(await run(['user:*'], false, write), '1 copied, 2 kept');
  assert.equal(await values(), ['new', 'new', null, 'new', 1099, 4]);
});

test('a lost connection leaves no half key, and the rerun leaves no temporary key', async () => {
  let left = 3;
  const write: StoreEnd['write'] = async commands => {
    await to.write(commands.slice(0, left));
    left = 0;
    throw new OperationFailed('the connection was closed');
  };
  assert.match(await run(['user:*'], false, write), '(while writing "user:2" to "user:list")');
  assert.equal(await values(), ['new', null, null, 'new', 0, 4]);
  assert.is(await run(['user:*']), '2 copied, 1 kept');
  assert.equal(await values(), ['new', 'old', null, 'new', 1100, 4]);
});

test('a copy that differs never gets its name', async () => {
  to.spoil = words => (words[0] === 'RPUSH' ? ['LPUSH', ...words.slice(1)] : words);
  assert.match(await run(['user:*'], true), /^key "user:list" differs/);
  assert.equal(await values(), ['new', null, null, 'new', 0, 2]);
});

test.run();
