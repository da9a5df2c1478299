import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mutantNamed } from '../../src/sim/mutants/mutants.ts';
import { drawPlan } from '../../src/sim/plan/draw-plan.ts';
import type { Plan } from '../../src/sim/plan/plan.ts';
import { formatPlan, parsePlan } from '../../src/sim/plan/plan-file.ts';
import { shrinkPlan } from '../../src/sim/shrink.ts';
import { simulateWith } from '../../src/sim/simulate-with.ts';
import type { SimulationResult } from '../../src/sim/simulation.ts';

const mutant = mutantNamed('sync-does-nothing') ?? null;

/** A short run with few operations, because reducing it takes many runs. */
const SMALL = {
  allFaults: true,
  nodes: 3,
  safetyMs: 4_000,
  operationsPerSecond: 10,
  workloads: ['register'],
} as const;

async function findFailingPlan(): Promise<Plan> {
  for (let seed = 1; seed <= 200; seed += 1) {
    const plan = drawPlan(seed, SMALL);
    if (plan.faults.length > 10 && (await simulateWith(mutant, plan)).violation?.kind === 'term-rises')
      return plan;
  }
  throw new Error('no seed fails');
}

const failingPlan = await findFailingPlan();

const shrink = (plan: Plan, maxRuns: number) =>
  shrinkPlan(plan, { run: candidate => simulateWith(mutant, candidate), maxRuns });

test('a failing plan becomes a small one that fails in the same way', async () => {
  const plan = failingPlan;
  const shrunk = await shrink(plan, 150);
  assert.ok(shrunk);
  assert.is(shrunk.result.violation?.kind, 'term-rises');
  assert.ok(shrunk.plan.faults.length <= 2, `${shrunk.plan.faults.length} faults are left`);
  assert.ok(shrunk.plan.safetyMs < plan.safetyMs);
  assert.ok(shrunk.plan.workload.clients <= plan.workload.clients);
  assert.ok(shrunk.runs <= 150);
  const again = parsePlan(formatPlan({ plan: shrunk.plan, mutant: 'sync-does-nothing' }));
  assert.is((await simulateWith(mutant, again.plan)).traceHash, shrunk.result.traceHash);
});

test('shrinking is deterministic', async () => {
  assert.equal((await shrink(failingPlan, 20))?.plan, (await shrink(failingPlan, 20))?.plan);
});

test('limits of runs and of time are kept', async () => {
  assert.is((await shrink(failingPlan, 5))?.runs, 5);
  const late = await shrinkPlan(failingPlan, {
    run: candidate => simulateWith(mutant, candidate),
    maxRuns: 100,
    isLate: () => true,
  });
  assert.is(late?.runs, 1);
  assert.is(late?.isMinimal, false);
});

test('a plan that breaks nothing is not shrunk', async () => {
  const plan = drawPlan(1, { ...SMALL, faults: [] });
  assert.is(await shrinkPlan(plan, { run: candidate => simulateWith(null, candidate), maxRuns: 10 }), null);
});

test('another kind of violation is not what was looked for', async () => {
  const plan = drawPlan(2, { allFaults: true });
  const broken = (kind: 'no-progress' | 'alarm', candidate: Plan): SimulationResult => ({
    ...fake(candidate),
    violation: { kind, atMs: 100, message: 'made up' },
  });
  const shrunk = await shrinkPlan(plan, {
    run: async candidate => broken(candidate.faults.length > 4 ? 'alarm' : 'no-progress', candidate),
    maxRuns: 500,
  });
  assert.is(shrunk?.plan.faults.length, 5);
});

const fake = (plan: Plan): SimulationResult => ({
  plan,
  violation: null,
  vacuous: null,
  simulatedMs: 0,
  events: 0,
  checks: 0,
  operations: 0,
  traceHash: '',
  coverage: {},
  lastEvents: [],
});

test.run();
