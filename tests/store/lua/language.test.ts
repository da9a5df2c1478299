/**
 * Tests the output of Lua programs and their errors. The expected texts are those of `lua5.1`.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runLua } from './run-lua.ts';

function prints(source: string, expected: string): void {
  const { output, error } = runLua(source);
  assert.is(error === null ? output.trimEnd() : `error: ${error}`, expected, source);
}

test('an error names its line and what was wrong with which variable', () => {
  prints('local q\nreturn q.x', "error: test:2: attempt to index local 'q' (a nil value)");
  prints('local q = {}\nq.a.b = 1', "error: test:2: attempt to index field 'a' (a nil value)");
  prints('missing()', "error: test:1: attempt to call global 'missing' (a nil value)");
  prints('local s = "x" s:nothing()', "error: test:1: attempt to call method 'nothing' (a nil value)");
  prints('return 1 + {}', 'error: test:1: attempt to perform arithmetic on a table value');
  prints('string.rep()', "error: test:1: bad argument #1 to 'rep' (string expected, got no value)");
  prints('("x"):rep({})', "error: test:1: bad argument #1 to 'rep' (number expected, got table)");
});

test('an error of level 2 names the line of the caller', () => {
  prints('local function check() error("bad", 2) end\n\ncheck()', 'error: test:3: bad');
  prints('error("plain", 0)', 'error: plain');
  prints('print(pcall(error, "through pcall"))', 'false\tthrough pcall');
});

test('a syntax error names the place as Lua does', () => {
  const errors: readonly (readonly [string, string])[] = [
    ['x =', "unexpected symbol near '<eof>'"],
    ['x = = 1', "unexpected symbol near '='"],
    ['for i = 1 do end', "',' expected near 'do'"],
    ['local 1', "'<name>' expected near '1'"],
    ['x = "abc', "unfinished string near '<eof>'"],
    ['x = 3x', "malformed number near '3x'"],
    ['break', "no loop to break near '<eof>'"],
    ['return ...; x', "'<eof>' expected near 'x'"],
    ['function f() return ... end', "cannot use '...' outside a vararg function near '...'"],
    ['f\n(1)', "ambiguous syntax (function call x new statement) near '('"],
  ];
  for (const [source, expected] of errors) {
    assert.match(runLua(source).error ?? '', expected, source);
  }
  prints('if x then\n\ny()', "error: test:3: 'end' expected (to close 'if' at line 1) near '<eof>'");
});

test('deep nesting and many variables are refused, not crashed on', () => {
  const deep = `return ${'('.repeat(5000)}1${')'.repeat(5000)}`;
  assert.match(runLua(deep).error ?? '', 'chunk has too many syntax levels');
  const names = Array.from({ length: 201 }, (_, i) => `local v${i}`).join('\n');
  assert.match(runLua(names).error ?? '', 'main function has more than 200 local variables');
});

test('a long chain of terms is no deep nesting', () => {
  prints(`print(${'1+'.repeat(3000)}1)`, '3001');
  prints(`print(#(${'"a"..'.repeat(150)}"a"))`, '151');
});

test('numbers print with 14 digits, ties rounded to even', () => {
  prints(
    'print(0.1, 1/3, 1e15, 2^53, 100000000000000, -0.0)',
    '0.1\t0.33333333333333\t1e+15\t9.007199254741e+15\t1e+14\t-0',
  );
  prints(
    'print(string.format("%.0f %.0f %.2f %5.1f|%-6d|%x", 2.5, 3.5, 0.125, 2, 7, 255))',
    '2 4 0.12   2.0|7     |ff',
  );
});

test('coroutines yield from nested calls, but not through pcall or a metamethod', () => {
  prints(
    `local function inner(x) return coroutine.yield(x) * 2 end
     local co = coroutine.wrap(function(a) return inner(a) + inner(a + 1) end)
     print(co(1), co(10), co(20))`,
    '1\t2\t60',
  );
  prints(
    'print(coroutine.wrap(function() return pcall(coroutine.yield, 1) end)())',
    'false\tattempt to yield across metamethod/C-call boundary',
  );
});

test('fields may be cleared while a loop goes over them, and the order is that of their making', () => {
  prints(
    `local t = {1, 2} for i = 20, 1, -1 do t["k" .. i] = i end
     local seen = "" for k, v in pairs(t) do seen = seen .. k .. " " t[k] = nil end
     print(seen, next(t))`,
    `1 2 ${Array.from({ length: 20 }, (_, i) => `k${20 - i}`).join(' ')} \tnil`,
  );
});

test('carriage returns in a program count as ends of lines', () => {
  prints('local s = [[a\r\nb]]\r\nprint(#s)\r\nerror("x")', 'error: test:4: x');
});

test.run();
