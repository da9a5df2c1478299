/**
 * `raftkv sim --seed`, `--plan`: one run, in this thread.
 *
 * @module
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { EXIT_FAILED, OperationFailed } from '../../base/console/cli-error.ts';
import { print, printJson } from '../../base/console/terminal.ts';
import { withoutStackTrace } from '../../base/text/bug-text.ts';
import { shellCommand } from '../../base/text/shell.ts';
import { readPlan, savePlan } from '../../flags/plan-io.ts';
import { planOptionsOf } from '../../flags/simulated-run.ts';
import {
  failureText,
  repeatArguments,
  runText,
  speedOf,
  summaryText,
} from '../../sim/campaign/report-text.ts';
import { reportOf, type SeedReport } from '../../sim/campaign/seed-report.ts';
import { Tally } from '../../sim/campaign/tally.ts';
import { mutantNamed } from '../../sim/mutants/mutants.ts';
import { drawPlan } from '../../sim/plan/draw-plan.ts';
import type { PlanFile } from '../../sim/plan/plan-file.ts';
import type { SimFlags } from './flags.ts';
import { shrinkAndSave } from './shrink-run.ts';

export async function runSingle(flags: SimFlags): Promise<void> {
  const file = planFileOf(flags);
  const repeat =
    flags.plan === undefined
      ? repeatArguments(file.plan.seed, planOptionsOf(flags), file.mutant)
      : shellCommand(['--plan', flags.plan]);
  const report = await runTraced(file, flags.trace);
  if (flags.json) printJson(report);
  else printRun(report, repeat, file);
  if (flags.save !== undefined && !(flags.shrink && report.violation !== null)) savePlan(flags.save, file);
  if (report.violation === null) return;
  process.exitCode = EXIT_FAILED;
  if (flags.shrink) await shrinkAndSave(file, flags);
}

function planFileOf(flags: SimFlags): PlanFile {
  if (flags.plan === undefined) {
    return { plan: drawPlan(flags.seed ?? flags.from, planOptionsOf(flags)), mutant: flags.mutant ?? null };
  }
  const read = readPlan(flags.plan);
  if (read.mutant !== null && mutantNamed(read.mutant) === undefined) {
    throw new OperationFailed(`${flags.plan}: there is no mutant ${read.mutant}`);
  }
  return flags.mutant === undefined ? read : { ...read, mutant: flags.mutant };
}

const TRACE_BUFFER_CHARS = 1 << 20;

/** Writes the trace during the run. If the run fails, the trace contains everything up to that point. */
async function runTraced({ plan, mutant }: PlanFile, path: string | undefined): Promise<SeedReport> {
  if (path === undefined) return reportOf(plan, mutant);
  const descriptor = openSync(path, 'w');
  let buffer = '';
  const write = (): void => {
    writeSync(descriptor, buffer);
    buffer = '';
  };
  try {
    const report = await reportOf(plan, mutant, line => {
      buffer += `${line}\n`;
      if (buffer.length > TRACE_BUFFER_CHARS) write();
    });
    write();
    return report;
  } finally {
    closeSync(descriptor);
  }
}

function printRun(report: SeedReport, repeat: string, { plan }: PlanFile): void {
  if (report.violation !== null) {
    print(withoutStackTrace(failureText(report, repeat)));
    return;
  }
  const tally = new Tally();
  tally.add(report);
  const kinds = [...new Set(plan.faults.map(({ kind }) => kind))];
  const summary = tally.summary(kinds);
  print(summaryText(summary));
  print(`${runText(report)}, ${speedOf(summary).toFixed(0)}× real time`);
}
