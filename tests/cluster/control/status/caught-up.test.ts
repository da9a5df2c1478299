/**
 * Tests the comparison of replicas under load. They count as equal if each has applied the earlier commits and none ever had a different
 * state.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CaughtUp } from '../../../../src/cluster/control/status/caught-up.ts';
import type { ClusterStatus } from '../../../../src/contract/status/status.ts';
import { FakeControl } from '../../chaos/fake-control.ts';

const test = suite('converged under load');

/** Creates the status of three nodes. Each has applied a little more than the previous one, and was hashed at another entry. */
function busy(atMs: number, first: number, hashes: readonly string[] = ['aa', 'aa', 'aa']): ClusterStatus {
  const control = new FakeControl(3);
  for (const [node, hash] of hashes.entries()) {
    control.applied[node] = first + 3 * node;
    control.hashes[node] = String(node);
    control.rafts[node] = { checkpoints: [{ index: 256, hash }] };
  }
  return { ...control.status(), atMs };
}

test('it holds once all have applied what was committed when it was asked', () => {
  const watch = new CaughtUp();
  assert.is(watch.look(busy(0, 300)), null);
  assert.is(watch.look(busy(5_000, 305)), null);
  assert.is(watch.look(busy(5_050, 306)), 256);
});

test('it does not hold at first: a quiet cluster is equal to the last entry', () => {
  const watch = new CaughtUp();
  watch.look(busy(0, 300));
  assert.is(watch.look(busy(500, 400)), null);
});

test('it never holds for a node in another state', () => {
  const watch = new CaughtUp();
  watch.look(busy(0, 300));
  assert.is(watch.look(busy(5_000, 400, ['aa', 'bb', 'aa'])), null);
});

test('it waits for the entries that a new leader has from earlier terms', () => {
  const elected = (atMs: number, first: number): ClusterStatus => {
    const status = busy(atMs, first);
    const log = { term: 2, lastIndex: 400, tailTerms: [2, 2], olderTerms: [1, 1, 311, 2] };
    return {
      ...status,
      nodes: status.nodes.map(node => ({ ...node, raft: node.raft && { ...node.raft, ...log } })),
    };
  };
  const watch = new CaughtUp();
  watch.look(busy(0, 300));
  assert.is(watch.look(elected(5_000, 309)), null);
  assert.is(watch.look(elected(5_050, 310)), 256);
});

test.run();
