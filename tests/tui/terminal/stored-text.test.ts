/**
 * Tests that stored bytes are shown as text if they are text, and as bytes otherwise.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { storedText } from '../../../src/base/display/text.ts';
import { bytesOfText } from '../../../src/base/stored-text.ts';

test('text in UTF-8 is shown as text, also when its last character is cut', () => {
  assert.is(storedText(bytesOfText('Zürich 東京')), 'Zürich 東京');
  assert.is(storedText(bytesOfText('東京').slice(0, 5)), '東');
});

test('bytes that are no text never look like text', () => {
  assert.is(storedText('\xac\x00a'), '\\xac\\x00a');
  assert.is(storedText(bytesOfText('a\x1b[2J')), 'a\\x1b[2J');
});

test.run();
