/**
 * Tests how much the proxy copies for a script. An answer that is too small would lose data.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMAND_TABLE } from '../../../../src/cluster/gateway/commands/lookup.ts';
import { ScriptReaches } from '../../../../tools/try/proxy/shared/script-reach.ts';
import { WriteEffects } from '../../../../tools/try/proxy/shared/write-effect.ts';

const test = suite('the reach of a script');
const reaches = new ScriptReaches(new WriteEffects(COMMAND_TABLE));

const SOURCES = {
  'named-keys': [
    'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end',
    "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('pexpire', KEYS[1], ARGV[1]) end",
    "return redis.call('get', 'any')",
  ],
  database: [
    "redis.call('set', KEYS[1] .. ':more', 1)",
    "redis.call('del', KEYS[1], ARGV[1])",
    "redis.call('lmove', KEYS[1], 'other', 'left', 'right')",
    "redis.call('sort', KEYS[1], 'store', 'other')",
    "redis.call('set', KEYS[1], redis.call('del', 'other'))",
    "KEYS[1] = 'other' redis.call('set', KEYS[1], 1)",
    "local a; KEYS[1], a = 'other', 1 redis.call('set', KEYS[1], 1)",
    "local KEYS = { 'other' } redis.call('set', KEYS[1], 1)",
    "table.insert(KEYS, 'other') redis.call('set', KEYS[2], 1)",
    "local call = redis.call call('set', 'other', 1)",
    "redis.call('flushdb')",
    "local rcall = redis.call local function add(key, how) rcall(how, key, 1) end add(KEYS[1], ARGV[2] and 'RPUSH' or 'LPUSH')",
    "local how = 'scard' if #ARGV > 1 then how = 'hlen' end redis.call(how, unpack(ARGV))",
    "pcall(redis.call, 'del', 'select')",
    "#!lua\nredis['call']('json.set', 'other', '$', 1)",
  ],
  server: [
    "redis.call('SELECT', 1)",
    'redis.call("flushall")',
    "redis.call('swap' .. 'db', 0, 1)",
    'redis.pcall(unpack(ARGV))',
    "redis.call('renamed')",
    "local rcall = redis.call rcall(redis.call('get', 'name'))",
    "local rcall = redis.call local how = 'get' local function f() how = how .. 'x' end rcall(how)",
    "local rcall = redis.call local function f(how) rcall(how) end f('get') f('flushall')",
    "local rcall = redis.call local function f(how) rcall(how) end f('get') local g = f g(name())",
    'local rcall = redis.call local function f(_, how) rcall(how) end f(unpack(ARGV))',
    "local rcall = redis.call local function f(g) g('flushall') end f(rcall)",
    "local calls = { redis.call } calls[1]('flushall')",
    "local r = redis r.call('flushall')",
    'local rcall = redis.call for _, how in ipairs(ARGV) do rcall(how) end',
    "local rcall = redis.call local a = ARGV a[1] = 'flush' .. 'all' rcall(ARGV[1])",
    "local rcall = redis.call ARGV[1] = 'flush' .. 'all' rcall(ARGV[1])",
    "local rcall = redis.call return rcall('flushall').a.b.c",
    "_G['re' .. 'dis'].call('flushall')",
  ],
};

for (const [reach, sources] of Object.entries(SOURCES)) {
  test(reach, () => {
    for (const source of sources) assert.is(reaches.of(['EVAL', source, '1', 'key']), reach, source);
  });
}

test('EVALSHA has the reach of its source, once the proxy has seen that', () => {
  const call = ['EVALSHA', createHash('sha1').update('return 1').digest('hex'), '0'];
  assert.is(reaches.of(call), 'unseen');
  reaches.learn(['SCRIPT', 'LOAD', 'return 1']);
  assert.is(reaches.of(call), 'named-keys');
});

test('an argument can name the command that an alias calls', () => {
  const call = ['EVAL', 'local rcall = redis.call rcall(ARGV[2])', '1', 'key'];
  assert.is(reaches.of([...call, 'lpush', 'FlushAll']), 'server');
  assert.is(reaches.of([...call, 'FlushAll', 'lpush']), 'database');
});

test('a library that the program has sent counts before the server lists it', () => {
  const library = (name: string): string =>
    `#!lua name=l\nredis.register_function('f', function() redis.call('${name}') end)`;
  assert.is(reaches.ofFunctions([library('del')]), 'database');
  assert.is(reaches.ofFunctions([library('del'), library('flushall')]), 'server');
  reaches.learn(['FUNCTION', 'LOAD', library('flushall')]);
  assert.is(reaches.ofFunctions([library('del')]), 'server');
});

test('all scripts of BullMQ stay in their database', () => {
  const scripts = Object.values<{ content: string }>(
    createRequire(import.meta.url)('bullmq/dist/cjs/scripts'),
  );
  assert.ok(scripts.length > 40);
  for (const { content } of scripts)
    assert.is.not(reaches.of(['EVAL', content, '0', 'get', 'get', 'lpush']), 'server', content.slice(0, 100));
});

test.run();
