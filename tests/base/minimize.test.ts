import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { minimize } from '../../src/base/minimize.ts';

/** Returns the remaining items and the number of checks. */
function search(items: readonly string[], isEnough: (left: readonly string[]) => boolean) {
  const steps = minimize(items);
  let step = steps.next();
  let asked = 0;
  for (; !step.done; asked++) step = steps.next(isEnough(step.value));
  return { left: step.value, asked };
}

const LETTERS = [...'abcdefghijklmnop'];

test('what is needed is left, in its order, and nothing else', () => {
  const needs =
    (...wanted: readonly string[]) =>
    (left: readonly string[]) =>
      wanted.every(item => left.includes(item));
  assert.equal(search(LETTERS, needs()).left, []);
  assert.equal(search(LETTERS, needs('k')).left, ['k']);
  assert.equal(search(LETTERS, needs('p', 'a', 'h')).left, ['a', 'h', 'p']);
  assert.equal(search(LETTERS, left => left.length === LETTERS.length).left, LETTERS);
  assert.equal(
    search([], () => true),
    { left: [], asked: 0 },
  );
});

test('one of many is found in few questions', () => {
  assert.ok(search(LETTERS, left => left.includes('k')).asked <= 12);
});

test.run();
