/** @module Tests how a follower collects the chunks of a snapshot while its disk syncs late or fails. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KvError } from '../../../../src/store/kv/kv-error.js';
import { SnapshotInbox } from '../../../../src/store/node/snapshot-transfer/snapshot-inbox.js';
import type { SnapshotChunk } from '../../../../src/store/node/wire/messages.js';
import { DiskError } from '../../../../src/store/storage/disk/disk.js';
import { type SnapshotOffer, SnapshotReceiver } from '../../../../src/store/storage/snapshot-receiver.js';
import { Calls, membership, stub } from '../../../helpers/stubs.js';
import { Replica, takeChunks } from '../../kv/replica.js';

const CHECKSUM = 77;
const WAIT = { kind: 'wait' };
const FULL = new DiskError('disk-full', 'snapshot', 'the disk is full');
const snapshotAt = (index: number) => ({ index, term: 1, confState: membership([1, 2]) });

function setUp() {
  const source = new Replica();
  source.run('SET', 'key', 'value');
  const data = Buffer.concat(takeChunks(source.machine, 1000));
  const calls = new Calls();
  const syncs: ((error: DiskError | null) => void)[] = [];
  const disk = { isFull: false };
  let current: SnapshotReceiver | null = null;
  /** Like the storage, continues the transfer of the same snapshot. */
  const receiveSnapshot = (offer: SnapshotOffer): SnapshotReceiver => {
    if (current?.offer.snapshot.index === offer.snapshot.index && !current.aborted) return current;
    const writer = {
      dataBytes: 0,
      dataChecksum: CHECKSUM,
      aborted: false,
      write: (bytes: Uint8Array) => {
        if (disk.isFull) throw FULL;
        writer.dataBytes += bytes.length;
      },
      finish: (done: (error: DiskError | null) => void) => syncs.push(done),
      abort: () => {
        writer.aborted = true;
        calls.add('abort');
      },
    };
    current = new SnapshotReceiver(offer, stub(writer));
    return current;
  };
  const inbox = new SnapshotInbox(stub({ receiveSnapshot }), 10, () => calls.add('wake'));
  const chunk = (offset = 0, end = data.length, fields: Partial<SnapshotChunk> = {}): SnapshotChunk =>
    stub({
      snapshot: snapshotAt(5),
      totalBytes: data.length,
      checksum: CHECKSUM,
      offset,
      bytes: data.subarray(offset, end),
      ...fields,
    });
  const sync = (error: DiskError | null = null): void => syncs.shift()?.(error);
  /** Receives the whole snapshot and passes it on. */
  const receive = (): void => {
    inbox.take(chunk(), 0);
    sync();
    inbox.takeFinished();
    calls.take();
  };
  return { inbox, calls, disk, syncs, chunk, sync, receive, totalBytes: data.length };
}

test('overlapping, repeated and early chunks build the state once', () => {
  const { inbox, calls, chunk, sync, totalBytes } = setUp();
  const chunks = [chunk(0, 10), chunk(0, 10), chunk(12, 30), chunk(5, 20), chunk(20, totalBytes - 1)];
  assert.equal(
    chunks.map(one => inbox.take(one, 0)),
    [10, 10, 10, 20, totalBytes - 1].map(offset => ({ kind: 'offset', offset })),
  );
  const last = chunk(totalBytes - 1);
  assert.equal([inbox.take(last, 0), inbox.takeFinished(), inbox.installing], [WAIT, 'idle', null]);
  sync();
  const received = inbox.takeFinished();
  assert.is(received, inbox.installing);
  assert.is(inbox.installing?.chunk, last);
  assert.equal([calls.take(), inbox.takeFinished()], ['wake', 'idle']);
  const state = inbox.installed(snapshotAt(5));
  assert.ok(state);
  const target = new Replica();
  target.machine.restore(state);
  assert.equal([target.read('GET', 'key'), inbox.installing], ['value', null]);
});

test('a snapshot that is being synced takes no more chunks and has no time limit', () => {
  const { inbox, calls, syncs, chunk } = setUp();
  inbox.take(chunk(), 0);
  inbox.tick(1000);
  assert.equal([inbox.take(chunk(), 1000), syncs.length, calls.take()], [WAIT, 1, '']);
});

test('a transfer is discarded once, ten ticks after its last chunk', () => {
  const { inbox, calls, chunk } = setUp();
  inbox.tick(99);
  inbox.take(chunk(0, 10), 100);
  inbox.take(chunk(10, 20), 105);
  const said = [114, 115, 116].map(tick => {
    inbox.tick(tick);
    return calls.take();
  });
  assert.equal(said, ['', 'abort', '']);
});

test('the late sync of a discarded snapshot is ignored', () => {
  const { inbox, calls, chunk, sync } = setUp();
  inbox.take(chunk(), 0);
  inbox.abandon();
  sync();
  assert.equal([calls.take(), inbox.takeFinished()], ['abort', 'idle']);
});

test('a synced snapshot is not installed if it is discarded or replaced before the node takes it', () => {
  const { inbox, chunk, sync, totalBytes } = setUp();
  inbox.take(chunk(), 0);
  sync();
  inbox.abandon();
  assert.is(inbox.takeFinished(), 'idle');
  inbox.take(chunk(), 0);
  sync();
  inbox.take(chunk(0, 10, { snapshot: snapshotAt(6) }), 0);
  assert.is(inbox.takeFinished(), 'idle');
  inbox.take(chunk(10, totalBytes, { snapshot: snapshotAt(6) }), 0);
  sync();
  inbox.takeFinished();
  assert.is(inbox.installing?.chunk.snapshot.index, 6);
});

test('another snapshot starts with an empty state', () => {
  const { inbox, chunk, sync, totalBytes } = setUp();
  inbox.take(chunk(0, 30), 0);
  inbox.take(chunk(0, totalBytes, { snapshot: snapshotAt(6) }), 0);
  sync();
  inbox.takeFinished();
  assert.is(inbox.installing?.chunk.snapshot.index, 6);
});

test('garbled bytes refuse the snapshot, a full disk is reported, and both discard the file', () => {
  const { inbox, calls, disk, chunk } = setUp();
  assert.equal(inbox.take(chunk(0, 40, { bytes: new Uint8Array(40) }), 0), { kind: 'refused' });
  assert.is(calls.take(), 'abort');
  disk.isFull = true;
  assert.throws(() => inbox.take(chunk(), 0), /the disk is full/);
  assert.is(calls.take(), 'abort');
});

test('a failed sync refuses the snapshot', () => {
  const { inbox, calls, chunk, sync } = setUp();
  inbox.take(chunk(), 0);
  sync(FULL);
  assert.equal(inbox.takeFinished(), { refused: chunk(), error: FULL });
  assert.equal([calls.take(), inbox.installing, inbox.takeFinished()], ['wake; abort', null, 'idle']);
});

test('a snapshot whose state lacks its end is refused, although all announced bytes have arrived', () => {
  const { inbox, calls, chunk, sync, totalBytes } = setUp();
  const short = chunk(0, totalBytes - 1, { totalBytes: totalBytes - 1 });
  inbox.take(short, 0);
  sync();
  const result = inbox.takeFinished();
  assert.ok(typeof result === 'object' && 'refused' in result);
  assert.is(result.refused, short);
  assert.instance(result.error, KvError);
  assert.equal([calls.take(), inbox.installing], ['wake; abort', null]);
});

test('a snapshot that waits for the core blocks other chunks until it is dropped', () => {
  const { inbox, calls, chunk, receive } = setUp();
  const other = chunk(0, 10, { snapshot: snapshotAt(6) });
  inbox.drop();
  receive();
  inbox.abandon();
  assert.equal([inbox.take(other, 0), calls.take()], [WAIT, '']);
  inbox.drop();
  assert.equal([calls.take(), inbox.take(other, 0)], ['abort', { kind: 'offset', offset: 10 }]);
});

test('the inbox has no state for a snapshot that it has not received', () => {
  const { inbox, receive } = setUp();
  assert.is(inbox.installed(snapshotAt(5)), null);
  receive();
  assert.equal([inbox.installed(snapshotAt(6)), inbox.installing], [null, null]);
});

test.run();
