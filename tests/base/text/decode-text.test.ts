/** Tests that a file has the same text whichever program saved it, and that the error for other data names its position. */

import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeText } from '../../../src/base/text/decode-text.ts';
import { found } from '../../../src/base/text/found.ts';
import { readLines } from '../../../src/base/text/read-lines.ts';
import { TextError } from '../../../src/base/text/text-error.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('text files');

const TEXT = 'port_start: 5001\n# Zürich 東京 🚀\nservers: a\n';
const CRLF = TEXT.replaceAll('\n', '\r\n');

const SAVED: Readonly<Record<string, Buffer>> = {
  'UTF-8 with a byte-order mark': Buffer.from(`\ufeff${TEXT}`),
  'the line ends of Windows': Buffer.from(CRLF),
  'the line ends of an old Mac': Buffer.from(TEXT.replaceAll('\n', '\r')),
  'UTF-16 as PowerShell writes it': Buffer.from(`\ufeff${CRLF}`, 'utf16le'),
  'big-endian UTF-16': Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16(),
};

for (const [saving, bytes] of Object.entries(SAVED)) {
  test(`reads ${saving}`, () => assert.is(decodeText(bytes, 'f'), TEXT));
  test(`reads ${saving} line by line`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-text-'));
    writeFileSync(join(folder.path, 'f'), bytes);
    const lines: string[] = [];
    for await (const rows of readLines(join(folder.path, 'f'))) lines.push(...rows);
    assert.equal(
      lines.map(line => line.trimEnd()),
      TEXT.split('\n'),
    );
  });
}

test('any text of UTF-8 is read as it is', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), text => {
      if (/[\0\r]/.test(text)) return;
      assert.is(decodeText(Buffer.from(text), 'f'), text.replace(/^\ufeff/, ''));
    }),
    { numRuns: 500 },
  );
});

const errorOf = (bytes: Buffer): TextError => {
  try {
    decodeText(bytes, 'f');
  } catch (error) {
    assert.instance(error, TextError);
    return error as TextError;
  }
  throw new Error('accepted');
};

test('bytes that are no text are refused with the way out', () => {
  const advice = 'expected text: save the file as UTF-8';
  for (const [bytes, message] of [
    [Buffer.from('a: 1\r\n# sésame', 'latin1'), `f:2: ${advice}. Column 4 has a byte of another encoding`],
    [Buffer.from('ab\nc\0d'), `f:2: ${advice}. Column 2 has a zero byte`],
    [Buffer.from('no mark', 'utf16le'), `f:1: ${advice}. Column 2 has a zero byte`],
    [Buffer.from([0xff, 0xfe, 0x41]), `f: ${advice}`],
  ] as const)
    assert.is(errorOf(bytes).message, message);
  assert.is(errorOf(Buffer.from('\x89PNG', 'latin1')).message, 'f: expected text: this is a picture');
});

test('what is shown of a file is one short line without control characters', () => {
  assert.is(found(''), 'nothing');
  assert.is(found('\x1b[31mred\n'), '\\x1b[31mred\\n');
  assert.is(found('x'.repeat(100)), `${'x'.repeat(60)}… (100 characters)`);
  assert.is(found('a\u202eb'), 'a\\u202eb');
});

test.run();
