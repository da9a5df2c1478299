/** @module Tests when a list of hosts fits the members of the Raft group. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HostList } from '../../../../src/store/kv/host-list.js';
import { hostListProblem } from '../../../../src/store/node/host-list-check.js';
import { nodeIndex, raftIdOf } from '../../../../src/store/node/peer-id.js';

const WITHOUT_NODES: HostList = {
  version: 1,
  founders: 2,
  hosts: [{ id: 1, name: 'a', nodes: [0, 1], incarnation: 0 }],
};
const LIST: HostList = {
  ...WITHOUT_NODES,
  nodes: [
    { node: 0, host: 'a', incarnation: 2, isRemoved: false },
    { node: 1, host: 'a', incarnation: 0, isRemoved: true },
  ],
};
const member = (node: number, incarnation = 0) => raftIdOf(nodeIndex(node), incarnation);

test('a list must be consistent in itself, and one without nodes fits all members', () => {
  assert.is(hostListProblem(WITHOUT_NODES, [member(7)]), null);
  for (const list of [WITHOUT_NODES, LIST])
    assert.is(hostListProblem({ ...list, hosts: [] }, []), 'it has no host');
});

test('each member is a listed node, under the listed incarnation or an earlier one', () => {
  const problemWith = (node: number, incarnation = 0) =>
    hostListProblem(LIST, [member(0, 2), member(node, incarnation)]);
  assert.is(problemWith(0, 1), null);
  assert.match(problemWith(0, 3) ?? '', /^node 0 .* later incarnation/);
  assert.match(problemWith(1) ?? '', /^node 1 .* removed/);
  assert.match(problemWith(2) ?? '', /^node 2 .* removed/);
});

test.run();
