/**
 * Tests the matrices of partition, bridge and ring.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { bridgeMatrix, partitionMatrix, ringMatrix } from '../../../src/cluster/router/shapes.ts';

const test = suite('shapes of the network');

/** Formats a matrix as `01 23`: one group of digits per node, with the nodes that it can reach. */
const seen = (matrix: readonly (readonly number[])[]): string =>
  matrix.map(row => row.flatMap((cut, to) => (cut === 0 ? [to] : [])).join('')).join(' ');

const range = (size: number) => Array.from({ length: size }, (_, i) => i);

test('a partition keeps each group together', () => {
  assert.is(
    seen(
      partitionMatrix(5, [
        [0, 1],
        [2, 3, 4],
      ]),
    ),
    '01 01 234 234 234',
  );
  assert.is(seen(partitionMatrix(4, [[0, 1]])), '01 01 2 3');
});

test('a bridge is seen by both halves, which do not see each other', () => {
  assert.is(seen(bridgeMatrix(5, range(5), 2)), '012 012 01234 234 234');
  assert.is(seen(bridgeMatrix(5, range(5), 0)), '01234 012 012 034 034');
  assert.is(seen(bridgeMatrix(4, range(4), 2)), '02 123 0123 123');
});

test('in a ring every node sees a majority, no two the same, links go both ways', () => {
  assert.is(seen(ringMatrix(5, range(5))), '014 012 123 234 034');
  for (let size = 4; size <= 12; size++) {
    const matrix = ringMatrix(size, range(size));
    const rows = seen(matrix).split(' ');
    assert.is(new Set(rows).size, size, `size ${size}`);
    for (const [from, row] of matrix.entries()) {
      const visible = row.filter(cut => cut === 0).length;
      assert.ok(visible > size / 2 && visible < size, `size ${size}: ${visible}`);
      for (const [to, cut] of row.entries()) assert.is(cut, matrix[to]?.[from]);
    }
  }
});

test.run();
