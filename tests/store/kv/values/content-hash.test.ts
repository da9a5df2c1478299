/**
 * Tests that the hash of long contents, which uses vector instructions, agrees with that of short contents.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import wabt from 'wabt';
import { hashBytes, hashText, RADIX } from '../../../../src/store/kv/values/content-hash.ts';
import { hashBlocks, MODULE } from '../../../../src/store/kv/values/vector-hash.ts';
import { fc } from '../../../helpers/properties.ts';

const SOURCE = 'src/store/kv/values/vector-hash.wat';

test('any bytes have the hash that their polynomial has, wherever they lie', async () => {
  assert.ok(hashBlocks !== null, 'this processor has vector instructions');
  const contents = fc.uint8Array({ maxLength: 3000, size: 'max' });
  const property = fc.property(contents, fc.nat({ max: 9 }), fc.integer(), (content, start, seed) => {
    const bytes = new Uint8Array([...content, ...content, ...content]);
    let expected = seed;
    for (const byte of bytes.subarray(start)) expected = (Math.imul(expected, RADIX) + byte) | 0;
    if (start > bytes.length) return;
    assert.is(hashBytes(bytes, start, bytes.length, seed), expected);
    assert.is(hashText(Buffer.from(bytes.subarray(start)).toString('latin1'), seed), expected);
  });
  await fc.assert(property);
});

test('the binary module is what its text says', async () => {
  const { parseWat } = await wabt();
  const { buffer } = parseWat(SOURCE, readFileSync(SOURCE, 'utf8'), { simd: true }).toBinary({});
  assert.is(MODULE, Buffer.from(buffer).toString('base64'));
});

test.run();
