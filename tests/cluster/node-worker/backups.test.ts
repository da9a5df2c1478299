/**
 * Tests when a node offers a backup, and how long it keeps its snapshot open.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Backups } from '../../../src/cluster/node-worker/backups.ts';
import { StateMachine } from '../../../src/store/kv/state-machine.ts';
import { type ControlResult, controlFailed } from '../../../src/store/node/control.ts';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import { entriesOf, openStorage, snapshotAt, store } from '../../store/storage/fixture.ts';

const AGREED: ControlResult = { ok: true, index: 1 };

function setUp(
  audit = async (): Promise<ControlResult> => AGREED,
  differs = () => false,
): { readonly backups: Backups; readonly clock: { nowMs: number } } {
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
    control: async ({ kind }) => (kind === 'audit' ? audit() : AGREED),
    clusterId: 'test-cluster',
    voters: () => 1,
    differs,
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

test('a backup names the doubt that its audit has left', async () => {
  const results = [AGREED, controlFailed('refused', ''), controlFailed('timeout', '')];
  const offers = results.map(result => setUp(async () => result).backups.begin(() => true));
  assert.equal(
    (await Promise.all(offers)).map(({ doubt }) => doubt),
    [undefined, 'tie', 'not-compared'],
  );
});

test('an audit before the snapshot does not count, and a node that is outvoted offers no backup', async () => {
  const results = [{ ok: true, index: 0 } as const, controlFailed('refused', '')];
  const { backups } = setUp(
    async () => results.shift() ?? AGREED,
    () => results.length === 0,
  );
  assert.is(await backups.begin(() => true).catch((error: { code: string }) => error.code), 'differs');
});

test.run();
