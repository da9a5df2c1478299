/** @module Tests what recovery makes of given segments: the log, the repairs and the refusals. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sealRecord } from '../../../src/store/storage/record.ts';
import { type DurableMarks, recoverLog } from '../../../src/store/storage/recover-log.ts';
import { segmentName } from '../../../src/store/storage/segment-header.ts';
import type { RecoveryReport } from '../../../src/store/storage/storage-error.ts';
import { entriesOf, entry, hardState } from './fixture.ts';
import {
  buildSegment,
  codesAndPlaces,
  flipInFile,
  flipped,
  joined,
  OWNER,
  putFile,
  putSegments,
  refusalOf,
  type SegmentPlan,
} from './stored-files.ts';
import { TracedDisk } from './traced-disk.ts';

const FIRST = { records: entriesOf(1, 2, 1) };
const SECOND = { firstIndex: 3, previousTerm: 1, records: entriesOf(3, 4, 1) };

function setUp(...plans: readonly SegmentPlan[]) {
  const disk = new TracedDisk();
  const segments = putSegments(disk.memory, ...plans);
  const reports: RecoveryReport[] = [];
  const recover = (marks: Partial<DurableMarks> = {}) =>
    recoverLog(disk, OWNER, { snapshotIndex: 0, segment: 0, ...marks }, reports);
  const cut = (sequence: number, size: number): void =>
    disk.memory.open(segmentName(sequence), 'log').truncate(size);
  return { disk, segments, reports, recover, cut };
}

/** Returns the first index, the last index, and the term before the first entry. */
function extentOf(...plans: readonly SegmentPlan[]): unknown[] {
  const { index } = setUp(...plans).recover();
  return [index.first, index.last, index.term(index.first - 1)];
}

test('recovery finds all entries, the last hard state and the last marker, in segments of any size', () => {
  const { disk, segments, reports, recover } = setUp(
    { records: [entry(1, 1, 'a'), hardState(1, 1, 0)] },
    { firstIndex: 2, records: [{ index: 1, term: 1 }, entry(2, 2, 'ten bytes!'), hardState(3, 2, 1)] },
    {
      firstIndex: 3,
      records: [
        { index: 2, term: 2 },
        { ...entry(3, 3, ''), type: 'conf-change-v2' },
      ],
    },
  );
  putFile(disk.memory, 'meta', new Uint8Array(1));
  const { index, headers, active, ...rest } = recover({ segment: 3 });
  assert.equal(rest, {
    hardState: hardState(3, 2, 1),
    marker: { index: 2, term: 2 },
    isHardStateInLast: false,
  });
  assert.equal([index.first, index.last, [0, 1, 2, 3].map(at => index.term(at))], [1, 3, [0, 1, 2, 3]]);
  assert.equal(
    [1, 2, 3].map(at => index.position(at)),
    [
      { sequence: 1, offset: 128, dataLength: 1 },
      { sequence: 2, offset: 176, dataLength: 10 },
      { sequence: 3, offset: 176, dataLength: 0 },
    ],
  );
  assert.equal(
    headers,
    segments.map(({ header }) => header),
  );
  assert.equal(
    [active.header, active.position, active.chain],
    [segments[2]?.header, 224, segments[2]?.chain],
  );
  assert.equal(
    [reports, disk.takeChanges(), disk.openNames],
    [[], 'write wal3 0+224; syncNow wal3', ['wal3']],
  );
});

test('a log without records has no hard state and no marker, and begins where its header says', () => {
  const recovered = setUp({}).recover();
  assert.equal([recovered.hardState, recovered.marker], [null, null]);
  assert.equal(extentOf({ sequence: 7, firstIndex: 5, previousTerm: 2 }), [5, 4, 2]);
});

test('a directory without segments has lost its log', () => {
  assert.equal(
    refusalOf(() => setUp().recover({ segment: 1 })),
    { code: 'log-gap' },
  );
});

test('a later entry replaces the entries from its index on', () => {
  assert.equal(extentOf({ records: [...entriesOf(1, 5, 1), entry(3, 2, 'x')] }), [1, 3, 0]);
});

test('a marker restarts the log, and its term stays known when the entries after it are replaced', () => {
  const records = [entry(1, 1, 'a'), { index: 8, term: 2 }];
  assert.equal(extentOf({ records }), [9, 8, 2]);
  assert.equal(extentOf({ records: [...records, ...entriesOf(9, 10, 2)] }), [9, 10, 2]);
  assert.equal(extentOf({ records: [...records, ...entriesOf(9, 10, 2), entry(9, 3, 'x')] }), [9, 9, 2]);
});

test('a compacted log restarts at an earlier entry, and only a header tells the term before that', () => {
  const oldest = { sequence: 4, firstIndex: 5, previousTerm: 2, records: entriesOf(5, 6, 2) };
  assert.equal(extentOf(oldest, { firstIndex: 4, previousTerm: 1, records: entriesOf(4, 4, 3) }), [4, 4, 1]);
  const next = { firstIndex: 3, previousTerm: 1, records: entriesOf(4, 4, 3) };
  assert.equal(extentOf(oldest, next), [4, 4, undefined]);
});

test('the first entry of a compacted log may be later than its header says', () => {
  assert.equal(extentOf({ firstIndex: 5, previousTerm: 2, records: entriesOf(6, 7, 2) }), [6, 7, undefined]);
});

test('an entry that does not follow the one before it is a gap', () => {
  const { disk, recover } = setUp({ records: [entry(1, 1, 'a'), entry(3, 1, 'c')] });
  assert.equal(refusalOf(recover), { code: 'log-gap', file: segmentName(1), offset: 176, index: 3 });
  assert.equal(disk.openNames, []);
});

test('a record of an unknown type is refused with its place', () => {
  const { disk, recover } = setUp();
  const { header, bytes, chain } = buildSegment(FIRST);
  const longer = joined(bytes, new Uint8Array(48));
  const head = { type: 6, payloadLength: 16, chain, synced: 0, salt: header.salt };
  sealRecord(longer, new DataView(longer.buffer), bytes.length, head);
  putFile(disk.memory, segmentName(1), longer);
  assert.equal(refusalOf(recover), { code: 'format-unknown', file: segmentName(1), offset: 224 });
});

test('a torn end of the newest segment is cut durably and reported', () => {
  const { disk, reports, recover, cut } = setUp(FIRST, SECOND);
  cut(2, 176 + 30);
  const { index, active } = recover();
  assert.equal([index.last, active.position], [3, 176]);
  assert.is(disk.takeChanges(), 'write wal2 0+176; truncate wal2 176; syncNow wal2');
  assert.equal(codesAndPlaces(reports), [{ code: 'torn-tail', file: segmentName(2), offset: 176, index: 4 }]);
  assert.match(reports[0]?.message ?? '', /^30 bytes /);
});

test('a torn end of an older segment is damage', () => {
  const { disk, recover, cut } = setUp(FIRST, SECOND);
  cut(1, 176 + 30);
  assert.equal(refusalOf(recover), { code: 'log-damaged', file: segmentName(1), offset: 176, index: 2 });
  assert.equal([disk.takeChanges(), disk.openNames], ['', []]);
});

test('a damaged record in the newest segment is refused, and stays', () => {
  const { disk, recover } = setUp(FIRST, SECOND);
  flipInFile(disk.memory, segmentName(2), 176 + 41);
  assert.equal(refusalOf(recover), { code: 'log-damaged', file: segmentName(2), offset: 176, index: 4 });
  assert.equal([disk.takeChanges(), disk.openNames], ['', []]);
});

test('the chain reveals an older segment that lacks whole records', () => {
  const { recover, cut } = setUp(FIRST, SECOND);
  cut(1, 176);
  assert.equal(refusalOf(recover), { code: 'log-damaged', file: segmentName(1), index: 2 });
});

test('the log must reach the segment that was noted as durable', () => {
  const refusals = [1, 2, 3, 5].map(segment => refusalOf(() => setUp(FIRST, SECOND).recover({ segment })));
  assert.equal(refusals, [
    null,
    null,
    { code: 'log-gap', file: segmentName(3) },
    { code: 'log-gap', file: segmentName(5) },
  ]);
});

test('a newest segment with a short or zero header is removed durably, if it was not noted', () => {
  for (const bytes of [new Uint8Array(0), new Uint8Array(500), buildSegment({}).bytes.subarray(0, 127)]) {
    const { disk, reports, recover } = setUp(FIRST);
    putFile(disk.memory, segmentName(2), bytes);
    const { headers, index } = recover({ segment: 1 });
    assert.equal([headers.length, index.last, disk.openNames], [1, 2, ['wal1']]);
    assert.is(disk.takeChanges(), 'remove wal2; syncDirectory; write wal1 0+224; syncNow wal1');
    assert.equal(codesAndPlaces(reports), [{ code: 'segment-discarded', file: segmentName(2), offset: 0 }]);
  }
});

test('a segment without a header is damage if it was noted, is the only one, or is not the newest', () => {
  for (const { plans, empty, segment } of [
    { plans: [FIRST, SECOND], empty: 2, segment: 2 },
    { plans: [FIRST], empty: 1, segment: 0 },
    { plans: [FIRST, SECOND, {}], empty: 2, segment: 1 },
  ]) {
    const { disk, recover, cut } = setUp(...plans);
    cut(empty, 0);
    const refusal = refusalOf(() => recover({ segment }));
    assert.equal(refusal, { code: 'log-damaged', file: segmentName(empty), offset: 0 });
    assert.equal([disk.takeChanges(), disk.openNames], ['', []]);
  }
});

test('a whole header with a wrong checksum or of another segment is damage, also in the newest segment', () => {
  for (const bytes of [
    flipped(buildSegment({ sequence: 2 }).bytes, 30),
    buildSegment({ sequence: 3 }).bytes,
  ]) {
    const { disk, recover } = setUp(FIRST);
    putFile(disk.memory, segmentName(2), bytes);
    assert.equal(refusalOf(recover), { code: 'log-damaged', file: segmentName(2), offset: 0 });
  }
});

test('each segment must belong to this node', () => {
  const { recover } = setUp(FIRST, { ...SECOND, raftId: 2 });
  assert.equal(refusalOf(recover), { code: 'wrong-node', file: segmentName(2) });
});

test('segments before the last hole are removed if the snapshot reaches the segment after it', () => {
  const after = { sequence: 5, firstIndex: 9, previousTerm: 2, records: entriesOf(9, 9, 2) };
  const { disk, reports, recover } = setUp(FIRST, { ...SECOND, sequence: 3 }, after, { firstIndex: 10 });
  const { index, headers } = recover({ snapshotIndex: 8 });
  assert.equal([index.first, index.last, headers.map(({ sequence }) => sequence)], [9, 9, [5, 6]]);
  assert.is(disk.takeChanges(), 'remove wal1; remove wal3; syncDirectory; write wal6 0+128; syncNow wal6');
  const removed = [1, 3].map(sequence => ({ code: 'leftover-removed', file: segmentName(sequence) }));
  assert.equal(codesAndPlaces(reports), removed);
});

test('a missing segment with an entry after the snapshot is a gap', () => {
  const { disk, recover } = setUp(FIRST, { sequence: 5, firstIndex: 9 });
  const refusal = refusalOf(() => recover({ snapshotIndex: 7 }));
  assert.equal([refusal, disk.takeChanges()], [{ code: 'log-gap', file: segmentName(4), index: 8 }, '']);
});

test.run();
