/** @module Tests the queues of waits for each key, and the order in which these queues are served. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Wait } from '../../../../src/store/kv/waiters/wait.ts';
import { WaitQueues } from '../../../../src/store/kv/waiters/wait-queues.ts';
import { stub } from '../../../helpers/stubs.ts';

const waitFor = (ordinal: number, ...keys: readonly string[]): Wait =>
  stub({ ordinal, keys, database: 0, waiting: { type: 'list' } });

test('the key with the oldest client comes first, and keys with the same client come by name', () => {
  const queues = new WaitQueues();
  queues.append(waitFor(1, 'old'));
  const changed = queues.insert([waitFor(2, 'b', 'a'), waitFor(3, 'old')]);
  assert.is(changed.map(({ key }) => key).join(), 'old,a,b');
});

const ordinalsOf = (queues: WaitQueues, key: string, database = 0) =>
  [...(queues.get(database, key)?.waits ?? [])].map(({ ordinal }) => ordinal);

test('an inserted wait gets its place by arrival in the queue of each key', () => {
  const queues = new WaitQueues();
  queues.append(waitFor(2, 'a', 'untouched'));
  queues.append(waitFor(4, 'a', 'b'));
  const changed = queues.insert([waitFor(3, 'a'), waitFor(1, 'b', 'a')]);
  assert.equal(ordinalsOf(queues, 'a'), [1, 2, 3, 4]);
  assert.equal(ordinalsOf(queues, 'b'), [1, 4]);
  assert.is(changed.map(({ key }) => key).join(), 'a,b');
});

test('a search returns the matching queues of all databases, by their oldest client and then by name', () => {
  const queues = new WaitQueues();
  queues.append({ ...waitFor(1, 'y', 'z', 'x', 'skipped'), database: 3 });
  queues.append(waitFor(2, 'a'));
  const found = queues.filter(({ key }) => key !== 'skipped').map(({ database, key }) => `${database}${key}`);
  assert.equal(found, ['3x', '3y', '3z', '0a']);
  assert.equal([queues.get(0, 'x'), queues.get(1, 'x')], [undefined, undefined]);
});

test('a queue counts its consumers, and is forgotten with its last wait', () => {
  const queues = new WaitQueues();
  const consumerOf = (ordinal: number): Wait => ({
    ...waitFor(ordinal, 'a'),
    waiting: stub({ type: 'stream' }),
  });
  const waits = [consumerOf(1), waitFor(2, 'a'), consumerOf(3)];
  for (const wait of waits) queues.append(wait);
  for (const stranger of [consumerOf(4), waitFor(5, 'b'), { ...waitFor(6, 'a'), database: 1 }])
    queues.remove(stranger);
  assert.equal([queues.get(0, 'a')?.consumers, ordinalsOf(queues, 'a')], [2, [1, 2, 3]]);
  const consumers = waits.map(wait => {
    queues.remove(wait);
    return queues.get(0, 'a')?.consumers;
  });
  assert.equal(consumers, [1, 1, undefined]);
});

test.run();
