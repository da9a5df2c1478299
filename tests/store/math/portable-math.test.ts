/**
 * Tests that replicated arithmetic is accurate, and has the same bits on every version of Node.js. A new digest needs a new format level.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isErrorReply, type Reply } from '../../../src/store/kv/replies/reply.js';
import { powerOfTwo } from '../../../src/store/math/binary-exponent.js';
import { ENGINE_MATH, type MathFunctions, PORTABLE_MATH } from '../../../src/store/math/math-functions.js';
import { Replica } from '../kv/replica.js';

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
  'x ^ y': '?m0',
  "(x .. '') ^ y": '?m1',
  'x % y': '?m2',
  'bit.tobit(x)': '?m3',
  "('%.17g %.3f %e'):format(x, x, x)": '?m4',
  'math.abs(x)': '?m5',
  'math.acos(x)': '?m6',
  'math.asin(x)': '?m7',
  'math.atan(x)': '?m8',
  'math.ceil(x)': '?m9',
  'math.cos(x)': '?m10',
  'math.cosh(x)': '?m11',
  'math.deg(x)': '?m12',
  'math.exp(x)': '?m13',
  'math.floor(x)': '?m14',
  'math.frexp(x)': '?m15',
  'math.log(x)': '?m16',
  'math.log10(x)': '?m17',
  'math.modf(x)': '?m18',
  'math.rad(x)': '?m19',
  'math.sin(x)': '?m20',
  'math.sinh(x)': '?m21',
  'math.sqrt(x)': '?m22',
  'math.tan(x)': '?m23',
  'math.tanh(x)': '?m24',
  'math.atan2(x, y)': '?m25',
  'math.fmod(x, y)': '?m26',
  'math.ldexp(x, y)': '?m27',
  'math.max(x, y)': '?m28',
  'math.min(x, y)': '?m29',
  'math.mod(x, y)': '?m30',
  'math.pow(x, y)': '?m31',
  'math.randomseed(x), math.random()': '?m32',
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
  assert.is(digestOf([distances, estimates]), '?geo');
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
