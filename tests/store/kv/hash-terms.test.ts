/** @module Tests the sum of the terms of the running hash. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HashTerms } from '../../../src/store/kv/store/hash-terms.ts';

test('waiting terms need little memory, and give the same sum as terms that are mixed at once', () => {
  const [waiting, mixed] = [new HashTerms(), new HashTerms()];
  const before = process.memoryUsage().arrayBuffers;
  for (let term = 0; term < 100_000; term++) {
    for (const terms of [waiting, mixed]) terms.add(term % 3 === 0 ? -1 : 1, term, 7 * term, 1, 0, term, 0);
    mixed.sum();
  }
  assert.ok(process.memoryUsage().arrayBuffers - before < 2 ** 20);
  assert.equal(waiting.sum(), mixed.sum());
});

test.run();
