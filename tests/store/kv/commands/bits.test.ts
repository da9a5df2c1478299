/**
 * Tests that bits of long strings are counted, found and combined like those of short strings, whatever pieces the string is processed in.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.ts';
import { seededDraw } from '../random/random.ts';
import { Replica } from '../replica.ts';

const test = suite('bits');

const draw = seededDraw(7);
const LENGTH = 150_001;

/** Creates a text that consists mostly of the byte `usual`, so that it has long ranges without a matching bit. */
function textOf(length: number, usual: number, others: number): string {
  const bytes = Buffer.alloc(length, usual);
  for (let count = 0; count < others; count++) bytes[draw(length)] = draw(256);
  return bytes.toString('latin1');
}

const bitOf = (text: string, at: number): number => (text.charCodeAt(at >> 3) >> (7 - (at & 7))) & 1;

test('BITCOUNT and BITPOS of any range of bits', () => {
  const replica = new Replica();
  for (const [usual, others] of [
    [0, 3],
    [255, 3],
    [0x5a, 1000],
  ] as const) {
    const text = textOf(LENGTH, usual, others);
    replica.run('SET', 'bits', text);
    for (let round = 0; round < 40; round++) {
      const start = draw(8 * LENGTH);
      const end = round % 4 === 0 ? start + draw(20) : start + draw(8 * LENGTH - start);
      const found = [-1, -1];
      let count = 0;
      for (let at = Math.min(end, 8 * LENGTH - 1); at >= start; at--) {
        found[bitOf(text, at)] = at;
        count += bitOf(text, at);
      }
      const range = [String(start), String(end), 'BIT'];
      assert.is(replica.read('BITCOUNT', 'bits', ...range), count, range.join(' '));
      for (const bit of [0, 1])
        assert.is(replica.read('BITPOS', 'bits', String(bit), ...range), found[bit], `${bit} ${range}`);
    }
  }
});

test('wrong arguments are told before the key is looked at, as in Redis 8', () => {
  const replica = new Replica();
  const old = new Replica(undefined, 2);
  for (const each of [replica, old]) each.run('RPUSH', 'list', 'x');
  const [notAnInteger, syntax] = [NOT_AN_INTEGER, SYNTAX_ERROR];
  for (const [text, expected, before] of [
    ['BITCOUNT none 1', syntax, 0],
    ['BITCOUNT none x 2', notAnInteger, 0],
    ['BITCOUNT none 1 2 word', syntax, 0],
    ['BITCOUNT none -1 -2 word', syntax, 0],
    ['BITCOUNT none 1 2 BIT 4', syntax, 0],
    ['BITCOUNT list 1 x', notAnInteger, WRONG_TYPE],
    ['BITCOUNT list -1 -2', WRONG_TYPE, WRONG_TYPE],
    ['BITPOS none 1 x', notAnInteger, -1],
    ['BITPOS none 0 1 x word', syntax, 0],
    ['BITPOS none 0 x 1 BIT 4', syntax, 0],
    ['BITPOS list 0 1 x', notAnInteger, WRONG_TYPE],
    ['BITPOS none 1 1 2', -1, -1],
  ] as const) {
    const words = text.split(' ');
    assert.equal(replica.run(...words), expected, text);
    assert.equal(old.run(...words), before, `${text} at level 2`);
  }
});

test('BITOP of strings of different lengths', () => {
  const replica = new Replica();
  const texts = [textOf(LENGTH, 0x5a, 1000), textOf(LENGTH >> 1, 0x33, 1000), textOf(9, 0xff, 1), ''];
  for (const [at, text] of texts.entries()) replica.run('SET', `text${at}`, text);
  for (const [name, combine] of [
    ['AND', (a: number, b: number) => a & b],
    ['OR', (a: number, b: number) => a | b],
    ['XOR', (a: number, b: number) => a ^ b],
  ] as const) {
    for (const order of [[0, 1], [1, 0], [2, 3, 0, 1], [2], [3, 2]]) {
      const sources = order.map(at => Buffer.from(texts[at] ?? '', 'latin1'));
      const length = Math.max(...sources.map(source => source.length));
      const expected = Buffer.alloc(length);
      for (let at = 0; at < length; at++)
        expected[at] = sources.map(source => source[at] ?? 0).reduce((a, b) => combine(a, b));
      assert.is(replica.run('BITOP', name, 'result', ...order.map(at => `text${at}`)), length);
      assert.ok(replica.read('GET', 'result') === expected.toString('latin1'), `${name} ${order}`);
    }
  }
  replica.run('BITOP', 'NOT', 'result', 'text0');
  const inverse = Buffer.from(texts[0] ?? '', 'latin1').map(byte => ~byte);
  assert.ok(replica.read('GET', 'result') === Buffer.from(inverse).toString('latin1'));
  assert.is(replica.run('BITOP', 'OR', 'result', 'text3', 'missing'), 0);
  assert.is(replica.read('EXISTS', 'result'), 0);
});

test.run();
