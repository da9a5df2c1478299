/**
 * Tests that replicated arithmetic is accurate, and has the same bits on every version of Node.js. A new digest needs a new format level.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isErrorReply, type Reply } from '../../../src/store/kv/replies/reply.ts';
import { powerOfTwo } from '../../../src/store/math/binary-exponent.ts';
import { ENGINE_MATH, type MathFunctions, PORTABLE_MATH } from '../../../src/store/math/math-functions.ts';
import { Replica } from '../kv/replica.ts';

let seed = 1;
function random(): number {
  seed = (seed * 48_271) % 2_147_483_647;
  return seed / 2_147_483_647;
}

function randomNumber(): number {
  const kind = random();
  if (kind < 0.3) return 2 * random() - 1;
  if (kind < 0.5) return 40 * random() - 10;
  if (kind < 0.6) return Math.floor(40 * random() - 10);
  return (random() - 0.3) * powerOfTwo(Math.floor((random() - 0.5) * (kind < 0.9 ? 100 : 2040)));
}

const EDGES = [
  0,
  0.5,
  1,
  2,
  3,
  Math.PI,
  710,
  745,
  1e12,
  Number.MIN_VALUE,
  Number.MAX_VALUE,
  Number.POSITIVE_INFINITY,
  Number.NaN,
].flatMap(x => [x, -x]);
const INPUTS = [
  ...EDGES.flatMap(x => EDGES.map(y => [x, y] as const)),
  ...Array.from({ length: 5000 }, () => [randomNumber(), randomNumber()] as const),
];
const PACKED_INPUTS = Buffer.alloc(16 * INPUTS.length);
for (const [at, value] of INPUTS.flat().entries()) PACKED_INPUTS.writeDoubleLE(value, 8 * at);

function digestOf(reply: Reply): string {
  const text = JSON.stringify(reply);
  assert.not.ok(isErrorReply(reply), text);
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

const DIGESTS: Readonly<Record<string, string>> = {
  'x ^ y': '362e7729dfea',
  "(x .. '') ^ y": 'c6d91e55ca40',
  'x % y': 'fef3e20e4f4a',
  'bit.tobit(x)': 'cf54b210f65b',
  "('%.17g %.3f %e'):format(x, x, x)": 'b6d54d0044f6',
  'math.abs(x)': '4a6b0fbed3ed',
  'math.acos(x)': 'a3dc7d1db68f',
  'math.asin(x)': '3040b9ade6da',
  'math.atan(x)': '1878f658e7c2',
  'math.ceil(x)': '3b3f28667b5f',
  'math.cos(x)': '2d9ad470451d',
  'math.cosh(x)': '172c7fddf9cd',
  'math.deg(x)': '38758edfb9f0',
  'math.exp(x)': '6cbb4235fa9f',
  'math.floor(x)': 'bdc1cc5debf7',
  'math.frexp(x)': '3f75d90d500b',
  'math.log(x)': '74f89c325aa6',
  'math.log10(x)': 'ec4f204639fb',
  'math.modf(x)': 'a9ec64a0a471',
  'math.rad(x)': 'b031c2e7a1de',
  'math.sin(x)': '0cdd5a6f0af2',
  'math.sinh(x)': '2d4c6180b954',
  'math.sqrt(x)': 'b12b377fd086',
  'math.tan(x)': 'edda65a9a56c',
  'math.tanh(x)': '367598d50617',
  'math.atan2(x, y)': 'bac6bfc22414',
  'math.fmod(x, y)': '4b30cd893c69',
  'math.ldexp(x, y)': 'f7b8527c3704',
  'math.max(x, y)': '699566b5f7ef',
  'math.min(x, y)': '7cd17f1f922b',
  'math.mod(x, y)': '4b30cd893c69',
  'math.pow(x, y)': '362e7729dfea',
  'math.randomseed(x), math.random()': 'aaef9d6e6edd',
};

for (const [expression, digest] of Object.entries(DIGESTS)) {
  test(`${expression} has its pinned results`, () => {
    const script = `local results = {}
      for at = 1, #ARGV[1], 16 do
        local x, y = struct.unpack('dd', ARGV[1], at)
        results[#results + 1] = cmsgpack.pack(${expression})
      end
      return results`;
    assert.is(digestOf(new Replica().run('eval', script, '0', PACKED_INPUTS.toString('latin1'))), digest);
  });
}

test('every function of `math` has a digest', () => {
  const script = `for name, value in pairs(math) do
    if type(value) == 'function' and not ARGV[1]:find('math.' .. name .. '(', 1, true) then return name end
  end`;
  assert.is(new Replica().run('eval', script, '0', Object.keys(DIGESTS).join()), null);
});

test('GEO stores its pinned distances, and HyperLogLog has its pinned estimates', () => {
  const replica = new Replica();
  const estimates: Reply[] = [];
  for (let at = 0; at < 2000; at++) {
    const spread = at % 2 === 0 ? 1 : 0.001;
    replica.run(
      'geoadd',
      'g',
      String((360 * random() - 180) * spread),
      String((170 * random() - 85) * spread),
      `m${at}`,
    );
    replica.run('pfadd', 'h', `m${at}`);
    if (at % 50 === 0) estimates.push(replica.run('pfcount', 'h'));
  }
  const distances = ['m0 byradius 30000', 'm1 byradius 9', 'm2 bybox 9000 5000', 'm3 bybox 20 10'].map(
    area => {
      assert.ok(Number(replica.run(...`geosearchstore d g frommember ${area} km storedist`.split(' '))) > 10);
      return replica.run('zrange', 'd', '0', '-1', 'withscores');
    },
  );
  assert.is(digestOf([distances, estimates]), '91560901c538');
});

test('each function agrees with the engine, apart from the last bits', () => {
  for (const name of Object.keys(PORTABLE_MATH) as (keyof MathFunctions)[]) {
    for (const [x, y] of INPUTS) {
      const [own, expected] = [PORTABLE_MATH[name](x, y), ENGINE_MATH[name](x, y)];
      if (Object.is(own, expected) || (name === 'hypot' && !(expected > 1e-100 && expected < 1e100)))
        continue;
      const isClose =
        own !== expected && Math.abs(own - expected) <= 5e-16 * Math.abs(own) + Number.MIN_VALUE;
      assert.ok(isClose && Number.isFinite(own), `${name}(${x}, ${y}) is ${own}, not ${expected}`);
    }
  }
});

test('a result that a double can hold is exact', () => {
  const { pow, log10 } = PORTABLE_MATH;
  for (let base = 2; base <= 100; base++) {
    for (let n = 1, power = base; Number.isSafeInteger(power); n++, power *= base)
      assert.is(pow(base, n), power);
    assert.is(pow(base * base, 0.5), base);
  }
  for (let n = -22; n <= 22; n++) assert.equal([pow(10, n), log10(Number(`1e${n}`))], [Number(`1e${n}`), n]);
});

test('a result is that of glibc 2.36, also where another double is nearer to the true value', () => {
  assert.is(PORTABLE_MATH.log10(0.6), -0.22184874961635637);
  assert.is(PORTABLE_MATH.sinh(0.2), 0.20133600254109402);
  assert.is(PORTABLE_MATH.cosh(0.4), 1.081072371838455);
  assert.is(PORTABLE_MATH.tanh(0.7), 0.6043677771171636);
});

test('the engine computes powers of 2 exactly, which constants and geohashes rely on', () => {
  for (let n = -64; n <= 64; n++) assert.is(2 ** n, powerOfTwo(n));
});

test('below level 14, a power is that of the engine', () => {
  const script = "local t = {} for i = 1, 500 do t[i] = ('%.17g'):format(0.3 ^ (i / 7)) end return t";
  const texts = new Replica(undefined, 13).run('eval', script, '0') as string[];
  assert.equal(
    texts.map(Number),
    texts.map((_, at) => 0.3 ** ((at + 1) / 7)),
  );
});

test.run();
