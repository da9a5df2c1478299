/** @module Tests which appends wait for a sync, and what is durable after a snapshot. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import type { Entry, HardState } from '../../../src/store/storage/model.ts';
import { entriesOf, hardState, openStorage, stateBytes, store, takeSnapshot } from './fixture.ts';

/** Returns the hard state after an append and a loss of power. */
function afterCrash(entries: Entry[], state: HardState): HardState | null {
  const disk = new MemoryDisk();
  const storage = openStorage(disk);
  store(storage, entriesOf(1, 2, 1), hardState(1, 0, 1));
  store(storage, entries, state);
  disk.crash();
  return openStorage(disk).initialState().hardState;
}

test('entries, a new term and a vote are synced, but a commit index alone costs no sync', () => {
  assert.equal(afterCrash(entriesOf(3, 3, 1), hardState(1, 0, 2)), hardState(1, 0, 2));
  for (const state of [hardState(2, 0, 1), hardState(1, 2, 1)]) assert.equal(afterCrash([], state), state);
  assert.equal(afterCrash([], hardState(1, 0, 2)), hardState(1, 0, 1));
});

test('an older snapshot stays removed after a loss of power', () => {
  const disk = new MemoryDisk();
  const storage = openStorage(disk);
  store(storage, entriesOf(1, 4, 1), hardState(1, 0, 4));
  for (const index of [2, 4]) takeSnapshot(storage, index, stateBytes(100));
  disk.crash();
  assert.equal(
    disk.list().filter(name => name.endsWith('.snap')),
    ['snapshot-0000000000000004.snap'],
  );
});

test.run();
