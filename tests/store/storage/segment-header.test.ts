/** @module Compares the name and the header of a segment with their documented form. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import {
  checkOwner,
  decodeSegmentHeader,
  encodeSegmentHeader,
  isClusterId,
  NEWEST_FORMAT,
  readAscii,
  segmentName,
  segmentSequence,
  writeAscii,
} from '../../../src/store/storage/segment-header.ts';
import { ascii, flipped, joined, OWNER, refusalOf, sealed, shifted, u32, u64 } from './stored-files.ts';

const FIELDS = {
  format: 2,
  clusterId: 'abc',
  raftId: 0x0102,
  sequence: 2 ** 33 + 1,
  firstIndex: 2 ** 34 + 2,
  previousTerm: 2 ** 35 + 3,
  previousChain: 0xf1f2_f3f4,
};

const BODY = joined(
  ascii('RKVLOG\r\n'),
  u32(FIELDS.format),
  u32(FIELDS.raftId),
  u64(FIELDS.sequence),
  u64(FIELDS.firstIndex),
  u64(FIELDS.previousTerm),
  u32(FIELDS.previousChain),
  Uint8Array.of(3),
  ascii('abc'),
  new Uint8Array(76),
);

test('a header has the documented bytes', () => {
  assert.equal(encodeSegmentHeader(FIELDS), sealed(BODY));
});

test('a header is read from the beginning of its segment, and its checksum is the salt', () => {
  for (const bytes of [sealed(BODY), shifted(joined(sealed(BODY), ascii('records')))])
    assert.equal(decodeSegmentHeader(bytes, 'file'), { ...FIELDS, salt: checksum(BODY) });
});

test('a short header, a header with a wrong bit, and the header of another kind of file are none', () => {
  assert.is(decodeSegmentHeader(sealed(BODY).slice(0, 127), 'file'), null);
  for (let at = 0; at < 128; at++) assert.is(decodeSegmentHeader(flipped(sealed(BODY), at), 'file'), null);
  assert.is(decodeSegmentHeader(sealed(flipped(BODY, 7)), 'file'), null);
});

test('the formats from 1 to the newest are known', () => {
  const refusals = [0, 1, NEWEST_FORMAT, NEWEST_FORMAT + 1].map(format =>
    refusalOf(() => decodeSegmentHeader(encodeSegmentHeader({ ...FIELDS, format }), 'file')),
  );
  const unknown = { code: 'format-unknown', file: 'file' };
  assert.equal(refusals, [unknown, null, null, unknown]);
});

test('at most 40 characters of a cluster id are read', () => {
  const bytes = encodeSegmentHeader({ ...FIELDS, clusterId: 'x'.repeat(41) });
  assert.is(decodeSegmentHeader(bytes, 'file')?.clusterId, 'x'.repeat(40));
});

test('a cluster id is 1 to 40 printable ASCII characters', () => {
  for (const text of ['!', '~', 'x'.repeat(40)]) assert.is(isClusterId(text), true, text);
  for (const text of ['', 'a b', ' a', 'a\n', 'é', 'x'.repeat(41)]) assert.is(isClusterId(text), false, text);
});

test('the name of a segment has its sequence in twelve digits', () => {
  assert.is(segmentName(305), 'wal-000000000305.log');
  assert.is(segmentSequence('wal-000000000305.log'), 305);
  for (const name of ['meta', 'wal-305.log', 'old-wal-000000000305.log', 'wal-000000000305.log.tmp'])
    assert.is(segmentSequence(name), null);
});

test('a file of another cluster or member is refused', () => {
  const refusalFor = (change: object) => refusalOf(() => checkOwner({ ...OWNER, ...change }, OWNER, 'file'));
  assert.is(refusalFor({}), null);
  assert.equal(refusalFor({ clusterId: 'other' }), { code: 'wrong-cluster', file: 'file' });
  assert.equal(refusalFor({ raftId: 2 }), { code: 'wrong-node', file: 'file' });
});

test('text takes exactly its own bytes', () => {
  const bytes = ascii('......');
  writeAscii(bytes, 2, 'ab');
  assert.equal(bytes, ascii('..ab..'));
  assert.is(readAscii(bytes, 2, 3), 'ab.');
});

test.run();
