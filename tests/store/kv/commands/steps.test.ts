/**
 * Tests that commands on large collections run in many short steps. The replies and the final state are the same as without steps, and no
 * client sees an intermediate state.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { finish, isSteps } from '../../../../src/store/kv/execution/steps.ts';
import { LONG_ELEMENTS, STEP_ELEMENTS } from '../../../../src/store/kv/pausing.ts';
import { appendWords, Replica, type Words } from '../replica.ts';

const test = suite('steps');

const COUNT = 3 * LONG_ELEMENTS;
const numbers = Array.from({ length: COUNT }, (_, number) => number);

/** Strings that are too long to combine in a single step. */
const BITS = 'stuvwxyz'.repeat(2 ** 19);

const KEYS = ['hash', 'list', 'repeated', 'set', 'other', 'zset', 'second'];

function filled(): Replica {
  const replica = new Replica();
  replica.runAll([
    ['HSET', 'hash', ...numbers.flatMap(number => [`f${number}`, `v${number}`])],
    ['RPUSH', 'list', ...numbers.map(number => String((number * 7919) % COUNT))],
    ['RPUSH', 'repeated', ...numbers.map(number => 'abc'.charAt(number % 3))],
    ['SADD', 'set', ...numbers.map(number => `m${number}`)],
    ['SADD', 'other', ...numbers.map(number => `m${2 * number}`)],
    ['ZADD', 'zset', ...numbers.flatMap(number => [String(number % 100), `m${number}`])],
    ['ZADD', 'second', ...numbers.flatMap(number => [String(number), `m${3 * number}`])],
    [
      'GEOADD',
      'places',
      ...numbers.flatMap(number => [String(number % 170), String(number % 83), `m${number}`]),
    ],
    ['SET', 'bits', BITS],
    ['SET', 'letters', 'abcdefgh'.repeat(200)],
    ['SET', 'others', 'axcyezgh'.repeat(200)],
    ...numbers.slice(0, 100).map(number => ['SET', `weight:${number}`, String(-number)]),
    ...numbers.slice(0, 100).map(number => ['HSET', `hash:${number}`, 'field', String(number)]),
    ...KEYS.map(key => ['COPY', key, `kept:${key}`]),
  ]);
  return replica;
}

const WRITES: readonly Words[] = [
  ['SORT', 'list', 'DESC'],
  ['SORT', 'list', 'STORE', 'result'],
  ['SORT', 'set', 'ALPHA', 'STORE', 'result'],
  ['SUNIONSTORE', 'result', 'set', 'other'],
  ['BITOP', 'XOR', 'result', 'letters', 'bits'],
  ['SINTERSTORE', 'result', 'set', 'other'],
  ['SDIFFSTORE', 'result', 'set', 'other'],
  ['SUNIONSTORE', 'set', 'other', 'set'],
  ['SPOP', 'set', String(LONG_ELEMENTS + 1)],
  ['SPOP', 'other', String(COUNT - 5)],
  ['ZUNIONSTORE', 'result', '2', 'zset', 'second'],
  ['ZINTERSTORE', 'result', '2', 'zset', 'second', 'AGGREGATE', 'MAX'],
  ['ZDIFFSTORE', 'result', '2', 'zset', 'second'],
  ['ZRANGESTORE', 'result', 'zset', '100', '9000'],
  ['GEOSEARCHSTORE', 'result', 'places', 'FROMLONLAT', '5', '5', 'BYBOX', '9000', '9000', 'km', 'ASC'],
  ['ZREMRANGEBYRANK', 'zset', '5', String(LONG_ELEMENTS + 100)],
  ['ZREMRANGEBYSCORE', 'second', '-inf', '10000'],
  ['SORT', 'list', 'BY', 'weight:*', 'GET', '#', 'GET', 'hash:*->field', 'STORE', 'result'],
  ['LINSERT', 'list', 'BEFORE', String((7919 * (COUNT >> 1)) % COUNT), 'new'],
  ['LREM', 'repeated', '0', 'b'],
  ['LREM', 'repeated', String(-COUNT >> 3), 'b'],
  ['LTRIM', 'list', String(LONG_ELEMENTS), String(-LONG_ELEMENTS)],
  ['LPOP', 'list', String(2 * LONG_ELEMENTS)],
  ['RPOP', 'list', String(2 * LONG_ELEMENTS)],
  ['LMPOP', '2', 'missing', 'list', 'RIGHT', 'COUNT', String(2 * LONG_ELEMENTS)],
  ['ZPOPMIN', 'zset', String(COUNT - 5)],
  ['ZPOPMAX', 'zset', String(LONG_ELEMENTS)],
  ['ZMPOP', '2', 'missing', 'zset', 'MAX', 'COUNT', String(COUNT)],
  ['MSET', ...numbers.flatMap(number => [`weight:${number}`, `w${number}`])],
  ['DEL', 'missing', ...numbers.map(number => `weight:${number}`)],
  ['MSETNX', ...numbers.flatMap(number => [`weight:${number}`, `w${number}`])],
  ['MSETNX', ...numbers.flatMap(number => [`fresh:${number}`, `w${number}`]), 'text', 'there is one'],
];

/**
 * Applies a batch one step at a time, and calls `between` after each step.
 *
 * @returns the replies and the number of pauses
 */
function applyInSteps(replica: Replica, commands: readonly Words[], between: () => void) {
  for (const words of commands) appendWords(replica.builder, words);
  const data = replica.builder.finish(2, 1, 1 + replica.machine.lastApplied);
  let pauses = 0;
  let applied = replica.machine.apply(replica.machine.lastApplied + 1, 1, data, 1);
  while (applied.outcome === 'paused') {
    pauses++;
    between();
    applied = replica.machine.resume(1);
  }
  return { replies: applied.replies, pauses };
}

const [whole, stepped] = [filled(), filled()];

for (const words of WRITES) {
  test(`${words.slice(0, 4).join(' ')}`, () => {
    for (const replica of [whole, stepped])
      replica.runAll([['DEL', 'result'], ...KEYS.map(key => ['COPY', `kept:${key}`, key, 'REPLACE'])]);
    const seen = () => ['result', ...KEYS].map(key => stepped.machine.supplyOf(key)?.count);
    const before = seen();
    const commands = [['SET', 'text', '1'], words, ['APPEND', 'text', '2']];
    const { replies, pauses } = applyInSteps(stepped, commands, () => {
      if (stepped.machine.place?.record === 1) assert.equal(seen(), before);
      // A read during the pause may use another database.
      stepped.machine.readWords(['GET', 'text'], 0, 3);
    });
    for (const each of commands) appendWords(whole.builder, each);
    const data = whole.builder.finish(2, 1, 1 + whole.machine.lastApplied);
    assert.equal(replies, whole.machine.apply(whole.machine.lastApplied + 1, 1, data).replies);
    assert.is(stepped.machine.hash(), whole.machine.hash());
    assert.ok(pauses > 0);
  });
}

test('nobody reads a part of a transaction, however long it takes', () => {
  const commands: readonly Words[] = [
    ['SET', 'text', 'before'],
    ['SUNIONSTORE', 'result', 'set', 'other'],
    ['SELECT', '3'],
    ['SET', 'there', '1'],
    ['SELECT', '0'],
    ['SORT', 'list', 'STORE', 'sorted'],
    ['SET', 'text', 'after'],
  ];
  const appendTransaction = ({ builder }: Replica) => {
    builder.openGroup([]);
    for (const words of commands) appendWords(builder, words);
    builder.closeGroup();
  };
  const replicas = [filled(), filled(), filled()] as const;
  const [atOnce, paused, read] = replicas;
  for (const replica of replicas) {
    replica.run('SET', 'text', 'old');
    appendTransaction(replica);
  }
  const expected = atOnce.applyBuilt().replies;
  let pauses = 0;
  const { replies } = applyInSteps(paused, [], () => {
    pauses++;
    assert.ok(paused.machine.isHalfDone);
  });
  assert.equal(replies, expected);
  assert.ok(pauses > 2 * (COUNT / STEP_ELEMENTS), `${pauses} pauses`);
  let seen: unknown = null;
  applyInSteps(read, [], () => {
    seen ??= read.machine.readWords(['GET', 'text']);
  });
  assert.is(seen, 'after');
  for (const { machine } of [paused, read]) {
    assert.not(machine.isHalfDone);
    assert.is(machine.readWords(['DBSIZE'], 0, 3), 1);
    assert.equal(machine.readWords(['SMEMBERS', 'result']), atOnce.machine.readWords(['SMEMBERS', 'result']));
    assert.equal(machine.readWords(['LRANGE', 'sorted', '0', '-1']), numbers.map(String));
  }
});

const READS: readonly Words[] = [
  ['HGETALL', 'hash'],
  ['HKEYS', 'hash'],
  ['HVALS', 'hash'],
  ['LRANGE', 'list', '0', '-1'],
  ['SMEMBERS', 'set'],
  ['SINTER', 'set', 'other'],
  ['SUNION', 'set', 'other'],
  ['SDIFF', 'set', 'other'],
  ['SINTERCARD', '2', 'set', 'other'],
  ['SORT_RO', 'list'],
  ['ZRANGE', 'zset', '0', '-1', 'WITHSCORES'],
  ['ZRANGE', 'zset', '3', '-3', 'REV'],
  ['DUMP', 'hash'],
  ['DUMP', 'list'],
  ['DUMP', 'set'],
  ['DUMP', 'zset'],
  ['ZUNION', '2', 'zset', 'second', 'WITHSCORES'],
  ['ZINTER', '2', 'zset', 'second'],
  ['ZDIFF', '2', 'zset', 'second'],
  ['KEYS', '*'],
  ['KEYS', 'many:?2*'],
  ['LPOS', 'list', String((7919 * (COUNT - 1)) % COUNT)],
  ['LPOS', 'repeated', 'b', 'COUNT', '0', 'RANK', '-7'],
  ['SORT_RO', 'list', 'BY', 'weight:*', 'GET', '#', 'GET', 'hash:*->field'],
  ['XRANGE', 'stream', '-', '+'],
  ['XREAD', 'COUNT', String(COUNT - 1), 'STREAMS', 'stream', '0'],
  ['XPENDING', 'stream', 'group', '-', '+', String(COUNT)],
  ['HSCAN', 'hash', '0', 'COUNT', String(COUNT - 1)],
  ['SSCAN', 'set', '0', 'COUNT', String(COUNT)],
  ['ZSCAN', 'zset', '0', 'COUNT', String(COUNT - 1)],
  ['SCAN', '0', 'COUNT', String(COUNT), 'MATCH', '*2*', 'TYPE', 'string'],
  ['LCS', 'letters', 'others', 'IDX'],
  ['GEOSEARCH', 'places', 'FROMLONLAT', '5', '5', 'BYRADIUS', '9000', 'km'],
  ['GEORADIUS_RO', 'places', '5', '5', '9000', 'km', 'WITHDIST', 'COUNT', '5000', 'DESC'],
  ['XREVRANGE', 'stream', '+', '-', 'COUNT', String(COUNT - 1)],
  ['EXISTS', 'hash', 'missing', ...numbers.map(number => `many:${2 * number}`)],
  ['MGET', 'hash', 'missing', ...numbers.map(number => `many:${number}`)],
  ['HMGET', 'hash', ...numbers.map(number => `f${2 * number}`)],
  ['SMISMEMBER', 'set', ...numbers.map(number => `m${2 * number}`)],
  ['ZMSCORE', 'zset', ...numbers.map(number => `m${2 * number}`)],
];

test('a long read answers for the moment at which it began, whatever changes before its end', () => {
  const replica = filled();
  replica.runAll(numbers.map(number => ['SET', `many:${number}`, 'v']));
  replica.runAll(numbers.map(number => ['XADD', 'stream', `${number}-1`, 'field', `v${number}`]));
  replica.runAll([
    ['XGROUP', 'CREATE', 'stream', 'group', '0'],
    ['XREADGROUP', 'GROUP', 'group', 'consumer', 'STREAMS', 'stream', '>'],
  ]);
  const expected = READS.map(words => replica.read(...words));
  const begun = READS.map(words => replica.machine.beginRead(words));
  for (const [at, reply] of begun.entries()) {
    assert.ok(isSteps(reply), `${READS[at]?.slice(0, 9).join(' ')} takes steps`);
    if (isSteps(reply)) assert.not(reply.next().done, 'more than one');
  }
  replica.runAll([
    ['HDEL', 'hash', 'f1', 'f20000'],
    ['HSET', 'hash', 'f2', 'other'],
    ['LPOP', 'list', '100'],
    ['LSET', 'list', '9000', 'other'],
    ['SREM', 'set', 'm0', 'm2', 'm4'],
    ['SADD', 'other', 'new'],
    ['ZADD', 'zset', '-5', 'm7'],
    ['ZREM', 'second', 'm3', 'm6'],
    ['DEL', 'letters'],
    ['ZREM', 'places', ...numbers.map(number => `m${number}`)],
    ['DEL', 'many:0', 'many:20000', 'weight:5', 'weight:6', 'hash:7'],
    ['MSET', 'many:new', 'v', 'weight:6', '1000', 'weight:7', '1000', 'weight:200', '1000'],
    ['HSET', 'hash:8', 'field', 'other'],
    ['XACK', 'stream', 'group', '5-1', '20000-1'],
    ['XDEL', 'stream', '0-1', '500-1'],
    ['XTRIM', 'stream', 'MAXLEN', '10'],
    ['PEXPIRE', 'many:9', '1'],
  ]);
  replica.tick(1000);
  for (const reply of begun) if (isSteps(reply)) reply.next();
  replica.run('RENAME', 'many:10', 'many:20000');
  replica.run('FLUSHALL');
  replica.run('SET', 'many:5', 'v');
  for (const [at, reply] of begun.entries()) assert.equal(finish(reply), expected[at], READS[at]?.join(' '));
});

test('nobody reads what a group has been given in part', () => {
  const size = 4 * STEP_ELEMENTS;
  const places = numbers.slice(0, size);
  const replicas = [new Replica(), new Replica(), new Replica()] as const;
  for (const replica of replicas) {
    replica.runAll(places.map(number => ['XADD', 'stream', `${number + 1}-1`, 'field', 'value']));
    replica.runAll([
      ['XDEL', 'stream', '7-1', '4000-1'],
      ['XGROUP', 'CREATE', 'stream', 'group', '0'],
    ]);
  }
  const [atOnce, paused, read] = replicas;
  const ids = places.map(number => `${number + 1}-1`);
  const commands: readonly Words[] = [
    ['XREADGROUP', 'GROUP', 'group', 'one', 'STREAMS', 'stream', '>'],
    ['XREADGROUP', 'GROUP', 'group', 'one', 'STREAMS', 'stream', '5-1'],
    ['XDEL', 'stream', '50-1', '4001-1'],
    ['XAUTOCLAIM', 'stream', 'group', 'two', '0', '0', 'COUNT', String(size)],
    ['XCLAIM', 'stream', 'group', 'three', '0', ...ids, 'JUSTID'],
    ['XGROUP', 'DELCONSUMER', 'stream', 'group', 'three'],
  ];
  let before = '';
  for (const [at, words] of commands.entries()) {
    appendWords(atOnce.builder, words);
    const last = atOnce.machine.lastApplied;
    const expected = atOnce.machine.apply(last + 1, 1, atOnce.builder.finish(2, 1, 1 + last)).replies;
    const { replies, pauses } = applyInSteps(paused, [words], () => undefined);
    assert.equal(replies, expected, words[0]);
    assert.ok(at === 2 || pauses >= size / STEP_ELEMENTS, `${words[0]}: ${pauses} pauses`);
    const pending = ['XPENDING', 'stream', 'group', '-', '+', '1000000'];
    const seen = new Set<string>();
    applyInSteps(read, [words], () => seen.add(JSON.stringify(read.machine.readWords(pending))));
    const after = JSON.stringify(atOnce.read(...pending));
    if (at === 3) seen.delete(before);
    assert.equal([...seen], at === 2 ? [] : [after], `a part of ${words[0]}`);
    before = after;
    for (const { machine } of [paused, read]) assert.is(machine.hash(), atOnce.machine.hash(), words[0]);
  }
});

test('others have their turn between the commands of a long pipeline', () => {
  const replica = new Replica();
  for (const number of numbers) appendWords(replica.builder, ['SET', 'key', String(number)]);
  const data = replica.builder.finish(2, 1, 1);
  let applied = replica.machine.apply(1, 1, data, 1_000_000);
  const seen: number[] = [];
  while (applied.outcome === 'paused') {
    assert.not(replica.machine.isHalfDone);
    seen.push(Number(replica.read('GET', 'key')));
    applied = replica.machine.resume(1_000_000);
  }
  assert.ok(seen.length >= 3, `${seen.length} pauses`);
  assert.equal(
    seen,
    [...seen].sort((one, other) => one - other),
  );
  assert.is(applied.replies.length, COUNT);
  assert.is(replica.read('GET', 'key'), String(COUNT - 1));
});

test('small collections are done at once', () => {
  const replica = new Replica();
  replica.run('HSET', 'hash', 'field', 'value');
  assert.not(isSteps(replica.machine.beginRead(['HGETALL', 'hash'])));
  assert.ok(commandNamed('hgetall')?.begin !== undefined);
});

test.run();
