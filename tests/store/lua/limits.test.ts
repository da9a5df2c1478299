/**
 * Tests that a program ends at its limits, whatever it does. `pcall` cannot prevent that.
 *
 * @module
 */
import { Worker } from 'node:worker_threads';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LimitReached, type Limits, THREAD_STACK_MB } from '../../../src/store/lua/machine.ts';
import { runLua } from './run-lua.ts';

const LIMITS: Limits = { steps: 1_000_000, bytes: 64 * 1024 * 1024 };
const LITTLE_MEMORY: Limits = { steps: 100_000_000, bytes: 4 * 1024 * 1024 };

function limitReached(source: string, limits: Limits): string {
  try {
    return `ended: ${runLua(source, limits).error}`;
  } catch (error) {
    if (error instanceof LimitReached) return error.limit;
    throw error;
  }
}

const PAST_STEPS = {
  'an endless loop': 'while true do end',
  'an endless loop around pcall': 'while true do pcall(function() while true do end end) end',
  'a step of zero': 'for i = 2, 1, 0 do end',
  'an endless loop in a coroutine': 'coroutine.wrap(function() repeat until false end)()',
  'a pattern that backtracks': 'string.find(string.rep("a", 40), string.rep("a*", 30) .. "b")',
  'a pattern over a long text': 'local s = string.rep("a", 100000) string.find(s, ".-b")',
  'an order that contradicts itself':
    'local t = {} for i = 1, 1e5 do t[i] = i end table.sort(t, function() return true end)',
  'an endless metamethod':
    'local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) while true do pcall(function() return t[1] end) end',
};

const PAST_BYTES = {
  '500 MB at once': 'return string.rep("x", 500 * 1024 * 1024)',
  'a text that doubles': 'local s = "x" while true do s = s .. s end',
  'an endless list': 'local t = {} while true do t[#t + 1] = {} end',
  'a joined list':
    'local t = {} for i = 1, 1000 do t[i] = string.rep("x", 1000) end while true do table.concat(t) end',
};

for (const [what, source] of Object.entries(PAST_STEPS)) {
  test(`${what} ends at the limit of steps`, () => {
    assert.is(limitReached(source, LIMITS), 'steps');
  });
}

for (const [what, source] of Object.entries(PAST_BYTES)) {
  test(`${what} ends at the limit of memory`, () => {
    assert.is(limitReached(source, LITTLE_MEMORY), 'bytes');
  });
}

test('the limits are exact: one step fewer is too few', () => {
  const source = 'local n = 0 for i = 1, 1000 do n = n + #tostring(i) end print(n)';
  const { steps } = runLua(source);
  assert.is(runLua(source, { ...LIMITS, steps }).output, '2893\n');
  assert.throws(() => runLua(source, { ...LIMITS, steps: steps - 1 }));
});

test('recursion without end is an error that a program can catch', async () => {
  const source = `
    const { runLua } = await import(${JSON.stringify(new URL('./run-lua.ts', import.meta.url).href)});
    const { parentPort } = await import('node:worker_threads');
    const programs = [
      'local function f() return 1 + f() end print(pcall(f))',
      'local function f(...) return 1 + f(1, 2, 3, ...) end print(pcall(f))',
      'local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) print(pcall(function() return t[1] end))',
      'local function f() return pcall(f) end print(f())',
      'local function f() return coroutine.wrap(function() return 1 + f() end)() end print(pcall(f))',
      'local function f() return 1 + f() end print(coroutine.wrap(function() return 1 + f() end))  print(coroutine.resume(coroutine.create(f)))',
    ];
    parentPort.postMessage(programs.map(program => runLua(program).output));`;
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(source)}`), {
    resourceLimits: { stackSizeMb: THREAD_STACK_MB },
  });
  const outputs = await new Promise<string[]>((resolve, reject) => {
    worker.once('message', resolve);
    worker.once('error', reject);
  });
  await worker.terminate();
  assert.is(outputs.length, 6);
  for (const output of outputs) assert.match(output, /stack overflow/);
});

test.run();
