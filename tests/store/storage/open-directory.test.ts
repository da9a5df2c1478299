/** @module Tests how a start joins the meta file, the log and the snapshots of a directory. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { MetaFile } from '../../../src/store/storage/meta-file.ts';
import type { Snapshot, StorageIdentity } from '../../../src/store/storage/model.ts';
import { openDirectory } from '../../../src/store/storage/open-directory.ts';
import { segmentName } from '../../../src/store/storage/segment-header.ts';
import { snapshotName } from '../../../src/store/storage/snapshot-format.ts';
import { UndeliveredFile } from '../../../src/store/storage/undelivered-file.ts';
import type { LogLimits } from '../../../src/store/storage/write-ahead-log.ts';
import { id, membership } from '../../helpers/stubs.ts';
import { entriesOf, hardState, MEMBERS } from './fixture.ts';
import {
  ascii,
  buildSegment,
  codesAndPlaces,
  flipInFile,
  OWNER,
  putFile,
  putSegments,
  putSnapshot,
  refusalOf,
  type SegmentPlan,
  snapshotOf,
  thrownBy,
} from './stored-files.ts';
import { diskFull, TracedDisk } from './traced-disk.ts';

const FOUNDERS = membership([1]);
const LIMITS: LogLimits = {
  segmentBytes: 1000,
  preallocateBytes: 0,
  cacheBytes: 0,
  largeEntries: { entries: 0, bytes: 0 },
};
/** Entries 5 and 6 of term 2. The entries before them are compacted. */
const COMPACTED = { firstIndex: 5, previousTerm: 2, records: [...entriesOf(5, 6, 2), hardState(2, 0, 0)] };

const open = (disk: TracedDisk, change: Partial<StorageIdentity> = {}) =>
  openDirectory(disk, { ...OWNER, initialMembers: FOUNDERS, format: 3, ...change }, LIMITS);

/** A directory after four starts. Its meta file has noted the first segment. */
function directoryWith(plans: readonly SegmentPlan[], ...snapshots: readonly Snapshot[]): TracedDisk {
  const disk = new TracedDisk();
  MetaFile.create(disk.memory, { ...OWNER, starts: 4, initialMembers: FOUNDERS, segment: 1 });
  putSegments(disk.memory, ...plans);
  for (const snapshot of snapshots) putSnapshot(disk.memory, snapshot);
  return disk;
}

const metaOf = (disk: TracedDisk) => MetaFile.read(disk.memory)?.meta;

test('a cluster id that no file can hold is refused before anything is written', () => {
  const disk = new TracedDisk();
  assert.equal(
    refusalOf(() => open(disk, { clusterId: 'a b' })),
    { code: 'wrong-cluster' },
  );
  assert.is(disk.take(), '');
});

test('a new directory gets a durable first segment, and then its meta file', () => {
  const disk = new TracedDisk();
  const { recovery, log, snapshots, undelivered } = open(disk, { node: 2, incarnation: 3 });
  assert.match(
    disk.take(),
    /^create wal1 log; write wal1 0\+128; syncDirectory; syncNow wal1; create meta\.tmp/,
  );
  assert.equal(readWholeFile(disk.memory, segmentName(1)), buildSegment({}).bytes);
  const meta = { ...OWNER, node: 2, incarnation: 3, starts: 1, initialMembers: FOUNDERS, segment: 1 };
  assert.equal(metaOf(disk), meta);
  assert.equal(recovery, {
    created: true,
    starts: 1,
    epoch: 1,
    skipped: [],
    hardState: null,
    confState: FOUNDERS,
    snapshot: null,
    firstIndex: 1,
    lastIndex: 0,
    lastTerm: 0,
    reports: [],
  });
  assert.equal(
    [log.hardState, log.index.term(0), snapshots.newest, undelivered.found],
    [null, 0, null, null],
  );
});

test('the log of a new directory can read its first segment back', () => {
  const disk = new TracedDisk();
  const { log } = open(disk);
  log.append({ marker: null, entries: entriesOf(1, 2, 1), hardState: null }, disk.done());
  assert.equal(log.read(1, 3, 100), entriesOf(1, 2, 1));
});

test('what a crash left of a first start is removed, and other files stay', () => {
  const disk = new TracedDisk();
  putSegments(disk.memory, {});
  for (const name of ['meta.tmp', 'notes', 'a.tmp.txt']) putFile(disk.memory, name, new Uint8Array(200));
  assert.is(open(disk).recovery.created, true);
  assert.match(disk.takeChanges(), /^remove meta\.tmp; remove wal1; create wal1/);
  assert.equal([disk.names, disk.openNames], [['a.tmp.txt', 'meta', 'notes', 'wal1'], ['wal1']]);
});

test('a segment with more than a header is refused without a meta file, and stays', () => {
  const disk = new TracedDisk();
  putFile(disk.memory, segmentName(3), new Uint8Array(129));
  assert.equal(
    refusalOf(() => open(disk)),
    { code: 'meta-missing', file: segmentName(3) },
  );
  assert.equal([disk.takeChanges(), disk.openNames], ['', []]);
});

test('a directory of another cluster, node, incarnation or member is refused', () => {
  for (const [change, code] of [
    [{ clusterId: 'other' }, 'wrong-cluster'],
    [{ node: 1 }, 'wrong-node'],
    [{ incarnation: 1 }, 'wrong-node'],
    [{ raftId: id(2) }, 'wrong-node'],
  ] as const) {
    const disk = directoryWith([{}]);
    assert.equal([refusalOf(() => open(disk, change)), disk.takeChanges()], [{ code, file: 'meta' }, '']);
  }
});

test('a later start finds the log and the first members, and stores its number', () => {
  const disk = directoryWith([{ records: [...entriesOf(1, 3, 2), hardState(2, 3, 1)] }]);
  const { recovery, snapshots } = open(disk);
  assert.equal(recovery, {
    created: false,
    starts: 5,
    epoch: 5,
    skipped: [],
    hardState: hardState(2, 3, 1),
    confState: FOUNDERS,
    snapshot: null,
    firstIndex: 1,
    lastIndex: 3,
    lastTerm: 2,
    reports: [],
  });
  assert.equal([snapshots.newest, metaOf(disk)?.starts, disk.openNames], [null, 5, ['wal1']]);
  assert.is(
    disk.takeChanges(),
    'syncDirectory; write wal1 0+328; syncNow wal1; write meta 0+4096; syncNow meta',
  );
});

test('a snapshot gives the members and the least commit index, and the entries before it stay', () => {
  const { recovery, snapshots } = open(directoryWith([COMPACTED], snapshotOf(5, 2)));
  assert.equal(recovery, {
    created: false,
    starts: 5,
    epoch: 5,
    skipped: [],
    hardState: hardState(2, 0, 5),
    confState: MEMBERS,
    snapshot: snapshotOf(5, 2),
    firstIndex: 5,
    lastIndex: 6,
    lastTerm: 2,
    reports: [],
  });
  assert.equal(snapshots.newest, snapshotOf(5, 2));
});

test('a start notes the newest segment, which the next start then demands', () => {
  const disk = directoryWith([{}, {}, {}]);
  open(disk);
  assert.is(metaOf(disk)?.segment, 3);
  disk.remove(segmentName(3));
  assert.equal(
    refusalOf(() => open(disk)),
    { code: 'log-gap', file: segmentName(3) },
  );
});

test('a start that cannot be counted fails, and leaves no file open', () => {
  const disk = directoryWith([{}]);
  const error = diskFull();
  disk.failAt('write meta', error);
  assert.is(
    thrownBy(() => open(disk)),
    error,
  );
  assert.equal(disk.openNames, []);
});

test('a damaged slot and unfinished files are repaired and reported', () => {
  const disk = directoryWith([{}]);
  flipInFile(disk.memory, 'meta', 20);
  for (const name of ['a.tmp', 'b.tmp', 'c.tmp.txt']) putFile(disk.memory, name, ascii('x'));
  const { recovery } = open(disk);
  assert.equal(codesAndPlaces(recovery.reports), [
    { code: 'meta-repaired', file: 'meta' },
    { code: 'temporary-removed', file: 'a.tmp' },
    { code: 'temporary-removed', file: 'b.tmp' },
  ]);
  assert.equal([recovery.starts, disk.names], [6, ['c.tmp.txt', 'meta', 'wal1']]);
});

test('the undelivered pops of the last start are found, but none in a new directory', () => {
  const [old, fresh] = [directoryWith([{}]), new TracedDisk()];
  const pops = { epoch: 4, waits: [7] };
  for (const disk of [old, fresh]) new UndeliveredFile(disk, OWNER, 4, []).write(pops);
  assert.equal(open(old).undelivered.found, pops);
  const { undelivered, recovery } = open(fresh);
  assert.is(undelivered.found, null);
  assert.equal(codesAndPlaces(recovery.reports), [{ code: 'undelivered-rejected', file: 'undelivered' }]);
});

test('a snapshot lets a start remove compacted segments before a hole', () => {
  const disk = directoryWith([{}, { ...COMPACTED, sequence: 3 }], snapshotOf(4, 2));
  assert.equal(codesAndPlaces(open(disk).recovery.reports), [
    { code: 'leftover-removed', file: segmentName(1) },
  ]);
});

test('a log that begins after the snapshot is refused with the first missing entry', () => {
  const [without, older] = [directoryWith([COMPACTED]), directoryWith([COMPACTED], snapshotOf(3, 2))];
  assert.equal(
    refusalOf(() => open(without)),
    { code: 'log-gap', index: 1 },
  );
  assert.equal(
    refusalOf(() => open(older)),
    { code: 'log-gap', index: 4 },
  );
  assert.throws(() => open(without), /begins at 5 but there is no snapshot/);
  assert.throws(() => open(older), /begins at 5 but the newest snapshot ends at 3/);
  assert.equal([older.openNames, metaOf(older)?.starts], [[], 4]);
});

test('the refusal says if the snapshot that the log needs is missing or damaged', () => {
  const plans = [{ ...COMPACTED, records: [{ index: 4, term: 2 }] }];
  assert.equal(
    refusalOf(() => open(directoryWith(plans))),
    { code: 'snapshot-missing', index: 1 },
  );
  const disk = directoryWith(plans, snapshotOf(2, 1), snapshotOf(4, 2));
  flipInFile(disk.memory, snapshotName(4), 20);
  assert.equal(
    refusalOf(() => open(disk)),
    { code: 'snapshot-damaged', file: snapshotName(4), index: 3 },
  );
  assert.equal(disk.names, ['meta', 'snap2', 'snap4', 'wal1']);
});

test('a damaged snapshot that the log does not need is removed', () => {
  const disk = directoryWith([COMPACTED], snapshotOf(4, 2), snapshotOf(6, 2));
  flipInFile(disk.memory, snapshotName(6), 20);
  const { recovery } = open(disk);
  assert.equal(codesAndPlaces(recovery.reports), [{ code: 'snapshot-damaged', file: snapshotName(6) }]);
  assert.equal([recovery.snapshot, disk.names], [snapshotOf(4, 2), ['meta', 'snap4', 'wal1']]);
});

test('a log that does not know the term before its first entry begins after the snapshot', () => {
  const extentWith = (snapshot: Snapshot): unknown[] => {
    const { index } = open(directoryWith([{ ...COMPACTED, firstIndex: 3 }], snapshot)).log;
    return [index.first, index.last, index.term(index.first - 1)];
  };
  assert.equal(extentWith(snapshotOf(4, 1)), [5, 6, 1]);
  assert.equal(extentWith(snapshotOf(5, 2)), [6, 6, 2]);
  assert.equal(extentWith(snapshotOf(6, 2)), [7, 6, 2]);
  assert.equal(extentWith(snapshotOf(7, 2)), [8, 7, 2]);
});

test('the log or the snapshot must reach the commit index', () => {
  const refusalWith = (commit: number, ...snapshots: readonly Snapshot[]): object | null =>
    refusalOf(() =>
      open(directoryWith([{ records: [...entriesOf(1, 3, 1), hardState(1, 0, commit)] }], ...snapshots)),
    );
  assert.equal([refusalWith(3), refusalWith(4)], [null, { code: 'log-gap', index: 4 }]);
  const ahead = snapshotOf(8, 1);
  assert.equal([refusalWith(8, ahead), refusalWith(9, ahead)], [null, { code: 'log-gap', index: 9 }]);
});

test('the log restarts for good after a snapshot that is ahead of it or contradicts it', () => {
  for (const snapshot of [snapshotOf(9, 2), snapshotOf(5, 1)]) {
    const disk = directoryWith([COMPACTED], snapshot);
    const { index, term } = snapshot;
    const { recovery, log } = open(disk);
    assert.equal([recovery.firstIndex, recovery.lastIndex, log.index.term(index)], [index + 1, index, term]);
    assert.equal(codesAndPlaces(recovery.reports), [{ code: 'snapshot-ahead', index }]);
    assert.match(disk.takeChanges(), 'write wal1 280+104; syncNow wal1; write meta');
    const again = open(disk).recovery;
    assert.equal([again.reports, again.lastIndex], [[], index]);
  }
});

test('a segment that the restart begins stays noted', () => {
  const disk = directoryWith([{ records: entriesOf(1, 20, 1) }], snapshotOf(30, 1));
  open(disk);
  assert.equal([metaOf(disk)?.segment, metaOf(disk)?.starts], [2, 5]);
});

test('a start fails if the restart cannot be stored', () => {
  const disk = directoryWith([COMPACTED], snapshotOf(9, 2));
  const error = diskFull();
  disk.failAt('write wal1', error);
  assert.is(
    thrownBy(() => open(disk)),
    error,
  );
});

test('a log without entries and without a hard state has none after a start', () => {
  const { recovery } = open(directoryWith([{}]));
  assert.equal([recovery.hardState, recovery.reports], [null, []]);
});

test('the term rises to that of the last entry, without a vote', () => {
  const entries = [...entriesOf(1, 2, 1), ...entriesOf(3, 4, 3)];
  for (const [stored, commit] of [
    [[], 0],
    [[hardState(2, 3, 1)], 1],
  ] as const) {
    const { recovery } = open(directoryWith([{ records: [...stored, ...entries] }]));
    assert.equal(recovery.hardState, hardState(3, 0, commit));
    assert.equal(codesAndPlaces(recovery.reports), [{ code: 'term-raised', index: 4 }]);
  }
});

test('the term and the commit index rise to those of the snapshot, and never fall', () => {
  const stateWith = (snapshot: Snapshot, term: number, commit: number) => {
    const records = [...entriesOf(1, 4, 1), hardState(term, 3, commit)];
    return open(directoryWith([{ records }], snapshot)).recovery.hardState;
  };
  assert.equal(stateWith(snapshotOf(9, 4), 2, 1), hardState(4, 0, 9));
  assert.equal(stateWith(snapshotOf(9, 4), 4, 1), hardState(4, 3, 9));
  assert.equal(stateWith(snapshotOf(2, 1), 5, 3), hardState(5, 3, 3));
});

test.run();
