/**
 * Tests that a script cannot overflow the stack, work for free, or leave anything behind for later scripts.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isErrorReply, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Replica } from '../replica.ts';

const textOf = (reply: Reply): string => (isErrorReply(reply) ? reply.text : JSON.stringify(reply));
const SMALL = { keyBytes: 1024, valueBytes: 2 ** 23, script: { steps: 100_000, bytes: 2 ** 23 } };
const LONG = 12_000;
const ENDLESS = 'local t = {n = 7} t.a = t function t:m() return t end setmetatable(t, {__call = t.m}) ';

const CHAINS: Readonly<Record<string, readonly [program: string, result: number]>> = {
  'a sum': [`return 0${'+1'.repeat(LONG)}`, LONG],
  alternatives: [`return ${'t.none or '.repeat(LONG)}7`, 7],
  'fields, methods and calls': [`return t${'.a:m()()'.repeat(LONG / 4)}.n`, 7],
  'a function name': [`function t${'.a'.repeat(LONG)}.f() return 7 end return t.f()`, 7],
  branches: [`if false then ${'elseif t.none then '.repeat(LONG)} else return 7 end`, 7],
  'nested tables with keys': [`return (${'{a='.repeat(90)}7${'}'.repeat(90)})${'.a'.repeat(90)}`, 7],
};

for (const [what, [program, result]] of Object.entries(CHAINS)) {
  test(`${what} of any length can run, also in an old log and in a coroutine`, () => {
    assert.is(new Replica(undefined, 4).run('eval', ENDLESS + program, '0'), result);
    assert.is(
      new Replica().run('eval', `${ENDLESS} return coroutine.wrap(function() ${program} end)()`, '0'),
      result,
    );
  });
}

test('an error in a chain names its variable', () => {
  assert.match(
    textOf(new Replica().run('eval', `${ENDLESS} return t.a.a.a.none.a`, '0')),
    "attempt to index field 'none'",
  );
});

test('a script with too many tokens is rejected', () => {
  assert.match(
    textOf(new Replica().run('eval', `return {${'1,'.repeat(125_000)}}`, '0')),
    'more than 250000 tokens',
  );
});

/** Each program does 200 iterations, which are far from the limit unless their work counts. */
const WORK: Readonly<Record<string, string>> = {
  'a long block': `local x = 0${'+i'.repeat(20_000)}`,
  'a long function name': `function ARGV.t${'.t'.repeat(2000)}.f() end`,
  'a sum of wide decimals': "if i < 20 then redis.call('incrbyfloat', 'f', '1e-4900') end",
  'a comparison of long strings': 'local x = s == s',
  'a call below many operations in a coroutine': `coroutine.wrap(function() local function f() return 1 end return ${'1+('.repeat(80)}f()${')'.repeat(80)} end)()`,
  'the digits of fractions': `local t = table.concat({${'0.1,'.repeat(40)}})`,
  'a long method name': `if i == 1 then setmetatable(ARGV, {__index = function() return type end}) end ARGV:${'m'.repeat(70_000)}()`,
  'a long key': 'local x = KEYS[s]',
  'a long number': 'tonumber(s)',
  'a long argument': "redis.call('exists', 'k', s:sub(1, 1000)) redis.call('sismember', 'k', s)",
  'a new long string': "redis.call('setbit', 'new', 2e6, 1) redis.call('del', 'new')",
  'a range of members with different scores': "redis.call('zlexcount', 'z', '[a', '[z')",
  'a stream with many groups': "redis.call('xadd', 'x', '*', 'f', 'v')",
  'a renamed long string': "redis.call('rename', 'long', 'other') redis.call('rename', 'other', 'long')",
};

for (const [what, body] of Object.entries(WORK)) {
  test(`${what} costs steps from level 5 on`, () => {
    const replyAt = (level: number): string => {
      const replica = new Replica(SMALL, level);
      replica.run('set', 'long', 'x'.repeat(100_000));
      const numbers = Array.from({ length: 3000 }, (_, at) => String(at));
      if (body.includes('zlex')) replica.runAll(numbers.map(at => ['zadd', 'z', at, `m${at}`]));
      if (body.includes('xadd'))
        replica.runAll(numbers.slice(0, 600).map(at => ['xgroup', 'create', 'x', at, '0', 'mkstream']));
      return textOf(
        replica.run(
          'eval',
          `local s = ARGV[1] ARGV.t = ARGV for i = 1, 200 do ${body} end return 1`,
          '0',
          '1'.repeat(70_000),
        ),
      );
    };
    assert.is(replyAt(4), '1');
    assert.match(replyAt(5), 'took more than 100000 steps');
  });
}

test('a table tells long keys apart that have the same length or the same beginning', () => {
  const program = `local t, s = {}, ('x'):rep(2 * 16383)
    local keys = {s, s .. 'a', s .. 'b', 'a' .. s, s:sub(2), s:sub(1, 16383), s:sub(1, 16384), s .. s, 'x', 'y'}
    for i, key in ipairs(keys) do t[key] = i end
    t[s .. 'a'] = nil
    local found = {}
    for i, key in ipairs(keys) do found[i] = t[key] or 0 end
    return {found, t[s .. 'c'] or 0, t[s .. s:sub(1, 16383)] or 0}`;
  assert.equal(new Replica().run('eval', program, '0'), [[1, 0, 3, 4, 5, 6, 7, 8, 9, 10], 0, 0]);
});

test('SETBIT in a long string costs the same as in a short one', () => {
  const replica = new Replica(SMALL);
  replica.run('setbit', 'k', '8000000', '1');
  assert.is(
    replica.run('eval', "for i = 1, 1000 do redis.call('setbit', 'k', i * 997, 1) end return 1", '0'),
    1,
  );
  assert.is(replica.run('bitcount', 'k'), 1001);
});

const REFUSED: Readonly<Record<string, readonly [program: string, error: string]>> = {
  'a reply that repeats a long string': [
    "local s, t = string.rep('x', 1e5), {} for i = 1, 1e4 do t[i] = s end return t",
    'reply is larger',
  ],
  'a replacement that repeats the match': [
    "return (string.gsub(string.rep('x', 2e4), '.+', string.rep('%0', 4e4)))",
    'bytes of memory',
  ],
  'an insertion far before the list': ['table.insert({}, -2^63, 1)', 'steps'],
  'an array with a huge index': [
    'cjson.encode_sparse_array(false, 0) return cjson.encode({[2^40] = 1})',
    'steps',
  ],
  'many copies of cjson': ['local t = {} for i = 1, 1e4 do t[i] = cjson.new() end', 'steps'],
  'a command named like a property of objects': ["return redis.call('__proto__')", 'Unknown Redis command'],
};

for (const [what, [program, error]] of Object.entries(REFUSED)) {
  test(`${what} ends with an error`, () => {
    assert.match(textOf(new Replica(SMALL).run('eval', program, '0')), error);
  });
}

test('a million digits before a letter are rejected as a number without backtracking', () => {
  const digits = `${'1'.repeat(1_000_000)}x`;
  const replica = new Replica();
  assert.match(textOf(replica.run('zadd', 'z', digits, 'm')), 'not a valid float');
  assert.match(textOf(replica.run('zadd', 'z', `0x${digits}`, 'm')), 'not a valid float');
  assert.is(
    replica.run(
      'eval',
      "return tonumber(ARGV[1]) or tonumber('1' .. string.rep(' ', 1e6) .. 'x') or 0",
      '0',
      digits,
    ),
    0,
  );
});

for (const level of [4, 5]) {
  test(`a read-only script does not change what a later script of level ${level} computes`, () => {
    const script =
      'return coroutine.wrap(function() return tostring(redis.call) .. tostring({}) .. tostring(ARGV[1]) end)()';
    const [reading, other] = [new Replica(undefined, level), new Replica(undefined, level)];
    reading.read('eval_ro', script, '0', 'read');
    assert.is(reading.run('eval', script, '0', 'write'), other.run('eval', script, '0', 'write'));
  });
}

test('a coroutine sees the arguments of its own run', () => {
  const replica = new Replica();
  const script = 'return coroutine.wrap(function() return ARGV[1] end)()';
  assert.equal(
    ['one', 'two'].map(word => replica.run('eval', script, '0', word)),
    ['one', 'two'],
  );
});

test('a function finds the same globals, whether or not a script has run before', () => {
  const replyAfter = (...words: string[]): string => {
    const replica = new Replica();
    replica.run(
      'function',
      'load',
      "#!lua name=l\nredis.register_function('f', function() return {pcall(next, _G, 'KEYS')} end)",
    );
    replica.read(...words);
    return textOf(replica.run('fcall', 'f', '0'));
  };
  assert.is(replyAfter('eval_ro', 'return 1', '0'), replyAfter('get', 'k'));
});

test.run();
