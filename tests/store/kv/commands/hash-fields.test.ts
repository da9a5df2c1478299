/**
 * Tests hash fields with a time to live. The expected replies are those of Redis 8.8 unless stated otherwise.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeClockRecord } from '../../../../src/store/kv/leader-records.ts';
import { WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Replica, START_MS, type Words } from '../replica.ts';

const test = suite('fields that expire');

const split = (text: string): Words => text.split(' ');
const errorOf = (reply: Reply): string =>
  typeof reply === 'object' && reply !== null && 'kind' in reply && reply.kind === 'error' ? reply.text : '';

function hashOf(...pairs: Words): Replica {
  const replica = new Replica();
  replica.run('hset', 'h', ...pairs);
  return replica;
}

/** Returns a list that collects all further key events of the replica. */
function eventsOf(replica: Replica): string[] {
  const events: string[] = [];
  replica.machine.observe({
    keyChanged: (key, event) => events.push(`${event} ${key}`),
    keyEvent: (key, event) => event !== 'new' && events.push(`${event} ${key}`),
    allChanged: () => undefined,
  });
  return events;
}

const REPLIES: readonly (readonly [string, Reply])[] = [
  ['hexpire h 100 fields 2 a none', [1, -2]],
  ['httl h fields 3 a b none', [100, -1, -2]],
  ['hexpire h 100 nx fields 3 a b b', [0, 1, 0]],
  ['hexpire h 50 gt fields 3 a b c', [0, 0, 0]],
  ['hexpire h 200 lt fields 3 a b c', [0, 0, 1]],
  ['hexpire h 200 xx fields 1 c', [1]],
  ['hpersist h fields 3 a none c', [1, -2, 1]],
  ['hpersist h fields 1 a', [-1]],
  ['hexpire h 0 fields 2 c c', [2, -2]],
  ['hexpire none 10 fields 2 a b', [-2, -2]],
  ['httl none fields 1 a', [-2]],
  ['hpersist none fields 1 a', [-2]],
  ['hgetex h ex 100 fields 2 a none', ['1', null]],
  ['hpttl h fields 1 a', [100_000]],
  ['hgetex h persist fields 1 a', ['1']],
  ['hpttl h fields 1 a', [-1]],
  ['hsetex h px 5500 fields 2 a 7 d 8', 1],
  ['httl h fields 2 a d', [6, 6]],
  ['hpexpiretime h fields 1 a', [START_MS + 5500]],
  ['hexpiretime h fields 1 a', [START_MS / 1000 + 6]],
  ['hsetex h keepttl fields 1 a 9', 1],
  ['httl h fields 1 a', [6]],
  ['hsetex h fields 1 a 9', 1],
  ['httl h fields 1 a', [-1]],
  ['hsetex h fnx fields 2 a 1 new 2', 0],
  ['hsetex h fxx fields 2 a 1 new 2', 0],
  ['hsetex none fxx fields 1 a 1', 0],
  ['hgetdel h fields 3 a a none', ['9', null, null]],
  ['object encoding h', 'listpackex'],
  ['hgetall h', { kind: 'map', items: ['b', '2', 'd', '8'] }],
];

test('replies', () => {
  const replica = hashOf('a', '1', 'b', '2', 'c', '3');
  for (const [command, reply] of REPLIES) assert.equal(replica.run(...split(command)), reply, command);
});

test('a hash that anything else replaces has no fields that expire', () => {
  for (const words of ['set h short', `set h ${'long'.repeat(1000)}`, 'mset h x', 'del h', 'rename s h']) {
    const replica = hashOf('a', '1');
    replica.run('sadd', 's', 'x');
    replica.run('hset', 'other', 'a', '1');
    for (const key of ['h', 'other']) replica.run('hexpire', key, '100', 'fields', '1', 'a');
    const counted = () => replica.machine.keyspace[0]?.hashesWithExpiry;
    assert.is(counted(), 2);
    replica.run(...split(words));
    assert.is(counted(), 1, words);
  }
});

const ERRORS: readonly (readonly [string, string])[] = [
  ['hexpire h -1 fields 1 a', 'invalid expire time, must be >= 0'],
  ['hexpire h x fields 1 a', 'value is not an integer or out of range'],
  ['hexpire h 1 fields 0 a', 'Parameter `numFields` should be greater than 0'],
  ['hexpire h 1 fields 2 a', 'wrong number of arguments'],
  ['hexpire h 1 fields 1 a b', 'unknown argument: b'],
  ['hpersist h fields 4294967296 a', 'The `numfields` parameter must match the number of arguments'],
  ['hexpire h 1 nx xx fields 1 a', 'Multiple condition flags specified'],
  ['hexpire h 1 a b c', 'unknown argument: a'],
  ['hexpire h 70368744177663 fields 1 a', "invalid expire time in 'hexpire' command"],
  ['hpexpireat h 70368744177664 fields 1 a', "invalid expire time in 'hpexpireat' command"],
  ['httl h fields 2 a', 'The `numfields` parameter must match the number of arguments'],
  ['httl h fields x a', 'Number of fields must be a positive integer'],
  ['hpersist h xx 1 a', 'Mandatory argument FIELDS is missing or not at the right position'],
  ['hgetex h ex 1 px 1 fields 1 a', 'Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified'],
  ['hgetex h fields 1 a ex', 'missing expire time'],
  ['hgetex h fields 1 a fields 1 a', 'FIELDS keyword specified multiple times'],
  ['hgetex h keepttl fields 1 a', 'unknown argument: keepttl'],
  ['hsetex h fxx fnx fields 1 a 1', 'Only one of FXX or FNX arguments can be specified'],
  [
    'hsetex h ex 1 keepttl fields 1 a 1',
    'Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified',
  ],
  ['hsetex h fields 2 a 1', 'wrong number of arguments'],
];

test('errors', () => {
  const replica = hashOf('a', '1');
  const before = replica.machine.versionOf('h');
  for (const [command, text] of ERRORS) {
    assert.is(errorOf(replica.run(...split(command))), `ERR ${text}`, command);
  }
  assert.is(replica.machine.versionOf('h'), before);
  replica.run('set', 's', 'v');
  for (const command of ['hexpire s 1 fields 1 a', 'httl s fields 1 a', 'hsetex s fields 1 a 1'])
    assert.equal(replica.run(...split(command)), WRONG_TYPE, command);
});

test('a field leaves when its time has come, and the hash with the last one', () => {
  const replica = hashOf('a', '1', 'b', '2');
  replica.run('hpexpire', 'h', '100', 'fields', '1', 'a');
  replica.run('hpexpire', 'h', '200', 'fields', '1', 'b');
  assert.is(replica.machine.nextExpiryMs(), START_MS + 100);
  const events = eventsOf(replica);
  const version = replica.machine.versionOf('h');
  replica.tick(99);
  assert.is(replica.read('hlen', 'h'), 2);
  replica.tick(1);
  assert.equal(replica.read('hgetall', 'h'), { kind: 'map', items: ['b', '2'] });
  assert.ok(replica.machine.versionOf('h') > version);
  replica.tick(100);
  assert.is(replica.read('exists', 'h'), 0);
  assert.equal(events, ['hexpired h', 'hexpired h', 'del h']);
  assert.is(replica.machine.nextExpiryMs(), null);
});

test('a reader whose clock is ahead of the log does not see what is due', () => {
  const replica = hashOf('a', '1', 'b', '2');
  replica.run('hpexpire', 'h', '100', 'fields', '1', 'a');
  const at = (...words: Words): Reply => replica.machine.readWordsAt(words, START_MS + 100);
  assert.is(at('hget', 'h', 'a'), null);
  assert.is(at('hlen', 'h'), 1);
  assert.equal(at('hkeys', 'h'), ['b']);
  assert.equal(at('hscan', 'h', '0'), ['0', ['b', '2']]);
  assert.equal(at('hrandfield', 'h', '5'), ['b']);
  assert.equal(at('httl', 'h', 'fields', '2', 'a', 'b'), [-2, -1]);
  assert.is(replica.read('hget', 'h', 'a'), '1');
});

test('who sets a field anew takes its time to live, who counts it up does not', () => {
  const replica = hashOf('a', '1', 'b', '1', 'c', '1');
  replica.run('hexpire', 'h', '100', 'fields', '3', 'a', 'b', 'c');
  replica.run('hset', 'h', 'a', '2');
  replica.run('hincrby', 'h', 'b', '1');
  replica.run('hincrbyfloat', 'h', 'c', '0.5');
  assert.equal(replica.read('httl', 'h', 'fields', '3', 'a', 'b', 'c'), [-1, 100, 100]);
});

test('events have the names of Redis', () => {
  const replica = hashOf('a', '1', 'b', '2', 'c', '3', 'd', '4');
  const events = eventsOf(replica);
  replica.run(...split('hpexpire h 100 fields 2 a b'));
  replica.run(...split('hpexpire h 100 nx fields 2 a b'));
  replica.run(...split('hpersist h fields 2 a b'));
  replica.run(...split('hpersist h fields 2 a b'));
  replica.run(...split('hgetex h fields 1 a'));
  replica.run(...split('hpexpireat h 1 fields 1 a'));
  replica.run(...split('hsetex new pxat 1 fields 1 a 1'));
  assert.equal(events, ['hexpire h', 'hpersist h', 'hdel h', 'hset new', 'hdel new', 'del new']);
});

test('WATCH notices that a field has expired, also one of very many that have not left yet', () => {
  const replica = new Replica();
  const many = Array.from({ length: 5000 }, (_, at) => `f${at}`);
  replica.run('hset', 'a', ...many.flatMap(field => [field, 'v']));
  replica.run('hset', 'h', 'x', '1', 'y', '2');
  replica.run('hpexpire', 'a', '100', 'fields', '5000', ...many);
  replica.run('hpexpire', 'h', '100', 'fields', '1', 'x');
  const watched = [{ key: 'h', version: replica.machine.versionOf('h') }];
  replica.nowMs += 100;
  replica.builder.openGroup(watched);
  replica.builder.append(16, ['never', 'v']);
  replica.builder.closeGroup();
  assert.equal(replica.applyBuilt().replies, [{ kind: 'null-array' }]);
});

test('of very many fields that are due together each entry removes some; nobody sees the others', () => {
  const replica = new Replica();
  const fields = Array.from({ length: 20_000 }, (_, at) => `f${at}`);
  replica.run('hset', 'h', 'stays', 'v', ...fields.flatMap(field => [field, 'v']));
  replica.run('hpexpire', 'h', '100', 'fields', '20000', ...fields);
  replica.run('hpexpire', 'h', '50000', 'fields', '1', 'stays');
  replica.tick(100);
  const raw = replica.databases.at(0).get('h')?.value;
  assert.is(typeof raw === 'string' ? 0 : raw?.size, 19_001);
  assert.is(replica.read('hlen', 'h'), 1);
  assert.equal(replica.read('hgetall', 'h'), { kind: 'map', items: ['stays', 'v'] });
  assert.equal(replica.read('hrandfield', 'h', '-3'), ['stays', 'stays', 'stays']);
  assert.is(replica.read('hrandfield', 'h'), 'stays');
  assert.is(replica.run('hset', 'h', 'f19999', 'again'), 1);
  assert.is(replica.run('hdel', 'h', 'f19998'), 0);
  assert.is(replica.run('hincrby', 'h', 'f19997', '3'), 3);
  replica.run('copy', 'h', 'other');
  for (let entry = 0; entry < 45; entry++) replica.tick(1);
  for (const key of ['h', 'other']) {
    const items = ['stays', 'v', 'f19999', 'again', 'f19997', '3'];
    assert.equal(replica.read('hgetall', key), { kind: 'map', items });
    assert.equal(replica.read('httl', key, 'fields', '1', 'stays'), [50]);
  }
});

test('a hash keeps its deadlines wherever it goes', () => {
  const replica = hashOf('a', '1', 'b', '2');
  replica.run('hpexpire', 'h', '100', 'fields', '1', 'a');
  replica.run('copy', 'h', 'copied');
  replica.run('rename', 'h', 'renamed');
  replica.run('restore', 'restored', '0', String(replica.run('dump', 'renamed')));
  replica.run('copy', 'renamed', 'moved', 'db', '3');
  replica.restart();
  replica.tick(100);
  for (const key of ['copied', 'renamed', 'restored']) assert.equal(replica.read('hkeys', key), ['b'], key);
  replica.run('select', '3');
  assert.equal(replica.read('hkeys', 'moved'), ['b']);
});

test('a field that expires at a Unix time follows clocks that are set, another does not', () => {
  const replica = hashOf('unix', '1', 'relative', '2', 'both', '3');
  replica.run('hpexpireat', 'h', String(START_MS + 100), 'fields', '1', 'unix');
  replica.run('hpexpire', 'h', '100', 'fields', '1', 'relative');
  const version = replica.machine.versionOf('h');
  const events = eventsOf(replica);
  replica.apply(encodeClockRecord(50, 3));
  assert.equal(replica.read('hpexpiretime', 'h', 'fields', '2', 'unix', 'relative'), [
    START_MS + 100,
    START_MS + 50,
  ]);
  assert.is(replica.machine.versionOf('h'), version);
  assert.equal(events, []);
  replica.restart();
  replica.tick(100);
  assert.equal(replica.read('hkeys', 'h'), ['unix', 'both']);
  replica.tick(50);
  assert.equal(replica.read('hkeys', 'h'), ['both']);
});

test('what is put in the place of such a hash is not touched when its fields were due', () => {
  const replica = hashOf('a', '1');
  for (const key of ['string', 'gone', 'hash', 'emptied']) {
    replica.run('hsetex', key, 'px', '100', 'fields', '1', 'a', '1');
  }
  replica.run('set', 'string', 'v');
  replica.run('del', 'gone');
  replica.run('del', 'hash');
  replica.run('hset', 'hash', 'a', '2');
  replica.run('flushall');
  replica.run('hset', 'emptied', 'a', '3');
  replica.run('set', 'string', 'v');
  replica.tick(100);
  assert.is(replica.read('get', 'string'), 'v');
  assert.is(replica.read('hget', 'emptied', 'a'), '3');
  assert.is(replica.machine.nextExpiryMs(), null);
});

test('replicas remove what is due in the same order, whatever they remember of deadlines that are no more', () => {
  const [replica, other] = [new Replica(), new Replica()];
  const run = (command: string): void => {
    replica.run(...split(command));
    other.apply(replica.lastBatch.slice());
  };
  run('hset y a 1 b 1 stays 1');
  run('hset z c 1 stays 1');
  run('hpexpire y 30 fields 1 a');
  run('hpexpire y 80 fields 1 b');
  run('hpexpire z 70 fields 1 c');
  run('hset y a 2');
  other.restart();
  replica.tick(100);
  other.apply(replica.lastBatch.slice());
  assert.is(other.machine.hash(), replica.machine.hash());
});

test('SORT, scripts and transactions see fields as HGET does', () => {
  const replica = new Replica();
  replica.run('rpush', 'l', '1', '2');
  replica.run('hset', 'w1', 'f', '9', 'g', 'x');
  replica.run('hset', 'w2', 'f', '5', 'g', 'y');
  replica.run('hpexpire', 'w1', '100', 'fields', '1', 'g');
  const sorted = ['sort', 'l', 'by', 'w*->f', 'get', 'w*->g'] as const;
  assert.equal(replica.run(...sorted), ['y', 'x']);
  assert.equal(replica.machine.readWordsAt(['sort_ro', ...sorted.slice(1)], START_MS + 100), ['y', null]);
  const script =
    "return redis.call('hsetex', KEYS[1], 'ex', '7', 'fields', '1', 'a', 'b') + redis.call('httl', KEYS[1], 'fields', '1', 'a')[1]";
  assert.is(replica.run('eval', script, '1', 'scripted'), 8);
});

test.run();
