/** @module Tests the values at positions of a list. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Positioned, Positions } from '../../../../src/store/kv/waiters/positions.ts';

const textOf = (entries: readonly Positioned<string>[]): string =>
  entries.map(({ position, value }) => `${value}${position}`).join(' ');

/** Returns `a2 b4 c7`, after a move of all values. */
function three(): Positions<string> {
  const positions = new Positions([
    { position: 12, value: 'a' },
    { position: 14, value: 'b' },
    { position: 17, value: 'c' },
  ]);
  positions.shift(0, -10);
  return positions;
}

test('a value is found by its exact position, and a position by its value', () => {
  const positions = three();
  assert.equal(
    [1, 2, 3, 4, 7, 8].map(position => positions.get(position)),
    [undefined, 'a', undefined, 'b', 'c', undefined],
  );
  assert.equal(
    ['b', 'd'].map(wanted => positions.find(value => value === wanted)),
    [{ position: 4, value: 'b' }, undefined],
  );
  assert.equal([positions.values, new Positions().entries()], [['a', 'b', 'c'], []]);
});

test('added values are in the order of their positions', () => {
  const positions = three();
  for (const position of [5, 9, 0]) positions.add(position, 'x');
  assert.is(textOf(positions.entries()), 'x0 a2 b4 x5 c7 x9');
});

test('a range includes its start, but not its end', () => {
  for (const [start, end, inside, outside] of [
    [2, 7, 'a2 b4', 'c7'],
    [3, 8, 'b4 c7', 'a2'],
    [4, 5, 'b4', 'a2 c7'],
    [4, 4, '', 'a2 b4 c7'],
    [5, 7, '', 'a2 b4 c7'],
    [8, Number.POSITIVE_INFINITY, '', 'a2 b4 c7'],
    [0, Number.POSITIVE_INFINITY, 'a2 b4 c7', ''],
  ] as const) {
    const positions = three();
    assert.is(textOf(positions.between(start, end)), inside);
    assert.is(positions.hasBetween(start, end), inside !== '');
    positions.remove(start, end);
    assert.is(textOf(positions.entries()), outside);
  }
});

test('a shift moves the values from its start on', () => {
  for (const [start, distance, expected] of [
    [2, 3, 'a5 b7 c10'],
    [3, 3, 'a2 b7 c10'],
    [4, -1, 'a2 b3 c6'],
    [7, 1, 'a2 b4 c8'],
    [8, 1, 'a2 b4 c7'],
  ] as const) {
    const positions = three();
    positions.shift(start, distance);
    assert.is(textOf(positions.entries()), expected);
    assert.is(positions.hasBetween(11, Number.POSITIVE_INFINITY), false);
    assert.is(positions.hasBetween(0, 2), false);
  }
});

test.run();
