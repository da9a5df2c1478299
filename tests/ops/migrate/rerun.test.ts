/**
 * Tests what a second run of a migration may change in the target, and moments that the generated test of copies reaches only by chance.
 *
 * @module
 */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { SILENT } from '../../../src/base/console/progress-line.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { MigrationCheckpoint } from '../../../src/ops/migrate/checkpoint.ts';
import { migrate } from '../../../src/ops/migrate/migration.ts';
import type { CommandWords, StoreEnd } from '../../../src/ops/migrate/store-end.ts';
import { MemoryStore } from '../../helpers/memory-store.ts';

const test = suite('a rerun of migrate');
const HOUR_MS = 3_600_000;
let folder: string;
let file: string;
let from: MemoryStore;
let to: MemoryStore;

test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-rerun-'));
  file = join(folder, 'checkpoint.json');
  [from, to] = [new MemoryStore('from'), new MemoryStore('to')];
});
test.after.each(() => rmSync(folder, { recursive: true, force: true }));

const endOf = (store: MemoryStore, changes: Partial<StoreEnd>): StoreEnd => ({
  name: store.name,
  runId: 'first',
  hasFieldDeadlines: true,
  read: commands => store.read(commands),
  write: commands => store.write(commands),
  close: () => undefined,
  ...changes,
});

/** Returns `done`, or the message of the failure. */
const run = (
  ends: { from?: Partial<StoreEnd>; to?: Partial<StoreEnd> } = {},
  overwrite = false,
  deletesLost?: number,
): Promise<string> =>
  migrate({
    from: endOf(from, ends.from ?? {}),
    to: endOf(to, ends.to ?? {}),
    checkpoint: new MigrationCheckpoint(file, 'from', 'to'),
    progress: SILENT,
    overwrite,
    deletesLost,
  }).then(() => 'done', messageOf);

/** Runs a migration whose connection ends after `count` commands. */
async function interruptAfter(count: number): Promise<void> {
  const write = async (commands: readonly CommandWords[]): Promise<void> => {
    await to.write(commands.slice(0, count));
    throw new OperationFailed('the connection was closed');
  };
  assert.match(await run({ to: { write } }), /connection was closed.*\n.*run the same command again$/);
}

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at + 1));
const later = (): string => String(Date.now() + HOUR_MS);

const LARGE_VALUES: Readonly<Record<string, readonly CommandWords[]>> = {
  list: [['RPUSH', 'k', ...numbers(1100)]],
  'hash with TTLs': [
    ['HSET', 'k', ...numbers(1100)],
    ['HPEXPIREAT', 'k', later(), 'FIELDS', '2', '1', '999'],
  ],
  stream: [
    ...numbers(3).map(id => ['XADD', 'k', id, 'body', 'x'.repeat(400_000)]),
    ['XGROUP', 'CREATE', 'k', 'g', '0'],
  ],
};

for (const [type, commands] of Object.entries(LARGE_VALUES)) {
  for (const count of [2, 3, 4]) {
    test(`a ${type} that was written with ${count} commands counts as a copy when the source has deleted it`, async () => {
      await from.write([...commands, ['MSET', 'a', '1', 'z', '1']]);
      await interruptAfter(1 + count);
      assert.equal(await to.read([['KEYS', '[kz]']]), [['k']]);
      await from.write([['DEL', 'k']]);
      assert.is(await run({}, false, 1), 'done');
      assert.equal(await to.read([['KEYS', '[kz]']]), [['z']]);
    });
  }
}

for (const change of [
  ['RPUSH', 'k', 'more'],
  ['PEXPIREAT', 'k', later()],
]) {
  test(`a copied key is replaced only with overwrite after a client's ${change[0]}`, async () => {
    await from.write([
      ['RPUSH', 'k', 'a'],
      ['SET', 'z', '1'],
    ]);
    await interruptAfter(2);
    await to.write([change]);
    const { writes } = to;
    assert.match(await run(), /^to has 1 key that this migration has not written, "k"\./);
    assert.is(to.writes, writes);
    assert.is(await run({}, true), 'done');
    assert.equal(
      await to.read([
        ['LLEN', 'k'],
        ['TTL', 'k'],
      ]),
      [1, -1],
    );
  });
}

test('half a line at the end of the checkpoint loses nothing', async () => {
  await from.write([['MSET', 'a', '1', 'b', '2']]);
  await interruptAfter(1);
  appendFileSync(file, '"AAAA');
  await from.write([['SET', 'a', 'new']]);
  await interruptAfter(1);
  assert.is(await run(), 'done');
  assert.equal(await to.read([['MGET', 'a', 'b']]), [['new', '2']]);
});

test('a stalled run writes nothing after its retry has finished', async () => {
  await from.write([['SET', 'a', '1']]);
  const read: StoreEnd['read'] = async commands => {
    const replies = await to.read(commands);
    if (commands[0]?.[0] !== 'TYPE') return replies;
    assert.is(await run(), 'done');
    await to.write([['SET', 'a', 'of a client']]);
    return replies;
  };
  assert.match(await run({ to: { read } }), /another run of this migration/);
  assert.equal(await to.read([['GET', 'a']]), ['of a client']);
});

/** Writes a checkpoint in the form of 0.10.0. */
function writeOlder(lastKey: string, copied: number, gone?: readonly string[]): void {
  const saved = {
    raftkvMigration: 1,
    from: 'from',
    to: 'to',
    lastKey: btoa(lastKey),
    copied,
    gone: gone?.map(btoa),
  };
  writeFileSync(file, `${JSON.stringify(saved)}\n`);
}

test('a checkpoint of 0.10.0 continues with a half-written key, and knows the keys that it lists as copies', async () => {
  await from.write([
    ['MSET', 'a', '1', 'z', '2'],
    ['RPUSH', 'k', ...numbers(600)],
  ]);
  await to.write([
    ['MSET', 'a', '1', 'deleted', '2'],
    ['RPUSH', 'k', ...numbers(512)],
  ]);
  writeOlder('a', 1, ['deleted']);
  assert.match(await run(), /no longer has 1 key \("deleted"\)/);
  assert.is(await run({}, false, 1), 'done');
  assert.equal(await to.read([['DBSIZE'], ['LLEN', 'k'], ['GET', 'z']]), [3, 600, '2']);
});

for (const key of ['a', 'deleted']) {
  test(`a checkpoint of 0.10.0 gives no right to the key "${key}" of another store`, async () => {
    await from.write([['SET', 'a', 'old']]);
    await to.write([['SET', key, 'new']]);
    writeOlder('', 0, ['deleted']);
    assert.match(await run(), /Nothing was changed.* empty it with FLUSHDB, and run the same command again$/);
    assert.equal(await to.read([['GET', key]]), ['new']);
    await to.write([['FLUSHDB']]);
    assert.is(await run(), 'done');
  });
}

test('a field that expires between two reads is not copied as a field without a TTL', async () => {
  await from.write([
    ['HSET', 'h', 'lasting', '1', 'token', '2'],
    ['HSET', 'only', 'token', '2'],
  ]);
  const read: StoreEnd['read'] = async commands => {
    if (commands[0]?.[0] === 'HPEXPIRETIME')
      await from.write([
        ['HDEL', 'h', 'token'],
        ['DEL', 'only'],
      ]);
    return from.read(commands);
  };
  assert.is(await run({ from: { read } }), 'done');
  assert.equal(await to.read([['HKEYS', 'h'], ['DBSIZE']]), [['lasting'], 1]);
});

test('no command names all fields of a large hash', async () => {
  const fields = numbers(40).map(name => name.padEnd(50_000));
  await from.write([
    ['HSET', 'h', ...fields.flatMap(field => [field, '1'])],
    ['HPEXPIREAT', 'h', later(), 'FIELDS', '40', ...fields],
  ]);
  const small = (commands: readonly CommandWords[]): readonly CommandWords[] => {
    assert.ok(commands.every(words => words.join('').length < 500_000));
    return commands;
  };
  const limited: Partial<StoreEnd> = {
    read: commands => to.read(small(commands)),
    write: commands => to.write(small(commands)),
  };
  assert.is(await run({ to: limited }), 'done');
});

test('a key that the clock of the target ends early is no exact copy', async () => {
  await from.write([['SET', 'lock', '1', 'PX', '600000']]);
  to.spoil = words => ['DEL', words[1] ?? ''];
  const said = await run({ from: { clockAheadMs: -HOUR_MS } });
  assert.match(said, /^key "lock" expires too early, because the clock of the target is 3600 s ahead/);
});

test('a key whose expiry the target cannot store is named', async () => {
  await from.write([['SET', 'k', '1', 'PXAT', String(Date.UTC(3000, 0))]]);
  assert.match(
    await run({ to: { lastDeadlineMs: Date.UTC(2527, 5) } }),
    /^key "k" expires after the year 2527.* PERSIST/,
  );
});

test.run();
