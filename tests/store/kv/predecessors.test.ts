/** @module Tests that a replica executes a batch only after all records of its predecessors. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { WINDOW_BATCHES } from '../../../src/store/kv/duplicates.ts';
import { DEFERRED, ENTRY_STEPS } from '../../../src/store/kv/execution/entry-budget.ts';
import { appendWords, Replica, type Words } from './replica.ts';

const INCR = ['INCR', 'n'];
/** Fills an entry at once: the insertion pays for its steps, and then fails. */
const FILLING = ['EVAL', `pcall(table.insert, string, -${4 * ENTRY_STEPS}, 1) return 0`, '0'];

function batch(
  sequence: number,
  predecessors: number[] = [],
  { commands = [INCR] as Words[], epoch = 1, level = 10 } = {},
) {
  const builder = new BatchBuilder();
  for (const words of commands) appendWords(builder, words);
  for (const predecessor of predecessors) builder.follow(predecessor);
  return builder.finish(1, epoch, sequence, level);
}

const repliesTo = (replica: Replica, ...batches: Uint8Array[]) =>
  batches.flatMap(data => replica.apply(data).replies);

test('a batch runs if all its predecessors have run', () => {
  const replies = repliesTo(new Replica(), batch(2), batch(1), batch(4, [1, 2]), batch(5, [4, 3]));
  assert.equal(replies, [1, 2, 3, DEFERRED]);
});

test('neither a later copy of a deferred batch runs, nor its successor', () => {
  const replica = new Replica();
  assert.equal(repliesTo(replica, batch(2, [1]), batch(1), batch(3, [2])), [DEFERRED, 1, DEFERRED]);
  assert.is(replica.apply(batch(2, [1])).outcome, 'duplicate');
  assert.equal(repliesTo(replica, batch(4), batch(5, [4])), [2, 3]);
});

test('no batch overtakes the rest of a full entry, also after a snapshot', () => {
  const replica = new Replica();
  assert.equal(repliesTo(replica, batch(1, [], { commands: [FILLING, INCR] })), [0, DEFERRED]);
  replica.restart();
  assert.equal(repliesTo(replica, batch(2, [1])), [DEFERRED]);
});

test('a predecessor outside the window counts as missing', () => {
  const far = WINDOW_BATCHES + 1;
  assert.equal(repliesTo(new Replica(), batch(far), batch(far + 1, [1])), [1, DEFERRED]);
});

test('the batches of an earlier start neither admit nor defer a batch', () => {
  const next = { epoch: 2 };
  assert.equal(repliesTo(new Replica(), batch(1), batch(2, [1], next)), [1, DEFERRED]);
  assert.equal(repliesTo(new Replica(), batch(9, [8]), batch(1, [], next), batch(2, [1], next)), [
    DEFERRED,
    1,
    2,
  ]);
});

test('a damaged list of predecessors makes the batch malformed', () => {
  for (const count of [0, 2, 255]) {
    const data = batch(2, [1]);
    data[data.length - 4] = count;
    assert.is(new Replica().apply(data).outcome, 'malformed');
  }
});

test('a batch below format level 10 cannot name a predecessor', () => {
  assert.throws(() => batch(2, [1], { level: 9 }), /no predecessors/);
});

test.run();
