import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CampaignOptions, runCampaign } from '../../src/sim/campaign/campaign.ts';
import { huntMutants } from '../../src/sim/campaign/hunt.ts';
import { failureText, repeatArguments, summaryText } from '../../src/sim/campaign/report-text.ts';
import type { SeedReport, SeedTask } from '../../src/sim/campaign/seed-report.ts';
import { Tally } from '../../src/sim/campaign/tally.ts';
import { MUTANTS } from '../../src/sim/mutants/mutants.ts';

const OPTIONS: CampaignOptions = {
  firstSeed: 1,
  seeds: 3,
  plan: { safetyMs: 1000, nodes: 3, workloads: ['register'], faults: ['crash'] },
  mutant: null,
  threads: 2,
};

test('threads do not change the results', async () => {
  const hashes = async (threads: number): Promise<readonly string[]> => {
    const found = new Map<number, string>();
    const { summary } = await runCampaign({
      ...OPTIONS,
      threads,
      onReport: report => found.set(report.seed, report.traceHash),
    });
    assert.is(summary.runs, OPTIONS.seeds);
    assert.is(summary.failed, 0);
    assert.is(summary.passed + summary.vacuous, OPTIONS.seeds);
    return [...found].sort(([a], [b]) => a - b).map(([, hash]) => hash);
  };
  assert.equal(await hashes(1), await hashes(2));
});

test('a campaign stops at the lowest seed that fails, and its words repeat it', async () => {
  const plan = { safetyMs: 4000, nodes: 3 };
  const { failures, summary } = await runCampaign({
    ...OPTIONS,
    seeds: 60,
    plan,
    mutant: 'commit-without-quorum',
  });
  const [first] = failures;
  assert.ok(first);
  assert.ok(summary.runs < 60, 'it did not go on to the end');
  const repeat = repeatArguments(first.seed, plan, 'commit-without-quorum');
  assert.is(repeat, `--seed ${first.seed} --nodes 3 --seconds 4 --mutant commit-without-quorum`);
  const text = failureText(first, repeat);
  assert.ok(text.includes(`seed ${first.seed}`) && text.includes(first.violation?.kind ?? '?'));
  assert.ok(first.lastEvents.length > 0);
});

const QUIET: SeedReport = {
  seed: 1,
  nodes: 3,
  violation: null,
  vacuous: null,
  simulatedMs: 3000,
  events: 10,
  checks: 5,
  operations: 2,
  traceHash: '',
  coverage: { 'fault-crash': 2, 'leader-elected': 1 },
  lastEvents: [],
  elapsedMs: 2,
};

test('vacuous runs do not count as passed, and holes are named', () => {
  const tally = new Tally();
  tally.add(QUIET);
  tally.add({ ...QUIET, seed: 17, vacuous: 'no get was acknowledged' });
  tally.add({ ...QUIET, violation: { kind: 'alarm', atMs: 1, message: 'made up' } });
  const summary = tally.summary(['crash', 'clock']);
  assert.is(summary.passed, 1);
  assert.is(summary.vacuous, 1);
  assert.is(summary.failed, 1);
  assert.ok(summary.holes.includes('fault-clock'), 'it was asked for and never happened');
  assert.not.ok(summary.holes.includes('fault-pause'), 'a fault that was not asked for is no hole');
  assert.not.ok(summary.holes.includes('fault-crash'));
  const text = summaryText(summary);
  assert.match(text, /3 runs: 1 passed, 1 failed, 1 vacuous \(not counted as passed: no get/);
  assert.match(text, 'vacuous seeds (no get was acknowledged): 17');
  assert.match(text, /HOLES, never happened: .*fault-clock/);
  assert.match(text, /1500 simulated seconds per real second and core/);
});

test('a hunt takes the first seed that fails as expected and only with the mutant, and reports the seeds that fail without it', async () => {
  const [caught, survivor] = MUTANTS;
  assert.ok(caught && survivor);
  const violation = { kind: 'durable-vote', atMs: 1, message: 'made up' } as const;
  const crash = { kind: 'crashed', atMs: 1, message: 'TypeError' } as const;
  const play = async ({ seed, mutant }: SeedTask): Promise<SeedReport> => {
    if (seed === 1 && mutant !== null) return { ...QUIET, seed, violation: crash };
    const fails = seed === 2 || (mutant === caught.name && seed >= 4);
    return { ...QUIET, seed, violation: fails ? violation : null };
  };
  const { hunts, failures } = await huntMutants([caught, survivor], {
    firstSeed: 1,
    seeds: 9,
    threads: 2,
    plan: {},
    play,
  });
  assert.equal(
    hunts.map(hunt => [hunt.caught?.seed, hunt.runs]),
    [
      [4, 4],
      [undefined, 9],
    ],
  );
  assert.equal(
    failures.map(({ seed }) => seed),
    [2],
  );
});

test('a campaign can be cancelled', async () => {
  const { summary } = await runCampaign({ ...OPTIONS, seeds: 1000, cancelled: () => true });
  assert.is(summary.runs, 0);
});

test.run();
