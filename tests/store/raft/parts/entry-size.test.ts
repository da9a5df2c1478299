/** @module Tests that the core counts the size of an entry as protobuf would encode it. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  entriesBytes,
  entryBytes,
  payloadBytes,
  prefixWithin,
  REFUSED_CHANGE_DATA,
  varintBytes,
} from '../../../../src/store/raft/log/entry-size.ts';
import { entry } from '../single-node.ts';

test('a number takes one byte for each seven bits', () => {
  assert.equal([0, 127, 128, 16_383, 16_384].map(varintBytes), [1, 1, 2, 2, 3]);
});

test('an entry has a tag and a value for its term and index, and for its type and data if it has them', () => {
  const sizes = [
    entry(1, 1),
    entry(128, 16_384),
    entry(1, 1, 'abc'),
    entry(1, 1, 'x'.repeat(128)),
    { ...entry(1, 1), type: 'conf-change' as const },
    { ...entry(1, 1), data: REFUSED_CHANGE_DATA },
  ].map(entryBytes);
  assert.equal(sizes, [4, 7, 4 + 2 + 3, 4 + 3 + 128, 6, 6]);
});

test('a prefix may fill its limit exactly, and has one entry at least', () => {
  const entries = [entry(1, 1, 'abc'), entry(2, 1), entry(3, 1, 'd')];
  assert.equal([entriesBytes(entries), payloadBytes(entries), prefixWithin([], 9)], [20, 4, 0]);
  assert.equal(
    [0, 12, 13, 19, 20].map(limit => prefixWithin(entries, limit)),
    [1, 1, 2, 2, 3],
  );
});

test.run();
