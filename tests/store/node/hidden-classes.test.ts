/**
 * Tests that the objects of all nodes in a thread have the same hidden classes. Otherwise each new node of a series or
 * of the simulator discards the code that V8 has optimized for the earlier ones.
 *
 * @module
 */
import { setFlagsFromString } from 'node:v8';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveOptions } from '../../../src/store/node/driver-options.ts';
import type { Environment } from '../../../src/store/node/environment.ts';
import { loadMachine } from '../../../src/store/node/load-machine.ts';
import { assembleParts } from '../../../src/store/node/loop/node-parts.ts';
import { nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.ts';
import { SharedMemoryDisk } from '../../../src/store/storage/disk/shared-memory-disk.ts';
import { NodeStorage } from '../../../src/store/storage/node-storage.ts';

setFlagsFromString('--allow-natives-syntax');
const haveSameClass = new Function('one', 'other', 'return %HaveSameMap(one, other)');
setFlagsFromString('--no-allow-natives-syntax');

/** V8 changes how it copies an object after the eighth call of a function. */
const NODES = 20;

const environment: Environment = {
  nowMs: () => 0,
  monotonicMs: () => 0,
  random: () => 0.5,
  send: () => {},
  outcome: () => {},
  trace: null,
  event: () => {},
  wake: () => {},
  fault: () => {},
  removed: () => {},
};

function newParts() {
  const node = nodeIndex(0);
  const raftId = raftIdOf(node, 0);
  const initialMembers = { voters: [raftId], outgoing: [], learners: [], learnersNext: [], autoLeave: false };
  const disk = new SharedMemoryDisk(new Map(), () => {}, { firstReserveBytes: 1 << 20 });
  const identity = { clusterId: 'test', node, incarnation: 0, raftId, initialMembers };
  const storage = NodeStorage.open(disk, { segmentBytes: 1 << 16, ...identity });
  const options = resolveOptions({
    node,
    raftId,
    epoch: 1,
    tickMs: 10,
    electionTicks: 10,
    heartbeatTicks: 2,
  });
  return assembleParts(options, { environment, storage, machine: loadMachine(storage) }, () => {});
}

test('the parts, the options and the limits of every node have the hidden classes of the first node', () => {
  const first = newParts();
  for (let count = 1; count < NODES; count++) {
    const parts = newParts();
    assert.ok(haveSameClass(parts, first), 'parts');
    assert.ok(haveSameClass(parts.options, first.options), 'options');
    assert.ok(haveSameClass(parts.options.limits, first.options.limits), 'limits');
  }
});

test.run();
