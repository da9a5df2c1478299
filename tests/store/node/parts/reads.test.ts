/** @module Tests the queue of reads: which confirmation serves which read, and when a read expires. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type PendingRead, Reads } from '../../../../src/store/node/requests/reads.js';

const read = (id: number): PendingRead => ({ id, commands: [], database: 0, deadlineTick: id });
const idsOf = (reads: readonly PendingRead[]): readonly number[] => reads.map(({ id }) => id);

/** Read 1 is confirmed for index 7, reads 2 and 3 wait for their contexts, and read 4 has none yet. */
function fourReads(): Reads {
  const reads = new Reads({ contextsInFlight: 2 }, 'n:');
  for (const id of [1, 2, 3]) {
    reads.add(read(id));
    assert.ok(reads.needsContext);
    assert.is(reads.startContext(10 * id), `n:${id}`);
    if (id === 1) reads.confirmed('n:1', 7);
  }
  reads.add(read(4));
  return reads;
}

test('a read runs once its index is applied, and a confirmation also serves earlier contexts', () => {
  const reads = fourReads();
  assert.equal(
    [reads.needsContext, reads.unconfirmed, reads.exchange],
    [false, 'n:3', { sent: 3, answered: 0 }],
  );
  assert.equal([reads.needsMoreThan(6), reads.needsMoreThan(7), reads.takeRunnable(6)], [true, false, []]);
  assert.equal([idsOf(reads.takeRunnable(7)), reads.exchange.answered], [[1], 1]);
  assert.equal([reads.confirmed('n:1', 9), reads.confirmed('n:3', 9), reads.unconfirmed], [null, 30, null]);
  assert.equal([idsOf(reads.takeRunnable(9)), reads.count, reads.exchange.answered], [[2, 3], 1, 3]);
});

test('the progress of a read names the contexts that can confirm it', () => {
  const reads = fourReads();
  assert.equal(
    [1, 2, 3, 4].map(id => reads.progressOf(id)),
    [
      { state: 'confirmed', index: 7 },
      { state: 'asked', contexts: ['n:2', 'n:3'] },
      { state: 'asked', contexts: ['n:3'] },
      null,
    ],
  );
});

test('after a change of the leader, no old context confirms a read', () => {
  const reads = fourReads();
  reads.retryAll();
  assert.is(reads.confirmed('n:3', 8), null);
  reads.confirmed(reads.startContext(50), 8);
  assert.equal([idsOf(reads.takeRunnable(8)), reads.needsContext], [[1, 2, 3, 4], false]);
});

test('a read expires at its deadline in each state, and an extension reaches all of them', () => {
  const reads = fourReads();
  reads.extendDeadlines();
  assert.equal(
    [1, 2, 3, 4, 5].map(tick => idsOf(reads.tick(tick))),
    [[], [1], [2], [3], [4]],
  );
  assert.equal([reads.count, reads.unconfirmed, reads.needsMoreThan(0)], [0, null, false]);
});

test('a node that stops takes each read once, also one under a lease', () => {
  const reads = fourReads();
  reads.addConfirmed(read(5), 3);
  assert.is(reads.count, 5);
  assert.equal([idsOf(reads.takeAll()).toSorted(), reads.takeAll(), reads.count], [[1, 2, 3, 4, 5], [], 0]);
});

test('a read under a lease belongs to no context, and holds back no answered one', () => {
  const reads = new Reads({ contextsInFlight: 2 }, 'n:');
  assert.equal([reads.exchange, reads.needsContext], [{ sent: 0, answered: 0 }, false]);
  reads.addConfirmed(read(9), 20);
  assert.equal(
    [reads.exchange, reads.progressOf(9)],
    [
      { sent: 0, answered: 0 },
      { state: 'confirmed', index: 20 },
    ],
  );
  for (const id of [1, 2]) {
    reads.add(read(id));
    reads.startContext(0);
  }
  assert.equal(reads.exchange, { sent: 2, answered: 0 });
  assert.is(reads.confirmed('n:1', 7), 0);
  assert.equal(reads.exchange, { sent: 2, answered: 0 });
  assert.equal([reads.needsMoreThan(7), reads.needsMoreThan(20)], [true, false]);
  assert.equal([idsOf(reads.takeRunnable(7)), reads.exchange], [[1], { sent: 2, answered: 1 }]);
  assert.equal([idsOf(reads.takeRunnable(20)), reads.takeRunnable(20), reads.count], [[9], [], 1]);
});

test('reads that share a context are found, and expire, one by one', () => {
  const reads = new Reads({ contextsInFlight: 1 }, 'n:');
  for (const id of [1, 2, 3]) reads.add(read(id));
  reads.startContext(0);
  assert.equal(reads.progressOf(2), { state: 'asked', contexts: ['n:1'] });
  assert.equal([idsOf(reads.tick(1)), reads.unconfirmed, reads.progressOf(1)], [[1], 'n:1', null]);
  reads.confirmed('n:1', 5);
  assert.equal(reads.progressOf(2), { state: 'confirmed', index: 5 });
  assert.equal([idsOf(reads.tick(2)), idsOf(reads.takeRunnable(5)), reads.count], [[2], [3], 0]);
});

test('a confirmation serves no later context', () => {
  const reads = fourReads();
  assert.equal([reads.confirmed('n:2', 7), reads.unconfirmed, reads.needsContext], [20, 'n:3', true]);
  assert.equal(idsOf(reads.takeRunnable(99)), [1, 2]);
});

test.run();
