/**
 * Tries a sample of the endurance sweep, and plants bugs that the sweep must find. `npm run search -- endurance` tries all trials.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { Successors } from '../../../src/store/node/leadership/successors.ts';
import { AppendPipeline } from '../../../src/store/node/loop/append-pipeline.ts';
import { casesOf, inLongForm } from '../../helpers/long-form.ts';
import { runTrial } from './trial.ts';
import { nameOf, TRIALS } from './trials.ts';

const SAMPLE = TRIALS.filter((_, at) => at % 47 === 2);

for (const trial of casesOf(SAMPLE, 2))
  test(nameOf(trial), async () => {
    await runTrial({ ...trial, seed: 1 });
  });

/** Demands that a trial passes, and that it fails with the bug. */
async function assertFinds(name: string, failure: RegExp, plant: (patches: Patches) => void): Promise<void> {
  const trial = { ...(TRIALS.find(one => nameOf(one) === name) ?? assert.fail(name)), seed: 1 };
  await runTrial(trial);
  using patches = new Patches();
  plant(patches);
  await assert.rejects(runTrial(trial), { message: failure });
}

inLongForm(test)('the sweep finds the leak if a node keeps all work that waits for its full disk', () =>
  assertFinds('disk NODE full, at a follower, idle', /^memory/, patches => {
    const kept = new WeakMap<AppendPipeline, unknown[]>();
    patches.method(
      AppendPipeline,
      'push',
      push =>
        function (this: AppendPipeline, work) {
          if (!kept.has(this)) kept.set(this, []);
          if (this.isFull) kept.get(this)?.push(work);
          push.call(this, work);
        },
    );
  }),
);

inLongForm(test)('the sweep finds the stall if a leader insists on one successor', () =>
  assertFinds('disk NODE full, at a leader that removes a voter, idle', /^progress/, patches =>
    patches.method(Successors, 'leastTried', () => voters => voters),
  ),
);

test.run();
