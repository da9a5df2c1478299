/** @module Counts the elements that an undo searches or copies for the later commands. That work must not grow with their number. */
import * as assert from 'node:assert/strict';
import { mock } from 'node:test';
import { test } from 'uvu';
import { SAMPLES, sampleData, sampleWords } from '../../../bench/loads/command-samples.ts';
import { Mistake } from '../../../src/ops/undo/mistake.ts';
import { Selector } from '../../../src/ops/undo/selection.ts';
import { COMMANDS } from '../../../src/store/kv/commands/all-commands.ts';
import type { Collection } from '../../../src/store/kv/values/collection.ts';
import { ListValue } from '../../../src/store/kv/values/list-value.ts';
import { COLLECTION_TYPES } from '../../../src/store/kv/values/value-types.ts';
import { Replica, START_MS, takeChunks } from '../../store/kv/replica.ts';

const SIZE = 400;
const filled = new Replica();
filled.runAll([...sampleData(SIZE), ...sampleWords('copy set live;copy list queue', 0)]);
const SNAPSHOT = takeChunks(filled.machine, 2 ** 20);
const MISTAKE = sampleWords('del list set hash zset geo stream;srem set3 m3', 0);

/** Calls that change no key of the mistake, and would not have changed one. `live` and `queue` are large, and no keys of the mistake. */
const IDLE_CALLS =
  `lrem list 0 none%|linsert list before none% v|sadd live new%;smove set live none%|sadd live new%;smove live set none%
sadd live m1;smove live set3 m1|renamenx queue set3|copy queue set3|hdel hash none%|zrem zset none%|xack stream g 9999-%`.split(
    /[|\n]/,
  );

/** Returns the elements that ten further repetitions search or copy. */
function workOf(sample: string, isObserved: boolean): number {
  const replica = new Replica();
  replica.restore(SNAPSHOT);
  replica.epoch = 2;
  const entry = { index: replica.machine.lastApplied + 1 };
  const selector = new Selector({ places: [], patterns: [], id: '' }, { first: entry, last: entry });
  if (isObserved) void new Mistake(replica.machine, selector, () => START_MS);
  replica.runAll(MISTAKE);
  const repeat = (from: number, to: number): void => {
    for (let round = from; round < to; round++) replica.runAll(sampleWords(sample, round));
  };
  repeat(0, 2);
  const looks = mock.method(ListValue.prototype, 'at').mock;
  const copies = COLLECTION_TYPES.map(
    type => mock.method(Object.getPrototypeOf(type.create()) as Collection, 'copy').mock,
  );
  repeat(2, 12);
  const sizes = copies.flatMap(({ calls }) => calls.map(({ result }) => result?.size ?? 0));
  const work = sizes.reduce((sum, size) => sum + size, looks.callCount());
  mock.reset();
  return work;
}

test('a later command costs the undo less than one pass over a collection', () => {
  const writes = COMMANDS.filter(({ access, family }) => access === 'write' && family !== 'raft');
  const slow = [...writes.map(({ name }) => SAMPLES[name] ?? ''), ...IDLE_CALLS].filter(
    sample => workOf(sample, true) - workOf(sample, false) >= SIZE,
  );
  assert.deepEqual(slow, []);
});

test.run();
