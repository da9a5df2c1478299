/** Tests that the store keeps the rules in hostile schedules, and that the judge names the rule which a mutant breaks. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isExpected } from '../../../src/sim/mutants/expected-kinds.ts';
import { Patches, withMutant } from '../../../src/sim/mutants/mutant.ts';
import { mutantNamed } from '../../../src/sim/mutants/mutants.ts';
import { Snapshots } from '../../../src/store/node/snapshots/snapshots.ts';
import { casesOf, inLongForm } from '../../helpers/long-form.ts';
import { MUTANTS_OF_SCHEDULES, RARE_MUTANTS } from './mutants.ts';
import { play, SUBJECT_NAMES, type SubjectName } from './play.ts';
import { RARE_STATES, type RareState, watchRareStates } from './rare-states.ts';

const COUNTS = { cores: 1000, drivers: 100 };
const HUNTED = { cores: 60_000, drivers: 1000 };

function assertRulesKept(subject: SubjectName): void {
  const count = COUNTS[subject];
  const sums = { entries: 0, changes: 0, leaders: 0 };
  for (let seed = 1; seed <= count; seed++) {
    const { violation, world } = play(subject, seed);
    assert.is(violation, null, `seed ${seed}: ${violation?.message}`);
    sums.entries += world.committed.index;
    sums.changes += world.committed.changes;
    sums.leaders += world.leaders.filter(Boolean).length;
  }
  const isBusy = sums.entries > 5 * count && sums.changes > count / 2 && sums.leaders > 2 * count;
  assert.ok(isBusy, `too little happens: ${JSON.stringify(sums)}`);
}

for (const subject of SUBJECT_NAMES) {
  test(`${subject} keep all rules, and reach the rare states`, () => {
    const missing = new Set<RareState>(RARE_STATES[subject]);
    const patches = new Patches();
    watchRareStates(patches, state => missing.delete(state));
    try {
      assertRulesKept(subject);
    } finally {
      patches.undo();
    }
    assert.equal([...missing], []);
  });
}

test('the ending reports a healthy voter that never catches up', () => {
  using patches = new Patches();
  patches.method(Snapshots, 'receiveChunk', () => () => {});
  let violation = null;
  for (let seed = 1; seed <= COUNTS.drivers && violation === null; seed++)
    violation = play('drivers', seed).violation;
  assert.is(violation?.kind, 'no-progress');
});

async function assertCaught(subject: SubjectName, name: string): Promise<void> {
  const mutant = mutantNamed(name);
  assert.ok(mutant);
  const found = await withMutant(mutant, () => {
    for (let seed = 1; seed <= HUNTED[subject]; seed++)
      if (isExpected(mutant, play(subject, seed).violation)) return seed;
    return null;
  });
  assert.ok(found, 'the mutant survives');
  assert.is(play(subject, found).violation, null);
}

for (const subject of SUBJECT_NAMES)
  for (const name of casesOf(MUTANTS_OF_SCHEDULES[subject], 2))
    test(`schedules of ${subject} catch ${name}`, () => assertCaught(subject, name));

for (const name of RARE_MUTANTS)
  inLongForm(test)(`schedules of cores catch ${name}`, () => assertCaught('cores', name));

test.run();
