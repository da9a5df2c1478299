/**
 * `npm run seeds [-- PART…]`: regenerates the seeds and figures that depend on the exact messages of the nodes. The exit code is 1 if a run
 * has no seed.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { complaintsOf, type Scenario } from '../../src/sim/scenarios/scenario.ts';
import { SCENARIOS } from '../../src/sim/scenarios/scenarios.ts';
import { simulate } from '../../src/sim/simulation.ts';
import { damageIn, expectedDamage, MUTANT_RUNS, RULE_RUNS, type RuleRun } from '../tools/lab/rule-runs.ts';
import { type PinnedRun, updateSeeds } from './seed-table.ts';

const LAB = { file: 'tools/lab/rules/known-seeds.ts', maxSeed: 100 };
/** A scenario that fails with so many seeds shows a change for the worse, not bad luck. */
const SCENARIO_TABLE = { file: 'src/sim/scenarios/scenarios.ts', constant: 'SCENARIO_SEEDS', maxSeed: 5 };

const { positionals } = parseArgs({ allowPositionals: true });

const labRun = ({ name, experiment, harm }: RuleRun): PinnedRun => ({
  name,
  seed: experiment.seed,
  complaintAt: async seed => {
    const damage = await damageIn({ ...experiment, seed }, harm);
    return damage === expectedDamage(name, harm) ? null : `shows ${damage ?? 'no damage'}`;
  },
});

const scenarioRun = (scenario: Scenario): PinnedRun => ({
  name: scenario.name,
  seed: scenario.plan.seed,
  complaintAt: async seed => {
    const result = await simulate({ ...scenario.plan, seed });
    const complaint = complaintsOf(scenario, result).join('; ');
    // Another seed would only hide the bug.
    if (result.violation !== null)
      throw new Error(`${scenario.name} has found a bug with seed ${seed}: ${complaint}`);
    return complaint === '' ? null : complaint;
  },
});

async function updateLab(): Promise<boolean> {
  // A rule without faults of its own plays a story, which needs no seed.
  const ruleRuns = RULE_RUNS.filter(({ experiment }) => experiment.acts.length > 0);
  const hasRules = await updateSeeds({ ...LAB, constant: 'RULE_SEEDS' }, ruleRuns.map(labRun));
  const hasMutants = await updateSeeds({ ...LAB, constant: 'KNOWN_SEEDS' }, MUTANT_RUNS.map(labRun));
  return hasRules && hasMutants;
}

function runProgram(path: string): boolean {
  const program = fileURLToPath(new URL(`../../${path}`, import.meta.url));
  const env = { ...process.env, UPDATE_GOLDENS: '1' };
  return spawnSync(process.execPath, [program], { stdio: 'inherit', env }).status === 0;
}

const PARTS = new Map<string, () => boolean | Promise<boolean>>([
  ['lab', updateLab],
  ['figures', () => runProgram('tests/tools/lab/essay.test.ts')],
  ['scenarios', () => updateSeeds(SCENARIO_TABLE, SCENARIOS.map(scenarioRun))],
]);

for (const name of positionals.length > 0 ? positionals : PARTS.keys()) {
  const update = PARTS.get(name);
  if (update === undefined)
    throw new Error(`there is no part ${name}: choose from ${[...PARTS.keys()].join(', ')}`);
  const isComplete = await update();
  process.stdout.write(`${name}: ${isComplete ? 'up to date' : 'INCOMPLETE'}\n`);
  if (!isComplete) process.exitCode = 1;
}
