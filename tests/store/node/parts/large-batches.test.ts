/** @module Tests in which order large batches enter the leader's log, and which copies the queue ignores. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Arrival, LargeBatches } from '../../../../src/store/node/requests/large-batches.js';
import { stub } from '../../../helpers/stubs.js';

const batch = (sequence: number, from = 2, epoch = 1): Arrival => stub({ from, epoch, sequence });

test('a waiting batch is queued once, and origin, epoch and sequence tell batches apart', () => {
  const queue = new LargeBatches();
  const batches = [batch(1), batch(2), batch(1, 3), batch(1, 2, 2)];
  for (const one of [...batches, ...batches]) queue.arrive(one, 1);
  assert.equal([queue.count, queue.takeAll(), queue.count, queue.take(undefined)], [4, batches, 0, null]);
});

test('a copy of an appended batch is ignored until the term changes', () => {
  const queue = new LargeBatches();
  queue.arrive(batch(1), 1);
  assert.equal(queue.take(undefined), { arrival: batch(1) });
  queue.appended(batch(1));
  for (const sequence of [1, 2, 2]) queue.arrive(batch(sequence), 1);
  assert.equal(queue.takeAll(), [batch(2)]);
  queue.arrive(batch(1), 2);
  assert.equal(queue.takeAll(), [batch(1)]);
});

test('own batches and those of other nodes take turns, and neither kind waits for a missing one', () => {
  const queue = new LargeBatches();
  assert.equal(queue.take('own'), { own: 'own' });
  for (const sequence of [1, 2, 3]) queue.arrive(batch(sequence), 1);
  const order = ['own', 'own', 'own', undefined].map(own => {
    const next = queue.take(own);
    assert.ok(next);
    queue.appended('arrival' in next ? next.arrival : null);
    return 'arrival' in next ? next.arrival.sequence : next.own;
  });
  assert.equal(order, [1, 'own', 2, 3]);
});

test.run();
