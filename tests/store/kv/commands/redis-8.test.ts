/** @module Tests the replies that Redis has changed or added since 7.0. The expected values are those of Redis 8.8.0, and of Valkey 9 for DELIFEQ. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { DEFAULT_LIMITS } from '../../../../src/store/kv/limits.ts';
import { isErrorReply, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Replica } from '../replica.ts';

const textOf = (reply: Reply): Reply => (isErrorReply(reply) ? reply.text : reply);

function open(level?: number, replica = new Replica(undefined, level)) {
  return {
    replica,
    run: (line: string): Reply => textOf(replica.run(...line.split(' '))),
    lua: (script: string): Reply => textOf(replica.run('eval', script, '0')),
  };
}

const NUMBERS = {
  '0.1': '0.1',
  '-1799000000.1': '-1799000000.1',
  '1799000000 * 1e9': '1799000000000000000',
  '2^62': '4611686018427387904',
  '2^63': '9223372036854776000',
  '1e25': '1e+25',
  '1e-6': '0.000001',
  '1e-7': '1e-7',
  '0.00001234': '1.234e-5',
  '1234.1234567': '1234.1234567',
  '12345.1234567': '1.23451234567e+4',
  '-1/0': '-inf',
};

test('an argument and a score have the same text, with the fewest digits', () => {
  const { lua } = open();
  for (const [number, text] of Object.entries(NUMBERS)) {
    const script = `redis.call('zadd', 'z', ${number}, 'm')
      return {redis.call('echo', ${number}), redis.call('zscore', 'z', 'm'), redis.call('zscan', 'z', 0)[2][2]}`;
    assert.deepEqual(lua(script), [text, text, text]);
  }
  assert.equal(lua("local zero = 0 return redis.call('incrby', 'n', -zero)"), 0);
  assert.equal(lua('return redis.REDIS_VERSION'), '7.4.0');
});

test('format level 14 keeps the replies of 0.16.0', () => {
  const { lua, run } = open(14);
  assert.deepEqual(lua("return {redis.call('echo', 0.1), redis.REDIS_VERSION}"), [
    '0.10000000000000001',
    '7.0.15',
  ]);
  assert.equal(lua('return type(cjson.decode_array_with_array_mt)'), 'nil');
  assert.equal(lua('return cjson.encode(setmetatable({}, {__is_cjson_array = true}))'), '{}');
  assert.equal(run('xreadgroup group g c claim 1 streams s >'), 'ERR syntax error');
  // A later level has cached that scripts may call BLPOP.
  open().lua("return redis.call('blpop', 'l', 0)");
  assert.match(String(lua("return redis.call('blpop', 'l', 0)")), /not allowed from script/);
  assert.match(String(lua("return redis.call('pubsub', 'numpat')")), /Unknown Redis command/);
  assert.equal(lua("redis.call('set', 'k', 1) return redis.call('object', 'idletime', 'k')"), 0);
});

test('OBJECT IDLETIME is an error, and not a false 0', () => {
  const { run } = open();
  run('set k v');
  assert.match(String(run('object idletime k')), /^ERR idle time not tracked/);
});

test('blocking commands run in a script without blocking', () => {
  const { lua, run } = open();
  run('rpush l a');
  run('xgroup create s g 0 mkstream');
  const calls = [
    "'blpop', 'l', 0",
    "'blpop', 'l', 0",
    "'blmove', 'l', 'm', 'left', 'left', 0",
    "'bzpopmin', 'z', 0",
    "'xreadgroup', 'group', 'g', 'c', 'block', 0, 'streams', 's', '>'",
  ];
  assert.deepEqual(
    calls.map(call => lua(`return redis.call(${call})`)),
    [['l', 'a'], null, null, null, null],
  );
});

test('a group cannot have read more entries than its stream has had', () => {
  const { run } = open();
  run('xadd s 1-0 f v');
  for (const line of ['create s g $', 'setid s g $', 'create t g $ mkstream'])
    run(`xgroup ${line} entriesread 100`);
  assert.match(JSON.stringify(run('xinfo groups s')), /"entries-read",1,"lag",0/);
  run('xgroup create s h $ entriesread 100');
  assert.doesNotMatch(JSON.stringify([run('xinfo groups s'), run('xinfo groups t')]), /100/);
});

test('DELIFEQ removes only a string with the given value', () => {
  const { run } = open();
  run('set k v');
  run('rpush l v');
  assert.deepEqual(
    ['k w', 'k v', 'k v'].map(words => run(`delifeq ${words}`)),
    [0, 1, 0],
  );
  assert.match(String(run('delifeq l v')), /^WRONGTYPE/);
});

test('cjson keeps empty arrays on request, until the script ends', () => {
  const { lua } = open();
  const again = `return cjson.encode(cjson.decode('{"a":[[]],"b":{}}'))`;
  assert.equal(lua(`cjson.decode_array_with_array_mt(true) ${again}`), '{"a":[[]],"b":{}}');
  assert.equal(lua(again), '{"a":[{}],"b":{}}');
  assert.match(
    String(lua("cjson.decode_array_with_array_mt(true) getmetatable(cjson.decode('[]')).x = 1")),
    /readonly/,
  );
});

test('table.sort sorts 40,000 records that rise and then fall', () => {
  const script = `local list = {}
    for i = 1, 40000 do list[i] = {score = math.min(i, 40001 - i), id = i} end
    table.sort(list, function(a, b) if a.score ~= b.score then return a.score < b.score end return a.id < b.id end)
    for i = 1, 40000 do if list[i].id ~= (i % 2 == 1 and (i + 1) / 2 or 40001 - i / 2) then return i end end
    return 'sorted'`;
  assert.equal(open().lua(script), 'sorted');
});

/** A stream with five entries. Consumer `a` has got 1-0 and 3-0 at 100 ms, and 2-0 at 0 ms. The time is 150 ms. */
function withPending(replica = new Replica()) {
  const opened = open(undefined, replica);
  for (const id of [1, 2, 3, 4, 5]) opened.run(`xadd s ${id}-0 f v`);
  opened.run('xgroup create s g 0');
  opened.run('xreadgroup group g a count 3 streams s >');
  replica.tick(100);
  opened.run('xclaim s g a 0 3-0 1-0');
  replica.tick(50);
  return opened;
}

const entries = (...rows: readonly (readonly [number, ...number[]])[]): Reply => ({
  kind: 'named',
  items: ['s', rows.map(([id, ...rest]) => [`${id}-0`, ['f', 'v'], ...rest])],
});

test('CLAIM takes the longest idle entries first, and then new ones', () => {
  const { run, replica } = withPending();
  assert.deepEqual(run('xreadgroup group g b claim 51 count 2 streams s >'), entries([2, 150, 1], [4, 0, 0]));
  run('xdel s 1-0');
  replica.tick(10);
  assert.deepEqual(run('xreadgroup group g c claim 60 streams s >'), entries([3, 60, 2], [5, 0, 0]));
  run('xack s g 2-0');
  run('xgroup delconsumer s g c');
  assert.deepEqual(run('xreadgroup group g d claim 11 streams s >'), { kind: 'null-array' });
  assert.deepEqual(run('xreadgroup group g d claim 10 streams s >'), entries([4, 10, 1]));
  assert.deepEqual(run('xreadgroup group g d claim 0 streams s 0'), entries([4]));
});

test('a CLAIM that a limit undoes leaves the order of the idle entries', () => {
  const { run, lua } = withPending(
    new Replica({ ...DEFAULT_LIMITS, script: { steps: 50_000, bytes: 2 ** 20 } }),
  );
  lua("redis.call('xreadgroup', 'group', 'g', 'b', 'claim', 0, 'streams', 's', '>') while true do end");
  assert.deepEqual(
    run('xreadgroup group g b claim 1 count 3 streams s >'),
    entries([2, 150, 1], [1, 50, 2], [3, 50, 2]),
  );
});

test('a poll of an empty stream resets idle, but is no change of the key', () => {
  const { run, replica } = withPending();
  run('xreadgroup group g a streams s >');
  const idle = (): Reply | undefined => {
    const [{ items }] = replica.read('xinfo', 'consumers', 's', 'g') as unknown as [{ items: Reply[] }];
    return items[items.indexOf('idle') + 1];
  };
  const version = replica.machine.versionOf('s');
  for (const poll of ['xreadgroup group g a streams s >', 'xautoclaim s g a 99999 0']) {
    replica.tick(300);
    assert.equal(idle(), 300);
    replica.machine.hash();
    const cursor = replica.machine.beginSnapshot();
    run(poll);
    assert.deepEqual([idle(), replica.machine.versionOf('s')], [0, version]);
    // Both snapshots match their hashes: the one that the poll has interrupted, and a later one.
    const chunks = Array.from({ length: 2 }, () => cursor.next(2 ** 20) ?? []).flat();
    new Replica().restore(chunks);
    replica.restart();
  }
});

test.run();
