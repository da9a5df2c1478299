/**
 * Interrupts changes of the members at a sample of their steps. `npm run search -- changes` tries all steps.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { Raft } from '../../../src/store/raft/raft.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { planted } from '../../helpers/planted.ts';
import { CHANGES } from './changes.ts';
import { failuresOf, nameOf, trialsOf } from './trial.ts';

const SMALL_CHANGES = CHANGES.filter(({ voters }) => voters <= 3);

for (const change of casesOf(SMALL_CHANGES, 4)) {
  for (const hasLoad of [false, true]) {
    test(nameOf(change, hasLoad), async () => {
      const trials = (await trialsOf(change, hasLoad)).filter(({ variant }) => variant % 53 === 19);
      assert.deepEqual(await failuresOf(trials), []);
    });
  }
}

test(
  'the sweep finds the blocked election if the nodes ignore the hints of their peers',
  planted(async () => {
    const change =
      CHANGES.find(({ name, voters }) => name === 'remove a follower' && voters === 2) ?? assert.fail();
    using patches = new Patches();
    patches.method(Raft, 'learnCommit', () => () => {});
    const cuts = (await trialsOf(change, false)).filter(
      ({ fault }) => fault.kind === 'crash' && fault.node === 0,
    );
    assert.match((await failuresOf(cuts)).join(), /the cluster serves no read/);
  }),
);

test.run();
