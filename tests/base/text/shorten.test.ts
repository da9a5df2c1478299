import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { beginningOf, endingOf, shorten } from '../../../src/base/text/shorten.ts';

const CHARACTERS = ['a', '👩🏽‍💻', 'e\u0301', '🇩🇪', '🇫🇷', ' ', '👨‍👩‍👧', 'ن', '1\ufe0f\u20e3', 'z'];

test('each cut keeps as many whole characters as fit', () => {
  const text = CHARACTERS.join('');
  const beginnings = ['', ...CHARACTERS.map((_, at) => CHARACTERS.slice(0, at + 1).join(''))];
  const endings = [...CHARACTERS.map((_, at) => CHARACTERS.slice(at).join('')), ''];
  for (let max = 0; max <= text.length; max++) {
    assert.is(
      beginningOf(text, max),
      beginnings.findLast(({ length }) => length <= max),
    );
    assert.is(
      endingOf(text, max),
      endings.find(({ length }) => length <= max),
    );
  }
});

test('only a text that is too long gets an ellipsis', () => {
  assert.equal([shorten('abc', 3), shorten('abcd', 3), shorten('abcd', 3, 2)], ['abc', 'abc…', 'ab…']);
});

test.run();
