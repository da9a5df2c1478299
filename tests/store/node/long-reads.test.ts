/**
 * Tests that reads and writes of large collections take many turns of their node, and that small reads are answered in between.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LONG_ELEMENTS } from '../../../src/store/kv/pausing.ts';
import { Cluster } from './cluster.ts';

const members = Array.from({ length: 8 * LONG_ELEMENTS }, (_, number) => `m${number}`);

function filled(): { readonly cluster: Cluster; readonly leader: number } {
  const cluster = new Cluster();
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['sadd', 'set', ...members], ['set', 'small', 'v']);
  return { cluster, leader };
}

test('a small read that comes later is answered before a long one', () => {
  const { cluster, leader } = filled();
  for (const consistency of ['linearizable', 'stale'] as const) {
    const long = cluster.read(leader, ['smembers', 'set'], consistency);
    const small = cluster.read(leader, ['get', 'small'], consistency);
    cluster.awaitOutcome(small);
    assert.not(cluster.outcomes.has(long), consistency);
    const outcome = cluster.awaitOutcome(long);
    if (outcome.kind !== 'done') throw new Error(outcome.kind);
    assert.equal(outcome.replies, [{ kind: 'set', items: members }]);
  }
});

test('a long read answers for its moment, also when everything changes before its end', () => {
  const { cluster, leader } = filled();
  const long = cluster.read(leader, ['smembers', 'set'], 'stale');
  cluster.until(() => cluster.driver(leader).status().reads > 0, 'the read has begun');
  assert.not(cluster.outcomes.has(long));
  cluster.execute(leader, ['flushall']);
  const outcome = cluster.awaitOutcome(long);
  assert.equal(outcome.kind === 'done' && outcome.replies, [{ kind: 'set', items: members }]);
});

test('a long write takes many turns on every node, and the replicas stay equal', () => {
  const { cluster, leader } = filled();
  const turns = cluster.nodes.map(() => 0);
  const long = cluster.submit(leader, ['sort', 'set', 'alpha', 'store', 'sorted']);
  cluster.until(() => {
    for (const { node, machine } of cluster.nodes)
      if (machine?.isWithinEntry === true) turns[node] = (turns[node] ?? 0) + 1;
    return cluster.nodes.every(({ machine }) => machine?.supplyOf('sorted')?.count === members.length);
  }, 'the sorted list everywhere');
  assert.is(cluster.awaitOutcome(long).kind, 'done');
  for (const [node, count] of turns.entries()) assert.ok(count >= 3, `node ${node} paused ${count} times`);
  assert.is(new Set(cluster.nodes.map(({ machine }) => machine?.hash())).size, 1);
});

test('whoever reads while a transaction pauses waits for its end', () => {
  const { cluster, leader } = filled();
  cluster.transact(
    leader,
    ['set', 'small', 'half'],
    ['sort', 'set', 'alpha', 'store', 'sorted'],
    ['set', 'small', 'whole'],
  );
  const { machine } = cluster.nodes[leader] ?? {};
  cluster.until(() => machine?.isHalfDone === true, 'a pause in the transaction');
  assert.is(cluster.get(leader, 'small', 'stale'), 'whole');
  assert.is(cluster.get(leader, 'small'), 'whole');
});

test.run();
