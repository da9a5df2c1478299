/** @module Tests what one batch does to the segments of the log: writes, syncs, new segments and failures. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DiskError, readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { LogIndex } from '../../../src/store/storage/log-index.ts';
import { segmentName } from '../../../src/store/storage/segment-header.ts';
import { StorageError } from '../../../src/store/storage/storage-error.ts';
import {
  applyMarker,
  createSegment,
  type LogBatch,
  type LogLimits,
  restartsLog,
  WriteAheadLog,
} from '../../../src/store/storage/write-ahead-log.ts';
import { entriesOf, entry, hardState } from './fixture.ts';
import { buildSegment, FIRST_SEGMENT, OWNER, refusalOf, thrownBy } from './stored-files.ts';
import { diskBroken, diskFull, TracedDisk } from './traced-disk.ts';

const LIMITS: LogLimits = {
  segmentBytes: 1 << 20,
  preallocateBytes: 0,
  cacheBytes: 1 << 20,
  largeEntries: { entries: 0, bytes: 0 },
};
/** One record fills such a segment. */
const TINY = { segmentBytes: 129 };

/** A new log of format 3. */
function setUp(limits: Partial<LogLimits> = {}) {
  const disk = new TracedDisk();
  const active = createSegment(disk, FIRST_SEGMENT);
  const start = { index: new LogIndex(0, 0), hardState: null, headers: [active.header], active };
  const note = { update: ({ segment }: { readonly segment: number }) => disk.record(`note ${segment}`) };
  const log = new WriteAheadLog(disk, OWNER, { ...LIMITS, ...limits }, start, note);
  disk.take();
  const append = (batch: Partial<LogBatch>): string => {
    log.append({ marker: null, entries: [], hardState: null, ...batch }, disk.done());
    return disk.take();
  };
  const bytesOf = (sequence: number): Uint8Array => readWholeFile(disk.memory, segmentName(sequence));
  /** Returns the format, the first index and the previous term in a segment's header. */
  const headOf = (sequence: number): number[] =>
    [8, 24, 32].map(offset => Buffer.from(bytesOf(sequence)).readUInt32LE(offset));
  return { disk, log, append, bytesOf, headOf };
}

test('a batch is one write and one sync: marker, entries, hard state', () => {
  const { log, append, bytesOf } = setUp();
  const marker = { index: 4, term: 1 };
  const entries = [entry(5, 2, 'ten bytes!'), entry(6, 2, 'b')];
  const state = hardState(2, 3, 4);
  assert.is(append({ marker, entries, hardState: state }), 'write wal1 128+208; sync wal1; done ok');
  assert.equal(bytesOf(1), buildSegment({ records: [marker, ...entries, state] }).bytes);
  assert.equal(log.index.position(5), { sequence: 1, offset: 176, dataLength: 10 });
  assert.equal(log.index.position(6), { sequence: 1, offset: 232, dataLength: 1 });
  assert.equal([log.index.first, log.index.term(4), log.index.term(6), log.hardState], [5, 1, 2, state]);
});

test('a record says how much of its segment was durable before it', () => {
  const { append, bytesOf } = setUp();
  for (const index of [1, 2]) append({ entries: entriesOf(index, index, 1) });
  assert.equal(
    [128, 176].map(start => Buffer.from(bytesOf(1)).readUInt32LE(start + 12)),
    [0, 176],
  );
});

test('an empty batch does not touch the disk, not even if the segment is full', () => {
  const { append } = setUp(TINY);
  append({ entries: entriesOf(1, 1, 1) });
  assert.is(append({}), 'done ok');
});

test('entries, a marker, a term and a vote each need a sync, and a commit index needs none', () => {
  const { append } = setUp();
  assert.is(append({ hardState: hardState(0, 0, 0) }), 'write wal1 128+56; sync wal1; done ok');
  assert.is(append({ entries: entriesOf(1, 1, 1) }), 'write wal1 184+48; sync wal1; done ok');
  assert.is(append({ marker: { index: 1, term: 1 } }), 'write wal1 232+48; sync wal1; done ok');
  assert.is(append({ hardState: hardState(1, 0, 0) }), 'write wal1 280+56; sync wal1; done ok');
  assert.is(append({ hardState: hardState(1, 2, 0) }), 'write wal1 336+56; sync wal1; done ok');
  assert.is(append({ hardState: hardState(1, 2, 1) }), 'write wal1 392+56; done ok');
});

test('a batch without a hard state keeps the last one', () => {
  const { log, append } = setUp();
  assert.is(log.hardState, null);
  append({ hardState: hardState(1, 2, 0) });
  append({ entries: entriesOf(1, 1, 1) });
  assert.equal(log.hardState, hardState(1, 2, 0));
});

test('entries may begin anywhere from the first entry to the one after the last', () => {
  const refusalAt = (index: number): object | null => {
    const { log, append } = setUp();
    append({ entries: entriesOf(1, 5, 1) });
    log.compact(2);
    return refusalOf(() => append({ entries: entriesOf(index, index + 1, 2) }));
  };
  assert.equal([2, 3, 6, 7].map(refusalAt), [
    { code: 'log-gap', index: 2 },
    null,
    null,
    { code: 'log-gap', index: 7 },
  ]);
});

test('a batch with a hole is refused before anything is written', () => {
  const { disk, log, append } = setUp();
  const entries = [entry(1, 1, 'a'), entry(2, 1, 'b'), entry(4, 1, 'd')];
  assert.equal(
    refusalOf(() => append({ entries })),
    { code: 'log-gap', index: 4 },
  );
  assert.equal([disk.take(), log.index.last, log.failure], ['', 0, null]);
});

test('entries follow a marker that restarts the log, and otherwise the log', () => {
  const isAccepted = (index: number, term: number, next: number): boolean => {
    const { append } = setUp();
    append({ entries: entriesOf(1, 5, 1) });
    return refusalOf(() => append({ marker: { index, term }, entries: entriesOf(next, next, 2) })) === null;
  };
  assert.equal([isAccepted(9, 2, 10), isAccepted(9, 2, 11)], [true, false]);
  assert.equal([isAccepted(3, 2, 4), isAccepted(3, 2, 5)], [true, false]);
  assert.equal([isAccepted(3, 1, 6), isAccepted(3, 1, 7)], [true, false]);
});

test('the zeros ahead end with the segment', () => {
  const firstWrites = (segmentBytes: number): string =>
    setUp({ segmentBytes, preallocateBytes: 100 }).append({ entries: entriesOf(1, 1, 1) });
  assert.is(firstWrites(1000), 'write wal1 128+48; write wal1 176+100; sync wal1; done ok');
  assert.is(firstWrites(200), 'write wal1 128+48; write wal1 176+24; sync wal1; done ok');
  assert.is(firstWrites(150), 'write wal1 128+48; sync wal1; done ok');
});

test('a segment ends when it has reached its size', () => {
  const segmentsWith = (segmentBytes: number): string[] => {
    const { disk, append } = setUp({ segmentBytes });
    for (const index of [1, 2]) append({ entries: entriesOf(index, index, 1) });
    return disk.names;
  };
  assert.equal([segmentsWith(177), segmentsWith(176)], [['wal1'], ['wal1', 'wal2']]);
});

test('the old segment is durable before the new one begins, and the new one before it is noted and used', () => {
  const { log, append, bytesOf } = setUp({ segmentBytes: 288 });
  const [first, voted, committed] = [entry(1, 4, 'a'), hardState(4, 1, 0), hardState(4, 1, 1)];
  append({ entries: [first], hardState: voted });
  append({ hardState: committed });
  assert.equal(append({ entries: entriesOf(2, 2, 5) }).split('; '), [
    'syncNow wal1',
    'create wal2 log',
    'write wal2 0+128',
    'syncDirectory',
    'write wal2 128+56',
    'syncNow wal2',
    'close wal1',
    'note 2',
    'write wal2 184+48',
    'sync wal2',
    'done ok',
  ]);
  const previousChain = Buffer.from(bytesOf(1)).readUInt32LE(232 + 20);
  const records = [committed, ...entriesOf(2, 2, 5)];
  const expected = buildSegment({ sequence: 2, firstIndex: 2, previousTerm: 4, previousChain, records });
  assert.equal(bytesOf(2), expected.bytes);
  assert.equal(log.index.position(2), { sequence: 2, offset: 184, dataLength: 6 });
  assert.is(append({ entries: entriesOf(3, 3, 5) }), 'write wal2 232+48; sync wal2; done ok');
});

test('a new segment names the entry that comes next, and the term before it', () => {
  const headAfter = (batch: Partial<LogBatch>): number[] => {
    const { append, headOf } = setUp(TINY);
    append({ entries: [entry(1, 1, 'a'), entry(2, 2, 'b'), entry(3, 3, 'c')] });
    append(batch);
    return headOf(2).slice(1);
  };
  assert.equal(headAfter({ entries: entriesOf(4, 5, 7) }), [4, 3]);
  assert.equal(headAfter({ entries: entriesOf(3, 5, 7) }), [3, 2]);
  assert.equal(headAfter({ hardState: hardState(7, 0, 0) }), [4, 3]);
  assert.equal(headAfter({ marker: { index: 2, term: 2 } }), [4, 3]);
  assert.equal(headAfter({ marker: { index: 2, term: 6 } }), [3, 6]);
  assert.equal(headAfter({ marker: { index: 9, term: 6 } }), [10, 6]);
  assert.equal(headAfter({ marker: { index: 9, term: 6 }, entries: entriesOf(10, 11, 7) }), [10, 6]);
});

test('a segment ends before an entry or a restart below its first index', () => {
  const segmentsAfter = (batch: Partial<LogBatch>): number => {
    const { disk, log, append } = setUp();
    append({ entries: entriesOf(1, 4, 1) });
    log.demandFormat(4);
    append({ entries: entriesOf(5, 6, 1) });
    append(batch);
    return disk.names.length;
  };
  assert.is(segmentsAfter({ entries: entriesOf(5, 5, 2) }), 2);
  assert.is(segmentsAfter({ entries: entriesOf(4, 5, 2) }), 3);
  assert.is(segmentsAfter({ marker: { index: 4, term: 2 } }), 2);
  assert.is(segmentsAfter({ marker: { index: 3, term: 2 } }), 3);
  assert.is(segmentsAfter({ marker: { index: 3, term: 1 } }), 2);
});

test('a segment that was begun for a failed restart takes a hard state, but no earlier entry', () => {
  const { disk, log, append, headOf } = setUp();
  append({ entries: entriesOf(1, 2, 1) });
  log.demandFormat(4);
  disk.failAt('write wal2 128', diskFull());
  assert.match(append({ marker: { index: 9, term: 2 } }), /done disk-full$/);
  assert.is(append({ hardState: hardState(2, 0, 0) }), 'write wal2 128+56; sync wal2; done ok');
  append({ entries: entriesOf(3, 3, 2) });
  assert.equal(
    [headOf(2), headOf(3)],
    [
      [4, 10, 2],
      [4, 3, 1],
    ],
  );
});

test('only a later format begins a new segment, and only with the next batch', () => {
  const { disk, log, append, headOf } = setUp();
  for (const format of [3, 2]) log.demandFormat(format);
  append({ entries: entriesOf(1, 1, 1) });
  assert.equal([log.format, disk.names], [3, ['wal1']]);
  log.demandFormat(5);
  assert.equal([log.format, disk.take()], [5, '']);
  for (const index of [2, 3]) append({ entries: entriesOf(index, index, 1) });
  assert.equal(
    [disk.names, headOf(2)],
    [
      ['wal1', 'wal2'],
      [5, 2, 1],
    ],
  );
});

test('a segment that cannot be begun is closed and removed durably, and the batch can be repeated', () => {
  for (const step of ['write wal2 0+128', 'syncDirectory', 'write wal2 128+56', 'syncNow wal2']) {
    const { disk, log, append } = setUp(TINY);
    append({ hardState: hardState(1, 0, 0) });
    disk.failAt(step, diskFull());
    const calls = append({ entries: entriesOf(1, 1, 1) });
    assert.ok(calls.endsWith('close wal2; remove wal2; syncDirectory; done disk-full'), calls);
    assert.equal([log.index.last, log.failure, disk.openNames], [0, null, ['wal1']]);
    assert.match(append({ entries: entriesOf(1, 1, 1) }), /note 2; write wal2 184\+48; sync wal2; done ok$/);
  }
});

test('nothing is written to a new segment until it is noted', () => {
  const { disk, log, append } = setUp();
  log.demandFormat(4);
  disk.failAt('note', diskFull());
  assert.match(append({ entries: entriesOf(1, 1, 1) }), /note 2; done disk-full$/);
  assert.is(append({ entries: entriesOf(1, 1, 1) }), 'note 2; write wal2 128+48; sync wal2; done ok');
});

test('a batch that met a full disk leaves nothing in the log', () => {
  const { disk, log, append } = setUp();
  disk.failAt('write', diskFull());
  const calls = append({ entries: entriesOf(1, 1, 1), hardState: hardState(1, 1, 0) });
  assert.is(calls, 'write wal1 128+104; truncate wal1 128; syncNow wal1; done disk-full');
  assert.equal([log.index.last, log.hardState, log.failure], [0, null, null]);
});

test('any other error of the disk or the storage is final', () => {
  for (const error of [diskBroken(), new StorageError('meta-damaged', 'damaged')]) {
    const { disk, log, append } = setUp();
    disk.failAt('write', error);
    assert.ok(append({ entries: entriesOf(1, 1, 1) }).endsWith(`syncNow wal1; done ${error.code}`));
    assert.is(log.failure, error);
    assert.is(append({ entries: entriesOf(1, 1, 1) }), 'done storage-faulty');
  }
});

test('an unexpected error counts as a failure of the disk', () => {
  const { disk, log, append } = setUp();
  disk.failAt('write', new RangeError('no memory'));
  assert.match(append({ entries: entriesOf(1, 1, 1) }), /done disk-io$/);
  assert.instance(log.failure, DiskError);
  assert.match(log.failure?.message ?? '', 'no memory');
});

test('cached entries are read without the disk, and others from their segments', () => {
  const read = (cacheBytes: number): string => {
    const { disk, log, append } = setUp({ ...TINY, cacheBytes });
    for (const index of [1, 2, 3]) append({ entries: entriesOf(index, index, 1) });
    assert.equal(log.read(2, 3, 100), entriesOf(2, 2, 1));
    return disk.take();
  };
  assert.equal([read(1 << 20), read(0)], ['', 'open wal2 log; read wal2 128+48']);
});

test('a marker drops the cached entries only if it restarts the log', () => {
  const { disk, log, append } = setUp();
  append({ entries: entriesOf(1, 4, 1) });
  append({ marker: { index: 2, term: 1 } });
  assert.equal([log.read(1, 5, 100), disk.take()], [entriesOf(1, 4, 1), '']);
  append({ marker: { index: 2, term: 2 } });
  assert.equal(
    refusalOf(() => log.read(3, 4, 100)),
    { code: 'log-unavailable', index: 3 },
  );
});

test('compaction drops entries from the index, the cache and the disk, at most up to the last one', () => {
  const { disk, log, append } = setUp(TINY);
  for (const from of [1, 3, 5]) append({ entries: entriesOf(from, from + 1, 1) });
  log.compact(3);
  assert.equal([log.index.first, disk.names], [4, ['wal2', 'wal3']]);
  assert.equal(
    refusalOf(() => log.read(3, 4, 100)),
    { code: 'log-unavailable', index: 3 },
  );
  log.compact(99);
  assert.equal([log.index.first, log.index.last, disk.names], [7, 6, ['wal3']]);
});

test('a closed log has no open file and takes no batch', () => {
  const { disk, log, append } = setUp({ cacheBytes: 0 });
  append({ entries: entriesOf(1, 1, 1) });
  log.read(1, 2, 100);
  log.close();
  assert.is(disk.take(), 'open wal1 log; read wal1 128+48; close wal1; close wal1');
  assert.is(log.failure?.code, 'storage-closed');
  assert.is(append({}), 'done storage-faulty');
});

test('a marker restarts a log that ends before it, or that has another term at its index', () => {
  for (const [at, term, restarts] of [
    [7, 2, true],
    [6, 2, false],
    [6, 3, true],
    [4, 1, false],
    [4, 2, true],
    [3, 9, false],
  ] as const) {
    const index = new LogIndex(4, 1);
    for (const added of [5, 6]) index.add(added, 2, 1, 0, 0);
    const marker = { index: at, term };
    assert.equal([restartsLog(index, marker), applyMarker(index, marker)], [restarts, restarts]);
    const found = [index.first, index.last, index.term(index.first - 1)];
    assert.equal(found, restarts ? [at + 1, at, term] : [5, 6, 1]);
  }
});

test('the name of a new segment is durable at once, and its header not yet', () => {
  const disk = new TracedDisk();
  const { header, position, chain, synced } = createSegment(disk, FIRST_SEGMENT);
  assert.is(disk.take(), 'create wal1 log; write wal1 0+128; syncDirectory');
  assert.equal(header, buildSegment({}).header);
  assert.equal([position, chain, synced], [128, header.salt, 0]);
});

test('a segment of an unknown format is not created, and an error of the disk is passed on', () => {
  const disk = new TracedDisk();
  const refusal = refusalOf(() => createSegment(disk, { ...FIRST_SEGMENT, format: 0 }));
  assert.equal([refusal, disk.take()], [{ code: 'format-unknown', file: segmentName(1) }, '']);
  const error = diskFull();
  disk.failAt('write', error);
  assert.is(
    thrownBy(() => createSegment(disk, FIRST_SEGMENT)),
    error,
  );
});

test.run();
