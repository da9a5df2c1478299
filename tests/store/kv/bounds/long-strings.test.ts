/**
 * Tests that long strings change in place: they behave like plain strings, and a snapshot in progress keeps their old content.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hashText } from '../../../../src/store/kv/values/content-hash.ts';
import { PagedText, patched } from '../../../../src/store/kv/values/paged-text.ts';
import { Random } from '../random/random.ts';
import { Replica } from '../replica.ts';

test('a paged text has the content and the hash of a plain string with the same patches', () => {
  const random = new Random(1);
  const near = (most: number): number => Math.max(2048 * random.draw(most) + random.pick([-1, 0, 1, 700]), 0);
  for (let round = 0; round < 40; round++) {
    let plain = 'ab\xff'.repeat(10_000).slice(0, near(5));
    const pages = new PagedText(plain);
    for (let step = 0; step < 12; step++) {
      const patch = { at: near(2 + 3 * step), bytes: String.fromCharCode(random.draw(256)).repeat(near(3)) };
      plain = patched(plain, [patch]);
      pages.write(patch);
      const [start, end] = [near(30), near(30)];
      assert.ok(pages.text === plain && pages.slice(start, end) === plain.slice(start, end));
      assert.is(pages.hash, hashText(plain));
      assert.ok(Object.is(pages.charCodeAt(start), plain.charCodeAt(start)));
    }
  }
});

test('a snapshot in progress keeps a long string as it was', () => {
  const replica = new Replica();
  replica.run('setrange', 'k', '300000', 'old');
  const [text, hash] = [replica.run('get', 'k'), replica.machine.hash()];
  const cursor = replica.machine.beginSnapshot();
  replica.runAll([
    ['setrange', 'k', '300000', 'new'],
    ['setbit', 'k', '7', '1'],
    ['bitfield', 'k', 'set', 'u16', '#1023', '16706'],
    ['append', 'k', '!'],
  ]);
  const chunks: Uint8Array[] = [];
  for (let chunk = cursor.next(65_536); chunk !== null; chunk = cursor.next(65_536)) chunks.push(chunk);
  const other = new Replica();
  other.restore(chunks);
  assert.ok(other.read('get', 'k') === text);
  assert.is(other.machine.hash(), hash);
  // A restart checks the running hash against the content.
  replica.restart();
  assert.equal(
    [
      ['0', '0'],
      ['2046', '2047'],
      ['-4', '-1'],
    ].map(range => replica.read('getrange', 'k', ...range)),
    ['\x01', 'AB', 'new!'],
  );
});

test.run();
