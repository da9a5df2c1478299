import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { textWidth } from '../../../src/base/display/clusters.ts';
import { wrap } from '../../../src/base/display/text.ts';

test('lines are wrapped at words and never wider than asked', () => {
  assert.equal(wrap('one two three', 7), ['one two', 'three']);
  assert.equal(wrap('', 7), ['']);
  for (const line of wrap('漢字 '.repeat(9) + 'x'.repeat(50), 11)) assert.ok(textWidth(line) <= 11, line);
});

test('a word of megabytes is cut into full lines, and loses nothing', () => {
  for (const [part, perLine] of [
    ['x', 75],
    ['漢', 37],
    ['e\u0301', 75],
  ] as const) {
    const lines = wrap(`a ${part.repeat(perLine * 20_000 + 1)} b`, 75);
    assert.equal([lines.length, lines[0], lines.at(-1)], [20_002, 'a', `${part} b`]);
    assert.ok(lines.slice(1, -1).every(line => line === part.repeat(perLine)));
  }
  assert.equal(wrap('漢字', 1), ['漢', '字']);
});

test.run();
