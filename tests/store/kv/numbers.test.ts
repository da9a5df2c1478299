/**
 * Integers, decimals and glob patterns.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { globMatcher } from '../../../src/store/kv/glob.ts';
import { addDecimals, formatDecimal, parseDecimal } from '../../../src/store/kv/numbers/decimal.ts';
import { formatDouble, parseDouble, parseLooseDouble } from '../../../src/store/kv/numbers/double.ts';
import { addIntegers, negateInteger, parseInteger } from '../../../src/store/kv/numbers/integer.ts';
import { addAt } from '../../../src/store/kv/numbers/long-double.ts';
import { fc } from '../../helpers/properties.ts';

const MAX = 2n ** 63n - 1n;
const MIN = -(2n ** 63n);
const int64 = fc.bigInt({ min: MIN, max: MAX });

function inRange(value: bigint): string | null {
  return value > MAX || value < MIN ? null : String(value);
}

function shown(value: number | bigint | null): string | null {
  return value === null ? null : String(value);
}

test('64-bit integers add exactly and overflow to null', async () => {
  const property = fc.property(int64, int64, (a, b) => {
    const parsedA = parseInteger(String(a));
    const parsedB = parseInteger(String(b));
    assert.is(shown(parsedA), String(a));
    if (parsedA === null || parsedB === null) return;
    assert.is(shown(addIntegers(parsedA, parsedB)), inRange(a + b));
    assert.is(shown(negateInteger(parsedA)), inRange(-a));
  });
  await fc.assert(property, { numRuns: 500 });
});

test('what Redis does not take for an integer is none', () => {
  const texts = ['', '-', '+1', ' 1', '1 ', '01', '-0', '-01', '1.0', '1e3', 'a', '0x1'];
  for (const text of [...texts, String(MAX + 1n), String(MIN - 1n), '9'.repeat(30)]) {
    assert.is(parseInteger(text), null, text);
  }
  assert.is(parseInteger('0'), 0);
  assert.is(parseInteger('-9007199254740992'), -9007199254740992n);
});

test('decimals add exactly', () => {
  const sum = (a: string, b: string) => {
    const [left, right] = [parseDecimal(a), parseDecimal(b)];
    const total = left === null || right === null ? null : addDecimals(left, right);
    return total === null ? null : formatDecimal(total);
  };
  assert.is(sum('0.1', '0.2'), '0.3');
  assert.is(sum('3.0e3', '200'), '3200');
  assert.is(sum('-1.5', '1.5'), '0');
  assert.is(sum('1e-17', '0'), '0.00000000000000001');
  assert.is(sum('4e-18', '0'), '0');
  assert.is(sum('-5e-18', '0'), '-0.00000000000000001');
  assert.is(sum('1e30', '1'), `1${'0'.repeat(29)}1`);
  assert.is(sum('1.5e308', `-1${'0'.repeat(308)}`), `5${'0'.repeat(307)}`);
  assert.is(sum(`1${'0'.repeat(4900)}`, '1'), `1${'0'.repeat(4899)}1`);
  assert.is(sum('1'.repeat(5120), '1'), null);
  assert.is(sum('inf', '1'), null);
  for (const text of ['', '.', 'e5', '1e', '1e99999', 'nan', '--1', '1 ']) {
    assert.is(parseDecimal(text), null, text);
  }
});

test('from level 3 on decimals add as in Redis 7.0 on x86', () => {
  const sum = (level: number, a: string, b: string) => {
    const [left, right] = [parseDecimal(a), parseDecimal(b)];
    const total = left === null || right === null ? null : addAt(level, left, right);
    return total === null ? null : formatDecimal(total);
  };
  const answers: [string, string, string][] = [
    ['0.1', '0.2', '0.3'],
    ['0.024390243902439025', '-0.024390243902439025', '0'],
    [`1${'0'.repeat(20)}`, '0.1', `1${'0'.repeat(20)}`],
    ['12345678901234567890.5', '0.25', '12345678901234567890'],
    ['1e30', '1', '1000000000000000000024696061952'],
    ['0.000003814697265625', '0', '0.00000381469726562'],
    ['-0.1', '-0.2', '-0.3'],
    ['17179869184.123456789', '1', '17179869185.12345678918063641'],
  ];
  for (const [a, b, answer] of answers) assert.is(sum(3, a, b), answer, `${a} + ${b}`);
  assert.is(sum(2, '1e30', '1'), `1${'0'.repeat(29)}1`);
  assert.is(sum(3, '1e4932', '1e4932'), null);
  assert.is(sum(3, 'inf', '1'), null);
});

test('globs match as Redis matches', () => {
  const cases: [string, string, boolean][] = [
    ['h?llo', 'hello', true],
    ['h*llo', 'hllo', true],
    ['h*llo', 'heeeello', true],
    ['h[ae]llo', 'hillo', false],
    ['h[^e]llo', 'hallo', true],
    ['h[a-c]llo', 'hbllo', true],
    ['h[c-a]llo', 'hbllo', true],
    ['a\\*', 'a*', true],
    ['a\\*', 'ab', false],
    ['*a*b*', 'xxaxxbxx', true],
    ['*a*b', 'xxaxxbxx', false],
    ['', '', true],
    ['*', '', true],
    ['?', '', false],
    ['a**b', 'ab', true],
    ['[\\]]', ']', true],
  ];
  for (const [pattern, text, expected] of cases) {
    assert.is(globMatcher(pattern)(text), expected, `${pattern} on ${text}`);
  }
});

test('a malicious pattern takes no exponential time', () => {
  const matches = globMatcher(`${'a*'.repeat(50)}b`);
  assert.is(matches('a'.repeat(5000)), false);
});

test('doubles print as %.17g prints them', () => {
  const printed = {
    '0': 0,
    '-0': -0,
    '7362687959412738': 7_362_687_959_412_738,
    '1e+17': 1e17,
    '3.1000000000000001': 3.1,
    '-0.10000000000000001': -0.1,
    '0.0001': 1e-4,
    '1.0000000000000001e-05': 1e-5,
    '4.9406564584124654e-324': 5e-324,
    '1.7976931348623157e+308': Number.MAX_VALUE,
    // The input is exactly between ….2 and ….3, or between …312 and …313. The even digit is chosen.
    '1125899906842624.2': 2 ** 50 + 0.25,
    '2.9802322387695312e-08': 2 ** -25,
    inf: Number.POSITIVE_INFINITY,
    '-inf': Number.NEGATIVE_INFINITY,
  };
  for (const [text, value] of Object.entries(printed)) {
    assert.is(formatDouble(value), text);
  }
});

test('doubles are read as strtod reads them, and come back from print', async () => {
  await fc.assert(
    fc.property(fc.double({ noNaN: true }), value => {
      assert.ok(Object.is(parseDouble(formatDouble(value)), value), String(value));
    }),
  );
  const read = {
    '5.': 5,
    '.5': 0.5,
    '+1e3': 1000,
    '0x1.8p1': 3,
    '-0xA': -10,
    INFINITY: Number.POSITIVE_INFINITY,
  };
  for (const [text, value] of Object.entries(read)) assert.is(parseDouble(text), value, text);
  for (const text of ['', ' 1', '1 ', '1_0', 'nan', '0x', '1e', '1e400', '1e-400', '-0x1p-1080', 'e5', '.']) {
    assert.is(parseDouble(text), null, text);
  }
  assert.equal(['', ' 1', '1\0x', '1e400', '1 '].map(parseLooseDouble), [
    0,
    1,
    1,
    Number.POSITIVE_INFINITY,
    null,
  ]);
});

test.run();
