/**
 * Sends texts of every length near a boundary of the encodings between this store and each generation of Redis, on every route.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { differences, type Reader, type Words } from './reader.ts';
import { GENERATIONS, hasAllGenerations, Servers } from './redis-generations.ts';

const test = suite('lengths near the boundaries (needs Redis 7, Redis 8 and Valkey)');
const withAll = hasAllGenerations() ? test : test.skip;
const TWO_FORMS = [16_378, 2_097_146];
const around = (length: number, distance: number): number[] =>
  Array.from({ length: 2 * distance + 1 }, (_, at) => length - distance + at);
/** The heads of a listpack's texts change at 64 and 4,096, its back lengths at 126 and `TWO_FORMS`, and the lengths of a dump at 64 and 16,384. */
const LENGTHS = [
  ...[64, 126, 4096, 8180, 16_368, 16_381].flatMap(length => around(length, 6)),
  ...around(2_097_146, 1),
];
/** Lets Redis keep long texts in the listpacks of all types. */
const LARGE_LISTPACKS = ['--hash-max-listpack-value', '3000000', '--zset-max-listpack-value', '3000000'];
let servers: Servers;

test.before.each(() => {
  servers = new Servers();
});
test.after.each(() => servers.close());

const textOf = (length: number): string => `${length} bytes `.padEnd(length, 'xyz');

const streamOf = (key: string, ...fields: readonly string[]): Words[] => [
  ['XADD', key, '1-1', ...fields],
  ['XADD', key, '2-1', 'body', 'after'],
  ['XGROUP', 'CREATE', key, 'group', '0'],
  ['XREADGROUP', 'GROUP', 'group', 'anna', 'COUNT', '1', 'STREAMS', key, '>'],
];

const STREAMS = LENGTHS.flatMap(length => [
  ...streamOf(`stream:${length}:value`, 'body', textOf(length)),
  ...(length > 20_000 ? [] : streamOf(`stream:${length}:name`, textOf(length), 'value')),
]);
const OTHERS: Words[] = [
  ...LENGTHS.flatMap(length => [
    ['RPUSH', `list:${length}`, 'before', textOf(length), 'after'],
    ['HSET', `hash:${length}`, 'long', textOf(length), 'short', 'after'],
    ...(length > 20_000
      ? []
      : [
          ['ZADD', `zset:${length}`, '1', textOf(length), '2', 'after'],
          ['SET', `string:${length}`, textOf(length)],
        ]),
  ]),
  // The node keeps the name of its first entry, also when that entry is deleted.
  ['XADD', 'deleted', '1-1', textOf(16_378), 'value'],
  ['XADD', 'deleted', '2-1', 'body', 'after'],
  ['XDEL', 'deleted', '1-1'],
];

async function assertSame(found: Reader, expected: Reader): Promise<void> {
  const [copy, original] = [await found.keys(), await expected.keys()];
  assert.ok(original.size > LENGTHS.length);
  assert.equal(differences(copy, original), []);
}

/** Copies keys with DUMP and RESTORE: alone, in a transaction, and in one with a command of the gateway, in turn. */
async function copyDumps(from: Reader, to: Reader, pattern: string): Promise<void> {
  const keys = (await from.call('KEYS', pattern)) as readonly string[];
  for (const key of keys) {
    for (const others of [null, [], [['CLIENT', 'GETNAME']]]) {
      const call = async (reader: Reader, ...words: Words): Promise<unknown> => {
        if (others === null) return reader.call(...words);
        await reader.send([['MULTI'], ...others, words]);
        return ((await reader.call('EXEC')) as readonly unknown[]).at(-1);
      };
      assert.is(
        await call(to, 'RESTORE', key, '0', String(await call(from, 'DUMP', key)), 'REPLACE'),
        'OK',
        key,
      );
      if (!TWO_FORMS.some(length => key.includes(String(length)))) break;
    }
  }
}

for (const generation of GENERATIONS) {
  withAll(`${generation}: this store reads its dumps, its RDB file and its streams`, async () => {
    const [redis, { reader, url }] = [
      await servers.redis(generation, 'dump.rdb', ...LARGE_LISTPACKS),
      await servers.raftkv(),
    ];
    await redis.reader.send([...STREAMS, ...OTHERS, ['SAVE']]);
    await copyDumps(redis.reader, reader, '*');
    await assertSame(reader, redis.reader);
    for (const source of ['dump.rdb', redis.url]) {
      await reader.call('FLUSHALL');
      await servers.run('migrate', source, url);
      await assertSame(reader, redis.reader);
    }
  });

  withAll(`${generation} reads what migrate, DUMP of lists and backup write`, async () => {
    const [redis, { reader, url, port }] = [await servers.redis(generation), await servers.raftkv()];
    await reader.send([...STREAMS, ...OTHERS]);
    await servers.run('migrate', url, redis.url);
    await copyDumps(reader, redis.reader, 'list:*');
    await assertSame(redis.reader, reader);
    await reader.call('DEL', 'stream:16378:value', 'stream:16378:name', 'stream:2097146:value');
    await servers.run('backup', 'ours.rdb', '--port', String(port));
    await assertSame((await servers.redis(generation, 'ours.rdb')).reader, reader);
  });
}

test.run();
