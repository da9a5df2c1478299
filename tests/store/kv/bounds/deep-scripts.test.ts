/**
 * Tests the deepest recursions that a script can reach, in a thread with less stack than a main thread has. Frames are largest before the engine
 * optimizes the code, so the thread is new.
 *
 * @module
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CALLBACKS, PRELUDE, WRAPPERS } from './extreme-programs.ts';

const nested = (wrapper: string, times: number, inner: string): string => {
  const [before = '', after = ''] = wrapper.split('@');
  return before.repeat(times) + inner + after.repeat(times);
};

const CYCLE = 'cjson.encode_max_depth(1e9) local t = {} t.t = t return cjson.encode(t)';
const BRACKETS = "cjson.decode_max_depth(1e9) return cjson.decode(string.rep('[', 1e6))";
/** Each syntax level has as many operations as stay nested. */
const deepCall = (levels: number): string => nested('f(1, 2, 3, @, 4)()()()()+1+1+1+1', levels, 'g()');
const recursion = (call: string): string => `local function f() end local function g() return ${call} end`;
const SUM = 'local function sum(n) if n == 0 then return 0 end return n + sum(n - 1) end';
const DOWN = 'local function down(n, f) if n == 0 then return f() end return (down(n - 1, f)) end';
/** Calls `leaf` at each depth of callbacks, up to the limit. */
const atEveryDepth = (leaf: string): string =>
  `local function g(n) if n % 4 == 0 then ${leaf} end return string.gsub('x', 'x', function() return g(n + 1) end) end return g(0)`;

const CASES: readonly (readonly [level: number, program: string, reply: string])[] = [
  [5, atEveryDepth(`loadstring('local f return ${nested('f(@)', 190, '')}')`), 'stack overflow'],
  [5, atEveryDepth(`loadstring('local f return ${nested('(@+1+1+1+1)', 190, 'f()')}')`), 'stack overflow'],
  [5, atEveryDepth("pcall(cmsgpack.unpack, string.rep('\\145', 2000))"), 'stack overflow'],
  [5, `${recursion(nested('(@+1+1+1+1)', 190, 'g()'))} return g()`, 'stack overflow'],
  // The first call in a coroutine compiles a function again.
  ...['(@+1+1+1+1)', '{a=@}', 'f(@)'].flatMap(wrapper =>
    [90, 185].map(levels => {
      const fresh = `loadstring('local f return ${nested(wrapper, levels, 'f()')}')`;
      return [
        5,
        atEveryDepth(`if n % 16 == 0 then pcall(coroutine.wrap(${fresh})) end`),
        'stack overflow',
      ] as const;
    }),
  ),
  [5, CYCLE, 'excessive nesting (10001)'],
  [4, CYCLE, 'excessive nesting (100001)'],
  [5, BRACKETS, 'too many nested data structures (10001)'],
  [4, BRACKETS, 'too many nested data structures (100001)'],
  [5, `${recursion(deepCall(90))} return g()`, 'too many syntax levels'],
  ...[
    deepCall(50),
    nested('(@+1+1+1+1)', 150, 'g()'),
    nested('1+(@)', 90, 'select(2, assert(pcall(g)))'),
  ].flatMap(call => [
    [5, `${recursion(call)} return g()`, 'stack overflow'] as const,
    [5, `${recursion(call)} return coroutine.wrap(g)()`, 'stack overflow'] as const,
  ]),
  ...WRAPPERS.filter(wrapper => !wrapper.startsWith('function')).flatMap(wrapper =>
    CALLBACKS.slice(0, 2).map(
      callback =>
        [
          5,
          `${PRELUDE}local function g() local r = ${nested(wrapper, 40, callback)} end return select(2, pcall(coroutine.wrap(g)))`,
          'stack overflow',
        ] as const,
    ),
  ),
  [5, 'local function g() return coroutine.wrap(g)() end return g()', 'stack overflow'],
  [5, 'local function g() table.sort({1, 2}, g) end return g()', 'stack overflow'],
  [5, `${SUM} return sum(4000)`, '8002000'],
  [5, `${SUM} return coroutine.wrap(sum)(1000)`, '500500'],
  [5, `${DOWN} return down(2000, function() return {pcall(error, 'deep', 0)} end)`, '[null,"deep"]'],
  [5, `${DOWN} return down(2000, coroutine.yield)`, 'attempt to yield across'],
  [5, `${DOWN} local c = coroutine.wrap(down) c(1000, coroutine.yield) return c('back')`, '"back"'],
];

test('every recursion fits into an ordinary stack, and ends at a fixed depth with an error reply', async () => {
  const source = `
    const { Replica } = await import(${JSON.stringify(new URL('../replica.ts', import.meta.url).href)});
    const { parentPort, workerData } = await import('node:worker_threads');
    parentPort.postMessage(workerData.map(([level, program]) => {
      try {
        return JSON.stringify(new Replica(undefined, level).run('eval', program, '0'));
      } catch (error) {
        return error.stack;
      }
    }));`;
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(source)}`), {
    workerData: CASES,
    resourceLimits: { stackSizeMb: 1 },
  });
  const [replies] = (await once(worker, 'message')) as [string[]];
  const wrong = replies.flatMap((reply, at) =>
    reply.includes(CASES[at]?.[2] ?? '') ? [] : [`${at}: ${reply}`],
  );
  assert.equal(wrong, []);
});

test.run();
