/**
 * Tests that large batches enter the log one at a time, whichever node they come from, and that small ones wait for at most one of them.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.js';
import { LargeBatches } from '../../../src/store/node/writes/large-batches.js';
import { Cluster } from './cluster.js';

const LARGE_BYTES = 10_000;
const VALUE = 'v'.repeat(LARGE_BYTES + 1);
const limits = { largeBatchBytes: LARGE_BYTES };

/** Returns the number of large entries in the leader's log that the leader has not applied. */
function largeUnderWay(cluster: Cluster, leader: number): number {
  const { storage, machine } = cluster.member(leader);
  const [first, last] = [(machine?.lastApplied ?? 0) + 1, storage?.lastIndex() ?? 0];
  let count = 0;
  for (let index = first; index <= last; index++) {
    const [entry] = storage?.entries(index, index + 1, 1) ?? [];
    if ((entry?.data.length ?? 0) > LARGE_BYTES) count++;
  }
  return count;
}

test('one of them at a time is in the log and not applied, and all are done', () => {
  const cluster = new Cluster({ limits });
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['set', 'ready', '1']);
  const large = [0, 1, 2].flatMap(node =>
    Array.from({ length: 4 }, (_, at) => cluster.submit(node, ['set', `large:${node}:${at}`, VALUE])),
  );
  let most = 0;
  cluster.until(() => {
    most = Math.max(most, largeUnderWay(cluster, leader));
    return large.every(id => cluster.outcomes.has(id));
  }, 'all large values');
  assert.is(most, 1);
  for (const id of large) assert.is(cluster.outcomes.get(id)?.kind, 'done');
});

test('small ones that come later pass those that wait', () => {
  const cluster = new Cluster({ limits });
  const leader = cluster.awaitLeader();
  const other = (leader + 1) % 3;
  cluster.execute(leader, ['set', 'ready', '1']);
  const large = Array.from({ length: 8 }, (_, at) => cluster.submit(at % 3, ['set', `large:${at}`, VALUE]));
  for (const node of [leader, other]) cluster.execute(node, ['set', `small:${node}`, 'v']);
  const done = large.filter(id => cluster.outcomes.has(id)).length;
  assert.ok(done <= 4, `${done} of ${large.length} large ones came first`);
  cluster.until(() => large.every(id => cluster.outcomes.has(id)), 'all large values');
});

test('those that wait at a leader go on under the next one, each executed once', () => {
  const cluster = new Cluster({ limits });
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['set', 'ready', '1']);
  const survivors = [0, 1, 2].filter(node => node !== leader);
  const large = survivors.flatMap(node =>
    Array.from({ length: 3 }, () => cluster.submit(node, ['append', `large:${node}`, VALUE])),
  );
  cluster.run(3);
  cluster.kill(leader);
  cluster.until(() => large.every(id => cluster.outcomes.has(id)), 'all large values');
  for (const id of large) assert.is(cluster.outcomes.get(id)?.kind, 'done');
  for (const node of survivors)
    assert.is(String(cluster.get(node, `large:${node}`)).length, 3 * VALUE.length);
});

test('a copy of what waits or is in the log is not taken again in the same term', () => {
  const batches = new LargeBatches();
  const from = raftIdOf(nodeIndex(1));
  const arrival = { from, epoch: 1, sequence: 7, data: new Uint8Array(9) };
  batches.arrive(arrival, 3);
  batches.arrive({ ...arrival }, 3);
  assert.is(batches.count, 1);
  assert.equal(batches.take(undefined), { arrival });
  batches.appended(arrival);
  batches.arrive({ ...arrival }, 3);
  assert.is(batches.count, 0);
  batches.arrive({ ...arrival }, 4);
  assert.is(batches.count, 1, 'of another term it may be lost');
});

test.run();
