/** @module Tests which list may replace a cluster file. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { clusterFileFault, rebuiltClusterFile } from '../../../src/cluster/data/rebuild-cluster-file.ts';
import { nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.ts';
import { changeNode, nodeList, storedFiles } from '../hosts/list-fixtures.ts';

const hosts = changeNode(nodeList('abc'), 0, { incarnation: 2 });
const KNOWN = { format: 10, clusterId: 'one', host: 'a', hosts, moves: [] };
const owner = (incarnation: number, node = 0, clusterId = 'one') => ({
  clusterId,
  node,
  incarnation,
  raftId: raftIdOf(nodeIndex(node), incarnation),
});

test('a node keeps the incarnation of its files, and a node without files counts as started', () => {
  const record = { node: 0, hasStarted: true, isRemoved: false };
  assert.deepEqual(rebuiltClusterFile(KNOWN, [owner(1)])?.nodes, [{ ...record, incarnation: 1 }]);
  assert.deepEqual(rebuiltClusterFile(KNOWN, [])?.nodes, [{ ...record, incarnation: 2 }]);
});

test('a list does not count for later nodes, or for those of another host or cluster', () => {
  for (const other of [owner(3), owner(0, 1), owner(2, 0, 'two')])
    assert.equal(rebuiltClusterFile(KNOWN, [other]), null);
  assert.equal(rebuiltClusterFile({ ...KNOWN, host: 'd' }, []), null);
});

test('a file is out of date if a node has a later incarnation', () => {
  const files = storedFiles(nodeList('abc'));
  assert.equal(clusterFileFault(files, [owner(0)]), null);
  assert.equal(clusterFileFault(files, [owner(1)]), 'older than the nodes');
});

test.run();
