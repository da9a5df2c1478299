/** @module Compares the index of the log with a plain array. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LogIndex } from '../../../src/store/storage/log-index.ts';
import { Random } from '../kv/random/random.ts';

test('positions and terms stay right while the log grows, is cut, compacted and restarted', () => {
  const random = new Random(1);
  const index = new LogIndex(0, 0);
  let base = { index: 0, term: 0 };
  let entries: { term: number; sequence: number; offset: number; dataLength: number }[] = [];
  let term = 1;
  for (let round = 1; round <= 120; round++) {
    const kept = random.draw(3) === 0 ? random.draw(entries.length + 1) : entries.length;
    if (kept < entries.length) term++;
    entries.length = kept;
    for (let left = 1 + random.draw(500); left > 0; left--) {
      if (random.draw(100) === 0) term++;
      const entry = { term, sequence: round, offset: random.draw(10_000), dataLength: random.draw(10_000) };
      entries.push(entry);
      index.add(base.index + entries.length, term, round, entry.offset, entry.dataLength);
    }
    const dropped = random.pick([0, 0, 0, random.draw(entries.length), round % 4 === 0 ? entries.length : 1]);
    base = { index: base.index + dropped, term: entries[dropped - 1]?.term ?? base.term };
    entries = entries.slice(dropped);
    for (const to of [base.index, base.index - 1, base.index + entries.length + 1]) index.compactTo(to);
    if (round % 50 === 0) {
      base = { index: base.index + 7, term };
      entries = [];
      index.reset(base.index, term);
    }
    const last = base.index + entries.length;
    const found = entries.map((_, at) => ({
      term: index.term(index.first + at),
      ...index.position(index.first + at),
    }));
    assert.is(JSON.stringify(found), JSON.stringify(entries), `round ${round}`);
    assert.equal([index.first, index.last, index.term(base.index)], [base.index + 1, last, base.term]);
    for (const outside of [
      index.term(base.index - 1),
      index.term(last + 1),
      index.position(base.index),
      index.position(last + 1),
    ])
      assert.is(outside, undefined);
    assert.is(
      index.lastIndexUpTo(round - 1),
      base.index + entries.filter(({ sequence }) => sequence < round).length,
    );
  }
});

test('a log that begins in the middle adopts the term of its base only once', () => {
  const index = new LogIndex(5, undefined);
  for (const term of [2, 3]) index.adoptBaseTerm(term);
  assert.is(index.term(5), 2);
});

/** The entries 5 to 8 have the terms 2, 2, 3 and 4, and are in the segments 1, 1, 3 and 3. */
function indexOfFour(): LogIndex {
  const index = new LogIndex(4, 1);
  for (const [at, term] of [2, 2, 3, 4].entries()) index.add(5 + at, term, at < 2 ? 1 : 3, 100 * at, at);
  return index;
}

/** Returns the first index, and the terms from the base to the last entry. */
const termsOf = (index: LogIndex): unknown[] => [
  index.first,
  Array.from({ length: index.last - index.first + 2 }, (_, at) => index.term(index.first - 1 + at)),
];

test('an entry replaces those from its index on, together with their terms', () => {
  for (const [at, term, terms] of [
    [8, 5, [1, 2, 2, 3, 5]],
    [8, 3, [1, 2, 2, 3, 3]],
    [6, 2, [1, 2, 2]],
    [5, 4, [1, 4]],
  ] as const) {
    const index = indexOfFour();
    index.add(at, term, 9, 8, 7);
    assert.equal(
      [termsOf(index), index.position(at)],
      [[5, terms], { sequence: 9, offset: 8, dataLength: 7 }],
    );
  }
});

test('a cut beyond the end drops nothing, and a cut before the beginning keeps the base', () => {
  const index = indexOfFour();
  index.truncateFrom(20);
  assert.equal(termsOf(index), [5, [1, 2, 2, 3, 4]]);
  index.truncateFrom(2);
  assert.equal(termsOf(index), [5, [1]]);
});

test('compaction keeps the terms from its index on', () => {
  for (const at of [4, 5, 6, 7, 8]) {
    const index = indexOfFour();
    index.compactTo(at);
    index.add(9, 4, 3, 0, 0);
    assert.equal(termsOf(index), [at + 1, [1, 2, 2, 3, 4, 4].slice(at - 4)]);
  }
});

test('a restarted log has none of the old terms, also if it restarts at a lower index', () => {
  const index = indexOfFour();
  index.compactTo(5);
  index.reset(1, 7);
  for (const at of [2, 3]) index.add(at, 6 + at, 4, at, 0);
  assert.equal([termsOf(index), index.position(2)?.offset], [[2, [7, 8, 9]], 2]);
});

test('the last entry up to a segment is the base if those segments have none', () => {
  const index = indexOfFour();
  const lastIndexes = () => [0, 1, 2, 3, 4].map(sequence => index.lastIndexUpTo(sequence));
  assert.equal(lastIndexes(), [4, 6, 6, 8, 8]);
  index.compactTo(7);
  assert.equal(lastIndexes(), [7, 7, 7, 8, 8]);
});

test.run();
