/** Tests when the warm-up of a series counts the threads as warm. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isWarm } from '../../../src/cli/series/warm-up.ts';

test('cold nodes are not warm, although their speed is steady', () => {
  assert.is(isWarm([450, 600, 595, 600, 590, 605]), false);
});

test('nodes are not warm while their speed rises', () => {
  assert.is(isWarm([600, 1_100, 1_700, 2_000, 2_500, 3_000, 3_400]), false);
});

test('nodes are warm when many calls have brought no further gain', () => {
  assert.is(isWarm([600, 1_100, 1_700, 2_000, 2_230, 2_330, 2_340, 2_420]), true);
});

test('a few fast rehearsals show no trend', () => {
  assert.is(isWarm([20_000, 20_000, 20_000]), false);
});

test.run();
