/** Tests that printed texts cannot affect the user's terminal. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { bytesOfText, printBytes } from '../../../src/base/stored-text.ts';
import { printable, printableLine, textFor } from '../../../src/base/text/printable.ts';

const test = suite('printable');

test('codes, marks of direction and invisible characters are shown, lines and letters stay', () => {
  assert.is(printable('é 東京 ✓\n\tx'), 'é 東京 ✓\n\tx');
  assert.is(
    printable('\x1b]52;c;eA==\x07\r\x9b2J\u202e\u{e0041}'),
    '\\x1b]52;c;eA==\\x07\\x0d\\u009b2J\\u202e\\udb40\\udc41',
  );
});

test('joiners stay in emoji and in the scripts that need them, and are shown where they would hide', () => {
  const readable = [
    '👩\u200d👩\u200d👧',
    '👩🏽\u200d💻',
    '🏳\ufe0f\u200d🌈',
    '🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}',
    'می\u200cخواهم',
    'क्\u200dष',
  ];
  for (const text of readable)
    assert.equal([printable(text), printableLine(text), printBytes(bytesOfText(text))], [text, text, text]);
  const hidden = [
    'ad\u200dmin',
    'ad\u200cmin',
    '1\u200d2',
    '👩\u200d',
    'ی\u200c\u200c',
    'ی\u202e',
    '🏴\u{e0041}',
  ];
  for (const text of hidden) assert.match(printable(text), '\\u');
});

test('JSON means the same afterwards', () => {
  const value = { '\u202ekey': ['\x1b\x7f\x9b\u2028', '\u{e0041}é'] };
  const shown = printable(JSON.stringify(value));
  assert.not.match(shown, /\p{Cc}|\p{Cf}|\p{Zl}/u);
  assert.equal(JSON.parse(shown), value);
});

test('only a terminal gets it escaped', () => {
  assert.is(textFor({ isTTY: true }, '\x1b[2J'), '\\x1b[2J');
  assert.is(textFor({}, '\x1b[2J'), '\x1b[2J');
});

test.run();
