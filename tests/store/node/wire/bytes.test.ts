/** @module Tests the layout of numbers and bytes on the wire, and the limits of the reader and the writer. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ByteReader } from '../../../../src/store/node/wire/byte-reader.ts';
import { ByteWriter } from '../../../../src/store/node/wire/byte-writer.ts';

const readerOf = (...bytes: readonly number[]): ByteReader =>
  new ByteReader(Uint8Array.of(9, ...bytes).subarray(1));

test('numbers are little-endian, and bytes and texts follow their length', () => {
  const layout = [7, 1, 2, 0, 0, 3, 0, 0, 0, 4, 0, 0, 0, 2, 0, 0, 0, 5, 6, 2, 0, 0, 0, 97, 255];
  const writer = new ByteWriter();
  writer.u8(7);
  writer.u32(0x201);
  writer.u53(4 * 2 ** 32 + 3);
  writer.bytes(Uint8Array.of(5, 6));
  writer.text('aÿ');
  assert.equal([writer.length, [...writer.take()], writer.length], [layout.length, layout, 0]);
  const reader = readerOf(...layout);
  assert.equal(
    [reader.u8(), reader.u32(), reader.u53(), [...reader.bytes()], reader.text(2)],
    [7, 0x201, 4 * 2 ** 32 + 3, [5, 6], 'aÿ'],
  );
  reader.end();
});

test('the reader takes the largest value of each kind, and refuses the next one', () => {
  assert.equal([readerOf(0).flag(), readerOf(1).flag()], [false, true]);
  assert.throws(() => readerOf(2).flag(), /flag 2/);
  assert.is(readerOf(255, 255, 255, 255, 255, 255, 31, 0).u53(), Number.MAX_SAFE_INTEGER);
  assert.throws(() => readerOf(0, 0, 0, 0, 0, 0, 32, 0).u53(), /beyond 2\^53/);
  assert.throws(() => readerOf(2, 0, 0, 0, 97, 98).text(1), /too long/);
  assert.is(readerOf(2, 0, 0, 0, 1, 1, 1, 2, 2, 2).count(3), 2);
  assert.throws(() => readerOf(2, 0, 0, 0, 1, 1, 1, 2, 2).count(3), /do not fit/);
  assert.throws(() => readerOf(1, 2, 3).u32(), /cut short/);
});

test('each kind of value survives when the buffer grows under it', () => {
  const kinds: readonly [(writer: ByteWriter) => void, (reader: ByteReader) => unknown, unknown][] = [
    [writer => writer.u8(7), reader => reader.u8(), 7],
    [writer => writer.u32(2 ** 31 + 7), reader => reader.u32(), 2 ** 31 + 7],
    [writer => writer.u53(2 ** 52 + 7), reader => reader.u53(), 2 ** 52 + 7],
    [writer => writer.text('abcde'), reader => reader.text(5), 'abcde'],
    [writer => writer.bytes(Uint8Array.of(1, 2, 3)), reader => [...reader.bytes()], [1, 2, 3]],
  ];
  for (const [write, read, expected] of kinds) {
    for (let before = 4083; before <= 4093; before++) {
      const writer = new ByteWriter();
      writer.bytes(new Uint8Array(before).fill(1));
      write(writer);
      const reader = new ByteReader(writer.take());
      assert.equal([reader.bytes().at(-1), read(reader)], [1, expected]);
      reader.end();
    }
  }
});

test('later writes do not change taken bytes, and from 64 KiB on the writer hands over its buffer', () => {
  for (const [length, isCopy] of [
    [10, true],
    [65_535, true],
    [65_536, false],
  ] as const) {
    const writer = new ByteWriter();
    writer.bytes(new Uint8Array(length - 4).fill(1));
    const taken = writer.take();
    const before = Buffer.from(taken);
    writer.u32(0x0505_0505);
    writer.u8(6);
    assert.equal([...writer.take()], [5, 5, 5, 5, 6]);
    assert.equal(
      [taken.length, before.equals(taken), taken.buffer.byteLength === length],
      [length, true, isCopy],
    );
  }
});

test('a buffer grows only when it is too small, and then at least doubles', () => {
  for (const [more, capacity] of [
    [4096, 104_096],
    [4097, 208_192],
  ] as const) {
    const writer = new ByteWriter();
    writer.bytes(new Uint8Array(100_000 - 4));
    writer.reserve(more);
    assert.is(writer.take().buffer.byteLength, capacity);
  }
});

test.run();
