/**
 * Tests the data limit that a node sends with its batches, when the nodes have different room.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeAddress } from '../../../src/cluster/control/node-protocol.js';
import { ClusterLimit } from '../../../src/cluster/node-worker/cluster-limit.js';
import { MeasuredLimit } from '../../../src/cluster/node-worker/measured-limit.js';

const MIB = 2 ** 20;

/** A node with a limit of 100 MiB, whose measurements the test sets. */
function smallNode() {
  const state = { countedMib: 0, usedMib: 0, isCurrent: true };
  const limit = new MeasuredLimit(100 * MIB, {
    countedBytes: () => state.countedMib * MIB,
    usesAtLeast: bytes => state.usedMib * MIB >= bytes,
    isProcessFull: () => false,
    isCurrent: () => state.isCurrent,
  });
  const large = new ClusterLimit(
    { isReached: false, room: { limitBytes: 1000 * MIB } },
    () => state.countedMib * MIB,
  );
  /** Returns the limit in a batch of a node with 1000 MiB, after the report of the small node. */
  return (change: Partial<typeof state>, isUp = true) => {
    Object.assign(state, change);
    const full = limit.isReached() && ({ isFull: true } as const);
    large.setOthers([{ node: 1, host: '', port: 0, isUp, ...full, room: limit.room() }]);
    const { bytes, ...flags } = large.forBatch();
    return { mib: bytes / MIB, ...flags };
  };
}

test('a large node sends the limit of the smallest node', () => {
  assert.equal(smallNode()({ countedMib: 10, usedMib: 40 }), { mib: 100, isFull: false });
});

test('while a node is full, the limit stays at the size at which it became full', () => {
  const limitAfter = smallNode();
  assert.equal(limitAfter({ countedMib: 40, usedMib: 100 }), { mib: 40, isFull: true });
  assert.equal(limitAfter({ countedMib: 50, usedMib: 120 }), { mib: 40, isFull: true });
  assert.equal(limitAfter({ countedMib: 38, usedMib: 96 }), { mib: 40, isFull: true });
  assert.equal(limitAfter({ countedMib: 36, usedMib: 94 }), { mib: 100, isFull: false });
});

test('the reserve ends when the data in it take far more memory than the store counts', () => {
  const limitAfter = smallNode();
  limitAfter({ countedMib: 10, usedMib: 100 });
  assert.equal(
    limitAfter({ usedMib: 200 }),
    { mib: 10, isFull: true },
    'other memory leaves the workers running',
  );
  assert.equal(limitAfter({ countedMib: 16, usedMib: 150 }), { mib: 10, isFull: true, isReserveSpent: true });
});

test('data that share their memory count as a restart would load them', () => {
  assert.equal(smallNode()({ countedMib: 101, usedMib: 30 }), { mib: 100, isFull: true });
});

test('a node that catches up does not lower the limit to its old size', () => {
  assert.equal(smallNode()({ countedMib: 5, usedMib: 100, isCurrent: false }), { mib: 100, isFull: true });
});

test('a node that is down keeps its limit, but not its measurements', () => {
  const limitAfter = smallNode();
  assert.equal(limitAfter({ countedMib: 40, usedMib: 100 }, false), { mib: 100, isFull: false });
  assert.equal(limitAfter({ countedMib: 100 }, false), { mib: 100, isFull: true });
});

test('a full node of an older version reports no size, and a cluster may have no limit', () => {
  const old: NodeAddress = { node: 1, host: '', port: 0, isUp: true, isFull: true };
  const limit = new ClusterLimit({ isReached: false, room: undefined }, () => MIB);
  assert.equal(limit.forBatch(), { bytes: 0, isFull: false });
  limit.setOthers([old]);
  assert.equal(limit.forBatch(), { bytes: 0, isFull: true });
});

test.run();
