/**
 * Tests how long a node keeps the snapshot of a backup open.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Backups } from '../../../src/cluster/node-thread/backups.js';
import { StateMachine } from '../../../src/store/kv/state-machine.js';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.js';
import { entriesOf, openStorage, snapshotAt, store } from '../../store/storage/fixture.js';

function setUp(): { readonly backups: Backups; readonly clock: { nowMs: number } } {
  const storage = openStorage(new MemoryDisk());
  store(storage, entriesOf(1, 1, 1));
  const machine = new StateMachine();
  const writer = storage.snapshotWriter(snapshotAt(storage, 1));
  const cursor = machine.beginSnapshot();
  for (let part = cursor.next(1000); part !== null; part = cursor.next(1000)) writer.write(part);
  storage.commitSnapshot(writer, () => {});
  const clock = { nowMs: 0 };
  const backups = new Backups({
    storage,
    machine,
    control: async () => ({ ok: true, index: 1 }),
    clusterId: 'test-cluster',
    voters: () => 1,
    differs: () => false,
    readIndex: () => 0,
    now: () => clock.nowMs,
  });
  return { backups, clock };
}

test('a backup whose client waits for a slow pipe stays open, and one whose client is gone is closed', async () => {
  const { backups, clock } = setUp();
  const waiting = await backups.begin(() => true);
  const abandoned = await backups.begin(() => false);
  clock.nowMs = 600_000;
  backups.closeIdle();
  assert.is(backups.read(waiting.id, 0).length, waiting.bytes);
  assert.throws(() => backups.read(abandoned.id, 0), /no backup/);
});

test('a fifth backup takes the place of an abandoned one, not of a slow one', async () => {
  const { backups, clock } = setUp();
  let isConnected = true;
  for (let count = 0; count < 4; count++) await backups.begin(() => isConnected);
  clock.nowMs = 10_000;
  assert.is(await backups.begin(() => true).catch((error: { code: string }) => error.code), 'too-many');
  isConnected = false;
  assert.is((await backups.begin(() => true)).index, 1);
});

test.run();
