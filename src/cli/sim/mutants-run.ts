/**
 * `raftkv sim --mutants`: gives each deliberate bug the ordinary seeds, and shows the first seed that detects it.
 *
 * @module
 */

import { EXIT_FAILED } from '../../base/console/cli-error.ts';
import { print, printError, printJson } from '../../base/console/terminal.ts';
import { plainCount } from '../../base/text/count.ts';
import { planOptionsOf } from '../../flags/simulated-run.ts';
import { withThreads } from '../../sim/campaign/campaign.ts';
import { type Hunt, huntMutants } from '../../sim/campaign/hunt.ts';
import { repeatArguments } from '../../sim/campaign/report-text.ts';
import { MUTANTS } from '../../sim/mutants/mutants.ts';
import { partOf, type SimFlags, seedsOf } from './flags.ts';
import { ProgressLine } from './progress.ts';

export async function runMutants(flags: SimFlags): Promise<void> {
  const plan = planOptionsOf(flags);
  const mutants = partOf(
    MUTANTS.filter(({ needsExactTiming }) => !needsExactTiming),
    flags,
  );
  const progress = new ProgressLine(mutants.length);
  let finished = 0;
  const onHunt = (hunt: Hunt): void => {
    if (!flags.json) {
      progress.end();
      print(huntText(hunt));
    }
    progress.show(++finished);
  };
  const { threads, from: firstSeed } = flags;
  const { hunts, failures } = await withThreads(threads, play =>
    huntMutants(mutants, { firstSeed, seeds: seedsOf(flags), plan, threads, play, onHunt }),
  );
  progress.end();
  const survivors = hunts.filter(({ caught }) => caught === null).map(({ mutant }) => mutant.name);
  if (flags.json) printJson(hunts.map(({ mutant, ...rest }) => ({ mutant: mutant.name, ...rest })));
  else {
    print(`${hunts.length - survivors.length} of ${hunts.length} mutants caught`);
    if (survivors.length > 0) print(`not caught: ${survivors.join(' ')}`);
    const directed = MUTANTS.filter(({ needsExactTiming }) => needsExactTiming).map(({ name }) => name);
    print(`not tried, because they need exact timing: ${directed.join(' ')}`);
  }
  for (const { seed } of failures)
    printError(`FAIL without a mutant: raftkv sim ${repeatArguments(seed, plan, null)}`);
  if (survivors.length + failures.length > 0) process.exitCode = EXIT_FAILED;
}

function huntText({ mutant, caught, runs, simulatedMs, elapsedMs }: Hunt): string {
  const name = mutant.name.padEnd(34);
  const cost = `${(simulatedMs / 1000).toFixed(0)} s simulated, ${(elapsedMs / 1000).toFixed(1)} s real`;
  if (caught === null) return `SURVIVED ${name} ${plainCount(runs, 'seed')}, ${cost}`;
  const at = (caught.atMs / 1000).toFixed(1);
  return `caught   ${name} seed ${caught.seed}, ${caught.kind} at ${at} s (${cost})`;
}
