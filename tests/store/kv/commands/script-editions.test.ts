/**
 * Tests the results of scripts that format level 14 has corrected, and that older log entries keep theirs.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { stampTime } from '../../../../src/store/kv/batch/batch.ts';
import { appendWords, Replica } from '../replica.ts';

/** A script, its result in version 0.11.0, and its result in Redis 7.0.15 and 8.8.0. */
const CORRECTED: readonly (readonly [string, string | number, string | number])[] = [
  [
    "local t = {} for i = 1, 12 do t[i] = i end table.sort(t, function(a, b) return a % 3 < b % 3 end) return table.concat(t, ' ')",
    '3 6 9 12 7 10 4 1 11 5 8 2',
    '12 9 3 6 1 4 7 10 2 8 11 5',
  ],
  ['return bit.tobit(2^53 + 6)', 6, 3],
  ['return bit.bxor(-2^52 - 5, 1)', -6, -19],
  ["return ('%.0f'):format(tonumber('20000000000001f', 16))", '144115188075855872', '144115188075855904'],
  ["return ('%.0f'):format(tonumber('-fffffffffffffff1', 16))", '0', '15'],
  ["return ('2^8'):gmatch('^%d')()", '2', '^8'],
  ["return select('#', ('a'):gmatch('b')())", 1, 0],
  ["return cjson.encode({[1] = 'x', 'a', [3] = 'c', 'b'})", '["x","a","c","b"]', '["a","b","c"]'],
  ["return #{[3] = 'c', unpack({'a', 'b'})}", 2, 3],
  ["return select(2, pcall(function() assert(false, 'no') end))", 'no', 'user_script:1: no'],
  ['return type(select(2, pcall(error, 7, 0)))', 'string', 'number'],
  ['return tostring(select(2, math.modf(-3)))', '0', '-0'],
  ["for x = 0.1, 1 do return ('%.17g'):format(x) end", '0.10000000000000001', '0.099999999999999978'],
  ["return tostring((cjson.new().encode_sparse_array('off')))", 'true', 'false'],
];

for (const [script, before, corrected] of CORRECTED) {
  test(script, () => {
    assert.equal(
      [13, 14].map(level => new Replica(undefined, level).run('eval', script, '0')),
      [before, corrected],
    );
  });
}

test('a sort with <=, which Redis may reject, still works', () => {
  const script = 'local t = {2, 2, 1, 2, 2, 2} table.sort(t, function(a, b) return a <= b end) return t';
  assert.equal(new Replica().run('eval', script, '0'), [1, 2, 2, 2, 2, 2]);
});

test('a sort with >= leaves no list unsorted', () => {
  const script = `for round = 1, 200 do
    local t = {}
    for i = 1, 4 + round % 20 do t[i] = math.random(6) end
    table.sort(t, function(a, b) return a >= b end)
    for i = 2, #t do if t[i - 1] < t[i] then return t end end
  end`;
  assert.is(new Replica().run('eval', script, '0'), null);
});

const inCoroutine = (value: string): string => `return coroutine.wrap(function() return ${value} end)()`;
const inDeepCall = (value: string): string =>
  `local function f(n) if n == 0 then return ${value} end return (f(n - 1)) end return f(1000)`;

for (const table of ['ARGV', '_G.ARGV', "_G['KEYS']", '_G._G.KEYS', '(_G).ARGV', "rawget(_G, 'ARGV')"]) {
  test(`${table} belongs to its own run`, () => {
    for (const script of [
      inCoroutine(`${table}[1]`),
      inDeepCall(`${table}[1]`),
      inCoroutine(`unpack(${table})`),
    ]) {
      const replica = new Replica();
      replica.read('eval_ro', script, '1', 'read', 'read');
      for (const word of ['one', 'two']) assert.is(replica.run('eval', script, '1', word, word), word);
    }
  });
}

test('arguments that a script has kept at level 13 are gone at level 14', () => {
  const script = inCoroutine('_G.ARGV[1]');
  const replica = new Replica(undefined, 13);
  for (const word of ['old', 'other']) assert.is(replica.run('eval', script, '0', word), 'old');
  appendWords(replica.builder, ['eval', script, '0', 'new']);
  const batch = replica.builder.finish(1, 1, 3, 14);
  stampTime(batch, replica.nowMs);
  assert.equal(replica.apply(batch).replies, ['new']);
});

test.run();
