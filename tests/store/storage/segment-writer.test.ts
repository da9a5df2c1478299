/** @module Tests what the writer of a segment does to its file, and how writes share a sync. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { SegmentHeader } from '../../../src/store/storage/segment-header.ts';
import { GroupCommit, SegmentWriter } from '../../../src/store/storage/segment-writer.ts';
import { stub } from '../../helpers/stubs.ts';
import { codeOf } from './fixture.ts';
import { putFile, thrownBy } from './stored-files.ts';
import { diskBroken, diskFull, TracedDisk } from './traced-disk.ts';

const KIB = 1024;

/** The records end at offset 100, with the chain 7. */
function setUp(fileBytes = 100) {
  const disk = new TracedDisk();
  putFile(disk.memory, 'log', new Uint8Array(fileBytes));
  const writer = new SegmentWriter(disk.open('log', 'log'), stub<SegmentHeader>({}), 100, 7);
  disk.take();
  const write = (length: number, aheadBytes = 0): string => {
    writer.write(new Uint8Array(length), 8, aheadBytes);
    return disk.take();
  };
  const finish = (): string => {
    writer.finish();
    return disk.take();
  };
  const state = (): number[] => [writer.position, writer.chain, writer.synced];
  return { disk, writer, write, finish, state, commit: new GroupCommit(() => writer) };
}

test('a write moves the position and the chain, and is not durable yet', () => {
  const { write, state } = setUp();
  assert.equal(state(), [100, 7, 100]);
  assert.is(write(50), 'write log 100+50');
  assert.equal(state(), [150, 8, 100]);
});

test('zeros are written ahead only when the records have passed the old ones', () => {
  const { write } = setUp();
  assert.is(write(50, 1000), 'write log 100+50; write log 150+1000');
  assert.is(write(999, 1000), 'write log 150+999');
  assert.is(write(1, 1000), 'write log 1149+1');
  assert.is(write(1, 1000), 'write log 1150+1; write log 1151+1000');
});

test('the zeros of an earlier start are used', () => {
  const { write } = setUp(200);
  assert.is(write(100, 1000), 'write log 100+100');
  assert.is(write(1, 1000), 'write log 200+1; write log 201+1000');
});

test('many zeros are written in pieces of 256 KiB', () => {
  const pieces = `write log 108+${256 * KIB}; write log ${108 + 256 * KIB}+5`;
  assert.is(setUp().write(8, 256 * KIB + 5), `write log 100+8; ${pieces}`);
});

test('a write of 128 KiB or more gets no zeros ahead', () => {
  assert.is(setUp().write(128 * KIB, 10), `write log 100+${128 * KIB}`);
  assert.is(
    setUp().write(128 * KIB - 1, 10),
    `write log 100+${128 * KIB - 1}; write log ${128 * KIB + 99}+10`,
  );
});

test('after a large write, the zeros ahead begin at 16 KiB and double up to their limit', () => {
  const { write } = setUp();
  write(128 * KIB);
  const zerosAfterWrite = (): number => Number(write(100 * KIB, 50 * KIB).split('+')[2]) / KIB;
  assert.equal([zerosAfterWrite(), zerosAfterWrite(), zerosAfterWrite()], [16, 32, 50]);
});

test('a large write leaves the zeros behind it in use', () => {
  const { write } = setUp(200 * KIB);
  write(128 * KIB);
  assert.is(write(8, 1000), `write log ${100 + 128 * KIB}+8`);
});

test('a finished segment is durable and ends with its last record', () => {
  const { write, finish, state } = setUp();
  write(50, 1000);
  assert.is(finish(), 'truncate log 150; syncNow log');
  assert.equal(state(), [150, 8, 150]);
  assert.is(finish(), '');
});

test('a segment without zeros is not truncated, and a durable one is not synced again', () => {
  const { write, finish } = setUp();
  assert.is(finish(), '');
  write(50);
  assert.is(finish(), 'syncNow log');
});

test('even a full disk is final if the last sync of a segment reports it', () => {
  const { disk, writer, write, finish } = setUp();
  write(50);
  disk.failAt('syncNow', diskFull());
  assert.is(codeOf(finish), 'disk-io');
  assert.is(writer.synced, 100);
});

test('a failed write is removed durably, together with the zeros ahead', () => {
  const { disk, write, state } = setUp(500);
  const error = diskFull();
  disk.failAt('write', error);
  assert.is(
    thrownBy(() => write(50)),
    error,
  );
  assert.is(disk.take(), 'write log 100+50; truncate log 100; syncNow log');
  assert.equal(state(), [100, 7, 100]);
  assert.is(write(50, 10), 'write log 100+50; write log 150+10');
});

test('a failed write that cannot be removed is final', () => {
  for (const step of ['truncate', 'syncNow']) {
    const { disk, write } = setUp();
    disk.failAt('write', diskFull());
    disk.failAt(step, diskFull());
    assert.is(
      codeOf(() => write(50)),
      'disk-io',
      step,
    );
  }
});

test('records stay if there is no space for the zeros after them', () => {
  const { disk, write, state } = setUp();
  disk.failAt('write log 150', diskFull());
  assert.is(write(50, 1000), 'write log 100+50; write log 150+1000; truncate log 150; syncNow log');
  assert.equal(state(), [150, 8, 100]);
});

test('a sync covers what was written before it began, and later writes share the next sync', () => {
  const { disk, writer, write, commit } = setUp();
  disk.holdsSyncs = true;
  write(10);
  commit.add(disk.done('a'));
  assert.is(disk.take(), 'sync log');
  write(20);
  commit.add(disk.done('b'));
  commit.add(disk.done('c'));
  assert.equal([disk.take(), writer.synced], ['', 100]);
  disk.endSync();
  assert.equal([disk.take(), writer.synced], ['a ok; sync log', 110]);
  disk.endSync();
  assert.equal([disk.take(), writer.synced], ['b ok; c ok', 130]);
  commit.add(disk.done('d'));
  assert.is(disk.take(), 'sync log');
});

test('a slow sync does not lower the durable offset of a segment that was finished meanwhile', () => {
  const { disk, writer, write, finish, commit } = setUp();
  disk.holdsSyncs = true;
  commit.add(disk.done());
  write(20);
  finish();
  disk.endSync();
  assert.is(writer.synced, 120);
});

test('a call that needs no sync ends at once, unless an earlier call waits', () => {
  const { disk, commit } = setUp();
  disk.holdsSyncs = true;
  commit.follow(disk.done('a'));
  assert.is(disk.take(), 'a ok');
  commit.add(disk.done('b'));
  commit.follow(disk.done('c'));
  assert.is(disk.take(), 'sync log');
  disk.endSync();
  disk.endSync();
  assert.match(disk.take(), /^b ok; .*c ok$/);
});

test('a call from an acknowledgement does not overtake the calls that wait for the next sync', () => {
  const { disk, commit } = setUp();
  disk.holdsSyncs = true;
  commit.add(() => commit.follow(disk.done('c')));
  commit.add(disk.done('b'));
  disk.endSync();
  assert.is(disk.take(), 'sync log; sync log');
  disk.endSync();
  assert.is(disk.take(), 'b ok; c ok');
});

test('only one sync runs, also if an acknowledgement writes again', () => {
  const { disk, commit } = setUp();
  disk.holdsSyncs = true;
  commit.add(() => {
    commit.add(disk.done('b'));
    commit.add(disk.done('c'));
  });
  disk.take();
  disk.endSync();
  assert.is(disk.take(), 'sync log');
  disk.endSync();
  assert.is(disk.take(), 'b ok; sync log');
});

test('a failed sync fails each waiting call once, and is not tried again', () => {
  const { disk, writer, write, commit } = setUp();
  const error = diskBroken();
  disk.holdsSyncs = true;
  write(10);
  for (const name of ['a', 'b', 'c']) commit.add(disk.done(name));
  assert.is(commit.failure, null);
  disk.endSync(error);
  assert.is(disk.take(), 'sync log; a disk-io; b disk-io; c disk-io');
  assert.is(commit.failure, error);
  assert.is(writer.synced, 100);
  commit.follow(disk.done('d'));
  assert.is(disk.take(), 'd disk-io');
});

test('the first failure stays, whatever a running sync reports', () => {
  for (const result of [null, diskFull()]) {
    const { disk, commit } = setUp();
    const first = diskBroken();
    disk.holdsSyncs = true;
    commit.add(disk.done());
    commit.fail(first);
    commit.fail(diskFull());
    disk.endSync(result);
    assert.is(disk.take(), 'sync log; done disk-io');
    assert.is(commit.failure, first);
  }
});

test.run();
