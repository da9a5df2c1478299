/** @module Compares the records of the log with their documented bytes, and reads them back. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import {
  decodeEntry,
  decodeHardState,
  decodeMarker,
  entryTypeOf,
  RecordEncoder,
} from '../../../src/store/storage/log-record.ts';
import type { Entry } from '../../../src/store/storage/model.ts';
import { RecordCursor, recordBytes } from '../../../src/store/storage/record.ts';
import { entry, hardState } from './fixture.ts';
import { ascii, flipped, joined, sealed, u32, u64 } from './stored-files.ts';

const CHAIN = 0x0102_0304;
const SYNCED = 0x0506_0708;
const SALT = 0x090a_0b0c;
const TERM = 2 ** 40 + 3;
const INDEX = Number.MAX_SAFE_INTEGER;

function recordOf(type: number, payload: Uint8Array, chain = CHAIN, mark = 0xa7): Uint8Array {
  const kind = Uint8Array.of(type, mark, 0, 0);
  const head = joined(u32(payload.length), kind, u32(chain), u32(SYNCED), u32(checksum(payload)));
  return joined(sealed(head, SALT), payload, new Uint8Array(8 - (payload.length % 8)).fill(0xa5));
}

const headChecksumOf = (record: Uint8Array): number => checksum(record.subarray(0, 20), SALT);

function begun(encoder = new RecordEncoder()): RecordEncoder {
  encoder.begin(CHAIN, SYNCED, SALT);
  return encoder;
}

function read(bytes: Uint8Array, start = 0, salt = SALT) {
  const record = new RecordCursor();
  const view = new DataView(bytes.buffer);
  return { problem: record.read(bytes, view, start, salt), record, view };
}

test('a record is padded with 1 to 8 bytes', () => {
  assert.equal([0, 1, 7, 8, 15, 16].map(recordBytes), [32, 32, 32, 40, 40, 48]);
});

test('an entry is stored as term, index and data, with its type as that of the record', () => {
  for (const [number, type] of [
    [1, 'normal'],
    [2, 'conf-change'],
    [3, 'conf-change-v2'],
  ] as const) {
    const stored: Entry = { term: TERM, index: INDEX, type, data: ascii('abc') };
    const bytes = recordOf(number, joined(u64(TERM), u64(INDEX), stored.data));
    const encoder = begun();
    encoder.entry(stored);
    assert.equal(encoder.take(), bytes);
    const { view, record } = read(bytes);
    assert.equal(decodeEntry(bytes, view, record), stored);
  }
});

test('no other record is an entry', () => {
  for (const type of [0, 4, 5, 6]) assert.is(entryTypeOf(type), undefined);
});

test('a hard state is stored as term, vote and commit', () => {
  const bytes = recordOf(4, joined(u64(TERM), u64(7), u64(INDEX)));
  const encoder = begun();
  encoder.hardState(hardState(TERM, 7, INDEX));
  assert.equal(encoder.take(), bytes);
  const { view, record } = read(bytes);
  assert.equal(decodeHardState(view, record), hardState(TERM, 7, INDEX));
});

test('a marker is stored as index and term', () => {
  const bytes = recordOf(5, joined(u64(INDEX), u64(TERM)));
  const encoder = begun();
  encoder.marker({ index: INDEX, term: TERM });
  assert.equal(encoder.take(), bytes);
  const { view, record } = read(bytes);
  assert.equal(decodeMarker(view, record), { index: INDEX, term: TERM });
});

test('each record is chained to the one before it, and nothing of an earlier batch shows', () => {
  const encoder = begun();
  encoder.entry(entry(1, 1, '~'.repeat(200)));
  begun(encoder);
  assert.equal([encoder.length, encoder.chain], [0, CHAIN]);
  encoder.marker({ index: 1, term: 2 });
  encoder.marker({ index: 3, term: 4 });
  const first = recordOf(5, joined(u64(1), u64(2)));
  const second = recordOf(5, joined(u64(3), u64(4)), headChecksumOf(first));
  assert.equal(encoder.take(), joined(first, second));
  assert.equal([encoder.length, encoder.chain], [96, headChecksumOf(second)]);
});

test('a batch of any size keeps what was added before its buffer grew', () => {
  for (const dataBytes of [4000, 4010, 4050, 4090, 20_000]) {
    const large = entry(2, 1, 'x'.repeat(dataBytes));
    const encoder = begun();
    encoder.marker({ index: 1, term: 1 });
    encoder.entry(large);
    const first = recordOf(5, joined(u64(1), u64(1)));
    const second = recordOf(1, joined(u64(1), u64(2), large.data), headChecksumOf(first));
    assert.is(Buffer.compare(encoder.take(), joined(first, second)), 0, `${dataBytes}`);
  }
});

/** Returns an entry whose record has this size. */
const entryOfRecord = (bytes: number) => entry(1, 1, 'x'.repeat(bytes - 48));

test('the buffer doubles when it is too small', () => {
  const encoder = begun();
  const capacityAfter = (length: number): number => {
    encoder.entry(entryOfRecord(length));
    return encoder.take().buffer.byteLength;
  };
  assert.equal([4096, 48, 104].map(capacityAfter), [4096, 8192, 8192]);
});

test('a buffer of more than 4 MiB is not kept for the next batch', () => {
  const capacityAfter = (length: number): number => {
    const encoder = begun();
    encoder.entry(entryOfRecord(length));
    return begun(encoder).take().buffer.byteLength;
  };
  assert.equal([4 << 20, (4 << 20) + 8].map(capacityAfter), [4 << 20, 4096]);
});

test('a cursor has the fields of the record that it has read', () => {
  const bytes = recordOf(3, ascii('payload of 19 bytes'));
  const { problem, record } = read(joined(new Uint8Array(16), bytes), 16);
  assert.is(problem, null);
  assert.equal(
    { ...record },
    {
      type: 3,
      start: 16,
      payloadStart: 40,
      payloadLength: 19,
      next: 64,
      chain: CHAIN,
      synced: SYNCED,
      sealed: headChecksumOf(bytes),
    },
  );
});

test('a cursor says which part of a record is missing', () => {
  const bytes = recordOf(1, ascii('abc'));
  const problems = [23, 24, 31, 32].map(size => read(bytes.slice(0, size)).problem);
  assert.equal(problems, ['short-head', 'short-payload', 'short-payload', null]);
});

test('a wrong bit is noticed in the head and in the payload, and ignored in the padding', () => {
  const bytes = recordOf(1, ascii('abc'));
  for (let at = 0; at < 24; at++) assert.is(read(flipped(bytes, at)).problem, 'bad-head');
  for (let at = 24; at < 27; at++) assert.is(read(flipped(bytes, at)).problem, 'bad-payload');
  for (let at = 27; at < 32; at++) assert.is(read(flipped(bytes, at)).problem, null);
});

test('a head of another segment or without the mark is no head', () => {
  assert.is(read(recordOf(1, ascii('abc')), 0, SALT + 1).problem, 'bad-head');
  assert.is(read(recordOf(1, ascii('abc'), CHAIN, 0xa6)).problem, 'bad-head');
});

test.run();
