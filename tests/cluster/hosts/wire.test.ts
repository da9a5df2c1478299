/** @module Tests the bytes of prefaces and frames between hosts against the tables in the README. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FrameReader, type LinkFrame } from '../../../src/cluster/hosts/frame-reader.ts';
import { isLinkErrorCode, LinkError } from '../../../src/cluster/hosts/link-error.ts';
import { decodePreface, encodeHeader, encodePreface, isMagic } from '../../../src/cluster/hosts/wire.ts';

const NONCE = Buffer.from(Array.from({ length: 32 }, (_, at) => 100 + at));
const OWN = { newest: 7, oldest: 5 };

function outcomeOf(action: () => unknown): string {
  try {
    action();
    return 'accepted';
  } catch (error) {
    if (error instanceof LinkError) return error.code;
    throw error;
  }
}

function readerOf(maxPayloadBytes: number) {
  const frames: LinkFrame[] = [];
  return { frames, reader: new FrameReader(maxPayloadBytes, frame => frames.push(frame)) };
}

test('a preface has the magic, both levels, the lane and the nonce', () => {
  for (const [number, lane] of (['urgent', 'log', 'bulk'] as const).entries()) {
    const preface = { version: 0x0102, oldest: 3, lane, nonce: NONCE };
    const bytes = Buffer.concat([Buffer.from('RKVL'), Buffer.of(2, 1, 3, 0, number, 0, 0, 0), NONCE]);
    assert.equal(encodePreface(preface), bytes);
    assert.equal(decodePreface(Buffer.concat([bytes, Buffer.from('more')]), OWN), preface);
  }
});

test("each side must support the level of the other side's cluster", () => {
  const outcome = (version: number, oldest: number): string =>
    outcomeOf(() => decodePreface(encodePreface({ version, oldest, lane: 'log', nonce: NONCE }), OWN));
  assert.equal([outcome(4, 1), outcome(5, 1)], ['version-skew', 'accepted']);
  assert.equal([outcome(9, 7), outcome(9, 8)], ['accepted', 'version-skew']);
});

test('a preface with a wrong magic or an unknown lane is garbage', () => {
  for (const at of [0, 3, 8]) {
    const bytes = encodePreface({ version: 7, oldest: 5, lane: 'log', nonce: NONCE });
    bytes[at] = 3;
    assert.is(
      outcomeOf(() => decodePreface(bytes, OWN)),
      'garbage',
    );
  }
});

test('the first bytes show whether a peer may speak the protocol', () => {
  for (const text of ['', 'R', 'RKV', 'RKVL', 'RKVL and more']) assert.is(isMagic(Buffer.from(text)), true);
  for (const text of ['G', 'RX', 'RKVX', 'RKVX and more']) assert.is(isMagic(Buffer.from(text)), false);
});

test('a header has the length, the number of the type and the flags', () => {
  const types = ['hello', 'refused', 'keep-alive', 'messages', 'call', 'answer', 'notice'] as const;
  for (const [number, type] of types.entries()) {
    assert.equal([...encodeHeader(type, 0x01020304, 1)], [4, 3, 2, 1, number, 1]);
    assert.equal([...encodeHeader(type, 0)], [0, 0, 0, 0, number, 0]);
  }
});

test('each frame is passed on with its last byte, however the stream is cut', () => {
  const sent: LinkFrame[] = [
    { type: 'messages', flags: 1, payload: Buffer.from('a longer payload') },
    { type: 'keep-alive', flags: 0, payload: Buffer.alloc(0) },
    { type: 'hello', flags: 0, payload: Buffer.from('x') },
    { type: 'notice', flags: 0, payload: Buffer.alloc(0) },
  ];
  const ends = [22, 28, 35, 41];
  const bytes = Buffer.concat(
    sent.flatMap(({ type, flags, payload }) => [encodeHeader(type, payload.length, flags), payload]),
  );
  for (let size = 1; size <= bytes.length; size++) {
    const { frames, reader } = readerOf(16);
    for (let at = 0; at < bytes.length; at += size) {
      reader.push(bytes.subarray(at, at + size));
      assert.is(frames.length, ends.filter(end => end <= at + size).length, `cut by ${size}`);
    }
    assert.equal(frames, sent);
  }
});

test('a frame that arrives in one piece is not copied', () => {
  const { frames, reader } = readerOf(16);
  for (let count = 0; count < 2; count++) {
    const piece = Buffer.alloc(7);
    encodeHeader('call', 1).copy(piece);
    reader.push(piece);
    assert.ok(frames[count]?.payload.buffer === piece.buffer);
  }
});

test('the pieces of a long frame are joined only when the last one has arrived', () => {
  const { frames, reader } = readerOf(16);
  reader.push(Buffer.concat([encodeHeader('keep-alive', 0), encodeHeader('call', 3)]));
  const early = Buffer.from('a');
  reader.push(early);
  reader.push(Buffer.from('b'));
  // A copy would not show this change.
  early.write('A');
  reader.push(Buffer.from('c'));
  assert.is(String(frames[1]?.payload), 'Abc');
});

test('a header is rejected before its payload arrives, and its type is checked first', () => {
  const outcome = (length: number, type: number): string =>
    outcomeOf(() => readerOf(16).reader.push(Buffer.of(length, 0, 0, 0, type, 0)));
  assert.equal([outcome(16, 6), outcome(17, 6)], ['accepted', 'frame-too-long']);
  assert.equal([outcome(16, 9), outcome(17, 9)], ['garbage', 'garbage']);
});

test('a refusal has one of the known codes', () => {
  const codes = `garbage frame-too-long version-skew wrong-secret wrong-certificate wrong-cluster other-config
    unknown-host host-removed host-claimed node-claimed silent unreachable`;
  for (const code of codes.split(/\s+/)) assert.is(isLinkErrorCode(code), true, code);
  assert.is(isLinkErrorCode('timeout'), false);
  assert.is(String(new LinkError('silent', 'why')), 'LinkError: why');
});

test.run();
