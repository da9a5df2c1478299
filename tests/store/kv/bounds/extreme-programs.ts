/**
 * Lua programs with extreme sizes, depths and repetitions, drawn from the constructs of the grammar and the functions of the libraries.
 *
 * @module
 */
import type { Random } from '../random/random.ts';

const SIZES = [0, 1, 2, 3, 20, 40, 60, 90, 190, 300, 1000, 3000, 20_000];
const NUMBERS = ['0', '1', '-1', '7', '0/0', '1/0', '2^31', '-2^32', '2^40', '2^53', '-2^63', '1e6', '8000'];
const PIECES = [
  'a',
  '1',
  ' ',
  '%0',
  '%',
  '[',
  '{\\"a\\":',
  '\\0',
  '\\n',
  'aB',
  '\\145',
  'a*',
  '(',
  'x',
  '1+',
  '%s',
];

/** Each construct wraps an expression, at the mark. Chains and nestings of any length come from repeating one. */
export const WRAPPERS = [
  '@+1',
  '@*f()',
  '1+@',
  '@ or 1',
  '@ and t',
  '@==1',
  '@ ..1',
  '1 ..@',
  '2^@',
  '- @',
  'not @',
  '(@)',
  '(@+1+1+1+1)',
  '{@}',
  '{a=@}',
  '{[@]=1}',
  '{a=1,@}',
  'f(@)',
  'f(1,2,3,@,4)',
  't[@]',
  'f(@).a.a.a+1+1+1',
  't:m(@,f())',
  'function() return @ end',
  '(function() return @ end)()',
];
/** Ways in which a built-in function or an operator calls `g`. */
export const CALLBACKS = [
  'assert(pcall(g))',
  'coroutine.wrap(g)()',
  'string.gsub("a", "a", g)',
  'table.sort({1, 2}, g)',
  'setmetatable({}, {__index = g}).a',
  'load(g)',
];
const SUFFIXES = ['.a', '[1]', '()', ':m()', '"x"', '{}', '.a:m(1)'];
const BLOCKS = [
  'do @ end',
  'if t then @ end',
  'for i=1,2 do @ end',
  'for _ in pairs(t) do @ end',
  'repeat @ until true',
  'while t do @ break end',
  'pcall(function() @ end)',
  'coroutine.wrap(function() @ end)()',
];
const FUNCTIONS = (
  'assert error getmetatable ipairs load loadstring next pairs pcall rawequal rawget rawset select setmetatable tonumber tostring unpack xpcall ' +
  'string.byte string.char string.find string.format string.gmatch string.gsub string.lower string.match string.rep string.reverse string.sub ' +
  'string.upper table.concat table.foreach table.foreachi table.insert table.maxn table.remove table.sort math.floor math.max math.random ' +
  'math.ldexp bit.tohex bit.lshift cjson.encode cjson.decode cjson.new cjson.encode_sparse_array cmsgpack.pack cmsgpack.unpack ' +
  'cmsgpack.unpack_limit struct.pack struct.unpack struct.size coroutine.create coroutine.wrap coroutine.resume coroutine.yield redis.pcall ' +
  'redis.sha1hex redis.error_reply redis.status_reply redis.log redis.setresp redis.acl_check_cmd'
).split(' ');

/** `t` can be indexed and called without end. */
export const PRELUDE = `local t = {} t.a = t t[1] = t
local function f() return t end
t.m = f
setmetatable(t, {__call = f, __add = f, __mul = f, __concat = f, __pow = f, __unm = f})
local function nested(n) local v = {} for i = 1, n do v = {v} end return v end
local function list(n, v) local l = {} for i = 1, n do l[i] = v end return l end
cjson.encode_max_depth(1e9) cjson.decode_max_depth(1e9)
`;

function wrapped(wrapper: string, times: number, inner: string): string {
  const [before = '', after = ''] = wrapper.split('@');
  return before.repeat(times) + inner + after.repeat(times);
}

function value(random: Random): string {
  const text = (): string => `string.rep("${random.pick(PIECES)}", ${10 * random.pick(SIZES)})`;
  return random.pick([
    () => random.pick(NUMBERS),
    text,
    () => `${text()} .. "${random.pick(PIECES)}"`,
    () => `nested(${random.pick(SIZES)})`,
    () => `list(${random.pick(SIZES)}, ${random.pick([text(), 't', '1'])})`,
    () => `{[${random.pick(NUMBERS)}] = 1}`,
    () =>
      random.pick([
        't',
        'f',
        'nil',
        '_G',
        'ARGV',
        'ARGV[1]',
        'redis.call',
        'cjson',
        '"__proto__"',
        '"constructor"',
      ]),
  ])();
}

const expression = (random: Random, inner: string): string =>
  random.draw(4) === 0
    ? `(${inner})${random.pick(SUFFIXES).repeat(random.pick(SIZES))}`
    : wrapped(random.pick(WRAPPERS), random.pick(SIZES), inner);

/** Returns a program that stores what it has computed, if it may write. */
export function extremeProgram(random: Random): string {
  const call = `${random.pick(FUNCTIONS)}(${['x', 'y', 'z'].slice(0, 1 + random.draw(3)).join(', ')})`;
  const statement = random.pick([
    () => `r = ${expression(random, 't')}`,
    () => `local function g(...) return ${expression(random, 'g(1, ...)')} end r = g()`,
    () => `local function g() r = ${expression(random, 'g()')} end g()`,
    () =>
      `local function g() pcall(function() return ${call} end) r = ${expression(random, random.pick(CALLBACKS))} end g()`,
    () => `if x == 0 then ${'elseif x == 1 then '.repeat(random.pick(SIZES))} else r = f() end`,
    () => `function t${'.a'.repeat(random.pick(SIZES))}.b() end`,
    () => 'do local a = x end '.repeat(random.pick(SIZES)),
    () => `r = ${call}`,
    () => `r = {pcall(function() return ${call} end)}`,
    () => `kept[#kept + 1] = {pcall(function() return ${call} end)}`,
    () => `r = tostring(${random.pick(FUNCTIONS)}) .. tostring({}) .. #ARGV .. tostring(ARGV[1])`,
  ])();
  const block = wrapped(random.pick(BLOCKS), random.pick([0, 1, 1, 2, 45]), statement);
  return `${PRELUDE}local x, y, z, r, kept = ${value(random)}, ${value(random)}, ${value(random)}, nil, {}
for i = 1, ${random.pick(['1', '1', '1e9'])} do ${block} end
redis.pcall('set', 'result', tostring(r))
return ${random.pick(['r', 'x', '1'])}`;
}
