/**
 * `raftkv sim`: simulates whole clusters deterministically.
 *
 * @module
 */

import { Command } from 'commander';
import { runSeeds } from '../sim/campaign-run.ts';
import { addFlags, checkFlags, type SimFlags } from '../sim/flags.ts';
import { runHosts } from '../sim/hosts-run.ts';
import { runMutants } from '../sim/mutants-run.ts';
import { runScenarios } from '../sim/scenarios-run.ts';
import { runSingle } from '../sim/single-run.ts';

export const simCommand = (): Command =>
  addFlags(
    new Command('sim').description(
      'Simulate clusters under faults. The same seed gives the same run. Exit with 1 if a run fails.',
    ),
  ).action(run);

const run = async (flags: SimFlags): Promise<void> => {
  checkFlags(flags);
  if (flags.hosts) await runHosts(flags);
  else if (flags.mutants) await runMutants(flags);
  else if (flags.scenario !== undefined) await runScenarios(flags, flags.scenario);
  else if (flags.seed !== undefined || flags.plan !== undefined) await runSingle(flags);
  else await runSeeds(flags);
};
