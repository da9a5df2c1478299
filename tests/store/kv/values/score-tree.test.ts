/**
 * Tests the tree of sorted sets against a sorted array.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ScoreTree } from '../../../../src/store/kv/values/score-tree.ts';
import { seededDraw } from '../random/random.ts';

type Pair = readonly [member: string, score: number];

const inOrder = ([a, scoreA]: Pair, [b, scoreB]: Pair) => scoreA - scoreB || (a < b ? -1 : 1);

function pairsOf(tree: ScoreTree, start = 0, end = tree.size, backwards = false): Pair[] {
  const pairs: Pair[] = [];
  tree.visit(start, end, (member, score) => pairs.push([member, score]), backwards);
  return pairs;
}

/** Repeatedly grows the tree to some thousand members and empties it again. `check` is called from time to time. */
function live(seed: number, check: (tree: ScoreTree, model: ReadonlyMap<string, number>) => void): void {
  const draw = seededDraw(seed);
  const tree = new ScoreTree();
  const model = new Map<string, number>();
  for (let step = 0; step < 30_000; step++) {
    const grows = Math.floor(step / 7_500) % 2 === 0;
    const member = `m${draw(4_000)}`;
    const score = model.get(member);
    if (score !== undefined) {
      tree.remove(score, member);
      model.delete(member);
    }
    if (grows) {
      // Uses either few scores, so that many members share one, or increasing scores like timestamps.
      const next = seed % 2 === 0 ? draw(50) : step;
      tree.insert(next, member);
      model.set(member, next);
    }
    if (step % 1_500 === 0) check(tree, model);
  }
}

test('members are in the order of score and bytes, whatever came and went', () => {
  for (const seed of [1, 2]) {
    live(seed, (tree, model) => {
      const expected = [...model].sort(inOrder);
      assert.equal(pairsOf(tree), expected);
      const [start, end] = [expected.length >> 2, expected.length >> 1];
      assert.equal(pairsOf(tree, start, end), expected.slice(start, end));
      assert.equal(pairsOf(tree, start, end, true), expected.slice(start, end).reverse());
      for (const [rank, [member, score]] of expected.entries()) assert.is(tree.rankOf(score, member), rank);
      for (const score of [-1, 0, 25, 49, 50, 1e9]) {
        assert.is(tree.rankOf(score, ''), expected.filter(pair => pair[1] < score).length);
        assert.is(tree.rankOf(score, null), expected.filter(pair => pair[1] <= score).length);
      }
    });
  }
});

test('a copy stays as it is while the tree changes, and the tree while the copy does', () => {
  const kept: { readonly copy: ScoreTree; readonly pairs: readonly Pair[] }[] = [];
  live(4, (tree, model) => {
    const copy = tree.copy();
    copy.insert(7.5, 'only in the copy');
    assert.is(tree.size, model.size);
    copy.remove(7.5, 'only in the copy');
    kept.push({ copy, pairs: [...model].sort(inOrder) });
  });
  for (const { copy, pairs } of kept) assert.equal(pairsOf(copy), pairs);
});

test.run();
