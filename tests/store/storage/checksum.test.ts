/**
 * Tests that the checksums of short and of long data equal that of zlib.
 *
 * @module
 */

import { hash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum, checksumOfRange, reseeding } from '../../../src/store/storage/checksum.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('checksum');

test('a range of any length and place has the checksum of its bytes', async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({ minLength: 1, maxLength: 600 }),
      fc.nat(300),
      fc.nat(300),
      fc.integer({ min: 0, max: 0xffffffff }),
      (bytes, skip, length, seed) => {
        const start = Math.min(skip, bytes.length - 1);
        const end = Math.min(start + 1 + length, bytes.length);
        assert.is(checksumOfRange(bytes, start, end, seed), checksum(bytes.subarray(start, end), seed));
      },
    ),
  );
});

test('the checksum for another seed follows from the first one', async () => {
  const seeds = fc.integer({ min: 0, max: 0xffffffff });
  const reseed = reseeding(100);
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 100, maxLength: 100 }), seeds, seeds, (bytes, seed, other) => {
      assert.is(reseed(checksum(bytes, seed), seed, other), checksum(bytes, other));
    }),
  );
});

test('nothing leaves the seed as it is', () => {
  assert.is(checksumOfRange(new Uint8Array(4), 2, 2, 77), 77);
});

test('the check value of CRC-32', () => {
  const digits = new TextEncoder().encode('123456789');
  assert.is(checksumOfRange(digits, 0, 9), 0xcbf43926);
});

test('every length up to and beyond that of the native code has the checksum of its bytes', () => {
  const bytes = Uint8Array.from({ length: 260 }, (_, at) => at * 37 + 11);
  for (let end = 5; end <= 255; end++)
    assert.is(checksumOfRange(bytes, 5, end, 0xf00d_cafe), checksum(bytes.subarray(5, end), 0xf00d_cafe));
});

test('long data have the checksum of zlib, at any place and with any seed', async () => {
  const data = Buffer.from(hash('shake128', 'data', { outputLength: 200_100, outputEncoding: 'buffer' }));
  const isRight = (start: number, length: number, seed: number): void => {
    const expected = crc32(data.subarray(start, start + length), seed);
    assert.is(checksumOfRange(data, start, start + length, seed), expected, `${length} bytes`);
    assert.is(checksum(data.subarray(start, start + length), seed), expected, `${length} bytes`);
  };
  await fc.assert(fc.property(fc.nat(99), fc.nat(200_000), fc.integer({ min: 0, max: 0xffffffff }), isRight));
});

test.run();
