/**
 * Tests how much data one log entry can add, and how large its replies can be.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeTimeTick, readDataLimit, writeDataLimit } from '../../../../src/store/kv/batch/batch.ts';
import { isReply } from '../../../../src/store/kv/execution/steps.ts';
import { isErrorReply, OK, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { appendWords, Replica, type Words } from '../replica.ts';

const MIB = 1024 * 1024;
const LAST_BIT = String(8 * MIB - 1);
const isOom = (reply: Reply): boolean => isErrorReply(reply) && reply.text.startsWith('OOM ');
const times = (count: number, make: (at: number) => Words): Words[] =>
  Array.from({ length: count }, (_, at) => make(at));
const BITMAPS = times(40, at => ['setbit', `k${at}`, LAST_BIT, '1']);

function limited(mib: number, isFull = false, level?: number): Replica {
  const replica = new Replica(undefined, level);
  replica.builder.dataLimit = { bytes: mib * MIB, isFull };
  return replica;
}

test('the header holds a limit exactly up to 32 MiB, and rounds a larger one up a little', () => {
  for (const mib of [0, 1, 15, 16, 32, 33, 50, 1000, 400_000]) {
    const data = encodeTimeTick(0);
    writeDataLimit(data, { bytes: mib * MIB, isFull: mib % 2 === 0 });
    const { bytes, isFull } = readDataLimit(data);
    assert.is(isFull, mib % 2 === 0);
    assert.ok(bytes >= mib * MIB && bytes <= (mib <= 32 ? 1 : 17 / 16) * mib * MIB, `${mib}`);
  }
});

test('a pipeline stops adding data at the limit, and goes on when it has made room', () => {
  const replica = limited(4);
  const replies = replica.runAll([
    ...BITMAPS,
    ['copy', 'k0', 'copy'],
    ['del', 'k0', 'k1'],
    ['copy', 'k2', 'copy'],
  ]);
  assert.equal(replies.map(isOom), [...BITMAPS.map((_, at) => at >= 4), true, false, false]);
  assert.is(replica.machine.keyCount, 3);
});

test('an entry of level 4 has no limit', () => {
  assert.not(limited(4, true, 4).runAll(BITMAPS).some(isOom));
});

test('at level 5 without a data limit, one entry adds at most 512 MiB', () => {
  const replica = new Replica(undefined, 5);
  const replies = replica.runAll(times(70, at => ['setbit', `k${at}`, String(64 * MIB - 1), '1']));
  assert.is(replies.findIndex(isOom), 64);
  assert.is(replica.run('setbit', 'next', '1', '1'), 0);
});

test('at level 5, a transaction and a script stop at the end of the reserve and keep their writes', () => {
  const transaction = limited(4, false, 5);
  transaction.builder.openGroup([]);
  for (const words of BITMAPS) appendWords(transaction.builder, words);
  transaction.builder.closeGroup();
  transaction.applyBuilt();
  assert.is(transaction.machine.keyCount, 20);
  const script = limited(4, false, 5);
  assert.ok(isOom(script.run('eval', `for i = 1, 40 do redis.call('setbit', i, ${LAST_BIT}, 1) end`, '0')));
  assert.is(script.machine.keyCount, 20);
});

test('at level 5, the reserve ends with its transaction', () => {
  const replica = limited(4, false, 5);
  replica.builder.openGroup([]);
  for (const words of BITMAPS.slice(0, 5)) appendWords(replica.builder, words);
  replica.builder.closeGroup();
  appendWords(replica.builder, ['copy', 'k0', 'copy']);
  assert.ok(isOom(replica.applyBuilt().replies[1] ?? null));
  assert.ok(isOom(replica.run('copy', 'k0', 'copy')));
});

test('in a full store, a script cannot begin with a command that adds data', () => {
  const replica = limited(4, true);
  assert.ok(
    isOom(replica.run('eval', "return _G['red' .. 'is']['ca' .. 'll'](ARGV[1], 'k', 1)", '0', 'set')),
  );
  assert.is(replica.machine.keyCount, 0);
  // A gateway puts back an element that no client has received, also in a full store.
  assert.is(replica.run('lpush', 'jobs', 'job'), 1);
  assert.is(replica.run('eval', "return redis.call('lpush', 'taken', redis.call('lpop', 'jobs'))", '0'), 1);
});

test('from level 12 on, a script in a full store may begin with a move, and the reserve bounds it', () => {
  const take = "redis.call('rpoplpush', 'jobs', 'taken')";
  const endless = `${take} for i = 1, 1e9 do redis.call('setbit', i, ${LAST_BIT}, 1) end`;
  for (const level of [11, 12]) {
    const replica = limited(4, true, level);
    replica.run('lpush', 'jobs', 'job');
    assert.ok(isOom(replica.run('eval', endless, '0')));
    assert.equal([replica.machine.keyCount, replica.run('llen', 'jobs')], [1, 1]);
    assert.is(isOom(replica.run('eval', take, '0')), level === 11);
  }
});

test('at level 5, commands are rejected while the replies of their entry are too large, except those that put elements back', () => {
  const replica = new Replica(undefined, 5);
  assert.is(replica.run('set', 'k', 'x'.repeat(MIB)), OK);
  const replies = replica.runAll([
    ...times(200, () => ['get', 'k']),
    ['del', 'k'],
    ['lpush', 'l', 'x'],
    ['rpush', 'l', 'x'],
    ['zadd', 'z', '1', 'x'],
  ]);
  assert.is(replies.findIndex(isOom), 129);
  assert.equal(replies.slice(-3), [1, 2, 1]);
  assert.is(replica.run('exists', 'k'), 1);
});

test('SORT, MGET and XREAD do not collect the same value without end', () => {
  const replica = new Replica();
  replica.run('set', 'w1', 'x'.repeat(MIB));
  replica.run('rpush', 'list', ...Array<string>(200).fill('1'));
  assert.ok(isOom(replica.run('sort', 'list', 'get', 'w*', 'store', 'sorted')));
  assert.ok(isOom(replica.read('sort_ro', 'list', 'by', 'w*', 'alpha')));
  assert.ok(isOom(replica.read('mget', ...Array<string>(10_000).fill('w1'))));
  replica.run('xadd', 's', '*', 'f', 'x'.repeat(MIB));
  assert.ok(
    isOom(replica.read('xread', 'streams', ...Array<string>(200).fill('s'), ...Array<string>(200).fill('0'))),
  );
  assert.is(replica.run('exists', 'sorted'), 0);
});

test('combining a small and a large set takes no steps, so nothing is copied', () => {
  const replica = new Replica();
  replica.run('sadd', 'large', ...Array.from({ length: 20_000 }, (_, at) => `m${at}`));
  replica.run('sadd', 'small', 'm1', 'other');
  for (const line of [
    'sinter large small',
    'sdiff small large',
    'zinter 2 large small',
    'zdiff 2 small large',
  ])
    assert.ok(isReply(replica.machine.beginRead(line.split(' '))), line);
  assert.not(isReply(replica.machine.beginRead(['sdiff', 'large', 'small'])));
});

test('the names that a library computes count as data', () => {
  const library = (at: number): string =>
    `#!lua name=l${at}\nfor i = 1, 150 do redis.register_function(('x'):rep(4000) .. ${at} .. '_' .. i, function() end) end`;
  const replies = limited(2).runAll(times(3, at => ['function', 'load', library(at)]));
  assert.equal(replies.map(isOom), [false, false, true]);
});

test.run();
