/** @module Tests how much space a rebuild needs. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { RebuildRoom } from '../../../src/cluster/runtime/rebuild-room.ts';
import { stub } from '../../helpers/stubs.ts';

/** Returns the bytes that the rebuild of node 0 lacks. The host has the nodes with a folder, and the data has 800 bytes. */
function missing(freeBytes: number | null, sizes: readonly number[], learners: readonly number[] = []) {
  const folders = new Map(sizes.map((size, node) => [`node-${node}`, size]));
  const room = new RebuildRoom(
    stub({
      roster: {
        nodes: [0, 1, 2, 3, 4],
        directory: { path: 'data', space: () => (freeBytes === null ? null : { freeBytes, folders }) },
        has: () => true,
        hasLost: () => false,
        isLocal: (node: number) => node < sizes.length,
        get: () => ({ record: { isRemoved: false } }),
      },
      board: {
        lastReport: (node: number) => ({
          dataBytes: 800,
          raft: learners.includes(node) ? { lacksVote: true } : {},
        }),
        event: () => {},
      },
      disks: { isRefused: (node: number) => node === 0 },
    }),
  );
  assert.equal(room.mayBegin(0), room.missingBytes(0) === undefined);
  return room.missingBytes(0) ?? 0;
}

test('a rebuild needs the size of the largest intact node, and a quarter more', () => {
  assert.deepEqual([missing(1249, [5000, 900, 1000]), missing(1250, [5000, 900, 1000])], [1, 0]);
});

test('a second rebuild leaves room for the rest of the first', () => {
  assert.equal(missing(1250, [1000, 300, 1000], [1]), 700);
});

test('the only node of a host needs the size of its old files, or of the data', () => {
  assert.deepEqual([missing(0, [2000]), missing(0, [0])], [2500, 1000]);
});

test('a rebuild begins if the free space is unknown', () => {
  assert.equal(missing(null, [1000]), 0);
});

test.run();
