/** @module Tests the life of one snapshot file: its bytes, its syncs, its failures and its end. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import { readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { SnapshotFileWriter } from '../../../src/store/storage/snapshot-file-writer.ts';
import { BLOCK_BYTES } from '../../../src/store/storage/snapshot-format.ts';
import { stateBytes } from './fixture.ts';
import {
  ascii,
  buildSnapshot,
  SNAPSHOT_HEADER_BYTES as HEADER,
  OWNER,
  putFile,
  refusalOf,
  snapshotOf,
  thrownBy,
} from './stored-files.ts';
import { diskBroken, diskFull, TracedDisk } from './traced-disk.ts';

const SNAPSHOT = snapshotOf(5, 2);
const STATE = stateBytes(2 * BLOCK_BYTES + 5);
const MISUSE = { code: 'snapshot-misuse', file: 'tmp' };

const writerOn = (disk: TracedDisk): SnapshotFileWriter =>
  new SnapshotFileWriter(disk, OWNER, SNAPSHOT, 'tmp');

function setUp() {
  const disk = new TracedDisk();
  const writer = writerOn(disk);
  disk.take();
  /** Writes whole blocks, and returns the number of syncs that began. */
  const writeBlocks = (count: number): number => {
    for (let i = 0; i < count; i++) writer.write(STATE.subarray(0, BLOCK_BYTES));
    return disk.take().split('sync tmp').length - 1;
  };
  const finish = (): string => {
    writer.finish(disk.done());
    return disk.take();
  };
  const flags = () => ({ finished: writer.finished, aborted: writer.aborted });
  return { disk, writer, writeBlocks, finish, flags };
}

test('a writer begins its file with the header, and replaces a leftover', () => {
  const disk = new TracedDisk();
  putFile(disk.memory, 'other', ascii('stays'));
  assert.is(writerOn(disk).snapshot, SNAPSHOT);
  assert.is(disk.take(), `create tmp bulk; write tmp 0+${HEADER}`);
  writerOn(disk);
  assert.is(disk.take(), `remove tmp; create tmp bulk; write tmp 0+${HEADER}`);
});

test('a file whose header cannot be written is closed and removed', () => {
  const disk = new TracedDisk();
  const error = diskFull();
  disk.failAt('write', error);
  assert.is(
    thrownBy(() => writerOn(disk)),
    error,
  );
  assert.equal([disk.names, disk.openNames], [[], []]);
});

test('the file has the documented bytes, however the state is divided', () => {
  for (const size of [0, 1, 4092, 4093, 4097, BLOCK_BYTES - 1, BLOCK_BYTES, BLOCK_BYTES + 1, STATE.length]) {
    for (const piece of [3000, BLOCK_BYTES + 1, STATE.length]) {
      const { disk, writer, finish } = setUp();
      const state = STATE.subarray(0, size);
      for (let at = 0; at < size; at += piece) {
        writer.write(state.subarray(at, at + piece));
        const written = state.subarray(0, at + piece);
        assert.equal([writer.dataBytes, writer.dataChecksum], [written.length, checksum(written)]);
      }
      assert.match(finish(), /done ok$/);
      const difference = Buffer.compare(readWholeFile(disk.memory, 'tmp'), buildSnapshot(SNAPSHOT, state));
      assert.is(difference, 0, `${size} bytes in pieces of ${piece}`);
    }
  }
});

test('a block is written as soon as it is full, and the rest with the footer', () => {
  const { disk, writer, finish } = setUp();
  writer.write(STATE.subarray(0, BLOCK_BYTES - 1));
  assert.is(disk.take(), '');
  writer.write(ascii('a'));
  assert.is(disk.take(), `write tmp ${HEADER}+65540`);
  writer.write(ascii('b'));
  assert.is(finish(), `write tmp ${HEADER + 65_540}+5; write tmp ${HEADER + 65_545}+24; sync tmp; done ok`);
});

test('the file is synced after each MiB', () => {
  const { writeBlocks } = setUp();
  assert.equal([15, 1, 15, 1].map(writeBlocks), [0, 1, 0, 1]);
});

test('a writer is behind when 4 MiB wait for a running sync, and begins no second sync', () => {
  const { disk, writer, writeBlocks } = setUp();
  disk.holdsSyncs = true;
  assert.equal([writeBlocks(16), writer.isBehind], [1, false]);
  assert.equal([writeBlocks(63), writer.isBehind], [0, false]);
  assert.equal([writeBlocks(1), writer.isBehind], [0, true]);
  disk.endSync();
  assert.is(writer.isBehind, false);
  assert.equal([writeBlocks(1), writer.isBehind], [1, false]);
});

test('the caller that waits is called once when the sync ends, also if it fails', () => {
  for (const result of [null, diskBroken()]) {
    const { disk, writer, writeBlocks, finish } = setUp();
    disk.holdsSyncs = true;
    writeBlocks(16);
    writer.whenCaughtUp(() => disk.record('caught up'));
    assert.is(disk.take(), '');
    disk.endSync(result);
    assert.is(disk.take(), 'caught up');
    finish();
    disk.endSync();
    assert.not.match(disk.take(), 'caught up');
  }
});

test('a failed sync fails later writes and the end, whatever the last sync reports', () => {
  for (const lastResult of [null, diskFull()]) {
    const { disk, writer, writeBlocks, finish } = setUp();
    const error = diskBroken();
    disk.holdsSyncs = true;
    writeBlocks(16);
    disk.endSync(error);
    assert.is(
      thrownBy(() => writer.write(ascii('a'))),
      error,
    );
    finish();
    disk.endSync(lastResult);
    assert.equal([disk.take(), writer.finished], ['done disk-io', false]);
  }
});

test('a file is finished only when its last sync has succeeded', () => {
  for (const [result, outcome, finished] of [
    [null, 'done ok', true],
    [diskFull(), 'done disk-full', false],
  ] as const) {
    const { disk, finish, flags } = setUp();
    disk.holdsSyncs = true;
    assert.equal(flags(), { finished: false, aborted: false });
    assert.is(finish(), `write tmp ${HEADER}+24; sync tmp`);
    assert.equal(flags(), { finished: false, aborted: false });
    disk.endSync(result);
    assert.equal([disk.take(), flags()], [outcome, { finished, aborted: false }]);
  }
});

test('a disk error at the end of the file goes to the callback', () => {
  const { disk, writer, finish } = setUp();
  disk.failAt('write', diskFull());
  assert.equal([finish(), writer.finished], [`write tmp ${HEADER}+24; done disk-full`, false]);
});

test('any other error at the end of the file stays what it is', () => {
  const { disk, writer, finish } = setUp();
  disk.failAt('write', new RangeError('a planted error'));
  assert.throws(finish, (error: unknown) => error instanceof RangeError);
  assert.not(writer.finished);
});

test('a file takes nothing after its end, and gets no name before it is durable', () => {
  const { disk, writer, finish } = setUp();
  disk.holdsSyncs = true;
  assert.equal(
    refusalOf(() => writer.publish('final')),
    MISUSE,
  );
  finish();
  for (const call of [() => writer.write(ascii('a')), finish, () => writer.publish('final')])
    assert.equal(refusalOf(call), MISUSE);
  assert.is(disk.take(), '');
});

test('a published file has its name durably, and nothing changes it any more', () => {
  const { disk, writer, finish, flags } = setUp();
  finish();
  writer.publish('final');
  assert.is(disk.take(), 'rename tmp final; syncDirectory; close tmp');
  writer.publish('final');
  writer.abort();
  assert.equal([disk.take(), flags()], ['', { finished: true, aborted: false }]);
});

test('a file that could not be renamed can be published later', () => {
  const { disk, writer, finish } = setUp();
  const error = diskFull();
  finish();
  disk.failAt('rename', error);
  assert.is(
    thrownBy(() => writer.publish('final')),
    error,
  );
  writer.publish('final');
  assert.equal(disk.names, ['final']);
});

test('an aborted file is closed and removed once', () => {
  const { disk, writer, flags } = setUp();
  writer.abort();
  writer.abort();
  assert.equal([disk.take(), flags()], ['close tmp; remove tmp', { finished: false, aborted: true }]);
  assert.equal(
    refusalOf(() => writer.write(ascii('a'))),
    MISUSE,
  );
});

test('a file that is aborted during its last sync stays aborted', () => {
  const { disk, writer, finish, flags } = setUp();
  disk.holdsSyncs = true;
  finish();
  writer.abort();
  disk.endSync();
  assert.is(disk.take(), 'close tmp; remove tmp; done snapshot-misuse');
  assert.equal(flags(), { finished: false, aborted: true });
});

test('an abort ignores an error of the disk, but no other', () => {
  const thrownAfter = (error: Error): unknown => {
    const { disk, writer } = setUp();
    disk.failAt('remove', error);
    return thrownBy(() => writer.abort());
  };
  const bug = new TypeError('bug');
  assert.is(thrownAfter(diskBroken()), null);
  assert.is(thrownAfter(bug), bug);
});

test.run();
