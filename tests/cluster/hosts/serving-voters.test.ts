/** @module Tests that a node whose data was lost does not count as a voter until it has its vote again. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { hostRows } from '../../../src/cluster/control/status/host-states.ts';
import { awaitVote } from '../../../src/cluster/library/await-loaded.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';

const HOSTS = ['a', 'b', 'c'];

/** Node 0 leads. @param reporters the nodes whose reports show the new incarnation of node 1 as a learner */
const statusWith = (...reporters: readonly number[]): ClusterStatus =>
  ({
    leader: 0,
    quorum: 2,
    links: [],
    hosts: HOSTS.map((name, node) => ({ name, nodes: [node], isReached: true })),
    nodes: HOSTS.map((host, node) => ({
      node,
      host,
      state: 'up',
      health: { state: 'ok' },
      raft: {
        role: node === 0 ? 'leader' : 'follower',
        leader: 0,
        voters: [0, 1, 2],
        learners: reporters.includes(node) ? [1] : [],
      },
    })),
  }) as unknown as ClusterStatus;

async function waitsForVote(status: ClusterStatus): Promise<boolean> {
  let hasWaited = false;
  const waitFor = async (): Promise<ClusterStatus> => {
    hasWaited = true;
    return status;
  };
  await awaitVote({ status: async () => status, waitFor }, 'b');
  return hasWaited;
}

test('three healthy nodes vote', async () => {
  assert.deepEqual(
    hostRows(statusWith()).map(row => row.servingVoters),
    [1, 1, 1],
  );
  assert.equal(await waitsForVote(statusWith()), false);
});

for (const [who, reporter] of [
  ['the leader', 0],
  ['the node itself', 1],
] as const) {
  test(`a node has no vote if only ${who} reports it as a learner`, async () => {
    assert.deepEqual(
      hostRows(statusWith(reporter)).map(row => row.servingVoters),
      [1, 0, 1],
    );
    assert.equal(await waitsForVote(statusWith(reporter)), true);
  });
}

test.run();
