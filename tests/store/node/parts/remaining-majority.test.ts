/** @module Tests what an operator is told if a removal would leave no working majority. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isMajority, noMajorityText } from '../../../../src/store/node/remaining-majority.js';

test('a majority is more than half', () => {
  assert.equal(
    [isMajority(2, 3), isMajority(2, 4), isMajority(3, 4), isMajority(1, 3)],
    [true, false, true, false],
  );
});

test('the refusal for a node names the counts, the silent nodes, and the command that overrides it', () => {
  assert.match(
    noMajorityText({ node: 4 }, 5, [1, 2, 3]),
    /^without node 4, only 2 of 5 voters would work, and a majority is 3: .* remove nodes 1, 2, 3, .*`remove 4 force`/,
  );
  assert.match(noMajorityText({ node: 0 }, 2, [1]), /only 1 of 2 .* majority is 2: .* remove node 1, which/);
});

test('the refusal for a host names each host of a silent node once', () => {
  const residences = ['a', 'b', 'b', 'c', 'd'].map((host, node) => ({ node, host }));
  const textFor = (...silent: readonly number[]) => noMajorityText({ host: 'd', residences }, 4, silent);
  assert.match(textFor(1, 2), /^without host d, .* remove host b \(nodes 1, 2\), .*`--force`/);
  assert.match(textFor(1, 3), /remove hosts b, c \(nodes 1, 3\),/);
});

test.run();
