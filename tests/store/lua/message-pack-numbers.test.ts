/**
 * Tests the bytes of numbers and texts in `cmsgpack` at the borders of their formats.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StateMachine } from '../../../src/store/kv/state-machine.ts';

const machine = new StateMachine();
const run = (script: string, argument = ''): unknown => machine.readWords(['EVAL_RO', script, '0', argument]);

const NUMBERS: readonly (readonly [text: string, hex: string])[] = [
  ['127', '7f'],
  ['255', 'ccff'],
  ['256', 'cd0100'],
  ['65535', 'cdffff'],
  ['4294967295', 'ceffffffff'],
  ['4294967297', 'cf0000000100000001'],
  ['-32', 'e0'],
  ['-128', 'd080'],
  ['-129', 'd1ff7f'],
  ['-2147483648', 'd280000000'],
  ['-2147483649', 'd3ffffffff7fffffff'],
  ['1.5', 'ca3fc00000'],
  ['0.1', 'cb3fb999999999999a'],
];

test('each number has the bytes of the specification, in both directions', () => {
  for (const [text, hex] of NUMBERS) {
    const bytes = Buffer.from(hex, 'hex').toString('latin1');
    assert.is(run(`return cmsgpack.pack(${text})`), bytes, text);
    assert.is(run('return tostring(cmsgpack.unpack(ARGV[1]))', bytes), text);
  }
});

test('a text is cut out by its length, and missing bytes are an error', () => {
  assert.equal(run('return cmsgpack.unpack(ARGV[1])', '\x92\xa2\xff\x00\xd9\x01z'), ['\xff\x00', 'z']);
  for (const cut of ['\xa3ab', '\xcd\x01', '\x91'])
    assert.match(JSON.stringify(run('return cmsgpack.unpack(ARGV[1])', cut)), 'Missing bytes');
});

test.run();
