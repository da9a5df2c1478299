/**
 * Tests the encoding of messages. A decoded message equals the original, and invalid bytes are rejected.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NodeError } from '../../../../src/store/node/node-error.ts';
import { nodeIndex } from '../../../../src/store/node/peer-id.ts';
import { ByteWriter } from '../../../../src/store/node/wire/byte-writer.ts';
import { decodeMessage, encodeMessage, kindNumber } from '../../../../src/store/node/wire/codec.ts';
import { bodyBytes, MESSAGE_KINDS, type MessageKind } from '../../../../src/store/node/wire/frame.ts';
import { MessageFrame, plainBytes } from '../../../../src/store/node/wire/message-frame.ts';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.ts';
import { raftId } from '../../../../src/store/raft/types/ids.ts';
import { fc } from '../../../helpers/properties.ts';
import { frameOf, messagesIn } from '../script/messages.ts';

const id = fc.integer({ min: 1, max: 0xffff }).map(raftId);
const number = fc.maxSafeNat();
const flag = fc.boolean();
const head = { from: id, to: id, term: number };
const data = fc.uint8Array({ maxLength: 300 });
const type = fc.constantFrom('normal' as const, 'conf-change' as const, 'conf-change-v2' as const);
const ids = fc.array(id, { maxLength: 6 });
const snapshot = fc.record({
  index: number,
  term: number,
  confState: fc.record({ voters: ids, outgoing: ids, learners: ids, learnersNext: ids, autoLeave: flag }),
});
const context = fc.string({ unit: 'grapheme-ascii', maxLength: 60 });
const of = <T extends string>(name: T): fc.Arbitrary<T> => fc.constant(name);

const appendEntries = fc
  .record({
    type: of('AppendEntries'),
    ...head,
    prevLogIndex: fc.nat(),
    prevLogTerm: number,
    commit: number,
    drafts: fc.array(fc.record({ term: number, type, data }), { maxLength: 8 }),
  })
  .map(({ drafts, ...rest }) => ({
    ...rest,
    entries: drafts.map((draft, i) => ({ ...draft, index: rest.prevLogIndex + 1 + i })),
  }));

const chunk = fc
  .record({
    type: of('SnapshotChunk'),
    ...head,
    transfer: number,
    snapshot,
    offset: fc.nat(),
    checksum: fc.integer({ min: 0, max: 0xffff_ffff }),
    bytes: data,
    more: fc.nat(),
  })
  .map(({ more, ...rest }) => ({ ...rest, totalBytes: rest.offset + rest.bytes.length + more }));

const anyMessage: fc.Arbitrary<NodeMessage> = fc.oneof(
  appendEntries,
  chunk,
  fc.record({
    type: of('AppendEntriesReply'),
    ...head,
    index: number,
    reject: flag,
    hintIndex: number,
    hintTerm: number,
  }),
  fc.record({
    type: fc.constantFrom('RequestVote' as const, 'PreVote' as const),
    ...head,
    lastLogIndex: number,
    lastLogTerm: number,
    forced: flag,
  }),
  fc.record({
    type: fc.constantFrom('RequestVoteReply' as const, 'PreVoteReply' as const),
    ...head,
    reject: flag,
  }),
  fc.record({ type: of('Heartbeat'), ...head, commit: number, readSequence: number }),
  fc.record({ type: of('HeartbeatReply'), ...head, readSequence: number }),
  fc.record({ type: of('InstallSnapshot'), ...head, snapshot }),
  fc.record({ type: fc.constantFrom('TimeoutNow' as const, 'TransferLeader' as const), ...head }),
  fc.record({
    type: of('Propose'),
    ...head,
    entries: fc.array(fc.record({ index: fc.constant(0), term: number, type, data }), { maxLength: 8 }),
  }),
  fc.record({ type: of('ReadIndex'), ...head, context }),
  fc.record({ type: of('ReadIndexReply'), ...head, index: number, context }),
  fc.record({ type: of('SnapshotChunkReply'), ...head, transfer: number, offset: number, refused: flag }),
  fc.record({ type: of('ProposeRefused'), ...head, epoch: number, sequence: number }),
  fc.record({
    type: of('ProposeQuery'),
    ...head,
    epoch: number,
    sequence: number,
    attempt: number,
  }),
  fc.record({ type: of('StateHash'), ...head, index: number, hash: fc.constant('0123456789abcdef') }),
  fc.record({ type: of('CommitHint'), ...head, index: number, logTerm: number }),
  fc.record({ type: of('ClockQuery'), ...head, askedMs: number, logTimeMs: number, unixMs: number }),
  fc.record({ type: of('ClockReading'), ...head, askedMs: number, unixMs: number }),
  fc.record({
    type: fc.constantFrom('Publish' as const, 'PublishReply' as const),
    ...head,
    epoch: number,
    number,
    bytes: data,
  }),
);

/** Gives the messages ordinary prototypes, like decoded ones. */
const message = anyMessage.map(given => structuredClone(given));

function encoded(given: NodeMessage): Uint8Array {
  const writer = new ByteWriter();
  encodeMessage(writer, given);
  return writer.take();
}

test('every message comes back as it was', async () => {
  const comesBack = (given: NodeMessage): void =>
    assert.equal(decodeMessage(kindNumber(given.type), encoded(given)), given);
  await fc.assert(fc.property(message, comesBack), { numRuns: 2000 });
  // The short form of the property can miss a kind.
  const samples = await fc.sample(message, { numRuns: 2000 });
  const seen = new Map<string, NodeMessage>(samples.map(one => [one.type, one]));
  for (const one of seen.values()) comesBack(one);
  assert.equal(
    MESSAGE_KINDS.filter(kind => !seen.has(kind)),
    ['Removed'],
  );
});

test('random bytes of any kind are read or refused with malformed-message, never anything else', async () => {
  await fc.assert(
    fc.property(fc.nat({ max: 24 }), fc.uint8Array({ maxLength: 200 }), (kind, bytes) => {
      try {
        decodeMessage(kind, bytes);
      } catch (error) {
        assert.ok(error instanceof NodeError && error.code === 'malformed-message', String(error));
      }
    }),
    { numRuns: 5000 },
  );
});

test('a refusal that answers a query keeps its attempt', () => {
  const [from, to] = [raftId(1), raftId(2)];
  const refusal = { type: 'ProposeRefused', from, to, term: 0, epoch: 3, sequence: 4, attempt: 5 } as const;
  assert.equal(decodeMessage(kindNumber(refusal.type), encoded(refusal)), refusal);
});

test('a message cut short or with bytes behind it is refused', async () => {
  await fc.assert(
    fc.property(message, fc.double({ min: 0, max: 0.999, noNaN: true }), (given, part) => {
      const bytes = encoded(given);
      const kind = kindNumber(given.type);
      const cut = bytes.subarray(0, Math.floor(bytes.length * part));
      assert.throws(() => decodeMessage(kind, cut), /cut short|do not fit/);
      const longer = new Uint8Array(bytes.length + 1);
      longer.set(bytes);
      assert.throws(() => decodeMessage(kind, longer), /after the end|too long/);
    }),
    { numRuns: 500 },
  );
});

test('an outbox makes one frame a peer, and the reader takes it apart again in order', async () => {
  await fc.assert(
    fc.property(message, fc.array(message, { maxLength: 20 }), (first, others) => {
      assert.equal(messagesIn(frameOf(first, ...others)), [first, ...others]);
    }),
    { numRuns: 200 },
  );
});

test('in shared memory, a frame knows its size, and can still be read as bytes', async () => {
  await fc.assert(
    fc.property(fc.array(message, { minLength: 1, maxLength: 20 }), given => {
      const sent = given.filter(one => plainBytes(one) !== null);
      const frame = new MessageFrame(nodeIndex(0), nodeIndex(1));
      for (const one of sent) frame.add(one, plainBytes(one) ?? 0);
      assert.is(bodyBytes(frame), frame.body.length);
      assert.equal(messagesIn(frame), sent);
    }),
    { numRuns: 200 },
  );
});

const ROUTE = { from: raftId(1), to: raftId(2), term: 3 };
const HEARTBEAT = { type: 'Heartbeat', ...ROUTE, commit: 4, readSequence: 5 } as const;

test('a kind of message or of entry that this version does not know is refused', () => {
  assert.throws(() => kindNumber('Gossip' as MessageKind), /unknown kind/);
  assert.throws(
    () => decodeMessage(MESSAGE_KINDS.length, encoded({ type: 'TimeoutNow', ...ROUTE })),
    /unknown kind/,
  );
  const bytes = encoded({
    type: 'Propose',
    ...ROUTE,
    entries: [{ index: 0, term: 0, type: 'normal', data: new Uint8Array(0) }],
  });
  const typeOffset = 16 + 4;
  bytes[typeOffset] = 3;
  assert.throws(() => decodeMessage(kindNumber('Propose'), bytes), /unknown entry type/);
});

test('a chunk may end with its snapshot, but not after it', () => {
  const confState = { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false };
  const fields = { transfer: 1, snapshot: { index: 1, term: 1, confState }, checksum: 0, offset: 7 };
  const decoded = (totalBytes: number): NodeMessage =>
    decodeMessage(
      kindNumber('SnapshotChunk'),
      encoded({ type: 'SnapshotChunk', ...ROUTE, ...fields, bytes: new Uint8Array(3), totalBytes }),
    );
  assert.is(decoded(10).type, 'SnapshotChunk');
  assert.throws(() => decoded(9), /beyond the end/);
});

test('only the messages of reads and writes travel without encoding, and their size is that of their bytes', async () => {
  const plain = /^(AppendEntries|Heartbeat|ReadIndex)(Reply)?$|^Propose$/;
  await fc.assert(
    fc.property(message, given => {
      assert.is(plainBytes(given), plain.test(given.type) ? encoded(given).length : null);
    }),
    { numRuns: 200 },
  );
  assert.is(plainBytes({ ...HEARTBEAT, quiet: true }), null);
});

test('a frame in shared memory encodes its messages once', () => {
  const frame = new MessageFrame(nodeIndex(0), nodeIndex(1));
  for (let count = 0; count < 2; count++) frame.add(HEARTBEAT, 32);
  const { from, to, kinds, ends, bytes, body } = frame;
  assert.equal(
    { from, to, kinds, ends, bytes },
    { from: 0, to: 1, kinds: [6, 6], ends: [32, 64], bytes: 64 },
  );
  assert.is(frame.body, body);
});

test.run();
