/**
 * Interrupts each change of the members at its steps. By default, this file tries a sample. `RAFTKV_SWEEP=K/N` tries every Nth run of the
 * whole sweep, from the Kth on, and `RAFTKV_SWEEP_ONLY` selects changes by a regular expression.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { messageOf } from '../../../src/base/text/errors.js';
import { Patches } from '../../../src/sim/mutants/mutant.js';
import { Raft } from '../../../src/store/raft/raft.js';
import { CHANGES } from './changes.js';
import { runTrial, type Trial, trialsOf } from './trial.js';

const { RAFTKV_SWEEP, RAFTKV_SWEEP_ONLY = '' } = process.env;
const SAMPLE = { share: '20/53', mostVoters: 3 };
const [first = 0, every = 0] = (RAFTKV_SWEEP ?? SAMPLE.share).split('/').map(Number);
assert.ok(first >= 1 && first <= every, `RAFTKV_SWEEP: expected K/N, found ${RAFTKV_SWEEP}`);

let runs = 0;

async function failuresOf(trials: readonly Trial[]): Promise<readonly string[]> {
  const failures: string[] = [];
  for (const trial of trials) {
    const { variant, fault, step } = trial;
    await runTrial(trial).catch((error: unknown) => {
      failures.push(`run ${variant + 1}, ${JSON.stringify(fault)} at step ${step}: ${messageOf(error)}`);
    });
  }
  return failures;
}

for (const change of CHANGES.filter(
  ({ voters }) => RAFTKV_SWEEP !== undefined || voters <= SAMPLE.mostVoters,
)) {
  for (const hasLoad of [false, true]) {
    const name = `${change.name}, size ${change.voters}, ${hasLoad ? 'under load' : 'idle'}`;
    if (!new RegExp(RAFTKV_SWEEP_ONLY).test(name)) continue;
    test(name, async () => {
      const trials = (await trialsOf(change, hasLoad)).filter(({ variant }) => variant % every === first - 1);
      runs += trials.length;
      assert.deepEqual(await failuresOf(trials), []);
    });
  }
}

test('the sweep finds the blocked election if the nodes ignore the hints of their peers', async () => {
  const change =
    CHANGES.find(({ name, voters }) => name === 'remove a follower' && voters === 2) ?? assert.fail();
  const patches = new Patches();
  patches.method(Raft, 'learnCommit', () => () => {});
  try {
    const cuts = (await trialsOf(change, false)).filter(
      ({ fault }) => fault.kind === 'crash' && fault.node === 0,
    );
    assert.match((await failuresOf(cuts)).join(), /the cluster serves no read/);
  } finally {
    patches.undo();
  }
});

test.after(() => void process.stdout.write(`${runs} runs\n`));

test.run();
