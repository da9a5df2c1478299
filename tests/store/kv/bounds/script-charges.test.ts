/**
 * Tests what scripts pay: ordinary loops have linear cost, no copy of a string is free, and released format levels keep their charges.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BUILT_IN_CALLS, CALL_DATA } from '../../../../bench/loads/built-in-calls.ts';
import { ScriptRunner } from '../../../../src/store/kv/scripts/script-runner.ts';
import { Replica } from '../replica.ts';

const LIMITS = { steps: 30_000_000, bytes: 8 * 2 ** 20 };
const RUNNERS = {
  4: new ScriptRunner('legacy'),
  13: new ScriptRunner('bounded'),
  14: new ScriptRunner('revised'),
};

function measure(script: string, level: keyof typeof RUNNERS = 14) {
  const runner = RUNNERS[level];
  const commands = { run: () => 1, mayRun: () => true };
  const reply = runner.runScript(script, {
    name: 'test',
    keys: [],
    args: [],
    limits: LIMITS,
    seed: 1,
    level,
    commands,
    keepAlive: () => {},
  });
  return {
    reply: JSON.stringify(reply),
    steps: runner.stepsTaken,
    bytes: LIMITS.bytes - runner.machine.bytes,
  };
}

const IDIOMS: Readonly<Record<string, string>> = {
  appending: "local s = '' for i = 1, n do s = s .. id .. ',' end redis.call('set', 'k', s)",
  prepending: "local s = '' for i = 1, n do s = id .. ',' .. s end",
  'appending to fields': "local t = {} for i = 1, n do t[i % 3] = (t[i % 3] or '') .. id end",
  'appending with a separator':
    "local s = '' for i = 1, n do if s ~= '' and #s == s:len() then s = s .. ',' end s = s .. id end",
  'splitting by position': "local at = 0 while at do at = list:find(',', at + 1) end",
  'splitting off the head': "while list ~= '' do list = list:sub(list:find(',', 1, true) + 1) end",
  'splitting by pattern': "for word in list:gmatch('[^,]+') do end",
  'walking MessagePack':
    'local s, at = cmsgpack.pack(id):rep(n), 0 while at >= 0 do at = cmsgpack.unpack_limit(s, 2, at) end',
  'walking records': "for at = 1, #list, 41 do struct.unpack('c40', list, at) end",
  hashing: 'redis.sha1hex(list) redis.sha1hex(list)',
  'sorting a list that rises and falls':
    'local t = {} for i = 1, 5 * n do t[i] = math.min(i, 5 * n - i) end table.sort(t)',
};

for (const [what, idiom] of Object.entries(IDIOMS)) {
  test(`${what} costs about twice as much for twice the input`, () => {
    const costOf = (n: number) =>
      measure(`local n, id = ${n}, ('x'):rep(40) local list = (id .. ','):rep(n) ${idiom} return 1`);
    const [single, double] = [costOf(2000), costOf(4000)];
    assert.is(double.reply, '1');
    assert.ok(
      double.steps < 2.3 * single.steps && double.bytes < 2.3 * single.bytes,
      JSON.stringify([single, double]),
    );
  });
}

const keeping = (
  read: string,
): string => `local s, kept, sink = ('x'):rep(1e5), {}, setmetatable({}, {__newindex = type})
  for i = 1, 200 do s = s .. 'y' kept[i] = s end
  for i, s in ipairs(kept) do ${read} end`;

test('strings that share their beginning pay for it once, until they are read', () => {
  assert.is(measure(keeping('local n = #s')).reply, 'null');
});

for (const read of [
  's:byte()',
  's:sub(-1)',
  "('a'):find(s)",
  "('a'):gsub('b', s)",
  'tonumber(s)',
  "local b = s < 'a'",
  "local b = 'a' < s",
  "local b = s == (kept[i - 1] or '') .. 'z'",
  'local v = kept[s]',
  'sink[s] = 1',
  'rawget(kept, s)',
  'pcall(error, s)',
  "redis.call('get', s)",
  "redis.acl_check_cmd('get', s)",
  'redis.sha1hex(s)',
  'cmsgpack.unpack_one(s)',
  "kept[i] = {verbatim_string = {format = s, string = ''}} if i == 200 then return kept end",
]) {
  test(`${read} pays for the copy of a concatenation`, () => {
    assert.match(measure(keeping(read)).reply, 'bytes of memory');
  });
}

test('a run does not pay for the concatenations of the run before it', () => {
  const script = "return ('x'):rep(100001):byte()";
  const first = measure(script);
  measure(keeping(''));
  assert.equal(measure(script), first);
});

test('a library pays for its concatenations at once, because its functions can read them later', () => {
  const library = "local s, kept = ('x'):rep(1e6), {} for i = 1, 200 do kept[i] = s .. i end";
  assert.match(JSON.stringify(RUNNERS[14].load(library)), 'bytes of memory');
});

test('a search that finds nothing pays for the whole text', () => {
  assert.match(
    measure("local s = ('x'):rep(1e6) for i = 1, 1000 do s:find('y', 1, true) end").reply,
    'steps',
  );
});

test('the list of calls has every built-in function', () => {
  const script = `for name, value in pairs(_G) do
    local isLibrary = type(value) == 'table' and name ~= '_G' and name ~= 'server'
    for inner, member in pairs(isLibrary and value or {value}) do
      local full = isLibrary and name .. '.' .. inner or name
      if type(member) == 'function' and not ARGV[1]:find(full, 1, true) then return full end
    end
  end`;
  assert.is(new Replica().run('eval', script, '0', CALL_DATA + BUILT_IN_CALLS.join()), null);
});

// Version 0.11.0 has computed the digests of levels 4 and 13.
for (const [level, digest] of [
  [4, '134897a9db91'],
  [13, '43bd99e04325'],
  [14, 'd39e7f55a31f'],
] as const) {
  test(`the built-in functions have their pinned steps and memory at level ${level}`, () => {
    const released = BUILT_IN_CALLS.filter(call => !call.includes('array_mt'));
    const costs = released.map(call => measure(`${CALL_DATA} i = 3 ${call}`, level));
    assert.is(createHash('sha256').update(JSON.stringify(costs)).digest('hex').slice(0, 12), digest);
  });
}

test('a script pays more for each claimed entry from level 14 on', () => {
  const script = `redis.call('xgroup', 'create', 's', 'g', 0, 'mkstream')
    for i = 1, 100 do redis.call('xadd', 's', i, 'f', 'v') end
    redis.call('xreadgroup', 'group', 'g', 'c', 'streams', 's', '>')
    for i = 1, 100 do redis.call('xautoclaim', 's', 'g', 'c', 0, 0, 'justid') end`;
  const limits = { keyBytes: 1024, valueBytes: 2 ** 20, script: { ...LIMITS, steps: 100_000 } };
  assert.is(new Replica(limits, 13).run('eval', script, '0'), null);
  assert.match(JSON.stringify(new Replica(limits, 14).run('eval', script, '0')), 'took more than');
});

test('plain numbers in strings and usual formats cost the same steps as at level 13', () => {
  const script = "return ('%.2f %g'):format(tonumber('1700000000000') + '-0.25', math.max('3', '19.99'))";
  assert.equal(measure(script), measure(script, 13));
});

for (const [call, count] of [
  ["'pfmerge', 'all', 'visitors'", 80],
  ["'geosearch', 'shops', 'frommember', i, 'byradius', 50, 'km', 'count', 1", 100],
  ["'zscan', 'shops', 0, 'count', 500, 'match', 'none*'", 100],
] as const) {
  test(`a hundredth of the default steps suffices for ${count} calls of ${call}`, () => {
    const replica = new Replica({
      keyBytes: 1024,
      valueBytes: 2 ** 20,
      script: { ...LIMITS, steps: 300_000 },
    });
    const fill =
      "for i = 1, 500 do redis.call('geoadd', 'shops', i / 1e4, 50, i) redis.call('pfadd', 'visitors', i % 50) end";
    assert.is(replica.run('eval', fill, '0'), null);
    assert.is(replica.run('eval', `for i = 1, ${count} do redis.call(${call}) end`, '0'), null);
  });
}

for (const [line, count, isSlow] of [
  ['zinter 2 a b', 50, false],
  ['zinterstore d 2 a b', 50, false],
  ['zdiff 2 a a', 45, false],
  ['zdiffstore d 2 a a', 45, false],
  ['zunionstore a 2 a small', 80, false],
  ['zunionstore a 2 small a weights 2 1', 80, false],
  ['zinterstore d 1 a', 80, false],
  ['xautoclaim s g c 60000 0', 60, false],
  ['bitop or d bits bits', 70, false],
  ['zinter 2 a a withscores', 35, true],
  ['zinterstore d 2 a a', 50, true],
  ['zinterstore d 1 a weights 2', 80, true],
  ['zunionstore d 2 small a weights 1 2', 50, true],
  ['zdiff 2 a b', 45, true],
  ['zunionstore d 2 a b', 45, true],
  ['zunionstore d 1 a weights 2', 50, true],
] as const) {
  test(`${count} calls of ${line} fit the steps at level 13, ${isSlow ? 'but not' : 'and'} at level 14`, () => {
    const limits = { keyBytes: 1024, valueBytes: 2 ** 20, script: { ...LIMITS, steps: 60_000 } };
    const fill = `for i = 1, 200 do redis.call('zadd', 'a', i, i) redis.call('zadd', 'b', i, -i) end
      redis.call('zadd', 'small', 1, 1) redis.call('setbit', 'bits', 300000, 1)
      for i = 1, 200 do redis.call('xadd', 's', i, 'f', 'v') end
      redis.call('xgroup', 'create', 's', 'g', 0) redis.call('xreadgroup', 'group', 'g', 'c', 'streams', 's', '>')`;
    const loop = `for i = 1, ${count} do redis.call(unpack(ARGV)) end`;
    for (const level of [13, 14]) {
      const replica = new Replica(limits, level);
      assert.is(replica.run('eval', fill, '0'), null);
      const reply = JSON.stringify(replica.run('eval', loop, '0', ...line.split(' ')));
      assert.match(reply, isSlow && level === 14 ? 'took more than' : /^null$/, `level ${level}`);
    }
  });
}

test.run();
