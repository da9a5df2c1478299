/** @module Tests how a node gets its state from the newest snapshot. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NEWEST_LEVEL } from '../../../../src/store/kv/level.js';
import { loadMachine } from '../../../../src/store/node/load-machine.js';
import { stub } from '../../../helpers/stubs.js';
import { Replica, takeChunks } from '../../kv/replica.js';

const MIB = 2 ** 20;

/** Returns a storage whose snapshot has these bytes. It records the offsets that are read, and the close. */
function storageWith(data: Uint8Array) {
  const calls: unknown[] = [];
  const reader = {
    dataBytes: data.length,
    read: (offset: number, length: number) => {
      calls.push(offset);
      return data.subarray(offset, offset + length);
    },
    close: () => calls.push('close'),
  };
  return { calls, openSnapshot: () => reader };
}

function replicaWith(valueBytes: number) {
  const replica = new Replica();
  replica.run('SET', 'key', 'x'.repeat(valueBytes));
  return { hash: replica.machine.hash(), data: Buffer.concat(takeChunks(replica.machine, MIB)) };
}

test('without a snapshot, the state is empty and has the level of the cluster', () => {
  const storage = { openSnapshot: () => null };
  const machine = loadMachine(stub(storage), 3);
  assert.equal([machine.lastApplied, machine.level, loadMachine(stub(storage)).level], [0, 3, NEWEST_LEVEL]);
});

test('a snapshot is read a mebibyte at a time, not beyond its end, and closed', () => {
  const { hash, data } = replicaWith(2 * MIB - (replicaWith(1000).data.length - 1000));
  const storage = storageWith(data);
  assert.equal(
    [data.length, loadMachine(stub(storage)).hash(), storage.calls],
    [2 * MIB, hash, [0, MIB, 'close']],
  );
});

test('a snapshot that ends too early is refused, and closed', () => {
  const storage = storageWith(replicaWith(1).data.subarray(0, -1));
  assert.throws(() => loadMachine(stub(storage)), /too early/);
  assert.equal(storage.calls, [0, 'close']);
});

test.run();
