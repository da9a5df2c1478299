/** @module Tests a line of text with its checksum. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sealedLine, unsealedLine } from '../../../src/store/storage/sealed-line.ts';
import { ascii } from './stored-files.ts';

test('a line is followed by its CRC-32 in eight hexadecimal digits', () => {
  assert.equal(sealedLine('123456789'), ascii('123456789\ncbf43926\n'));
  assert.equal(sealedLine(''), ascii('\n00000000\n'));
});

test('a line with its checksum is read, whatever follows', () => {
  assert.is(unsealedLine(ascii('123456789\ncbf43926\n  more\n')), '123456789');
  assert.is(unsealedLine(sealedLine('größer')), 'größer');
});

test('a line without its whole checksum is none', () => {
  for (const text of [
    '',
    '123456789',
    '123456789\ncbf43926',
    '123456789\ncbf43927\n',
    '123456780\ncbf43926\n',
  ])
    assert.is(unsealedLine(ascii(text)), null, text);
});

test.run();
