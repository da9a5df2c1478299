/** @module Tests which copies of a forwarded batch a leader recognises. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WINDOW_BATCHES } from '../../../../src/store/kv/duplicates.js';
import { AppendedBatches } from '../../../../src/store/node/requests/appended-batches.js';
import type { Arrival } from '../../../../src/store/node/requests/large-batches.js';
import { stub } from '../../../helpers/stubs.js';

const batch = (sequence: number, from = 2, epoch = 1): Arrival => stub({ from, epoch, sequence });

test('a leader recognises each batch of a whole window, from sequence 0 on', () => {
  const appended = new AppendedBatches();
  const batches = Array.from({ length: 2 * WINDOW_BATCHES }, (_, sequence) => batch(sequence));
  assert.ok(batches.every(one => appended.add(one, 1)));
  assert.not.ok(batches.slice(WINDOW_BATCHES).some(one => appended.add(one, 1)));
});

test('the same number is another batch if its origin, its epoch or the term differs', () => {
  for (const [other, term] of [
    [batch(5, 3), 1],
    [batch(5, 2, 2), 1],
    [batch(5), 2],
  ] as const) {
    const appended = new AppendedBatches();
    appended.add(batch(5), 1);
    assert.equal([appended.add(other, term), appended.add(other, term)], [true, false]);
  }
});

test('a batch that the log has not accepted may come again, and the others may not', () => {
  const appended = new AppendedBatches();
  appended.remove(batch(1));
  for (const sequence of [1, 2]) appended.add(batch(sequence), 1);
  appended.remove(batch(1));
  assert.equal([appended.add(batch(1), 1), appended.add(batch(2), 1)], [true, false]);
});

test.run();
