/**
 * Tests the cache of the newest entries. Its limit applies to all memory that the cached entries keep in use.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { EntryCache } from '../../../src/store/storage/entry-cache.ts';
import type { Entry } from '../../../src/store/storage/model.ts';

const entryOf = (index: number, data: Uint8Array): Entry => ({ index, term: 1, type: 'normal', data });

/** Creates entries whose data are views of one message of `messageBytes`. */
function received(from: number, count: number, messageBytes: number): Entry[] {
  const message = new Uint8Array(messageBytes);
  return Array.from({ length: count }, (_, i) => entryOf(from + i, message.subarray(10 * i, 10 * i + 10)));
}

const present = (cache: EntryCache, last: number): Entry[] =>
  Array.from({ length: last }, (_, i) => cache.get(i + 1)).flatMap(entry => entry ?? []);

/** Returns all buffers that the entries of `cache` keep in memory. */
const heldBuffers = (cache: EntryCache, last: number): readonly ArrayBufferLike[] => [
  ...new Set(present(cache, last).map(({ data }) => data.buffer)),
];

const heldBytes = (cache: EntryCache, last: number): number =>
  heldBuffers(cache, last).reduce((total, buffer) => total + buffer.byteLength, 0);

test('small entries of large messages do not keep more memory than the limit', () => {
  const cache = new EntryCache(1_000_000);
  for (let index = 1; index <= 200; index++) cache.add(received(index, 1, 64_000)[0] as Entry);
  assert.ok(heldBytes(cache, 200) <= 1_000_000, `${heldBytes(cache, 200)} bytes`);
  assert.ok(cache.get(200) !== undefined);
});

test('of small entries what the engine adds counts too', () => {
  const cache = new EntryCache(1_000_000);
  for (let index = 1; index <= 10_000; index++) cache.add(received(index, 1, 50)[0] as Entry);
  const bytesEach = 1_000_000 / present(cache, 10_000).length;
  assert.ok(bytesEach > 400, `${bytesEach} bytes are counted an entry`);
});

test('a message that entries share counts once', () => {
  const cache = new EntryCache(200_000);
  for (const entry of received(1, 500, 64_000)) cache.add(entry);
  assert.is(present(cache, 500).length, 500);
});

test('a few of the newest stay though they are large, and never more than the second limit', () => {
  const cache = new EntryCache(100_000, { entries: 4, bytes: 1_000_000 });
  for (let index = 1; index <= 20; index++) cache.add(received(index, 1, 150_000)[0] as Entry);
  assert.is(present(cache, 20).length, 4);
  for (let index = 21; index <= 40; index++) cache.add(received(index, 1, 400_000)[0] as Entry);
  assert.is(present(cache, 40).length, 2);
  for (let index = 41; index <= 200; index++) cache.add(received(index, 1, 5_000)[0] as Entry);
  assert.ok(heldBytes(cache, 200) <= 100_000, 'many small ones are bound by the first');
});

test('however entries come and go, the count is right', () => {
  const cache = new EntryCache(100_000);
  let last = 0;
  const add = (count: number, messageBytes: number): void => {
    for (const entry of received(last + 1, count, messageBytes)) cache.add(entry);
    last += count;
  };
  for (let round = 0; round < 40; round++) {
    add(1 + (round % 7), 200 + round * 90);
    if (round % 5 === 4) {
      last -= 3;
      cache.truncateFrom(last + 1);
    }
    if (round % 11 === 10) cache.compactTo(last - 4);
    const overhead = 160 * present(cache, last).length + 240 * heldBuffers(cache, last).length;
    assert.is(cache.bytes, heldBytes(cache, last) + overhead);
  }
  cache.compactTo(last);
  assert.is(cache.bytes, 0);
});

/** Adds entries with 100 bytes of data in a buffer of their own. Each counts as 500 bytes. */
function fill(cache: EntryCache, from: number, to: number): EntryCache {
  for (let index = from; index <= to; index++) cache.add(entryOf(index, new Uint8Array(100)));
  return cache;
}

/** Returns the cached indexes up to 20, and the counted bytes. */
const contentOf = (cache: EntryCache): unknown[] => [
  present(cache, 20).map(({ index }) => index),
  cache.bytes,
];

test('the cache may be exactly full', () => {
  assert.equal(contentOf(fill(new EntryCache(1500), 1, 5)), [[3, 4, 5], 1500]);
  assert.equal(contentOf(fill(new EntryCache(1499), 1, 5)), [[4, 5], 1000]);
  assert.equal(contentOf(fill(new EntryCache(499), 1, 5)), [[], 0]);
});

test('the newest entries may exactly reach both limits for large entries', () => {
  const contentWith = (entries: number, bytes: number) =>
    contentOf(fill(new EntryCache(0, { entries, bytes }), 1, 5));
  assert.equal(contentWith(3, 1500), [[3, 4, 5], 1500]);
  assert.equal(contentWith(2, 1500), [[4, 5], 1000]);
  assert.equal(contentWith(3, 1499), [[4, 5], 1000]);
});

test('a read ends at its end, with the cache, or with the last entry that fits, but not before the first', () => {
  const cache = fill(new EntryCache(2000), 1, 6);
  const read = (from: number, to: number, maxBytes: number) =>
    cache.read(from, to, maxBytes).map(({ index }) => index);
  assert.equal(
    [read(3, 5, 1000), read(5, 9, 1000), read(2, 9, 1000), read(3, 3, 1000)],
    [[3, 4], [5, 6], [], []],
  );
  assert.equal([read(3, 7, 0), read(3, 7, 199), read(3, 7, 200)], [[3], [3], [3, 4]]);
});

test('an entry replaces those from its index on, also those that were dropped before', () => {
  const contentAfter = (index: number) => contentOf(fill(fill(new EntryCache(1500), 1, 6), index, index));
  assert.equal(contentAfter(6), [[4, 5, 6], 1500]);
  assert.equal(contentAfter(5), [[4, 5], 1000]);
  assert.equal(contentAfter(4), [[4], 500]);
  assert.equal(contentAfter(2), [[2], 500]);
});

test('an entry after a gap is the only one', () => {
  const cache = fill(fill(new EntryCache(5000), 1, 3), 5, 5);
  assert.equal([contentOf(cache), cache.get(4), cache.get(5)?.index], [[[5], 500], undefined, 5]);
});

test('compaction drops exactly the entries up to its index, and the cache goes on after it', () => {
  for (const [index, left] of [
    [1, [3, 4, 5]],
    [3, [4, 5]],
    [5, []],
    [9, []],
  ] as const) {
    const cache = fill(new EntryCache(1500), 1, 5);
    cache.compactTo(index);
    assert.equal(contentOf(cache), [left, 500 * left.length]);
    fill(cache, 6, 8);
    assert.equal([contentOf(cache), cache.get(6)?.index], [[[6, 7, 8], 1500], 6]);
  }
});

test('a cleared cache is empty, and goes on at any index', () => {
  const cache = fill(new EntryCache(1500), 1, 5);
  cache.clear();
  assert.equal(contentOf(cache), [[], 0]);
  assert.equal(contentOf(fill(cache, 1, 2)), [[1, 2], 1000]);
});

test('each entry keeps its index while thousands pass through the cache', () => {
  const cache = new EntryCache(1000);
  for (let index = 1; index <= 2500; index++) {
    fill(cache, index, index);
    const found = [index - 2, index - 1, index].map(at => cache.get(at)?.index);
    if (index > 1) assert.equal(found, [undefined, index - 1, index]);
  }
});

test.run();
