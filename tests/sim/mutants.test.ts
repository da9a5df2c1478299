/**
 * Tests that seeds notice a mutant, and that it leaves no trace. `npm run search -- mutants` tries all mutants.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HOST_MUTANTS } from '../../src/sim/hosts/host-mutants.ts';
import { hasReturningFollower } from '../../src/sim/machine/node-settings.ts';
import { CATCH_UP_MUTANTS } from '../../src/sim/mutants/catch-up-mutants.ts';
import { EXPECTED_KINDS } from '../../src/sim/mutants/expected-kinds.ts';
import { withMutant } from '../../src/sim/mutants/mutant.ts';
import { MUTANTS, mutantNamed } from '../../src/sim/mutants/mutants.ts';
import { drawPlan } from '../../src/sim/plan/draw-plan.ts';
import { simulateWith } from '../../src/sim/simulate-with.ts';
import { simulate } from '../../src/sim/simulation.ts';

/** Nearly every run meets these rules at its first election or write. */
const AT_ONCE = [
  ['request-before-sync', 'durable-request'],
  ['commit-without-quorum', 'commit-quorum'],
  ['duplicates-executed', 'applied-twice'],
] as const;
const SEEDS = 30;

for (const [name, kind] of AT_ONCE) {
  test(`${name} is noticed as ${kind}`, async () => {
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const { violation } = await simulateWith(mutantNamed(name) ?? null, drawPlan(seed));
      if (violation?.kind === kind) return;
    }
    assert.unreachable(`no seed up to ${SEEDS} notices it`);
  });
}

for (const mutant of CATCH_UP_MUTANTS) {
  test(`${mutant.name} is noticed by a follower that returns`, async () => {
    const plans = Array.from({ length: 200 }, (_, seed) => drawPlan(seed + 1)).filter(hasReturningFollower);
    for (const plan of plans) {
      if ((await simulateWith(mutant, plan)).violation?.kind !== 'slow-catch-up') continue;
      assert.is((await simulate(plan)).violation, null);
      return;
    }
    assert.unreachable('no seed notices it');
  });
}

test('a mutant is gone when its run is over', async () => {
  const plan = drawPlan(4, { safetyMs: 1000, faults: [] });
  const before = (await simulate(plan)).traceHash;
  for (const mutant of MUTANTS) {
    try {
      await withMutant(mutant, () => {
        throw new Error('a run that fails');
      });
    } catch {
      // The patches of the mutant must be removed in any case.
    }
  }
  assert.is((await simulate(plan)).traceHash, before);
});

test('there are enough of them, each with a name of its own and a source', () => {
  assert.ok(MUTANTS.length >= 24);
  assert.is(new Set(MUTANTS.map(({ name }) => name)).size, MUTANTS.length);
  for (const { name, breaks, source } of MUTANTS) {
    assert.ok(breaks.length > 20 && source.length > 5, name);
  }
});

test('each mutant of the seeds has its expected kinds, and a crash is none of them', () => {
  const all = [...MUTANTS, ...HOST_MUTANTS];
  for (const { name, needsExactTiming } of all) assert.ok(needsExactTiming ?? EXPECTED_KINDS[name], name);
  for (const [name, kinds] of Object.entries(EXPECTED_KINDS))
    assert.ok(all.some(mutant => mutant.name === name) && !kinds.includes('crashed'), name);
});

test('the README counts the two groups of mutants', () => {
  const page = readFileSync(new URL('../../src/sim/README.md', import.meta.url), 'utf8');
  const directed = MUTANTS.filter(({ needsExactTiming }) => needsExactTiming).length;
  assert.match(page, `| ordinary seeds | ${MUTANTS.length - directed} |`);
  assert.match(page, `| directed scripts or hostile schedules | ${directed} |`);
});

test.run();
