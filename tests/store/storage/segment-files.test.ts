/** @module Tests how entries are read back from segments, and which segments compaction removes. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Entry } from '../../../src/store/storage/model.ts';
import { recoverLog } from '../../../src/store/storage/recover-log.ts';
import { SegmentFiles } from '../../../src/store/storage/segment-files.ts';
import { segmentName } from '../../../src/store/storage/segment-header.ts';
import { entriesOf, entry, hardState } from './fixture.ts';
import { flipInFile, OWNER, putSegments, refusalOf, type SegmentPlan } from './stored-files.ts';
import { TracedDisk } from './traced-disk.ts';

const STATE = hardState(1, 0, 0);
const THREE_SEGMENTS = [1, 3, 5].map(from => ({ firstIndex: from, records: entriesOf(from, from + 1, 1) }));

function setUp(...plans: readonly SegmentPlan[]) {
  const disk = new TracedDisk();
  putSegments(disk.memory, ...plans);
  const { index, headers } = recoverLog(disk.memory, OWNER, { snapshotIndex: 0, segment: 0 }, []);
  const files = new SegmentFiles(disk, headers);
  const read = (from: number, to: number, maxBytes = Number.POSITIVE_INFINITY): Entry[] =>
    files.readEntries(index, from, to, maxBytes);
  return { disk, index, files, read };
}

test('neighbouring entries take one read, which ends with the last entry that was asked for', () => {
  const entries = [entry(2, 1, 'ten bytes!'), entry(3, 2, 'eighteen bytes, ok')];
  const { disk, read } = setUp({ records: [entry(1, 1, 'a'), ...entries, STATE, ...entriesOf(4, 5, 2)] });
  assert.equal(read(2, 5), [...entries, ...entriesOf(4, 4, 2)]);
  assert.is(disk.take(), `open wal1 log; read wal1 176+${56 + 64 + 56 + 48}`);
  assert.equal(read(2, 3), entries.slice(0, 1));
  assert.is(disk.take(), 'read wal1 176+56');
  assert.equal([read(2, 2), disk.take()], [[], '']);
});

test('each segment takes its own read, and only the last one stays open', () => {
  const { disk, files, read } = setUp(
    { records: entriesOf(1, 1, 1) },
    { firstIndex: 2, records: [STATE, ...entriesOf(2, 3, 1)] },
  );
  assert.equal(read(1, 4), entriesOf(1, 3, 1));
  assert.is(disk.take(), 'open wal1 log; read wal1 128+48; close wal1; open wal2 log; read wal2 184+96');
  files.close();
  files.close();
  assert.is(disk.take(), 'close wal2');
  read(2, 3);
  assert.is(disk.take(), 'open wal2 log; read wal2 184+48');
});

test('one read takes at most 1 MiB', () => {
  const readsWith = (dataBytes: number): string => {
    const { disk, read } = setUp({ records: [entry(1, 1, 'a'), entry(2, 1, 'x'.repeat(dataBytes))] });
    assert.equal(
      read(1, 3).map(({ data }) => data.length),
      [1, dataBytes],
    );
    return disk.take();
  };
  const mebibyte = 1 << 20;
  assert.is(readsWith(mebibyte - 96), `open wal1 log; read wal1 128+${mebibyte}`);
  assert.is(readsWith(mebibyte - 88), `open wal1 log; read wal1 128+48; read wal1 176+${mebibyte - 40}`);
});

test('the data of the entries fits into the limit, except for the first entry', () => {
  const { read } = setUp(...THREE_SEGMENTS);
  assert.equal(
    [0, 11, 12, 17, 18, 36].map(maxBytes => read(1, 7, maxBytes).length),
    [1, 1, 2, 2, 3, 6],
  );
});

test('an entry that the log does not have is unavailable', () => {
  const { read } = setUp({ records: entriesOf(1, 2, 1) });
  assert.equal(
    refusalOf(() => read(1, 4)),
    { code: 'log-unavailable', index: 3 },
  );
});

test('a damaged entry is refused with its file, offset and index', () => {
  const { disk, read } = setUp(...THREE_SEGMENTS);
  flipInFile(disk.memory, segmentName(2), 176 + 41);
  assert.equal(
    refusalOf(() => read(1, 7)),
    { code: 'log-damaged', file: segmentName(2), offset: 176, index: 4 },
  );
  assert.equal(
    refusalOf(() => read(4, 5)),
    { code: 'log-damaged', file: segmentName(2), offset: 176, index: 4 },
  );
});

test('an intact record of another entry is refused', () => {
  const { index, read } = setUp({ records: entriesOf(1, 3, 1) });
  index.add(3, 1, 1, 128, 6);
  assert.equal(
    refusalOf(() => read(2, 4)),
    { code: 'log-damaged', file: segmentName(1), offset: 128, index: 3 },
  );
});

test('a segment is removed durably once all its entries are compacted, the oldest first and the newest never', () => {
  const removalsUpTo = (...lasts: readonly number[]): readonly string[] => {
    const { disk, index, files } = setUp(...THREE_SEGMENTS);
    return lasts.map(last => {
      files.removeUpTo(index, last);
      return disk.take();
    });
  };
  assert.equal(removalsUpTo(1, 2, 3, 6), [
    '',
    'remove wal1; syncDirectory',
    '',
    'remove wal2; syncDirectory',
  ]);
  assert.equal(removalsUpTo(6, 9), ['remove wal1; remove wal2; syncDirectory', '']);
});

test('a segment is closed before it is removed', () => {
  const { disk, index, files, read } = setUp(...THREE_SEGMENTS);
  read(1, 2);
  disk.take();
  files.removeUpTo(index, 2);
  assert.is(disk.take(), 'close wal1; remove wal1; syncDirectory');
});

test('no entry beyond the limit is read, and its damage is found when its turn comes', () => {
  const { disk, read } = setUp(...THREE_SEGMENTS);
  flipInFile(disk.memory, segmentName(2), 176 + 41);
  assert.equal(read(1, 7, 12), entriesOf(1, 2, 1));
  assert.is(disk.take(), 'open wal1 log; read wal1 128+96');
  assert.equal(read(3, 7, 6), entriesOf(3, 3, 1));
  assert.equal(
    refusalOf(() => read(4, 7, 6)),
    { code: 'log-damaged', file: segmentName(2), offset: 176, index: 4 },
  );
});

test.run();
