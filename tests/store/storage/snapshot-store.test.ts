/** @module Tests which snapshot file is the newest, and which files are begun, kept and removed. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import { snapshotName } from '../../../src/store/storage/snapshot-format.ts';
import { findSnapshots, SnapshotStore } from '../../../src/store/storage/snapshot-store.ts';
import type { RecoveryReport } from '../../../src/store/storage/storage-error.ts';
import { id } from '../../helpers/stubs.ts';
import { codeOf } from './fixture.ts';
import {
  ascii,
  codesAndPlaces,
  flipInFile,
  OWNER,
  putFile,
  putSnapshot,
  refusalOf,
  SNAPSHOT_HEADER_BYTES,
  snapshotOf,
  thrownBy,
} from './stored-files.ts';
import { diskBroken, diskFull, TracedDisk } from './traced-disk.ts';

const STATE = ascii('state');
const OFFER = { snapshot: snapshotOf(9, 2), dataBytes: STATE.length, dataChecksum: checksum(STATE) };

/** The directory has a meta file, and a snapshot of term 1 for each index. The store takes `newest` for its newest. */
function setUp(indexes: readonly number[] = [], newest = indexes.at(-1)) {
  const disk = new TracedDisk();
  putFile(disk.memory, 'meta', STATE);
  for (const index of indexes) putSnapshot(disk.memory, snapshotOf(index, 1));
  const reports: RecoveryReport[] = [];
  const store = new SnapshotStore(disk, OWNER, newest === undefined ? null : snapshotOf(newest, 1));
  const publish = (index: number, term: number): void => {
    const writer = store.write(snapshotOf(index, term));
    writer.finish(disk.done());
    store.publish(writer, writer.snapshot);
  };
  return { disk, reports, store, publish, find: () => findSnapshots(disk, OWNER, reports) };
}

test('a start finds the newest snapshot, and does not open older ones', () => {
  assert.equal(setUp().find(), { snapshot: null, damaged: [] });
  const { disk, reports, find } = setUp([9, 10]);
  assert.equal(find(), { snapshot: snapshotOf(10, 1), damaged: [] });
  assert.equal([reports, disk.openNames], [[], []]);
  assert.not.match(disk.take(), 'snap9');
});

test('damaged snapshots are reported and passed over, the newest first', () => {
  const { disk, reports, find } = setUp([3, 5, 7]);
  flipInFile(disk.memory, snapshotName(7), 20);
  flipInFile(disk.memory, snapshotName(5), SNAPSHOT_HEADER_BYTES + 1);
  assert.equal(find(), { snapshot: snapshotOf(3, 1), damaged: [snapshotName(7), snapshotName(5)] });
  assert.equal(codesAndPlaces(reports), [
    { code: 'snapshot-damaged', file: snapshotName(7) },
    { code: 'snapshot-damaged', file: snapshotName(5), offset: SNAPSHOT_HEADER_BYTES, index: 5 },
  ]);
  assert.equal([disk.openNames, disk.takeChanges()], [[], '']);
});

test('a snapshot under the name of another index counts as damaged', () => {
  const { disk, find } = setUp([3]);
  disk.memory.rename(snapshotName(3), snapshotName(4));
  assert.equal([find(), disk.openNames], [{ snapshot: null, damaged: [snapshotName(4)] }, []]);
});

test('a snapshot of another node or an error of the disk is not taken for damage', () => {
  const { disk, find } = setUp([3]);
  putSnapshot(disk.memory, snapshotOf(4, 1), { ...OWNER, raftId: id(2) });
  assert.equal(refusalOf(find), { code: 'wrong-node', file: snapshotName(4) });
  const error = diskBroken();
  disk.failAt('read', error);
  assert.is(thrownBy(find), error);
});

test('a node writes one snapshot of its own at a time', () => {
  const { disk, store } = setUp();
  const write = () => store.write(snapshotOf(3, 1));
  const first = write();
  assert.equal([codeOf(write), disk.names], ['snapshot-misuse', ['meta', 'snapshot-own.tmp']]);
  first.abort();
  write().finish(disk.done());
  assert.is(codeOf(write), 'none');
});

test('a transfer with the same offer continues, also after a snapshot of the node itself', () => {
  const { disk, store, publish } = setUp();
  const receiver = store.receive(OFFER);
  publish(3, 1);
  assert.is(store.receive(structuredClone(OFFER)), receiver);
  assert.equal([receiver.aborted, disk.names], [false, ['meta', 'snap3', 'snapshot-received.tmp']]);
});

test('an offer that differs in any respect aborts the transfer', () => {
  for (const change of [
    { snapshot: snapshotOf(10, 2) },
    { snapshot: snapshotOf(9, 3) },
    { dataBytes: 6 },
    { dataChecksum: 1 },
  ]) {
    const { store } = setUp();
    const first = store.receive(OFFER);
    const second = store.receive({ ...OFFER, ...change });
    assert.equal([first.aborted, second.aborted, second.offer], [true, false, { ...OFFER, ...change }]);
  }
});

test('the same offer begins again after an abort or an installation', () => {
  const { disk, store } = setUp();
  store.receive(OFFER).abort();
  const receiver = store.receive(OFFER);
  receiver.write(0, STATE);
  receiver.finish(disk.done());
  store.publish(receiver, OFFER.snapshot);
  assert.equal([store.newest, disk.names], [OFFER.snapshot, ['meta', 'snap9']]);
  assert.is(store.receive(OFFER).offset, 0);
});

test('a published snapshot becomes the newest only if its index is higher', () => {
  const { store, publish } = setUp([5]);
  const newestAfter = (index: number) => {
    publish(index, 2);
    return store.newest;
  };
  assert.equal([4, 5, 6].map(newestAfter), [snapshotOf(5, 1), snapshotOf(5, 1), snapshotOf(6, 2)]);
});

test('the store opens its newest snapshot, if it has one', () => {
  assert.is(setUp().store.open(), null);
  assert.equal(setUp([3, 5]).store.open()?.snapshot, snapshotOf(5, 1));
});

test('only older snapshots are removed, and the directory is synced only then', () => {
  const { disk, store } = setUp([1, 3, 5, 7], 5);
  store.removeOlder();
  assert.is(disk.take(), 'remove snap1; remove snap3; syncDirectory');
  store.removeOlder();
  new SnapshotStore(disk, OWNER, null).removeOlder();
  assert.equal([disk.take(), disk.names], ['', ['meta', 'snap5', 'snap7']]);
});

test('an older snapshot that the disk cannot remove stays until the next time', () => {
  const { disk, store } = setUp([3, 5]);
  disk.failAt('remove', diskFull());
  store.removeOlder();
  assert.equal(disk.names, ['meta', 'snap3', 'snap5']);
  const bug = new TypeError('bug');
  disk.failAt('remove', bug);
  assert.is(
    thrownBy(() => store.removeOlder()),
    bug,
  );
  store.removeOlder();
  assert.equal(disk.names, ['meta', 'snap5']);
});

test.run();
