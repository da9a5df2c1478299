/**
 * Tests that the texts in keys and values are as wide as the program assumes: wide characters, accents, emoji and flags.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterAfter, clusterBefore, clustersOf, textWidth } from '../../../src/base/display/clusters.ts';
import { asciiText, fit, fitRight, printable, wrap } from '../../../src/base/display/text.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('clusters');

const FAMILY = '👨‍👩‍👧‍👦';

const WIDTHS = [
  ['café', 4, 4],
  ['cafe\u0301', 4, 4],
  ['日本', 4, 2],
  ['ไทยนี้', 4, 4],
  ['हिन्दी', 5, 3],
  ['\u1112\u1161\u11ab', 2, 1],
  ['👍🏽!', 3, 2],
  [`${FAMILY}!`, 3, 2],
  ['❤️❤', 3, 2],
  ['🇩🇪🇫🇷', 4, 2],
  ['1️⃣', 2, 1],
] as const;

for (const [text, cells, characters] of WIDTHS) {
  test(`${text} takes ${cells} cells`, () => {
    assert.is(textWidth(text), cells);
    assert.is([...clustersOf(text)].length, characters);
    assert.is(printable(text), text, 'it is shown as it is');
  });
}

test('what cannot be seen, or would pile up, is written out', () => {
  assert.is(printable('a\u200db'), 'a\\u{200d}b');
  assert.is(printable('a\ufe0f'), 'a\\u{fe0f}');
  assert.is(printable('\u0301a'), '\\u{301}a');
  assert.is(printable('\u202eabc'), '\\u{202e}abc');
  assert.is(printable('z\u0301\u0302\u0303\u0304\u0305'), 'z\u0301\u0302\u0303\u0304\\u{305}');
});

const characters = fc.constantFrom('a', ' ', 'é', 'e\u0301', '漢', '👍🏽', FAMILY, '❤️', '🇩🇪', 'हि', '─');
const texts = fc.array(characters, { maxLength: 20 }).map(parts => parts.join(''));

test('cut to any width, a text is exactly as wide, and no character is cut in two', async () => {
  await fc.assert(
    fc.property(texts, fc.integer({ min: 1, max: 30 }), (text, width) => {
      const whole = new Set([...clustersOf(`${text}… `)].map(cluster => cluster.text));
      for (const cut of [fit(text, width), fitRight(text, width)]) {
        assert.is(textWidth(cut), width);
        for (const cluster of clustersOf(cut)) assert.ok(whole.has(cluster.text), cluster.text);
      }
      assert.is(asciiText(text).length, textWidth(text));
      for (const line of wrap(text, width)) assert.ok(textWidth(line) <= Math.max(2, width), line);
    }),
  );
});

test('the cursor of a line goes over one character at a time, both ways', async () => {
  await fc.assert(
    fc.property(texts, text => {
      const starts = [0];
      while ((starts.at(-1) ?? 0) < text.length) starts.push(clusterAfter(text, starts.at(-1) ?? 0));
      const back = [text.length];
      while ((back.at(-1) ?? 0) > 0) back.push(clusterBefore(text, back.at(-1) ?? 0));
      assert.equal(back.reverse(), starts);
    }),
  );
});

test.run();
