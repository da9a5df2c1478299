/** Tests the one rule that decides whether a benchmark fails. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Targets } from '../../bench/targets.ts';

test('a figure must reach its floor, or its goal if it has no floor', () => {
  const targets = new Targets();
  const add = (measure: string, value: number, floor: number | null, goal: number | null) =>
    targets.add({ measure, value, shown: '', better: 'higher', floor, goal });
  add('at the floor', 1, 1, 2);
  add('below the floor', 0, 1, 2);
  add('at its only goal', 2, null, 2);
  add('below its only goal', 1, null, 2);
  add('not measured', Number.NaN, null, 2);
  add('only shown', 0, null, null);
  targets.check('holds', true);
  targets.check('fails', false);
  assert.equal(targets.missed, ['below the floor', 'below its only goal', 'not measured', 'fails']);
});

test('the table for the manual shows each goal beside its figure, and marks a missed one', () => {
  const targets = new Targets();
  targets.add({ measure: 'writes', value: 0.98, shown: '0.98', better: 'higher', floor: null, goal: 1.1 });
  targets.add({ measure: 'latency', value: 0.65, shown: '0.65', better: 'lower', floor: null, goal: 1 });
  assert.equal(targets.figures().split('\n').slice(2), [
    '| writes | 0.98 | ≥ 1.10 ✗ |',
    '| latency | 0.65 | ≤ 1 ✓ |',
  ]);
});

test.run();
