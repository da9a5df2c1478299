/** @module Tests the index that decides which results are postponed, and when their postponement ends. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Priorities } from '../../../../src/store/kv/waiters/priorities.ts';
import type { Wait } from '../../../../src/store/kv/waiters/wait.ts';
import { stub } from '../../../helpers/stubs.ts';

const waitOf = (
  ordinal: number,
  keys: string,
  state: NonNullable<Wait['result']>['state'] = 'reserved',
  database = 0,
): Wait => stub({ ordinal, database, keys: keys.split(' '), result: { state } });

function setUp() {
  const priorities = new Priorities();
  /** Adds a wait with a result from `key`, which is postponed if necessary. */
  const take = (ordinal: number, keys: string, key: string): Wait => {
    const isPostponed = priorities.mustPostpone(waitOf(ordinal, keys), key);
    const wait = waitOf(ordinal, keys, isPostponed ? 'postponed' : 'reserved');
    priorities.add(wait, key);
    return wait;
  };
  const admitted = () => [...priorities.admit()].map(({ ordinal }) => ordinal);
  return { priorities, take, admitted };
}

test('only an earlier holder of an earlier key in the same database postpones a result', () => {
  const { priorities, take } = setUp();
  take(8, 'held', 'held');
  take(5, 'held', 'held');
  for (const [ordinal, keys, database, expected] of [
    [6, 'held mine', 0, true],
    [6, 'free held mine', 0, true],
    [5, 'held mine', 0, false],
    [4, 'held mine', 0, false],
    [6, 'mine held', 0, false],
    [6, 'free mine', 0, false],
    [6, 'held mine', 1, false],
  ] as const) {
    const wait = waitOf(ordinal, keys, 'reserved', database);
    assert.is(priorities.mustPostpone(wait, 'mine'), expected, `${ordinal} ${keys} ${database}`);
  }
});

test('only a postponed wait prefers the keys in front of its own', () => {
  const { priorities, take } = setUp();
  const holder = take(1, 'first a', 'a');
  const postponed = take(2, 'a b c d', 'c');
  const waits = [holder, postponed, waitOf(3, 'a b')];
  assert.equal(
    waits.map(wait => [priorities.keyOf(wait), priorities.higherKeys(wait)]),
    [
      ['a', []],
      ['c', ['a', 'b']],
      [null, []],
    ],
  );
  take(4, 'a e', 'e');
  const next = (database: number, key: string, ordinal: number) =>
    priorities.nextPostponed(database, key, ordinal)?.ordinal ?? null;
  assert.equal([next(0, 'a', 0), next(0, 'a', 2), next(0, 'a', 4), next(0, 'b', 0)], [2, 4, null, 2]);
  assert.equal(
    [next(0, 'first', 0), next(0, 'c', 0), next(0, 'd', 0), next(1, 'a', 0)],
    [null, null, null, null],
  );
});

test('a postponement ends when the last earlier holder of any higher key is gone', () => {
  const { priorities, take, admitted } = setUp();
  const holders = [take(1, 'a', 'a'), take(2, 'b', 'b'), take(3, 'a', 'a')];
  const postponed = take(4, 'a b c', 'c');
  take(5, 'a', 'a');
  const rounds = holders.map(holder => {
    priorities.remove(holder);
    assert.is(priorities.hasChanged, true);
    return admitted();
  });
  assert.equal([rounds, priorities.hasChanged], [[[], [], [4]], false]);
  assert.equal([priorities.keyOf(postponed), priorities.higherKeys(postponed)], ['c', []]);
  assert.is(priorities.nextPostponed(0, 'a', 0), undefined);
  assert.is(priorities.mustPostpone(waitOf(6, 'a z'), 'z'), true);
});

test('the postponed waits of one key are admitted in their order, up to one that another holder delays', () => {
  const { priorities, take, admitted } = setUp();
  const [first, second] = [take(1, 'a', 'a'), take(4, 'a', 'a')];
  for (const ordinal of [5, 3, 2]) take(ordinal, 'a b', 'b');
  priorities.remove(first);
  assert.equal(admitted(), [2, 3]);
  priorities.remove(second);
  assert.equal(admitted(), [5]);
});

test('a removed wait is not admitted, and leaves nothing behind', () => {
  const { priorities, take, admitted } = setUp();
  const holder = take(1, 'a', 'a');
  const postponed = take(2, 'a b c', 'c');
  for (const wait of [holder, postponed, postponed]) priorities.remove(wait);
  assert.equal([admitted(), priorities.keyOf(postponed), priorities.keyOf(holder)], [[], null, null]);
  assert.not.throws(() => priorities.verify([]));
});

test('the removal of a result that delays nobody makes no work', () => {
  const { priorities, take } = setUp();
  priorities.remove(take(1, 'a', 'a'));
  assert.is(priorities.hasChanged, false);
});

test.run();
