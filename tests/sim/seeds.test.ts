/**
 * Simulates a range of seeds. All simulations must pass and check enough.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SingleHostGrants } from '../../src/cluster/runtime/single-host-grants.ts';
import { failureText, repeatArguments } from '../../src/sim/campaign/report-text.ts';
import { reportOf } from '../../src/sim/campaign/seed-report.ts';
import { Tally } from '../../src/sim/campaign/tally.ts';
import { Patches } from '../../src/sim/mutants/mutant.ts';
import { drawPlan } from '../../src/sim/plan/draw-plan.ts';
import { FAULT_NAMES } from '../../src/sim/plan/plan.ts';
import { fault, faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { inLongForm, isLong } from '../helpers/long-form.ts';

/** Ten seeds in a row have every profile, so only the long form tries all profiles. */
const SEEDS = isLong ? 100 : 1;
const OPTIONS = { safetyMs: isLong ? 10_000 : 3_000 };
/** Maximum share of simulations that prove little. It leaves room for chance, because a change of timing changes every run. */
const MAX_VACUOUS = 0.06;

/** Each test prints when it has passed, so that a long run does not count as hanging. */
const SEEDS_PER_TEST = 10;
const tally = new Tally();

for (let first = 1; first <= SEEDS; first += SEEDS_PER_TEST) {
  const last = Math.min(SEEDS, first + SEEDS_PER_TEST - 1);
  test(`seeds ${first} to ${last} keep every invariant`, async () => {
    for (let seed = first; seed <= last; seed += 1) {
      const report = await reportOf(drawPlan(seed, OPTIONS), null);
      tally.add(report);
      if (report.violation !== null) {
        assert.unreachable(failureText(report, repeatArguments(seed, OPTIONS, null)));
      }
    }
  });
}

inLongForm(test)('the runs checked enough', () => {
  const { runs, vacuous, holes } = tally.summary(FAULT_NAMES);
  assert.is(runs, SEEDS);
  assert.ok(vacuous < runs * MAX_VACUOUS, `${vacuous} of ${runs} runs were vacuous`);
  assert.equal(holes, [], 'something that should happen never did');
});

test('a loss of messages that outlasts the safety phase stays healed to the end', async () => {
  const plan = drawPlan(1, { nodes: 3, safetyMs: 2_000, faults: [], workloads: ['register'] });
  const faults = [
    { kind: 'disk-full', node: 0, atMs: 500, forMs: 100 },
    { kind: 'drop', probability: 1, atMs: 1_500, forMs: 60_000 },
  ] as const;
  assert.is((await reportOf({ ...plan, faults }, null)).violation, null);
});

test('a run fails if a damaged node never votes again', async () => {
  const faults = [1_000, 1_500, 2_000, 2_500].map(atMs => fault(atMs, 100, { kind: 'bit-flip', node: 0 }));
  const workload = { clients: 2, operationsPerSecond: 2 };
  const plan = faultlessPlan({
    nodes: 3,
    safetyMs: 3_000,
    tickMs: 200,
    snapshotEntries: 2,
    workload,
    faults,
  });
  const sound = await reportOf(plan, null);
  assert.equal([sound.violation, 'node-refused-its-files' in sound.coverage], [null, true]);
  const patches = new Patches();
  patches.method(SingleHostGrants, 'refused', () => () => {});
  const { violation } = await reportOf(plan, null).finally(() => patches.undo());
  assert.match(violation?.message ?? '', /the damaged node n\d to vote again/);
});

test('a follower that redirects counts as serving, also if its leader keeps a harmless fault', async () => {
  const settings = {
    followerWrites: 'redirect',
    clusterEnabled: 'yes',
    afterDiskError: 'restart',
    maxLevel: 0,
  } as const;
  const faults = [fault(500, 100, { kind: 'clock', node: 0, offsetMs: 5, rate: 1 })];
  const workload = { clients: 1, operationsPerSecond: 2 };
  const plan = faultlessPlan({ nodes: 3, safetyMs: 1_000, healOnlyQuorum: true, settings, workload, faults });
  assert.is((await reportOf(plan, null)).violation, null);
});

test('the observers read replies that arrive in pieces', async () => {
  const workload = { clients: 1, operationsPerSecond: 2, observers: true } as const;
  const plan = faultlessPlan({ nodes: 3, safetyMs: 1_500, network: { split: 1 }, workload });
  assert.is((await reportOf(plan, null)).violation, null);
});

test.run();
