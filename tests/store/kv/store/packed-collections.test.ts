/**
 * Tests that packing changes no result, and that it keeps the memory of small collections and streams within the count.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PACKED_LEVEL } from '../../../../src/store/kv/level.ts';
import { OPEN_BYTES } from '../../../../src/store/kv/limits.ts';
import { isArrayReply, isErrorReply, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { setSmallThresholds } from '../../../../src/store/thresholds.ts';
import { isLong } from '../../../helpers/long-form.ts';
import { PACKABLE_READS, packableCommand } from '../random/packable.ts';
import { Random } from '../random/random.ts';
import { appendWords, Replica, takeChunks, type Words } from '../replica.ts';

const MIB = 2 ** 20;
const ENTRIES = 400;

const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));
const session = (at: number): Words => [
  'hset',
  `s:${at}`,
  'user',
  `${100_000 + at}`,
  'role',
  'member',
  'seen',
  '1800000000000',
];
const errorOf = (reply: Reply | undefined): string =>
  reply !== undefined && isErrorReply(reply) ? reply.text : 'no error';

function withSessions(count: number, level?: number): Replica {
  const replica = new Replica(undefined, level);
  replica.runAll(times(count, session));
  return replica;
}

function transaction(replica: Replica, commands: readonly Words[]): Reply | undefined {
  replica.builder.openGroup([]);
  for (const words of commands) appendWords(replica.builder, words);
  replica.builder.closeGroup();
  return replica.applyBuilt().replies[0];
}

/** Plays random commands on replicas that keep no collection open, a few, and all. Returns the last hash and size. */
function play(seed: number, level: number): readonly [string, number] {
  const random = new Random(seed);
  const [none, few, all] = [0, 20_000, Number.POSITIVE_INFINITY].map(bytes => {
    const replica = new Replica(undefined, level);
    replica.machine.limitOpenCollections(bytes);
    return replica;
  }) as [Replica, Replica, Replica];
  for (let entry = 0; entry < ENTRIES; entry++) {
    const commands = times(1 + random.draw(3), () => packableCommand(random));
    const read = random.pick(PACKABLE_READS)(random);
    all.nowMs += random.draw(5);
    // One replica writes a snapshot while the entry changes its keys.
    const before = few.machine.hash();
    const cursor = entry % 50 === 0 ? few.machine.beginSnapshot() : null;
    const replies = all.runAll(commands);
    assert.equal(none.apply(all.lastBatch).replies, replies, `entry ${entry}`);
    const readInPause = (): unknown => few.machine.isHalfDone || few.read(...read);
    assert.equal(few.apply(all.lastBatch, readInPause).replies, replies, `entry ${entry}`);
    assert.equal(few.read(...read), all.read(...read), `read after entry ${entry}`);
    for (const { machine } of [none, few]) {
      assert.equal([machine.hash(), machine.byteSize], [all.machine.hash(), all.machine.byteSize]);
      if (entry % 10 === 0) machine.verify();
    }
    if (cursor === null) continue;
    const restored = new Replica();
    restored.restore([...Iterator.from({ next: () => chunkOf(cursor.next(3000)) })]);
    assert.is(restored.machine.hash(), before);
    none.restart();
  }
  return [all.machine.hash(), all.machine.byteSize];
}

const chunkOf = (value: Uint8Array | null): IteratorResult<Uint8Array> =>
  value === null ? { done: true, value: undefined } : { done: false, value };

test('replicas that pack different keys reach the state of version 0.17.0, which packs none', () => {
  assert.equal(play(1, PACKED_LEVEL - 1), ['81966d3ea20c9167', 120104]);
});

for (let seed = 2; seed <= (isLong ? 8 : 2); seed++) {
  test(`they also agree on the lower count, and with the paths of large data, seed ${seed}`, () => {
    setSmallThresholds(seed % 2 === 0);
    try {
      play(seed, PACKED_LEVEL);
    } finally {
      setSmallThresholds(false);
    }
  });
}

test('a session counts a tenth from format level 16 on, also for `auto`', () => {
  const [old, packed] = [withSessions(1000, PACKED_LEVEL - 1), withSessions(1000)];
  assert.equal(
    [old, packed].map(replica => replica.read('memory', 'usage', 's:100')),
    [1334, 112],
  );
  for (const size of ['byteSize', 'chargedBytes', 'memoryBytes', 'restartBytes'] as const)
    assert.ok(old.machine[size] > 10 * packed.machine[size], size);
});

test('a script, a transaction and reads of all keys keep the open collections within their limit', () => {
  const count = 8000;
  const replica = withSessions(count);
  let mostBytes = 0;
  const measure = (): void => {
    mostBytes = Math.max(mostBytes, replica.databases.openBytes);
  };
  replica.machine.observe({ keyChanged() {}, allChanged() {}, willRun: measure });
  const script = (call: string): string => `for at = 0, ${count - 1} do redis.call(${call}) end return 1`;
  assert.is(replica.run('eval', script("'hset', 's:' .. at, 'role', 'administrator'"), '0'), 1);
  assert.is(replica.read('eval_ro', script("'hget', 's:' .. at, 'role'"), '0'), 1);
  const replies = transaction(
    replica,
    times(count, at => ['hget', `s:${at}`, 'role']),
  );
  assert.equal(
    replies,
    times(count, () => 'administrator'),
  );
  for (let at = 0; at < count; at++) {
    replica.read('hgetall', `s:${at}`);
    measure();
  }
  replica.read('scan', '0', 'count', `${count}`, 'type', 'hash');
  measure();
  assert.ok(mostBytes > OPEN_BYTES / 2 && mostBytes < OPEN_BYTES + 5000, `${mostBytes}`);
});

test('field TTLs unpack their hashes, so a transaction of them stops at the end of the reserve', () => {
  const replica = withSessions(10_000);
  const { byteSize } = replica.machine;
  replica.builder.dataLimit = { bytes: 2 * MIB, isFull: false };
  const expiries = times(10_000, at => ['hexpire', `s:${at}`, '100', 'fields', '1', 'seen']);
  assert.match(errorOf(transaction(replica, expiries)), /^EXECABORT.*OOM/);
  assert.is(replica.machine.byteSize, byteSize);
});

test('the estimate of a snapshot is near its size', () => {
  const words = (count: number, make: (at: number) => Words): Words => times(count, make).flat();
  const shapes: Readonly<Record<string, (at: number) => Words>> = {
    strings: at => ['set', `key:${at}`, 'a value of 20 bytes.'],
    sessions: session,
    'small sorted sets': at => [
      'zadd',
      `z:${at}`,
      ...words(5, more => [`${1.8e12 + more}`, `member-${more}`]),
    ],
    'a large set': at => ['sadd', 'set', `member-${at}`],
    'a large list': at => ['rpush', 'list', `item-${at}`],
    'a long stream': at => ['xadd', 'stream', '*', 'user', `${at}`, 'page', '/home'],
  };
  for (const [name, shape] of Object.entries(shapes)) {
    const replica = new Replica();
    replica.runAll(times(2000, shape));
    const ratio = replica.machine.snapshotBytes / Buffer.concat(takeChunks(replica.machine, MIB)).length;
    assert.ok(ratio > 0.9 && ratio < 1.2, `${name}: ${ratio}`);
  }
});

test('no reply unpacks a stream that fits the data limit only because it is packed', () => {
  const count = 25_000;
  const replica = new Replica();
  replica.builder.dataLimit = { bytes: 64 * MIB, isFull: false };
  const fields = times(200, () => ['f', '']).flat();
  replica.runAll(times(count, at => ['xadd', 'stream', `${at + 1}`, ...fields]));
  replica.run('xgroup', 'create', 'stream', 'g', '0');
  assert.match(errorOf(replica.read('xrange', 'stream', '-', '+')), /^OOM/);
  assert.match(errorOf(replica.run('xrevrange', 'stream', '+', '-')), /^OOM/);
  assert.match(errorOf(replica.read('xinfo', 'stream', 'stream', 'full', 'count', '0')), /^OOM/);
  const last = replica.read('xrange', 'stream', `${count - 9}`, '+');
  assert.is(isArrayReply(last) && last.length, 10);
  const pendingAfterRead = (): unknown => {
    replica.run('xreadgroup', 'group', 'g', 'c', 'streams', 'stream', '>');
    const pending = replica.read('xpending', 'stream', 'g');
    return isArrayReply(pending) && pending[0];
  };
  assert.ok(Number(pendingAfterRead()) < count);
  assert.is(pendingAfterRead(), count);
});

test.run();
