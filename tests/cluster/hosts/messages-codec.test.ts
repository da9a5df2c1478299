/** @module Tests how the messages between nodes are encoded for a host link, and which lane carries them. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LinkError } from '../../../src/cluster/hosts/link-error.ts';
import {
  decodeMessages,
  encodeMessagesHead,
  splitByLane,
} from '../../../src/cluster/hosts/messages-codec.ts';
import type { Lane } from '../../../src/cluster/hosts/wire.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import { type Frame, MESSAGE_KINDS } from '../../../src/store/node/wire/frame.ts';

const APPEND = MESSAGE_KINDS.indexOf('AppendEntries');
const HEARTBEAT = MESSAGE_KINDS.indexOf('Heartbeat');
const CHUNK = MESSAGE_KINDS.indexOf('SnapshotChunk');

const frameOf = (kinds: readonly number[], ends: readonly number[], body: readonly number[]): Frame => ({
  from: nodeIndex(3),
  to: nodeIndex(4),
  kinds,
  ends,
  body: Uint8Array.from(body),
});

const payloadOf = (frame: Frame): Buffer => Buffer.concat([encodeMessagesHead(frame), frame.body]);

function split(frame: Frame): [Lane, Frame][] {
  const parts: [Lane, Frame][] = [];
  splitByLane(frame, (lane, part) => parts.push([lane, part]));
  return parts;
}

test('the head has both nodes, the count, and the kind and end of each message', () => {
  const head = encodeMessagesHead(frameOf([9, 6], [1, 0x0102], []));
  assert.equal([...head], [3, 4, 2, 0, 0, 0, 9, 1, 0, 0, 0, 6, 2, 1, 0, 0]);
});

test('a decoded frame equals the sent one, also with empty messages, and owns its body', () => {
  for (const frame of [frameOf([9, 6, 7], [2, 2, 3], [11, 12, 13]), frameOf([6], [0], [])]) {
    const decoded = decodeMessages(payloadOf(frame));
    assert.equal(decoded, frame);
    assert.is(decoded.body.buffer.byteLength, frame.body.length);
  }
});

test('a frame whose numbers do not add up is garbage', () => {
  const whole = payloadOf(frameOf([9, 6], [1, 2], [11, 12]));
  const damaged = [
    ...Array.from(whole, (_, length) => whole.subarray(0, length)),
    Buffer.concat([whole, Buffer.of(0)]),
    payloadOf(frameOf([], [], [])),
    payloadOf(frameOf([9, 6], [3, 2], [11, 12])),
  ];
  for (const payload of damaged) {
    assert.throws(
      () => decodeMessages(payload),
      (error: unknown) => error instanceof LinkError && error.code === 'garbage',
    );
  }
});

test('entries and unknown kinds use the log lane, chunks the bulk lane, and all others the urgent one', () => {
  const kindsOn = (lane: Lane): string[] =>
    [...MESSAGE_KINDS, 'unknown'].filter((_, kind) => split(frameOf([kind], [0], []))[0]?.[0] === lane);
  const log = [
    'AppendEntries',
    'InstallSnapshot',
    'Propose',
    'ProposeRefused',
    'StateHash',
    'ProposeQuery',
    'unknown',
  ];
  assert.equal([kindsOn('log'), kindsOn('bulk')], [log, ['SnapshotChunk']]);
  assert.is(kindsOn('urgent').length, MESSAGE_KINDS.length - 7);
});

test('a frame for one lane is passed on as it is', () => {
  for (const kind of [APPEND, HEARTBEAT, CHUNK]) {
    const frame = frameOf([kind, kind], [1, 2], [11, 12]);
    assert.equal(
      split(frame).map(([, part]) => part === frame),
      [true],
    );
  }
});

test('a mixed frame is split into one frame for each lane that it uses', () => {
  const parts = split(frameOf([CHUNK, HEARTBEAT, CHUNK], [1, 3, 4], [11, 12, 13, 14]));
  assert.equal(
    parts.map(([lane, part]) => [lane, decodeMessages(payloadOf(part))]),
    [
      ['urgent', frameOf([HEARTBEAT], [2], [12, 13])],
      ['bulk', frameOf([CHUNK, CHUNK], [1, 2], [11, 14])],
    ],
  );
  const lanes = split(frameOf([HEARTBEAT, CHUNK, APPEND], [1, 2, 3], [11, 12, 13]));
  assert.equal(
    lanes.map(([lane, { kinds }]) => `${lane} ${kinds.join()}`),
    [`urgent ${HEARTBEAT}`, `log ${APPEND}`, `bulk ${CHUNK}`],
  );
});

test.run();
