/** @module Tests the parts that all disks share. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  closedError,
  type Disk,
  ForwardingFile,
  readWholeFile,
} from '../../../../src/store/storage/disk/disk.ts';
import { stub } from '../../../helpers/stubs.ts';
import { ascii, putFile, thrownBy } from '../stored-files.ts';
import { diskBroken, TracedDisk } from '../traced-disk.ts';

test('the use of a closed file is a failure of the disk that names the file', () => {
  const { name, code, file, message } = closedError('log');
  assert.equal([name, code, file, message], ['DiskError', 'disk-io', 'log', 'file log is closed']);
});

test('a whole file is read and closed, also after an error', () => {
  const disk = new TracedDisk();
  putFile(disk.memory, 'a', ascii('abc'));
  assert.equal([readWholeFile(disk, 'a'), disk.take()], [ascii('abc'), 'open a log; read a 0+3; close a']);
  const error = diskBroken();
  disk.failAt('read', error);
  assert.is(
    thrownBy(() => readWholeFile(disk, 'a')),
    error,
  );
  assert.equal(disk.openNames, []);
});

test('a file that has shrunk meanwhile gives only the bytes that were read', () => {
  const disk = stub<Disk>({ open: () => ({ size: () => 5, read: () => 2, close: () => {} }) });
  assert.is(readWholeFile(disk, 'a').length, 2);
});

test('a forwarding file passes each call and each result on', () => {
  const disk = new TracedDisk();
  const file = new ForwardingFile(disk.create('a', 'log'));
  file.write(ascii('abcdef'), 1);
  file.truncate(5);
  const target = new Uint8Array(4);
  assert.equal([file.name, file.size(), file.read(target, 2), target], ['a', 5, 3, ascii('bcd\0')]);
  file.sync(disk.done());
  file.syncNow();
  file.close();
  assert.is(
    disk.take(),
    'create a log; write a 1+6; truncate a 5; read a 2+4; sync a; done ok; syncNow a; close a',
  );
});

test.run();
