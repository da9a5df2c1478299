import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { resultOf } from '../../../../src/store/kv/pausing.ts';
import { BLOCK_SIZE, BlockBuilder } from '../../../../src/store/kv/values/item-blocks.ts';

test('the items that remain after many removals share one block', () => {
  const owner = {};
  const blocks = Array.from({ length: BLOCK_SIZE }, (_, index) => {
    const start = index * BLOCK_SIZE;
    const items = Array.from({ length: BLOCK_SIZE }, (_, at) => `item ${start + at}`);
    return { items, start, owner, digest: null };
  });
  const removals = blocks.flatMap(({ items, start }) =>
    items.slice(1).map((_, at) => ({ position: start + 1 + at, item: null })),
  );
  const builder = new BlockBuilder(owner, 0);
  resultOf(builder.addSpliced(blocks, 0, removals));
  assert.deepEqual(
    builder.blocks.map(({ items }) => items),
    [blocks.map(({ items }) => items[0])],
  );
});

test.run();
