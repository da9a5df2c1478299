/** @module Tests which `undelivered` files a start accepts. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RaftId } from '../../../src/store/raft/types/ids.ts';
import { MemoryDisk } from '../../../src/store/storage/disk/memory-disk.ts';
import type { RecoveryReport } from '../../../src/store/storage/storage-error.ts';
import { UndeliveredFile } from '../../../src/store/storage/undelivered-file.ts';
import { codesAndPlaces, thrownBy } from './stored-files.ts';
import { diskFull, TracedDisk } from './traced-disk.ts';

const OWNER = { clusterId: 'test', raftId: 2 as RaftId };
const LIST = { epoch: 5, waits: [7, 9] };

function diskWithList(): MemoryDisk {
  const disk = new MemoryDisk();
  new UndeliveredFile(disk, OWNER, LIST.epoch, []).write(LIST);
  disk.crash();
  return disk;
}

/** Starts a node, and cuts its power. */
function start(disk: MemoryDisk, epoch: number, owner = OWNER) {
  const reports: RecoveryReport[] = [];
  const { found } = new UndeliveredFile(disk, owner, epoch, reports);
  disk.crash();
  return { found, files: disk.list(), said: reports.map(({ message }) => message).join() };
}

test('each later start finds the list, until it is removed', () => {
  const disk = diskWithList();
  for (const epoch of [6, 7])
    assert.equal(start(disk, epoch), { found: LIST, files: ['undelivered'], said: '' });
  new UndeliveredFile(disk, OWNER, 8, []).remove();
  assert.equal(start(disk, 9), { found: null, files: [], said: '' });
});

test('a list of another node, another cluster or a start that is not over is set aside for good', () => {
  for (const { found, files, said } of [
    start(diskWithList(), 6, { ...OWNER, raftId: 3 as RaftId }),
    start(diskWithList(), 6, { ...OWNER, clusterId: 'other' }),
    start(diskWithList(), 5),
    start(diskWithList(), 4),
  ]) {
    assert.equal({ found, files }, { found: null, files: ['undelivered.rejected'] });
    assert.match(said, 'not from an earlier start of this node');
  }
});

test('a list with any changed byte returns nothing, and is reported', () => {
  const size = diskWithList().open('undelivered', 'log').size();
  for (let at = 0; at < size; at++) {
    const disk = diskWithList();
    const file = disk.open('undelivered', 'log');
    const byte = new Uint8Array(1);
    file.read(byte, at);
    file.write(
      byte.map(value => value ^ 1),
      at,
    );
    const { found, said } = start(disk, 6);
    assert.is(found, null);
    assert.match(said, 'their elements may be lost');
  }
});

test('the report names the file', () => {
  const reports: RecoveryReport[] = [];
  assert.is(new UndeliveredFile(diskWithList(), OWNER, LIST.epoch, reports).found, null);
  assert.equal(codesAndPlaces(reports), [{ code: 'undelivered-rejected', file: 'undelivered' }]);
});

test('a list is durable before it gets its name, and its removal is durable', () => {
  const disk = new TracedDisk();
  const file = new UndeliveredFile(disk, OWNER, LIST.epoch, []);
  file.write(LIST);
  file.remove();
  assert.equal(disk.take().split('; ').slice(2), [
    'syncNow undelivered.tmp',
    'close undelivered.tmp',
    'rename undelivered.tmp undelivered',
    'syncDirectory',
    'remove undelivered',
    'syncDirectory',
  ]);
});

test('a list that cannot be written is closed, and does not get its name', () => {
  const disk = new TracedDisk();
  const error = diskFull();
  disk.failAt('write', error);
  assert.is(
    thrownBy(() => new UndeliveredFile(disk, OWNER, LIST.epoch, []).write(LIST)),
    error,
  );
  assert.equal([disk.names, disk.openNames], [['undelivered.tmp'], []]);
});

test.run();
