/**
 * Tests that this store can restore the dumps of Redis, and Redis those of this store.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readListpack, writeListpack } from '../../../../src/store/kv/bytes/listpack.ts';
import { Crc64 } from '../../../../src/store/kv/rdb/crc64.ts';
import { dump, dumpInSteps } from '../../../../src/store/kv/rdb/dump.ts';
import { compressLzf, expandLzf } from '../../../../src/store/kv/rdb/lzf.ts';
import { STRING_TOO_LONG } from '../../../../src/store/kv/replies/error-replies.ts';
import { OK } from '../../../../src/store/kv/replies/reply.ts';
import { freePorts } from '../../../helpers/free-ports.ts';
import { fc } from '../../../helpers/properties.ts';
import { comparable } from '../comparable.ts';
import { isRedisInstalled, RedisProcess } from '../redis-process.ts';
import { Replica, type Words } from '../replica.ts';
import { dumpOfVersion } from './newer-dump.ts';

const test = suite('dumps');
const PORT = await freePorts(10);

/** Dumps of Redis versions before 7. Redis 7.0 can restore all of them. */
const OLD_DUMPS: readonly { readonly name: string; readonly dump: string; readonly read: Words }[] = [
  {
    name: 'a list as a ziplist (2.4)',
    dump:
      '0a40777700000074000000090000016103f802fe9c03c0b80b04f0807be105d00094357706e000000000000000f00a40' +
      '467878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878' +
      '78787878787878787878787878787878787878787878784900ff060087f790653aeb891e',
    read: ['lrange', 'k', '0', '-1'],
  },
  {
    name: 'a list as ziplists (3.2)',
    dump:
      '0e0240777700000074000000090000016103f802fe9c03c0b80b04f0807be105d00094357706e000000000000000f00a' +
      '404678787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878' +
      '7878787878787878787878787878787878787878787878784900ff181800000012000000040000016603f20201670303' +
      '74776fff0900a4cf62fd426e9b97',
    read: ['lrange', 'k', '0', '-1'],
  },
  {
    name: 'a list item by item (1.0)',
    dump: '01030161c005c11027010077722e0560a49458',
    read: ['lrange', 'k', '0', '-1'],
  },
  {
    name: 'a hash as a ziplist (2.6)',
    dump: '0d181800000012000000040000016603f2020167030374776fff090011bb38aafca2c713',
    read: ['hgetall', 'k'],
  },
  {
    name: 'a hash as a zipmap (2.2)',
    dump: '091a0203666f6f03006261720568656c6c6f0502776f726c642e2eff02008fa5419b6eda5cee',
    read: ['hgetall', 'k'],
  },
  {
    name: 'a sorted set as a ziplist (2.6)',
    dump: '0c181800000012000000040000016103f20201620303322e35ff09008ca54c51c0e9cd06',
    read: ['zrange', 'k', '0', '-1', 'withscores'],
  },
  {
    name: 'a sorted set with scores as texts (1.2)',
    dump: '0302016101310162fe070011207a184a73d512',
    read: ['zrange', 'k', '0', '-1', 'withscores'],
  },
];

const ITEMS = [
  'a',
  '7',
  '-100',
  '3000',
  '-2000000',
  '2000000000',
  '-1152921504606846976',
  'x'.repeat(70),
  '',
];
const OLD_VALUES = [
  ITEMS,
  [...ITEMS, 'f', '1', 'g', 'two'],
  ['a', '5', '10000'],
  { kind: 'map', items: ['f', '1', 'g', 'two'] },
  { kind: 'map', items: ['foo', 'bar', 'hello', 'world'] },
  { kind: 'pairs', items: ['a', { kind: 'double', value: 1 }, 'b', { kind: 'double', value: 2.5 }] },
  {
    kind: 'pairs',
    items: ['a', { kind: 'double', value: 1 }, 'b', { kind: 'double', value: Number.POSITIVE_INFINITY }],
  },
];

const bytesOf = (hex: string): string => Buffer.from(hex, 'hex').toString('latin1');

for (const [at, { name, dump, read }] of OLD_DUMPS.entries()) {
  test(`${name} is restored`, () => {
    const replica = new Replica();
    assert.equal(replica.run('restore', 'k', '0', bytesOf(dump)), { kind: 'simple', text: 'OK' });
    assert.equal(replica.run(...read), OLD_VALUES[at]);
  });
}

const SET_OF_REDIS_8 = '140f0f00000003008161028162020c01ff0e00c8ed263dd35299fe';
const SET_OF_VALKEY_9 = '140f0f00000003008161028162020c01ff5000759c37d31e33ea7b';
const STREAM_OF_REDIS_8 =
  '1b0110000000000000000500000000000000013232000000130002010001010181660200010201000100018176020401' +
  '000101010001020181660281770281670201010801ff0206010501000002010367727005010101000000000000000500' +
  '00000000000001b2ef3fa5a2010000010203616e6eb2ef3fa5a2010000b2ef3fa5a20100000100000000000000050000' +
  '00000000000103626f62b2ef3fa5a2010000ffffffffffffffff0000406440640000000e001266406206869fb8';
const STREAM_OF_VALKEY_9 =
  '150110000000000000000500000000000000013232000000130002010001010181660200010201000100018176020401' +
  '000101010001020181660281770281670201010801ff0206010501000002010367727005010101000000000000000500' +
  '0000000000000117f03fa5a2010000010203616e6e17f03fa5a201000017f03fa5a20100000100000000000000050000' +
  '00000000000103626f6218f03fa5a2010000ffffffffffffffff0050007f3f581d74c034c6';
const FIELDS_OF_REDIS_8 =
  '19f6314fa5a20100001d1d00000006008161020101f4f6314fa5a20100000981620202010001ff0e00cf6e0aea79bb1f' + 'ea';
const FIELDS_OF_VALKEY_9 = '16020161c0015d324fa5a20100000162c002ffffffffffffffff500008cf6bb4f92bebdb';

test('a set and a stream with a group are restored from later versions', () => {
  const set = { 'Redis 8.8': SET_OF_REDIS_8, 'Valkey 9.1': SET_OF_VALKEY_9 };
  for (const [version, dump] of Object.entries(set)) {
    const replica = new Replica();
    assert.equal(replica.run('restore', 'k', '0', bytesOf(dump)), { kind: 'simple', text: 'OK' }, version);
    assert.equal(replica.run('sort', 'k', 'alpha'), ['12', 'a', 'b'], version);
  }
  // These dumps also contain the time at which one of the two consumers received an entry.
  for (const [version, dump, givenMs] of [
    ['Redis 8.8', STREAM_OF_REDIS_8, 1_798_068_760_498],
    ['Valkey 9.1', STREAM_OF_VALKEY_9, 1_798_068_760_599],
  ] as const) {
    const replica = new Replica();
    assert.equal(replica.run('restore', 'k', '0', bytesOf(dump)), { kind: 'simple', text: 'OK' }, version);
    assert.equal(
      replica.run('xrange', 'k', '-', '+'),
      [
        ['5-1', ['f', 'v']],
        ['6-1', ['f', 'w', 'g', '1']],
      ],
      version,
    );
    assert.equal(replica.run('xpending', 'k', 'grp'), [1, '5-1', '5-1', [['ann', '1']]], version);
    replica.tick(givenMs + 5000 - replica.nowMs);
    const consumers = JSON.stringify(replica.read('xinfo', 'consumers', 'k', 'grp'));
    assert.equal(consumers.match(/"inactive",-?\d+/g), ['"inactive",5000', '"inactive",-1'], version);
    assert.equal(replica.run('xgroup', 'delconsumer', 'k', 'grp', 'bob'), 0, version);
  }
});

test('a hash keeps the deadlines of its fields, whoever has dumped it', () => {
  const found = { [FIELDS_OF_REDIS_8]: [0x01a2a54f31f6, -1], [FIELDS_OF_VALKEY_9]: [0x01a2a54f325d, -1] };
  for (const [dump, deadlines] of Object.entries(found)) {
    const replica = new Replica();
    assert.equal(replica.run('restore', 'k', '0', bytesOf(dump)), { kind: 'simple', text: 'OK' });
    assert.equal(replica.run('hpexpiretime', 'k', 'fields', '2', 'a', 'b'), deadlines);
    assert.equal(replica.run('hmget', 'k', 'a', 'b'), ['1', '2']);
    const again = String(replica.run('dump', 'k'));
    replica.run('restore', 'again', '0', again);
    assert.equal(replica.run('hpexpiretime', 'again', 'fields', '2', 'a', 'b'), deadlines);
  }
});

test('a dump that was damaged or is none changes nothing', () => {
  const replica = new Replica();
  replica.run('rpush', 'k', 'a', 'b');
  const dump = String(replica.run('dump', 'k'));
  const wrong = { kind: 'error', text: 'ERR DUMP payload version or checksum are wrong' };
  for (const bad of ['', 'x', dump.slice(1), `${dump.slice(0, 3)}\x7f${dump.slice(4)}`, `${dump}x`]) {
    assert.equal(replica.run('restore', 'k', '0', bad, 'replace'), wrong);
  }
  assert.equal(replica.run('lrange', 'k', '0', '-1'), ['a', 'b']);
});

test('from level 8 on, a dump of a newer version is accepted for its content', () => {
  const restoreAt = (level: number, encoded: string, version: number) =>
    new Replica(undefined, level).run('restore', 'k', '0', dumpOfVersion(encoded, version));
  const text = '\x00\x02hi';
  for (const version of [15, 79, 81]) assert.equal(restoreAt(8, text, version), OK);
  assert.equal(restoreAt(7, text, 15), {
    kind: 'error',
    text: 'ERR DUMP payload version or checksum are wrong',
  });
  for (const unknown of ['\x63\x02hi', `${text}more`])
    assert.equal(restoreAt(8, unknown, 15), { kind: 'error', text: 'ERR Bad data format' });
});

test('a restored key lives as long as is asked, in milliseconds or until a time', () => {
  const replica = new Replica();
  replica.run('set', 'k', 'v');
  const dump = String(replica.run('dump', 'k'));
  replica.run('restore', 'a', '5000', dump);
  replica.run('restore', 'b', String(replica.nowMs + 7000), dump, 'absttl');
  assert.equal([replica.run('pttl', 'a'), replica.run('pttl', 'b')], [5000, 7000]);
  replica.run('restore', 'k', '1', dump, 'absttl', 'replace');
  assert.is(replica.run('exists', 'k'), 0, 'a time in the past removes what was there');
});

const latin1 = fc.string({ unit: fc.integer({ min: 0, max: 255 }).map(code => String.fromCharCode(code)) });

test('every listpack is read as it was written', async () => {
  const element = fc.oneof(latin1, fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(String));
  await fc.assert(
    fc.property(fc.array(element), elements => {
      assert.equal(readListpack(writeListpack(elements)), elements);
    }),
  );
});

test('what is compressed is the same again when expanded', async () => {
  const repetitive = fc.array(fc.constantFrom('ab', 'abc', 'x', 'zzzzzz', '\0\0'), { maxLength: 400 });
  await fc.assert(
    fc.property(repetitive, parts => {
      const bytes = Buffer.from(parts.join(''), 'latin1');
      const compressed = compressLzf(bytes);
      if (compressed === null) return;
      assert.ok(compressed.length <= bytes.length - 4);
      assert.ok(expandLzf(compressed, bytes.length)?.equals(bytes));
    }),
  );
});

/** One key for each internal format of Redis 7.0, with the command that reads the key. */
const many = (count: number, make: (at: number) => string | readonly string[]) =>
  Array.from({ length: count }, (_, at) => make(at)).flat();
const VALUES: readonly { readonly make: readonly Words[]; readonly read: Words }[] = [
  { make: [['set', 'k', '-12345']], read: ['get', 'k'] },
  { make: [['set', 'k', 'abc'.repeat(5000)]], read: ['get', 'k'] },
  { make: [['rpush', 'k', ...many(3000, at => `item ${at}`)]], read: ['lrange', 'k', '0', '-1'] },
  { make: [['rpush', 'k', 'a', 'x'.repeat(9000), 'b']], read: ['lrange', 'k', '0', '-1'] },
  { make: [['sadd', 'k', ...many(100, at => String(at * 1000 - 7))]], read: ['smembers', 'k'] },
  { make: [['sadd', 'k', '-9223372036854775808', '1']], read: ['smembers', 'k'] },
  { make: [['sadd', 'k', ...many(1000, at => `member ${at}`)]], read: ['smembers', 'k'] },
  { make: [['hset', 'k', 'f', '1', 'g', 'two']], read: ['hgetall', 'k'] },
  { make: [['hset', 'k', ...many(500, at => [`f${at}`, `v${at}`])]], read: ['hgetall', 'k'] },
  {
    make: [['zadd', 'k', '1.5', 'a', '-inf', 'b', '7362687959412738', 'c']],
    read: ['zrange', 'k', '0', '-1', 'withscores'],
  },
  {
    make: [['zadd', 'k', ...many(300, at => [String(at / 7), `m${at}`])]],
    read: ['zrange', 'k', '0', '-1', 'withscores'],
  },
  { make: [['pfadd', 'k', ...many(3000, String)]], read: ['pfcount', 'k'] },
  {
    make: [
      ...Array.from(
        { length: 250 },
        (_, at): Words => ['xadd', 'k', `${1 + at}-1`, 'name', `v${at}`, 'n', '7'],
      ),
      ['xadd', 'k', '1000-5', 'other', 'x'],
      ['xdel', 'k', '3-1', '4-1'],
      ['xgroup', 'create', 'k', 'g', '0'],
      ['xreadgroup', 'group', 'g', 'ann', 'count', '3', 'streams', 'k', '>'],
      ['xreadgroup', 'group', 'g', 'bob', 'count', '2', 'streams', 'k', '>'],
    ],
    read: ['xinfo', 'stream', 'k', 'full', 'count', '0'],
  },
];

if (isRedisInstalled()) {
  test('what a Redis dumps is restored here, and what is dumped here is restored by a Redis', async () => {
    await using redis = await RedisProcess.start(PORT);
    for (const { make, read } of VALUES) {
      // At this level XINFO gives the same reply as Redis 7.0.
      const replica = new Replica(undefined, 2);
      await redis.call(['FLUSHALL']);
      for (const words of make) {
        replica.run(...words);
        await redis.call(words);
      }
      const expected = comparable(read, await redis.call(read));
      const theirs = String(await redis.call(['dump', 'k']));
      const ours = String(replica.run('dump', 'k'));
      replica.run('restore', 'k', '0', theirs, 'replace');
      await redis.call(['restore', 'k', '0', ours, 'replace']);
      assert.equal(comparable(read, replica.run(...read)), expected, `here: ${make[0]?.slice(0, 4)}`);
      assert.equal(comparable(read, await redis.call(read)), expected, `there: ${make[0]?.slice(0, 4)}`);
    }
  });
} else {
  process.stdout.write('skipped: a test that needs redis-server 7\n');
  process.stdout.write('skipped: needs redis-server 7\n');
  test.skip('both ways with an installed redis-server 7: there is none', () => undefined);
}

test('a long text is written down in steps, as at once, while others write down theirs', () => {
  const texts = ['text and '.repeat(200_000), Buffer.from(noise(1_500_000)).toString('latin1')];
  const running = texts.map(text => dumpInSteps(text));
  const ended = running.map(() => ({ steps: 0, text: '' }));
  while (ended.some(({ text }) => text === '')) {
    for (const [at, each] of ended.entries()) {
      if (each.text !== '') continue;
      const { done, value } = running[at]?.next() ?? {};
      each.steps++;
      if (done === true) each.text = String(value);
      compressLzf(Buffer.from('text and text and text'));
    }
  }
  for (const [at, { steps, text }] of ended.entries()) {
    assert.ok(steps > 10, `${steps}`);
    assert.ok(text === dump(texts[at] ?? ''), 'as alone');
    const compressed = compressLzf(Buffer.from(texts[at] ?? '', 'latin1'));
    assert.is(compressed === null, at === 1);
    assert.ok(compressed === null || text.includes(compressed.toString('latin1')), 'as at once');
    const replica = new Replica();
    assert.is(replica.run('restore', 'k', '0', text), OK);
    assert.ok(replica.read('get', 'k') === texts[at], 'restored');
  }
});

/** Returns bytes without repetitions. */
function noise(length: number): Uint8Array {
  let seed = 1;
  return Uint8Array.from({ length }, () => {
    seed = (Math.imul(seed, 1_103_515_245) + 12_345) | 0;
    return seed >>> 16;
  });
}

test('a few bytes of a dump cannot ask for half a gigabyte; the most that they can stand for is read', () => {
  const before = process.memoryUsage().arrayBuffers;
  assert.is(expandLzf(Buffer.alloc(30), 512 * 1024 * 1024), undefined);
  assert.ok(process.memoryUsage().arrayBuffers - before < 1024 * 1024);
  const repeated = Buffer.alloc(100_000, 'x');
  const compressed = compressLzf(repeated);
  assert.ok(compressed !== null && compressed.length < 1_200);
  assert.ok(expandLzf(compressed, repeated.length)?.equals(repeated));
});

/** Returns the dump of a text of `x`. Every three compressed bytes make the text 264 characters longer. */
function dumpOfRepeated(runs: number): string {
  const compressed = Buffer.alloc(2 + 3 * runs);
  compressed.set([0, 0x78]);
  for (let run = 0; run < runs; run++) compressed.set([0xe0, 0xff, 0], 2 + 3 * run);
  const body = Buffer.concat([
    Buffer.from([0, 0xc3]),
    ...[compressed.length, 1 + 264 * runs].map(length => {
      const bytes = Buffer.from([0x80, 0, 0, 0, 0]);
      bytes.writeUInt32BE(length, 1);
      return bytes;
    }),
    compressed,
    Buffer.from([10, 0]),
  ]);
  const crc = new Crc64();
  crc.add(body);
  return Buffer.concat([body, crc.sum()]).toString('latin1');
}

test('a dump becomes no larger value than a client may send: every node would have to hold it, or end', () => {
  const replica = new Replica({ keyBytes: 100, valueBytes: 1_000_000 });
  assert.is(replica.run('restore', 'k', '0', dumpOfRepeated(3_000)), OK);
  assert.is(replica.run('strlen', 'k'), 792_001);
  const reply = replica.run('restore', 'large', '0', dumpOfRepeated(4_000));
  assert.equal(reply, STRING_TOO_LONG);
  assert.is(replica.run('exists', 'large'), 0);
});

test.run();
