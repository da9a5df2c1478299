/**
 * Holds each lasting fault for a long time, and checks progress, memory and recovery. By default, this file tries a sample.
 * `RAFTKV_SWEEP=K/N` tries every Nth trial of the whole sweep, from the Kth on, and `RAFTKV_SWEEP_ONLY` selects trials by a regular expression.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { Patches } from '../../../src/sim/mutants/mutant.js';
import { Successors } from '../../../src/store/node/leadership/successors.js';
import { AppendPipeline } from '../../../src/store/node/loop/append-pipeline.js';
import { runTrial } from './trial.js';
import { nameOf, TRIALS } from './trials.js';

const { RAFTKV_SWEEP, RAFTKV_SWEEP_ONLY = '', TEST_SEED = '1' } = process.env;
const SAMPLE = '3/41';
const [first = 0, every = 0] = (RAFTKV_SWEEP ?? SAMPLE).split('/').map(Number);
assert.ok(first >= 1 && first <= every, `RAFTKV_SWEEP: expected K/N, found ${RAFTKV_SWEEP}`);
const seed = TEST_SEED === 'random' ? Math.floor(Math.random() * 2 ** 31) : Number(TEST_SEED);
if (TEST_SEED === 'random') process.stdout.write(`TEST_SEED=${seed}\n`);

const chosen = TRIALS.filter(trial => new RegExp(RAFTKV_SWEEP_ONLY).test(nameOf(trial)));
for (const trial of chosen.filter((_, at) => at % every === first - 1))
  test(nameOf(trial), async () => {
    await runTrial({ ...trial, seed });
  });

/** Demands that a trial passes, and that it fails with the bug. */
async function assertFinds(name: string, failure: RegExp, plant: (patches: Patches) => void): Promise<void> {
  const trial = { ...(TRIALS.find(one => nameOf(one) === name) ?? assert.fail(name)), seed: 1 };
  await runTrial(trial);
  const patches = new Patches();
  plant(patches);
  try {
    await assert.rejects(runTrial(trial), { message: failure });
  } finally {
    patches.undo();
  }
}

if (RAFTKV_SWEEP === undefined) {
  test('the sweep finds the leak if a node keeps all work that waits for its full disk', () =>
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
    }));

  test('the sweep finds the stall if a leader insists on one successor', () =>
    assertFinds('disk NODE full, at a leader that removes a voter, idle', /^progress/, patches =>
      patches.method(Successors, 'leastTried', () => voters => voters),
    ));
}

test.run();
