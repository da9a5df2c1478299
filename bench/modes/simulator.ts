/**
 * Measures how much simulated time the simulator completes in one second of CPU time. The simulation has 5 nodes, 20 operations per second,
 * all faults, and checks every invariant. With `--build`, another build runs each seed too.
 *
 * @module
 */

import { runSeed } from '../../src/sim/campaign/seed-report.ts';
import { moduleOfBuild } from '../../tests/helpers/build-module.ts';
import type { BenchFlags } from '../flags.ts';
import { keepResult, say } from '../results.ts';
import { spreadOf } from '../statistics/spread.ts';

const WARMUP_SEEDS = 4;
const SEEDS_PER_ROUND = 12;
const FIRST_SEED = 1_000;
const OPTIONS = { nodes: 5, operationsPerSecond: 20, allFaults: true };

type RunSeed = typeof runSeed;

interface Work {
  simulatedMs: number;
  processorMs: number;
  events: number;
}

async function runSeedOf(build: string): Promise<RunSeed> {
  const href = moduleOfBuild(build, 'src/sim/campaign/seed-report');
  return ((await import(href)) as { readonly runSeed: RunSeed }).runSeed;
}

/** The builds take turns after each seed, because the speed of a machine drifts. */
async function measure(
  builds: readonly RunSeed[],
  firstSeed: number,
  seeds: number,
): Promise<readonly Work[]> {
  const totals = builds.map(run => ({ run, simulatedMs: 0, processorMs: 0, events: 0 }));
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    for (const total of totals) {
      const before = process.cpuUsage();
      const report = await total.run({ seed, options: OPTIONS, mutant: null });
      if (report.violation !== null) throw new Error(`seed ${seed}: ${report.violation.message}`);
      const { user, system } = process.cpuUsage(before);
      total.processorMs += (user + system) / 1_000;
      total.simulatedMs += report.simulatedMs;
      total.events += report.events;
    }
  }
  return totals;
}

const speedOf = ({ simulatedMs, processorMs }: Work): number => simulatedMs / processorMs;

function spreadText(values: readonly number[], digits: number): string {
  const { median, lowest, highest } = spreadOf(values);
  return `${median.toFixed(digits)} (${lowest.toFixed(digits)}–${highest.toFixed(digits)})`;
}

export async function benchSimulator(flags: BenchFlags): Promise<void> {
  const builds = flags.build === null ? [runSeed] : [runSeed, await runSeedOf(flags.build)];
  await measure(builds, 0, WARMUP_SEEDS);
  const speeds: number[] = [];
  const otherSpeeds: number[] = [];
  const ratios: number[] = [];
  let events = 0;
  let processorMs = 0;
  for (let round = 0; round < flags.rounds; round++) {
    const [own, other] = await measure(builds, FIRST_SEED + round * SEEDS_PER_ROUND, SEEDS_PER_ROUND);
    if (own === undefined) continue;
    speeds.push(speedOf(own));
    events += own.events;
    processorMs += own.processorMs;
    if (other === undefined) continue;
    otherSpeeds.push(speedOf(other));
    ratios.push(speedOf(own) / speedOf(other));
  }
  const microsecondsPerEvent = (processorMs * 1_000) / events;
  const result = { speeds, otherSpeeds, microsecondsPerEvent };
  const lines = [
    `${spreadText(speeds, 1)} simulated seconds per CPU second, ${microsecondsPerEvent.toFixed(1)} µs per event`,
  ];
  if (ratios.length > 0)
    lines.push(`other build: ${spreadText(otherSpeeds, 1)}; ratio: ${spreadText(ratios, 2)}`);
  process.stdout.write(`${flags.json ? JSON.stringify(result) : lines.join('\n')}\n`);
  say(`kept in ${keepResult('simulator', result)}`);
}
