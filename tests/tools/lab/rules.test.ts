/**
 * Tests every rule that the page can disable. Without the rule an error occurs soon, and it is the kind of error that the page announces.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mutantNamed } from '../../../src/sim/mutants/mutants.ts';
import { RULES } from '../../../tools/lab/rules/rules.ts';
import { damageIn, expectedDamage, LIMIT_MS, MUTANT_RUNS, RULE_RUNS } from './rule-runs.ts';
import { sessionOf } from './sessions.ts';

const test = suite('rules that can be turned off');

test('there are ten at least, and each is a mutant of the simulator', () => {
  assert.ok(RULES.length >= 10);
  for (const { name } of RULES) assert.ok(mutantNamed(name), name);
});

for (const { name, experiment, harm } of [...RULE_RUNS, ...MUTANT_RUNS]) {
  const expected = expectedDamage(name, harm);
  test(`without ${name}: ${expected}`, async () => {
    assert.is(
      await damageIn(experiment, harm),
      expected,
      'if the messages have changed, run `npm run seeds`',
    );
  });
}

test('the same troubles do no harm while the rules are kept', async () => {
  const tried = new Set<string>();
  for (const { experiment } of RULE_RUNS) {
    const { seed, acts } = experiment;
    const run = JSON.stringify([seed, acts]);
    if (tried.has(run)) continue;
    tried.add(run);
    const session = sessionOf({ seed, acts });
    await session.replay(acts, LIMIT_MS);
    assert.is(session.violation, null);
    assert.is(session.verdict.violation, null);
    assert.ok(session.verdict.operations > 0);
  }
});

test.run();
