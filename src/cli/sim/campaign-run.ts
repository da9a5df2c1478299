/**
 * `raftkv sim` with many seeds.
 *
 * @module
 */

import { EXIT_FAILED, EXIT_INTERRUPTED } from '../../base/console/cli-error.ts';
import { print, printError, printJson } from '../../base/console/terminal.ts';
import { onInterrupt } from '../../base/system/interrupts.ts';
import { withoutStackTrace } from '../../base/text/bug-text.ts';
import { savePlan } from '../../flags/plan-io.ts';
import { planOptionsOf } from '../../flags/simulated-run.ts';
import { type CampaignResult, runCampaign } from '../../sim/campaign/campaign.ts';
import { failureText, repeatArguments, speedOf, summaryText } from '../../sim/campaign/report-text.ts';
import type { SeedReport } from '../../sim/campaign/seed-report.ts';
import { drawPlan } from '../../sim/plan/draw-plan.ts';
import { type SimFlags, seedsOf } from './flags.ts';
import { announceSeeds, ProgressLine } from './progress.ts';
import { shrinkAndSave } from './shrink-run.ts';

/** Number of failures shown in full. For the others only the seeds are printed. */
const SHOWN = 3;

export async function runSeeds(flags: SimFlags): Promise<void> {
  const plan = planOptionsOf(flags);
  const mutant = flags.mutant ?? null;
  const seeds = seedsOf(flags);
  const progress = new ProgressLine(seeds);
  announceSeeds(flags);
  let failed = 0;
  const stop = cancelOnInterrupt();
  const campaign = await runCampaign({
    firstSeed: flags.from,
    seeds,
    plan,
    mutant,
    threads: flags.threads,
    keepGoing: flags.keepGoing === true,
    cancelled: stop.isCancelled,
    onReport: (report, finished) => {
      if (report.violation !== null) failed += 1;
      progress.show(finished, failed > 0 ? `, ${failed} failed` : '');
    },
  });
  stop.release();
  progress.end();
  const repeatOf = ({ seed }: SeedReport): string => repeatArguments(seed, plan, mutant);
  const isInterrupted = stop.isCancelled();
  if (flags.json)
    printJson({ ...campaign, firstSeed: flags.from, speed: speedOf(campaign.summary), isInterrupted });
  else printCampaign(campaign, repeatOf);
  if (isInterrupted) {
    printError(`interrupted after ${campaign.summary.runs} of ${seeds} seeds`);
    process.exitCode = EXIT_INTERRUPTED;
  }
  const [first] = campaign.failures;
  if (first === undefined) return;
  process.exitCode = EXIT_FAILED;
  const file = { plan: drawPlan(first.seed, plan), mutant };
  if (flags.shrink) await shrinkAndSave(file, flags);
  else if (flags.save !== undefined) savePlan(flags.save, file);
}

function printCampaign(
  { summary, failures, elapsedMs }: CampaignResult,
  repeatOf: (report: SeedReport) => string,
): void {
  print(summaryText(summary));
  print(`${(elapsedMs / 1000).toFixed(1)} s of real time`);
  for (const report of failures.slice(0, SHOWN))
    print(`\n${withoutStackTrace(failureText(report, repeatOf(report)))}`);
  if (failures.length > SHOWN) {
    const rest = failures.slice(SHOWN).map(({ seed, violation }) => `${seed} (${violation?.kind})`);
    print(`\nalso failed: ${rest.join(', ')}`);
  }
}

/** The first interrupt ends the campaign and prints the results so far. The second one ends the program. */
function cancelOnInterrupt(): { readonly isCancelled: () => boolean; readonly release: () => void } {
  let isCancelled = false;
  const cancel = (): void => {
    isCancelled = true;
  };
  return { isCancelled: () => isCancelled, release: onInterrupt(cancel) };
}
