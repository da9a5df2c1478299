/** @module Tests how a scan tells a clean end, a torn end and damage apart. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isZero, scanRecords } from '../../../src/store/storage/segment-scan.ts';
import { entry } from './fixture.ts';
import { buildSegment, flipped, joined, shifted } from './stored-files.ts';

const { salt } = buildSegment({}).header;

/** Returns a segment whose records end at the given offsets. No byte of their data is zero. */
function segmentOf(ends: readonly number[], synced = 0): Uint8Array {
  const records = ends.map((end, i) => entry(i + 1, 1, 'x'.repeat(end - (ends[i - 1] ?? 128) - 41)));
  return buildSegment({ records, synced }).bytes;
}

const zeroed = (bytes: Uint8Array, start: number, end: number): Uint8Array =>
  bytes.slice().fill(0, start, end);

function verdictOn(bytes: Uint8Array): string {
  const { outcome, end, reason } = scanRecords(bytes, salt, () => {});
  return `${outcome} ${end} ${reason}`.trim();
}

function scan(bytes: Uint8Array): object {
  const visited: number[] = [];
  return { ...scanRecords(bytes, salt, ({ start }) => visited.push(start)), visited };
}

const chainAfter = (bytes: Uint8Array, start: number): number => Buffer.from(bytes).readUInt32LE(start + 20);

test('a segment without records ends after its header, with the chain of the header', () => {
  assert.equal(scan(segmentOf([])), { outcome: 'clean', end: 128, chain: salt, reason: '', visited: [] });
});

test('each record is visited in order, and zeros after the last one are no problem', () => {
  const bytes = segmentOf([176, 400]);
  const expected = {
    outcome: 'clean',
    end: 400,
    chain: chainAfter(bytes, 176),
    reason: '',
    visited: [128, 176],
  };
  for (const zeros of [0, 1, 24, 1000])
    assert.equal(scan(shifted(joined(bytes, new Uint8Array(zeros)))), expected);
});

test('a file that ends within a record is torn', () => {
  const bytes = segmentOf([176, 400]);
  const torn = { outcome: 'torn', end: 176, chain: chainAfter(bytes, 128), visited: [128] };
  for (const size of [177, 179, 199])
    assert.equal(scan(bytes.slice(0, size)), { ...torn, reason: 'short-head' });
  for (const size of [200, 399])
    assert.equal(scan(bytes.slice(0, size)), { ...torn, reason: 'short-payload' });
});

test('a whole record with a wrong bit is damaged, also if zeros follow it', () => {
  const bytes = joined(segmentOf([176, 400]), new Uint8Array(1000));
  for (const position of [176, 179, 190])
    assert.is(verdictOn(flipped(bytes, position)), 'damaged 176 bad-head');
  assert.is(verdictOn(flipped(bytes, 300)), 'damaged 176 bad-payload');
});

test('a wrong head is torn if only zeros follow it', () => {
  const bytes = flipped(segmentOf([176, 400]), 190);
  assert.is(verdictOn(zeroed(bytes, 200, 400)), 'torn 176 bad-head');
  assert.is(verdictOn(zeroed(bytes, 201, 400)), 'damaged 176 bad-head');
  assert.is(verdictOn(zeroed(bytes, 200, 399)), 'damaged 176 bad-head');
});

test('a head is torn if its part in one sector is zero', () => {
  assert.is(verdictOn(zeroed(segmentOf([176, 400]), 176, 200)), 'torn 176 bad-head');
  const bytes = segmentOf([504, 800]);
  assert.is(verdictOn(zeroed(bytes, 504, 512)), 'torn 504 bad-head');
  assert.is(verdictOn(zeroed(bytes, 512, 528)), 'torn 504 bad-head');
  assert.is(verdictOn(zeroed(bytes, 505, 520)), 'damaged 504 bad-head');
});

test('a payload is torn if the last byte of its record is zero', () => {
  const bytes = flipped(segmentOf([176, 400, 448]), 300);
  assert.is(verdictOn(zeroed(bytes, 399, 400)), 'torn 176 bad-payload');
  assert.is(verdictOn(zeroed(bytes, 390, 399)), 'damaged 176 bad-payload');
});

test('a payload is torn if a whole sector of it is zero', () => {
  const bytes = segmentOf([176, 2000]);
  assert.is(verdictOn(zeroed(bytes, 512, 1024)), 'torn 176 bad-payload');
  assert.is(verdictOn(zeroed(bytes, 1024, 1536)), 'torn 176 bad-payload');
  assert.is(verdictOn(zeroed(bytes, 513, 1535)), 'damaged 176 bad-payload');
});

test('a record that looks torn is damaged if a later record says that it was durable', () => {
  const verdictWith = (synced: number): string =>
    verdictOn(zeroed(segmentOf([176, 400, 448], synced), 176, 400));
  assert.is(verdictWith(176), 'torn 176 bad-head');
  assert.is(verdictWith(177), 'damaged 176 bad-head');
});

test('a later record with a wrong checksum says nothing', () => {
  const bytes = zeroed(segmentOf([176, 400, 448], 400), 176, 400);
  assert.is(verdictOn(flipped(bytes, 442)), 'torn 176 bad-head');
});

test('a record out of order is torn, unless a record says that its place was durable', () => {
  for (const [synced, outcome] of [
    [176, 'torn'],
    [224, 'damaged'],
  ] as const) {
    const bytes = segmentOf([176, 224, 272], synced);
    const found = scan(joined(bytes.subarray(0, 176), bytes.subarray(224)));
    assert.equal(found, {
      outcome,
      end: 176,
      chain: chainAfter(bytes, 128),
      reason: 'broken-chain',
      visited: [128],
    });
  }
});

test('a range is zero if each byte from its start to before its end is', () => {
  const bytes = Uint8Array.of(1, 0, 0, 1);
  const found = [isZero(bytes, 1, 3), isZero(bytes, 0, 3), isZero(bytes, 1, 4), isZero(bytes, 0, 0)];
  assert.equal(found, [true, false, false, true]);
});

test.run();
