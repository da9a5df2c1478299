/** @module Compares the name, the header and the footer of a snapshot file with their documented form. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import {
  blocksBytes,
  decodeSnapshotFooter,
  decodeSnapshotHeader,
  encodeSnapshotFooter,
  encodeSnapshotHeader,
  snapshotIndex,
  snapshotName,
} from '../../../src/store/storage/snapshot-format.ts';
import { MEMBERS } from './fixture.ts';
import {
  ascii,
  flipped,
  joined,
  OWNER,
  refusalOf,
  sealed,
  shifted,
  snapshotOf,
  u32,
  u64,
} from './stored-files.ts';

const SNAPSHOT = snapshotOf(2 ** 40 + 1, 2 ** 33 + 2);
const FOOTER = { dataBytes: 2 ** 32 + 5, lastBlockChecksum: 0xf1f2_f3f4, dataChecksum: 0xe1e2_e3e4 };
const FOOTER_BODY = joined(
  ascii('END\n'),
  u64(FOOTER.dataBytes),
  u32(FOOTER.lastBlockChecksum),
  u32(FOOTER.dataChecksum),
);
const FOOTER_BYTES = sealed(FOOTER_BODY, FOOTER.lastBlockChecksum);

/** Returns a header without its checksum. */
function headerBody({ version = 1, members = JSON.stringify(MEMBERS) } = {}): Uint8Array {
  return joined(
    ascii('RKVSNAP\n'),
    u32(version),
    u32(OWNER.raftId),
    u64(SNAPSHOT.index),
    u64(SNAPSHOT.term),
    Uint8Array.of(OWNER.clusterId.length),
    ascii(OWNER.clusterId.padEnd(47, '\0')),
    u32(members.length),
    ascii(members),
  );
}

const decode = (bytes: Uint8Array) => decodeSnapshotHeader(bytes, 'file');

test('a header has the documented bytes', () => {
  assert.equal(encodeSnapshotHeader(OWNER, SNAPSHOT), sealed(headerBody()));
});

test('a header is read from the beginning of its file', () => {
  const body = headerBody();
  for (const bytes of [sealed(body), shifted(joined(sealed(body), ascii('blocks')))]) {
    assert.equal(decode(bytes), {
      clusterId: OWNER.clusterId,
      raftId: OWNER.raftId,
      snapshot: SNAPSHOT,
      dataStart: body.length + 4,
      checksum: checksum(body),
    });
  }
});

test('a short header, a header with a wrong bit, and the header of another kind of file are none', () => {
  const bytes = sealed(headerBody());
  for (let at = 0; at < bytes.length; at++) {
    assert.is(decode(bytes.slice(0, at)), null);
    assert.is(decode(flipped(bytes, at)), null);
  }
  assert.is(decode(sealed(flipped(headerBody(), 7))), null);
});

test('a header takes at most 64 KiB', () => {
  const headerOf = (size: number) =>
    sealed(headerBody({ members: JSON.stringify(MEMBERS).padEnd(size - 88) }));
  assert.is(decode(headerOf(65_536))?.dataStart, 65_536);
  assert.is(decode(headerOf(65_537)), null);
});

test('an intact header of another version is refused', () => {
  for (const version of [0, 2]) {
    const refusal = refusalOf(() => decode(sealed(headerBody({ version }))));
    assert.equal(refusal, { code: 'format-unknown', file: 'file' });
  }
});

test('a footer has the documented bytes', () => {
  assert.equal(encodeSnapshotFooter(FOOTER), FOOTER_BYTES);
  assert.equal(decodeSnapshotFooter(shifted(FOOTER_BYTES)), FOOTER);
});

test('a short footer, a footer with a wrong bit, and other bytes with a right checksum are none', () => {
  assert.is(decodeSnapshotFooter(FOOTER_BYTES.slice(0, 23)), null);
  for (let at = 0; at < 24; at++) assert.is(decodeSnapshotFooter(flipped(FOOTER_BYTES, at)), null);
  assert.is(decodeSnapshotFooter(sealed(flipped(FOOTER_BODY, 3), FOOTER.lastBlockChecksum)), null);
});

test('each block of up to 64 KiB adds four bytes', () => {
  assert.equal([0, 1, 65_536, 65_537].map(blocksBytes), [0, 5, 65_540, 65_545]);
});

test('the name of a snapshot has its index in sixteen digits', () => {
  const name = 'snapshot-0000000000000500.snap';
  assert.equal([snapshotName(500), snapshotIndex(name)], [name, 500]);
  for (const other of ['snapshot-own.tmp', 'snapshot-500.snap', `old-${name}`, `${name}.tmp`])
    assert.is(snapshotIndex(other), null);
});

test.run();
