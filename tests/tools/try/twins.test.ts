/**
 * Judges a sample of the generated twins. `npm run bench -- try twins` judges a thousand pairs.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { needsRace, type Runner, type Twins, twinsOf } from '../../../bench/try/twins/generate.ts';
import { brokenRules, judgeTwins, pairText, processRunners } from '../../../bench/try/twins/judge-twins.ts';
import { inLongForm, isLong } from '../../helpers/long-form.ts';

function firstTwins(runner: Runner, isMeant: (twins: Twins) => boolean): Twins {
  for (let seed = 0; ; seed++) if (isMeant(twinsOf(seed, runner))) return twinsOf(seed, runner);
}

async function brokenBy(twins: readonly Twins[]): Promise<readonly string[]> {
  const pairs = [];
  for await (const pair of judgeTwins(twins)) {
    pairs.push(pair);
    // The runner kills a file that prints nothing for minutes.
    process.stdout.write('.');
  }
  return Object.values(brokenRules(pairs)).flat().map(pairText);
}

test('no wrong twin passes without a finding, no correct twin gets a proof, and no variation changes a verdict', async () => {
  assert.equal(
    await brokenBy(Array.from({ length: isLong ? 120 : 4 }, (_, seed) => twinsOf(seed, 'explore'))),
    [],
  );
});

test('a client without an error listener fails inside a test runner, and passes with one', async () => {
  const twins = firstTwins(
    'node:test',
    ({ change, variation }) => change === 'no error listener' && variation.parallel === 1,
  );
  assert.equal(await brokenBy([twins]), []);
});

inLongForm(test)(
  'a lock that is taken in two steps fails with a random token, and its correct twin passes',
  async () => {
    const twins = firstTwins(
      'node:test',
      ({ change, variation }) => needsRace(change) && variation.token.includes('random'),
    );
    assert.equal(await brokenBy([twins]), []);
  },
);

inLongForm(test)('a split SET is found under uvu, and is still listed without the hook', async () => {
  const { seed } = firstTwins(
    'uvu',
    ({ change, variation }) => change === 'SET … EX is split' && variation.parallel === 1,
  );
  const verdicts = [];
  for await (const pair of judgeTwins([twinsOf(seed, 'uvu'), twinsOf(seed, 'uvu', false)]))
    verdicts.push(pair.verdicts.wrong);
  assert.equal(verdicts, ['fail', 'listed']);
});

const VM_POOL = 'vitest, vmThreads';

inLongForm(processRunners().includes(VM_POOL) ? test : test.skip)(
  'the hook sees a client in a vm pool of Vitest, and a retry of the test hides no half-done write',
  async () => {
    const retried = firstTwins(
      VM_POOL,
      ({ change, variation }) =>
        change === 'SET … EX is split' && variation.hasPlugIn && variation.parallel === 1,
    );
    assert.equal(await brokenBy([twinsOf(12, VM_POOL), retried]), []);
  },
);

test.run();
