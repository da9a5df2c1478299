/**
 * Tests the map of large collections against a simple map.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hashText } from '../../../../src/store/kv/values/content-hash.ts';
import { TextMap } from '../../../../src/store/kv/values/text-map.ts';
import { seededDraw } from '../random/random.ts';

function contentOf(map: TextMap<number>, pageSize = 1000): [string, number][] {
  const entries: [string, number][] = [];
  let cursor = 0;
  do {
    const page = map.page(cursor, pageSize);
    for (const [text, value] of page.entries) entries.push([text, value]);
    cursor = page.next;
  } while (cursor !== 0);
  return entries.sort(([a], [b]) => (a < b ? -1 : 1));
}

const sorted = (model: ReadonlyMap<string, number>) => [...model].sort(([a], [b]) => (a < b ? -1 : 1));

test('it holds what a map holds, growing and shrinking; copies stay as they were', () => {
  const draw = seededDraw(5);
  const map = new TextMap<number>();
  const model = new Map<string, number>();
  const copies: [TextMap<number>, [string, number][]][] = [];
  for (let step = 0; step < 60_000; step++) {
    const text = `t${draw(9_000)}`;
    const grows = Math.floor(step / 15_000) % 2 === 0;
    if (grows) {
      map.set(text, step);
      model.set(text, step);
    } else assert.is(map.delete(text), model.delete(text));
    if (step % 6_000 === 0) {
      assert.is(map.size, model.size);
      assert.equal(contentOf(map), sorted(model));
      const copy = map.copy();
      copy.set('only there', 1);
      assert.is(map.has('only there'), false);
      copy.delete('only there');
      copies.push([copy, sorted(model)]);
    }
    if (step % 10 === 0) assert.is(map.get(text), model.get(text));
  }
  for (const [copy, content] of copies) assert.equal(contentOf(copy), content);
});

test('pages show whatever stays, while other texts come and go', () => {
  const draw = seededDraw(6);
  const map = new TextMap<number>();
  for (let i = 0; i < 3_000; i++) map.set(`stays${i}`, i);
  const seen = new Set<string>();
  let cursor = 0;
  let pages = 0;
  do {
    const page = map.page(cursor, 10);
    assert.ok(page.entries.length <= 12, `${page.entries.length} for 10`);
    for (const [text] of page.entries) seen.add(text);
    cursor = page.next;
    pages++;
    // The map grows to several times its size and shrinks again.
    for (let i = 0; i < 100; i++) {
      if (pages < 200) map.set(`passes${draw(20_000)}`, 0);
      else map.delete(`passes${draw(20_000)}`);
    }
  } while (cursor !== 0);
  for (let i = 0; i < 3_000; i++) assert.ok(seen.has(`stays${i}`), `stays${i}`);
});

/** Finds two texts with the same hash and length. All combinations of these texts then have the same hash, too. */
function twins(): readonly [string, string] {
  const draw = seededDraw(9);
  const seen = new Map<number, string>();
  for (;;) {
    const text = String.fromCharCode(...Array.from({ length: 8 }, () => draw(256)));
    const hash = hashText(text);
    const other = seen.get(hash);
    if (other !== undefined) return [other, text];
    seen.set(hash, text);
  }
}

test('texts that were made to have the same hash cost no more than others', () => {
  const pair = twins();
  const bits = 18;
  const textOf = (number: number): string =>
    Array.from({ length: bits }, (_, bit) => pair[(number >>> bit) & 1]).join('');
  const map = new TextMap<number>();
  // If each text were compared with all earlier ones, the test would exceed its timeout.
  for (let number = 0; number < 2 ** bits; number++) map.set(textOf(number), number);
  assert.is(map.size, 2 ** bits);
  assert.is(map.get(textOf(12_345)), 12_345);
  const copy = map.copy();
  for (let number = 0; number < 2 ** bits; number += 2) assert.ok(map.delete(textOf(number)));
  assert.is(map.has(textOf(2)), false);
  assert.is(map.get(textOf(3)), 3);
  assert.is(copy.get(textOf(2)), 2);
  assert.is(map.page(0, 10).entries.length, 2 ** (bits - 1), 'a cursor cannot stand between them');
});

test.run();
