/** Tests the one rule that decides whether a benchmark fails. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Targets } from '../../bench/targets.js';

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

test.run();
