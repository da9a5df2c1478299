/** Tests the aligner of text tables. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { tableLines } from '../../src/base/display/table.ts';

test('wide characters keep the columns straight, and no line ends in a space', () => {
  const rows = [
    ['名前', 'x'],
    ['abc', ''],
    ['a', 'yz'],
  ];
  assert.equal(tableLines(rows), ['名前  x', 'abc', 'a     yz']);
  assert.equal(tableLines(rows, { gap: '|', align: 'right' }), ['名前| x', ' abc|', '   a|yz']);
});

test.run();
