/** @module Tests the chunks that a leader sends of one snapshot, and when it sends them again. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SnapshotSender } from '../../../../src/store/node/snapshot-transfer/snapshot-sender.js';
import type { SnapshotChunk } from '../../../../src/store/node/wire/messages.js';
import { Calls, id, membership, stub } from '../../../helpers/stubs.js';

const SNAPSHOT = { index: 9, term: 3, confState: membership([1, 2]) };
const LIMITS = { chunkBytes: 10, chunksInFlight: 2, resendTicks: 5, giveUpTicks: 12 };
const DATA = Uint8Array.from({ length: 45 }, (_, at) => at);

/** The transfer begins in tick 100. */
function setUp() {
  const calls = new Calls();
  const chunks: SnapshotChunk[] = [];
  const reader = {
    snapshot: SNAPSHOT,
    dataBytes: DATA.length,
    dataChecksum: 77,
    read: (offset: number, length: number) => DATA.slice(offset, offset + length),
    ...calls.methods('close'),
  };
  const route = { from: id(1), to: id(2), term: 4, transfer: 7 };
  const sender = new SnapshotSender(route, stub(reader), LIMITS, 100, chunk => chunks.push(chunk));
  /** Returns the ranges of bytes that leave now. */
  const pump = (): string => {
    sender.pump();
    return chunks
      .splice(0)
      .map(({ offset, bytes }) => `${offset}-${offset + bytes.length}`)
      .join(' ');
  };
  const reply = (offset: number, tick = 100): string => sender.reply(stub({ transfer: 7, offset }), tick);
  return { sender, calls, chunks, pump, reply };
}

test('each chunk describes its route and the whole snapshot', () => {
  const { sender, calls, chunks } = setUp();
  sender.pump();
  const route = { type: 'SnapshotChunk', from: 1, to: 2, term: 4, transfer: 7 };
  const whole = { ...route, snapshot: SNAPSHOT, totalBytes: 45, checksum: 77 };
  assert.equal(chunks, [
    { ...whole, offset: 0, bytes: DATA.slice(0, 10) },
    { ...whole, offset: 10, bytes: DATA.slice(10, 20) },
  ]);
  sender.close();
  assert.equal([sender.to, sender.index, calls.take()], [2, 9, 'close']);
});

test('a chunk ends with the window, and the transfer is complete only with the last byte', () => {
  const { pump, reply } = setUp();
  pump();
  assert.equal([reply(3), pump(), reply(30), pump()], ['going', '20-23', 'going', '30-40 40-45']);
  assert.equal([reply(44), reply(45), pump()], ['going', 'complete', '']);
});

test('a gap at the first byte, or after the first byte, is repaired at once', () => {
  for (const [offset, again] of [
    [0, '0-10 10-20'],
    [1, '1-11 11-21'],
  ] as const) {
    const { pump, reply } = setUp();
    pump();
    if (offset > 0) reply(offset);
    reply(offset);
    assert.is(pump(), again);
  }
});

test('both time limits count from the start of the transfer, and a reply without progress extends neither', () => {
  const { sender, pump, reply } = setUp();
  reply(0, 103);
  pump();
  assert.equal(
    [104, 105, 109, 110, 111, 112].map(tick => [sender.tick(tick), pump()]),
    [
      [true, ''],
      [true, '0-10 10-20'],
      [true, ''],
      [true, '0-10 10-20'],
      [true, ''],
      [false, ''],
    ],
  );
});

test('a sender that has every acknowledgement sends only the last byte again', () => {
  const { sender, pump, reply } = setUp();
  reply(45);
  sender.tick(105);
  assert.is(pump(), '44-45');
});

test.run();
