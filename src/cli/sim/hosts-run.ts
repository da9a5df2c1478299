/**
 * `raftkv sim --hosts`: simulates changes of hosts for many seeds, for one seed, or for each mutant.
 *
 * @module
 */

import { EXIT_FAILED, InvalidOperation } from '../../base/console/cli-error.ts';
import { print, printJson } from '../../base/console/terminal.ts';
import { plainCount } from '../../base/text/count.ts';
import { HOST_MUTANTS } from '../../sim/hosts/host-mutants.ts';
import { type HostRun, simulateHosts } from '../../sim/hosts/host-simulation.ts';
import { isExpected } from '../../sim/mutants/expected-kinds.ts';
import { type Mutant, withMutant } from '../../sim/mutants/mutant.ts';
import { partOf, type SimFlags, seedsOf } from './flags.ts';
import { announceSeeds } from './progress.ts';

const OTHER_FLAGS = [
  'plan',
  'scenario',
  'shrink',
  'save',
  'trace',
  'nodes',
  'ops',
  'seconds',
  'faults',
  'workload',
  'mutant',
] as const;

export async function runHosts(flags: SimFlags): Promise<void> {
  const other = OTHER_FLAGS.find(name => flags[name] !== undefined);
  if (other !== undefined) throw new InvalidOperation(`--hosts and --${other} cannot be used together`);
  if (flags.mutants) {
    await huntMutants(flags);
    return;
  }
  if (flags.seed === undefined) announceSeeds(flags);
  const { runs, failed } = await campaign(flags, null);
  const acknowledged = runs.reduce((sum, run) => sum + run.acknowledged, 0);
  const steps = runs.reduce((sum, run) => sum + run.steps.length, 0);
  if (failed.length > 0) process.exitCode = EXIT_FAILED;
  if (flags.json) {
    printJson({ firstSeed: flags.seed ?? flags.from, seeds: runs.length, steps, acknowledged, failed });
    return;
  }
  for (const run of flags.seed === undefined ? failed : runs) print(runText(run));
  print(
    `${plainCount(runs.length, 'seed')}, ${steps} steps, ${acknowledged} acknowledged writes: ${failed.length} failed`,
  );
}

async function campaign(
  flags: SimFlags,
  mutant: Mutant | null,
): Promise<Record<'runs' | 'failed', readonly HostRun[]>> {
  const first = flags.seed ?? flags.from;
  const count = flags.seed === undefined ? seedsOf(flags) : 1;
  const hasFailed = ({ violation }: HostRun): boolean =>
    mutant === null ? violation !== null : isExpected(mutant, violation);
  const runs: HostRun[] = [];
  for (let seed = first; seed < first + count; seed++) {
    const run = await withMutant(mutant, () => simulateHosts(seed));
    runs.push(run);
    if (hasFailed(run) && !flags.keepGoing) break;
  }
  return { runs, failed: runs.filter(hasFailed) };
}

async function huntMutants(flags: SimFlags): Promise<void> {
  const hunts: { readonly mutant: string; readonly caught: HostRun | null }[] = [];
  for (const mutant of partOf(HOST_MUTANTS, flags))
    hunts.push({ mutant: mutant.name, caught: (await campaign(flags, mutant)).failed[0] ?? null });
  if (hunts.some(({ caught }) => caught === null)) process.exitCode = EXIT_FAILED;
  if (flags.json) {
    printJson(hunts);
    return;
  }
  for (const { mutant, caught } of hunts) {
    print(
      caught === null
        ? `SURVIVED ${mutant}`
        : `caught   ${mutant}: seed ${caught.seed}, ${caught.violation?.kind}`,
    );
  }
}

function runText({ seed, steps, violation }: HostRun): string {
  const lines = steps.map(({ atMs, kind, host }) =>
    `${(atMs / 1000).toFixed(1).padStart(7)} s  ${kind} ${host}`.trimEnd(),
  );
  return [
    `seed ${seed}: ${violation === null ? 'ok' : `${violation.kind}: ${violation.message}`}`,
    ...lines,
    ...(violation === null ? [] : [`repeat: raftkv sim --hosts --seed ${seed}`]),
  ].join('\n');
}
