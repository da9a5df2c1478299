/** @module Tests the storage of a node as a whole: its defaults, its bounds, and the order of the steps of a snapshot. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import { NodeStorage, type StorageOptions } from '../../../src/store/storage/node-storage.ts';
import { NEWEST_FORMAT } from '../../../src/store/storage/segment-header.ts';
import { codeOf, entriesOf, entry, hardState, MEMBERS, openStorage, store, takeSnapshot } from './fixture.ts';
import { ascii, OWNER, refusalOf, snapshotOf, thrownBy } from './stored-files.ts';
import { diskBroken, diskFull, TracedDisk } from './traced-disk.ts';

const STATE = ascii('state');

/** The log has the entries 1 to 9 of term 1, each with 6 bytes of data, and ends at offset 560. */
function setUp(options: Partial<StorageOptions> = {}) {
  const disk = new TracedDisk();
  const storage = openStorage(disk, options);
  store(storage, entriesOf(1, 9, 1));
  disk.take();
  /** Returns the steps after the last write to the file. */
  const commit = (index: number): string => {
    storage.commitSnapshot(storage.snapshotWriter(snapshotOf(index, 1)), disk.done());
    return disk.takeChanges().replace(/^.*write snapshot-own\.tmp \S+ /, '');
  };
  const receive = (index: number, term: number) => {
    const offer = {
      snapshot: snapshotOf(index, term),
      dataBytes: STATE.length,
      dataChecksum: checksum(STATE),
    };
    const receiver = storage.receiveSnapshot(offer);
    receiver.write(0, STATE);
    receiver.finish(disk.done());
    disk.take();
    return receiver;
  };
  return { disk, storage, commit, receive };
}

test('by default, a log has the newest format and 256 KiB of zeros ahead', () => {
  const disk = new TracedDisk();
  const storage = NodeStorage.open(disk, { ...OWNER, initialMembers: MEMBERS });
  assert.equal(storage.initialState(), { hardState: null, confState: MEMBERS });
  disk.take();
  store(storage, entriesOf(1, 1, 1));
  assert.is(disk.take(), `write wal1 128+48; write wal1 176+${256 << 10}; sync wal1`);
  assert.is(storage.format, NEWEST_FORMAT);
});

test('the options set the format and the size of the segments', () => {
  const { disk, storage } = setUp({ format: 2, segmentBytes: 560 });
  store(storage, entriesOf(10, 10, 1));
  assert.equal([storage.format, disk.names], [2, ['meta', 'wal1', 'wal2']]);
  storage.demandFormat(4);
  assert.is(storage.format, 4);
});

test('by default, 512 KiB of entries stay in memory, and the last 32 even if they are larger', () => {
  const { disk, storage } = setUp();
  const isCached = (index: number): boolean => {
    disk.take();
    storage.entries(index, index + 1, 0);
    return disk.take() === '';
  };
  store(storage, entriesOf(10, 100, 1));
  assert.is(isCached(1), true);
  store(storage, [entry(101, 1, 'x'.repeat(512 << 10))]);
  assert.equal([69, 70, 101].map(isCached), [false, true, true]);
});

test('a given size of the cache has no exception for the last entries', () => {
  const { disk, storage } = setUp({ cacheBytes: 10 });
  storage.entries(9, 10, 0);
  assert.is(disk.take(), 'open wal1 log; read wal1 512+48');
});

test('exactly the entries from the first to the last can be read', () => {
  const { storage } = setUp();
  takeSnapshot(storage, 3, STATE);
  storage.compact(3, 0);
  assert.equal(
    [storage.firstIndex(), storage.lastIndex(), storage.term(3), storage.term(2)],
    [4, 9, 1, undefined],
  );
  assert.equal(storage.entries(4, 10, 100), entriesOf(4, 9, 1));
  assert.equal(
    refusalOf(() => storage.entries(3, 10, 100)),
    { code: 'log-compacted', index: 3 },
  );
  assert.equal(
    refusalOf(() => storage.entries(4, 11, 100)),
    { code: 'log-unavailable', index: 10 },
  );
});

test('compaction keeps what the snapshot lacks, and a tail within both limits', () => {
  const firstAfter = (index: number, keepEntries: number, keepBytes?: number): number => {
    const { storage } = setUp();
    takeSnapshot(storage, 7, STATE);
    storage.compact(index, keepEntries, keepBytes);
    return storage.firstIndex();
  };
  assert.equal(
    [5, 7, 9].map(index => firstAfter(index, 0)),
    [6, 8, 8],
  );
  assert.equal(
    [1, 6, 7, 100].map(keepEntries => firstAfter(7, keepEntries)),
    [7, 2, 1, 1],
  );
  assert.equal(
    [2, 3].map(keepEntries => firstAfter(9, keepEntries)),
    [8, 7],
  );
  assert.equal(
    [0, 11, 12, 41, 42].map(keepBytes => firstAfter(7, 100, keepBytes)),
    [8, 7, 6, 2, 1],
  );
  assert.is(firstAfter(7, 1, 12), 7);
});

test('without a snapshot, compaction removes nothing', () => {
  const disk = new TracedDisk();
  const storage = openStorage(disk, { segmentBytes: 129 });
  store(storage, [], hardState(1, 0, 0));
  store(storage, entriesOf(1, 3, 1));
  storage.compact(3, 0);
  assert.equal([storage.firstIndex(), disk.names], [1, ['meta', 'wal1', 'wal2']]);
});

test('a snapshot is durable before it is named, and in the log before older ones are removed', () => {
  const { storage, commit } = setUp();
  assert.equal([storage.snapshot(), storage.openSnapshot()], [null, null]);
  commit(3);
  assert.equal(commit(4).split('; '), [
    'sync snapshot-own.tmp',
    'rename snapshot-own.tmp snap4',
    'syncDirectory',
    'write wal1 608+48',
    'sync wal1',
    'remove snap3',
    'syncDirectory',
    'done ok',
  ]);
  assert.equal([storage.snapshot(), storage.openSnapshot()?.snapshot], [snapshotOf(4, 1), snapshotOf(4, 1)]);
  assert.equal([storage.firstIndex(), storage.lastIndex()], [1, 9]);
});

test('a snapshot that is not newer than the newest is dropped without an error', () => {
  const { storage, commit } = setUp();
  commit(4);
  for (const index of [3, 4])
    assert.is(commit(index), 'sync snapshot-own.tmp; remove snapshot-own.tmp; done ok');
  assert.equal(storage.snapshot(), snapshotOf(4, 1));
});

test('a snapshot that cannot be finished or named is removed, and the next one works', () => {
  for (const step of ['write', 'rename']) {
    const { disk, storage, commit } = setUp();
    const writer = storage.snapshotWriter(snapshotOf(4, 1));
    disk.take();
    disk.failAt(step, diskFull());
    storage.commitSnapshot(writer, disk.done());
    assert.match(disk.takeChanges(), new RegExp(`${step} [^;]+; remove snapshot-own.tmp; done disk-full$`));
    assert.equal([storage.snapshot(), storage.failure, disk.names], [null, null, ['meta', 'wal1']]);
    assert.match(commit(4), /done ok$/);
  }
});

test('older snapshots stay while the log does not know the new one', () => {
  const { disk, commit } = setUp();
  commit(3);
  disk.failAt('write wal1', diskFull());
  assert.match(commit(4), /syncNow wal1; done disk-full$/);
  assert.equal(disk.names, ['meta', 'snap3', 'snap4', 'wal1']);
});

test('a received snapshot restarts the log, in one batch with the entries and the hard state after it', () => {
  const { disk, storage, receive } = setUp();
  storage.installSnapshot(receive(20, 2), entriesOf(21, 21, 3), hardState(3, 2, 20), disk.done());
  const steps = 'rename snapshot-received.tmp snap20; syncDirectory; write wal1 560+152; sync wal1; done ok';
  assert.is(disk.takeChanges(), steps);
  for (const each of [storage, openStorage(disk)])
    assert.equal(
      [each.firstIndex(), each.lastIndex(), each.term(20), each.snapshot()],
      [21, 21, 2, snapshotOf(20, 2)],
    );
  assert.equal(openStorage(disk).initialState(), { hardState: hardState(3, 2, 20), confState: MEMBERS });
});

test('an installation that met a full disk can be repeated', () => {
  for (const step of ['rename', 'write wal1']) {
    const { disk, storage, receive } = setUp();
    const receiver = receive(20, 2);
    disk.failAt(step, diskFull());
    storage.installSnapshot(receiver, [], null, disk.done());
    assert.equal([disk.take().match(/done.*/)?.[0], storage.lastIndex()], ['done disk-full', 9]);
    storage.installSnapshot(receiver, [], null, disk.done());
    assert.equal([disk.take().match(/done.*/)?.[0], storage.lastIndex()], ['done ok', 20]);
  }
});

test('the installation of an incomplete snapshot throws, and changes nothing', () => {
  const { disk, storage } = setUp();
  const receiver = storage.receiveSnapshot({ snapshot: snapshotOf(20, 2), dataBytes: 5, dataChecksum: 0 });
  disk.take();
  assert.is(
    codeOf(() => storage.installSnapshot(receiver, [], null, disk.done())),
    'snapshot-misuse',
  );
  assert.equal([disk.take(), storage.snapshot()], ['', null]);
});

test('the storage shows the failure of its log', () => {
  const { disk, storage } = setUp();
  const error = diskBroken();
  disk.failAt('write', error);
  assert.is(
    thrownBy(() => storage.append([], hardState(1, 0, 0), disk.done())),
    null,
  );
  assert.is(storage.failure, error);
});

test('a closed storage has no open file, and has flushed nothing', () => {
  const { disk, storage } = setUp();
  storage.close();
  assert.equal([disk.take(), disk.openNames], ['close wal1', []]);
});

test.run();
