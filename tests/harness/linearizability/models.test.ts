/** Tests the models for banks and for pushes that return the whole list. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable, type Operation } from '../../../src/harness/check.ts';

const test = suite('models');

type Draft = Partial<Operation> & Pick<Operation, 'op'>;
const operation = (callNs: number, returnNs: number | null, draft: Draft): Operation => ({
  client: 0,
  key: 'k',
  ok: returnNs === null ? 'unknown' : true,
  callNs,
  returnNs,
  ...draft,
});
const verdict = (...history: Operation[]): string => checkLinearizable(history).verdict;

const opened = operation(0, 1, { op: 'open', value: ['a=10', 'b=0'], output: true });
const transfer = (callNs: number, returnNs: number | null, amount: number, output = true): Operation =>
  operation(callNs, returnNs, { op: 'transfer', value: ['a', 'b', String(amount)], output });
const balances = (callNs: number, a: number, b: number): Operation =>
  operation(callNs, callNs + 1, { op: 'balances', output: [`a=${a}`, `b=${b}`] });

test('money moves whole', () => {
  assert.is(verdict(opened, transfer(2, 3, 4), balances(4, 6, 4)), 'linearizable');
  assert.is(verdict(opened, transfer(2, 3, 4), balances(4, 6, 0)), 'not-linearizable');
  assert.is(verdict(opened, transfer(2, 3, 4), balances(4, 10, 0)), 'not-linearizable');
});

test('the proof of a torn read states the wrong sum, and leaves the transfers out', () => {
  const torn = balances(6, 2, 4);
  const [violation] = checkLinearizable([opened, transfer(2, 3, 4), transfer(4, 9, 4), torn]).violations;
  assert.match(violation?.explanation ?? '', 'The balances sum to 6 instead of 10');
  assert.equal(violation?.operations, [opened, torn]);
  const outside = operation(2, 3, { op: 'transfer', value: ['a', 'elsewhere', '4'], output: true });
  assert.is(verdict(opened, outside, balances(4, 6, 0)), 'linearizable');
});

test('the same money is not spent twice', () => {
  assert.is(verdict(opened, transfer(2, 9, 8), transfer(3, 8, 8)), 'not-linearizable');
  assert.is(verdict(opened, transfer(2, 9, 8), transfer(3, 8, 8, false)), 'linearizable');
});

test('a transfer refused for want of money must have met too little', () => {
  assert.is(verdict(opened, transfer(2, 3, 4, false)), 'not-linearizable');
  assert.is(verdict(transfer(2, 3, 4, false)), 'linearizable', 'there is no bank');
});

test('an unknown transfer moves once or never', () => {
  const unknown = transfer(2, null, 4);
  assert.is(verdict(opened, unknown, balances(4, 10, 0), balances(6, 6, 4)), 'linearizable');
  assert.is(verdict(opened, unknown, balances(4, 6, 4), balances(6, 10, 0)), 'not-linearizable');
  assert.is(verdict(opened, unknown, balances(4, 2, 8)), 'not-linearizable');
});

test('a bank is opened once', () => {
  const again = operation(5, 6, { op: 'open', value: ['a=10', 'b=0'], output: false });
  assert.is(verdict(opened, again), 'linearizable');
  assert.is(verdict(again), 'not-linearizable');
  assert.is(verdict(opened, { ...again, output: true }), 'not-linearizable');
});

test('a push that was told the list must be its last element, once', () => {
  const first = operation(0, 1, { op: 'rpush', value: ['x'], output: 1 });
  const push = (output: readonly string[]): Operation =>
    operation(2, 3, { op: 'rpush', value: ['y'], output });
  assert.is(verdict(first, push(['x', 'y'])), 'linearizable');
  assert.is(verdict(first, push(['y'])), 'not-linearizable');
  assert.is(verdict(first, push(['x', 'y', 'y'])), 'not-linearizable');
  assert.is(verdict(first, push(['x'])), 'not-linearizable');
});

const enter = (callNs: number, returnNs: number | null, ...value: string[]): Operation =>
  operation(callNs, returnNs, { op: 'zadd', value, output: value.length });
const take = (callNs: number, returnNs: number | null, ...output: string[]): Operation =>
  operation(callNs, returnNs, { op: 'zpopmin', output });
const range = (callNs: number, ...output: string[]): Operation =>
  operation(callNs, callNs + 1, { op: 'zrange', output });

test('a priority queue gives the least member, and each once', () => {
  const filled = enter(0, 1, 'b=10', 'a=10', 'c=9');
  assert.is(verdict(filled, range(2, 'c=9', 'a=10', 'b=10')), 'linearizable');
  assert.is(verdict(filled, take(2, 3, 'c=9'), take(4, 5, 'a=10'), range(6, 'b=10')), 'linearizable');
  assert.is(verdict(filled, take(2, 3, 'a=10')), 'not-linearizable', 'c comes first');
  assert.is(verdict(filled, take(2, 9, 'c=9'), take(3, 8, 'c=9')), 'not-linearizable', 'given twice');
  assert.is(verdict(filled, take(2, 3)), 'not-linearizable', 'it was not empty');
  assert.is(verdict(filled, take(2, null), range(4, 'a=10', 'b=10')), 'linearizable');
  assert.is(verdict(filled, take(2, null), range(4, 'b=10')), 'not-linearizable', 'one call took two');
});

test('scores are numbers, however they are written', () => {
  const filled = enter(0, 1, 'a=b=1e1', 'z=-inf', 'big=7362687959412738');
  assert.is(verdict(filled, range(2, 'z=-inf', 'a=b=10', 'big=7362687959412738')), 'linearizable');
  assert.throws(() => verdict(enter(0, 1, 'a')), /zadd of key k: expected MEMBER=SCORE, found a/);
});

test.run();
