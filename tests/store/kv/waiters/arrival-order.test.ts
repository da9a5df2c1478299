/** @module Tests the set of waits that is sorted by their arrival. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ArrivalOrder } from '../../../../src/store/kv/waiters/arrival-order.ts';
import type { Wait } from '../../../../src/store/kv/waiters/wait.ts';
import { stub } from '../../../helpers/stubs.ts';

const waitOf = (ordinal: number): Wait => stub({ ordinal });

test('the waits follow each other by arrival, in whatever order they are added', () => {
  const order = new ArrivalOrder();
  assert.equal([order.size, order.first, order.after(0)], [0, undefined, undefined]);
  for (const ordinal of [5, 2, 9, 3, 7]) order.add(waitOf(ordinal));
  assert.equal([order.size, order.first?.ordinal], [5, 2]);
  assert.equal(
    [0, 2, 3, 4, 5, 8, 9].map(ordinal => order.after(ordinal)?.ordinal),
    [2, 3, 5, 5, 7, 9, undefined],
  );
});

test('a deletion removes exactly its wait', () => {
  const order = new ArrivalOrder();
  const [first, second, third] = [waitOf(1), waitOf(2), waitOf(3)];
  for (const wait of [first, second, third]) order.add(wait);
  order.delete(second);
  assert.equal(
    [first, second, third, waitOf(3)].map(wait => order.has(wait)),
    [true, false, true, false],
  );
});

test.run();
