/** Tests that shortened values stay different, well-formed and short. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../src/base/random.ts';
import { shortenApart } from '../../../src/base/text/shorten-apart.ts';

const shortened = (...values: readonly unknown[]): readonly string[] => values.map(shortenApart(values, 24));

test('a short value stays whole, with its spaces', () => {
  assert.equal(shortened('a   b', null, 7, ['x', null]), ['"a   b"', 'null', '7', '["x",null]']);
});

test('values that only look the same get escapes, and others do not', () => {
  assert.equal(shortened('café', 'cafe\u0301', 'thé'), ['"caf\\u00e9"', '"cafe\\u0301"', '"thé"']);
  assert.equal(shortened('a b', 'a\u00a0b'), ['"a b"', '"a\\u00a0b"']);
});

test('a long value keeps its beginning, and the part in which another one differs', () => {
  const [before, after] = ['a'.repeat(100), 'z'.repeat(100)];
  assert.equal(shortened(`${before}open${after}`, `${before}paid${after}`), [
    '"aaaaaaaaaaaa…aaaaaaaaaaaaopenzzzzzzzz…"',
    '"aaaaaaaaaaaa…aaaaaaaaaaaapaidzzzzzzzz…"',
  ]);
});

test('a long list keeps the items in which another one differs', () => {
  const items = Array.from({ length: 50 }, (_, at) => String(at));
  assert.equal(shortened(items, items.toSpliced(30, 1)), [
    '["0","1",…,"28","29","30","31",…]',
    '["0","1",…,"28","29","31","32",…]',
  ]);
});

test('the values of a compare-and-set are compared with plain ones', () => {
  const long = 'x'.repeat(50);
  assert.match(shortened([`${long}old`, `${long}new`], `${long}old`)[0] ?? '', /old".*new"/);
});

test('up to five different texts never look equal, and each is valid JSON', () => {
  const random = new Random(1);
  const letters = ['a', '"', '\\', ' ', 'é', '😀', 'ش', 'e\u0301'];
  const letter = (): string => letters[random.below(letters.length)] ?? '';
  for (let round = 0; round < 500; round++) {
    const base = Array.from({ length: random.below(200) }, letter);
    const variant = (): string =>
      base.toSpliced(random.below(base.length + 1), random.below(2), letter()).join('');
    const values = [...new Set(Array.from({ length: 5 }, variant))];
    const texts = shortened(...values);
    assert.is(new Set(texts).size, values.length, texts.join('\n'));
    for (const text of texts)
      assert.ok(JSON.parse(text).isWellFormed() && JSON.parse(text).length < 130, text);
  }
});

test.run();
