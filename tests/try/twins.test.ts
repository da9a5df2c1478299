/**
 * Judges a sample of the generated twins. `npm run bench -- try twins` judges a thousand pairs.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Twins, twinsOf } from '../../bench/try/twins/generate.js';
import { brokenRules, judgeTwins, pairText } from '../../bench/try/twins/judge-twins.js';

async function brokenBy(twins: readonly Twins[]): Promise<readonly string[]> {
  const pairs = [];
  for await (const pair of judgeTwins(twins)) pairs.push(pair);
  return Object.values(brokenRules(pairs)).flat().map(pairText);
}

test('no wrong twin passes, every correct twin passes, and no variation changes a verdict', async () => {
  assert.equal(await brokenBy(Array.from({ length: 18 }, (_, seed) => twinsOf(seed, ['explore']))), []);
});

test('a client without an error listener fails inside a test runner, and passes with one', async () => {
  const twins = twinsOf(9, ['node:test']);
  assert.is(twins.change, 'no error listener');
  assert.equal(await brokenBy([twins]), []);
});

test.run();
