/** Tests `restore` of RDB files: files that real servers write, and files with data that this store cannot hold. */

import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { storedState } from '../../../src/cluster/data/stored-state.ts';
import { loadBackup } from '../../../src/ops/backup/load-backup.ts';
import { rdbWarnings } from '../../../src/ops/backup/rdb-warnings.ts';
import { restoreBackup } from '../../../src/ops/backup/restore-backup.ts';
import { rdbLength, rdbText } from '../../../src/store/kv/rdb/rdb-text.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';

const test = suite('RDB files');
const PORT = await freePorts(10);
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const many = (count: number, each: (at: number) => readonly string[]): string[] =>
  Array.from({ length: count }, (_, at) => each(at)).flat();
const LATER = String(Date.now() + 86_400_000);
const WRITES = [
  ['SET', 'bytes\xff', '\x00\xfe'],
  ['SET', 'number', '-70000', 'PXAT', LATER],
  // Several times the window of the reader, and not compressible.
  [
    'RPUSH',
    'list',
    ...many(3000, at => [many(100, i => [(Math.sin(at * 100 + i) * 1e9).toFixed(0)]).join('')]),
  ],
  ['SET', 'packed', 'ab'.repeat(5000)],
  ['SADD', 'set', '1', '2', '70000'],
  ['HSET', 'hash', 'a', '1', 'b', 'two'],
  ['ZADD', 'scores', ...many(300, at => [String(at / 4), `m${at}`])],
  ['XADD', 'stream', '1-1', 'f', 'v'],
  ['XGROUP', 'CREATE', 'stream', 'group', '0'],
  ['XREADGROUP', 'GROUP', 'group', 'anna', 'STREAMS', 'stream', '>'],
  [
    'FUNCTION',
    'LOAD',
    "#!lua name=lib\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}",
  ],
  // Older servers reject these two.
  ['HPEXPIREAT', 'hash', LATER, 'FIELDS', '1', 'a'],
  ['XADD', 'stream', 'IDMP', 'producer', 'first', '*', 'f', 'w'],
  ['SELECT', '5'],
  ['SET', 'elsewhere', 'five'],
  ['SELECT', '0'],
];
const READS = [
  ['DBSIZE'],
  ['MGET', 'bytes\xff', 'number', 'packed'],
  ['PEXPIRETIME', 'number'],
  ['LRANGE', 'list', '2990', '-1'],
  ['SMISMEMBER', 'set', '2', '3', '70000'],
  ['HMGET', 'hash', 'a', 'b'],
  ['ZRANGE', 'scores', '10', '12', 'BYSCORE'],
  ['XRANGE', 'stream', '-', '+'],
  ['FCALL_RO', 'one', '0'],
];

for (const version of [7, 8, 'valkey'] as const) {
  (isRedisInstalled(version) ? test : test.skip)(
    `a file of ${version} gives the replies of its server (needs that server)`,
    async () => {
      await using redis = await RedisProcess.start(PORT, version, [
        '--dir',
        folder,
        '--dbfilename',
        `${version}.rdb`,
      ]);
      for (const words of WRITES) await redis.call(words);
      await redis.call(['SAVE']);
      const file = join(folder, `${version}.rdb`);
      const { rdb } = await restoreBackup(file, join(folder, `data-${version}`), 1);
      assert.match(rdb?.writer ?? '', version === 'valkey' ? 'Valkey' : `Redis ${version}.`);
      assert.is(rdb?.hasChecksum, true);
      const { machine } = storedState(join(folder, `data-${version}`));
      for (const words of READS)
        assert.equal(machine.readWords(words), await redis.call(words), words.join(' '));
      assert.is(machine.readWords(['GET', 'elsewhere'], 0, 5), 'five');
      assert.match(JSON.stringify(machine.readWords(['XPENDING', 'stream', 'group'])), /anna/);
      if (version === 8)
        assert.equal(machine.readWords(['HPEXPIRETIME', 'hash', 'FIELDS', '1', 'a']), [Number(LATER)]);
      const whole = readFileSync(file);
      writeFileSync(file, whole.subarray(0, whole.length >> 1));
      assert.throws(() => loadBackup(file), /cannot be loaded|damaged/);
      writeFileSync(file, whole.toString('latin1').replace('five', 'fivf'), 'latin1');
      assert.throws(() => loadBackup(file), /checksum/);
    },
  );
}

/** Writes a file in the version of Redis 6.2, without a checksum. */
function fileOf(records: string, after = ''): string {
  const file = join(folder, 'made.rdb');
  writeFileSync(file, `REDIS0009${records}\xff${'\0'.repeat(8)}${after}`, 'latin1');
  return file;
}

const text = (key: string): string => `\x00${rdbText(key)}${rdbText('v')}`;
/** The id of the type `ReJSON-RL` in version 3, and a value with one text. */
const JSON_VALUE = `\x81${Buffer.from('45e25238df912c03', 'hex').toString('latin1')}\x05${rdbText('{}')}\x00`;

test('a file of a newer version is loaded, unless a key has an unknown encoding', () => {
  const file = join(folder, 'newer.rdb');
  const load = (records: string) => {
    writeFileSync(file, `REDIS0015${records}\xff${'\0'.repeat(8)}`, 'latin1');
    return loadBackup(file);
  };
  assert.is(load(text('a')).state.databases.size, 1);
  assert.throws(() => load(`\x63${rdbText('template')}`), /unknown RDB type 99.*"template"/);
});

test('expired keys and data of modules outside of keys are left out, and counted', () => {
  const { state, rdb } = loadBackup(
    fileOf(`\xf7${JSON_VALUE}\xfd\x01\0\0\0${text('old')}\xf9\x05${text('kept')}`),
  );
  assert.equal([state.databases.size, rdb?.expired, rdb?.modules], [1, 1, ['ReJSON-RL']]);
});

test('data that the store cannot hold is named, and nothing is written', async () => {
  const data = join(folder, 'refused');
  const failureOf = (file: string): Promise<string> =>
    restoreBackup(file, data, 1).then(() => 'none', String);
  const modules = `${text('a')}\x07${rdbText('doc')}${JSON_VALUE}\x07${rdbText('doc2')}${JSON_VALUE}`;
  assert.match(
    await failureOf(fileOf(`${modules}\xfe${rdbLength(20)}${text('far')}`)),
    /2 keys of the module type ReJSON-RL, such as "doc"; 1 key in database 20 .*"far"/,
  );
  assert.match(await failureOf(fileOf(`\x63${rdbText('new')}`)), /unknown RDB type 99, "new"/);
  assert.match(await failureOf(fileOf(text('a'), '*2\r\n$3\r\nDEL\r\n$1\r\na\r\n')), /append-only file/);
  assert.not(existsSync(data));
});

test('the base of an append-only file is known by its name, a link to it or its manifest', () => {
  const own = mkdtempSync(join(folder, 'aof-'));
  const [named, listed, link, dump] = ['a.2.base.rdb', 'my log.aof', 'link', 'dump.rdb'].map(name =>
    join(own, name),
  ) as [string, string, string, string];
  for (const file of [named, listed, dump]) writeFileSync(file, readFileSync(fileOf(text('a'))));
  writeFileSync(
    join(own, 'my log.aof.manifest'),
    'file "my log.aof" seq 1 type b\nfile x.incr.aof seq 1 type i\n',
  );
  const hasLinks = process.platform !== 'win32';
  if (hasLinks) symlinkSync(named, link);
  for (const file of [named, listed, ...(hasLinks ? [link] : [])])
    assert.throws(() => loadBackup(file), /base of an append-only file/);
  assert.not.throws(() => loadBackup(dump));
});

test('a missing checksum and a rounded expiry are reported, and the key is loaded', async () => {
  const data = join(folder, 'far');
  const { rdb } = await restoreBackup(fileOf(`\xfc${'\xff'.repeat(7)}\x7f${text('far')}`), data, 1);
  assert.match(rdb === null ? '' : rdbWarnings(rdb).join(), /has no checksum.*rounded .* expiry of 1 key/);
  const { machine } = storedState(data);
  assert.is(machine.readWords(['GET', 'far']), 'v');
  assert.ok(Number(machine.readWords(['TTL', 'far'])) > 9e15);
});

test.run();
