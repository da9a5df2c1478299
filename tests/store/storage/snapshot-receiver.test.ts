/** @module Tests which chunks the receiver of a snapshot takes, and when the snapshot is complete. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import { readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { SnapshotFileWriter } from '../../../src/store/storage/snapshot-file-writer.ts';
import { SnapshotReceiver } from '../../../src/store/storage/snapshot-receiver.ts';
import { codeOf } from './fixture.ts';
import { ascii, buildSnapshot, OWNER, snapshotOf } from './stored-files.ts';
import { TracedDisk } from './traced-disk.ts';

const STATE = ascii('0123456789');
const OFFER = { snapshot: snapshotOf(5, 2), dataBytes: STATE.length, dataChecksum: checksum(STATE) };

function setUp() {
  const disk = new TracedDisk();
  const receiver = new SnapshotReceiver(OFFER, new SnapshotFileWriter(disk, OWNER, OFFER.snapshot, 'tmp'));
  disk.take();
  const send = (from: number, to: number): number => receiver.write(from, STATE.subarray(from, to));
  return { disk, receiver, send };
}

test('a receiver takes only the bytes that come next, and answers where to continue', () => {
  const { disk, receiver, send } = setUp();
  assert.equal([send(1, 4), send(0, 3), send(0, 3), send(0, 2), send(4, 9)], [0, 3, 3, 3, 3]);
  assert.equal([send(1, 4), send(4, 10), receiver.offset], [4, 10, 10]);
  assert.is(receiver.complete, false);
  receiver.finish(disk.done());
  assert.match(disk.take(), /sync tmp; done ok$/);
  assert.equal([receiver.complete, receiver.aborted], [true, false]);
  receiver.publish('final');
  assert.equal(readWholeFile(disk, 'final'), buildSnapshot(OFFER.snapshot, STATE));
});

test('a chunk that is repeated after the end does no harm', () => {
  const { disk, receiver, send } = setUp();
  send(0, 10);
  receiver.finish(disk.done());
  assert.equal([send(5, 10), send(0, 5), receiver.complete], [10, 10, true]);
});

test('a chunk that reaches beyond the offered size is refused', () => {
  const { receiver, send } = setUp();
  send(0, 8);
  assert.equal([codeOf(() => receiver.write(8, ascii('89x'))), receiver.offset], ['snapshot-misuse', 8]);
});

test('a snapshot cannot end while a byte is missing', () => {
  const { disk, receiver, send } = setUp();
  send(0, 9);
  assert.equal([codeOf(() => receiver.finish(disk.done())), disk.take()], ['snapshot-misuse', '']);
});

test('a snapshot with another checksum than the offer does not become complete', () => {
  const { disk, receiver } = setUp();
  receiver.write(0, ascii('0123456780'));
  receiver.finish(disk.done());
  assert.equal([disk.take(), receiver.complete], ['done snapshot-damaged', false]);
});

test('an aborted receiver leaves no file', () => {
  const { disk, receiver } = setUp();
  receiver.abort();
  assert.equal([receiver.aborted, receiver.complete, disk.names], [true, false, []]);
});

test.run();
