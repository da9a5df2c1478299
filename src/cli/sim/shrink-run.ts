/**
 * `--shrink`: reduces the plan that failed and writes it to a file.
 *
 * @module
 */

import { print, printError, printJson } from '../../base/console/terminal.ts';
import { plainCount } from '../../base/text/count.ts';
import { shellCommand } from '../../base/text/shell.ts';
import { savePlan } from '../../flags/plan-io.ts';
import { mutantNamed } from '../../sim/mutants/mutants.ts';
import { formatPlan, type PlanFile } from '../../sim/plan/plan-file.ts';
import { type ShrinkResult, shrinkPlan } from '../../sim/shrink.ts';
import { simulateWith } from '../../sim/simulate-with.ts';
import type { SimFlags } from './flags.ts';
import { ProgressLine } from './progress.ts';

const MAX_RUNS = 400;
const MAX_MS = 120_000;

export async function shrinkAndSave(file: PlanFile, flags: SimFlags): Promise<void> {
  const mutant = file.mutant === null ? null : (mutantNamed(file.mutant) ?? null);
  const deadlineMs = performance.now() + MAX_MS;
  const progress = new ProgressLine(MAX_RUNS);
  const shrunk = await shrinkPlan(file.plan, {
    run: plan => simulateWith(mutant, plan),
    maxRuns: MAX_RUNS,
    isLate: () => performance.now() > deadlineMs,
    onStep: (plan, runs) => progress.show(runs, `, ${plainCount(plan.faults.length, 'fault')}`),
  });
  progress.end();
  if (shrunk === null) {
    printError('the plan does not fail, so there is nothing to shrink');
    return;
  }
  const path = flags.save ?? `sim-seed-${file.plan.seed}.json`;
  savePlan(path, { plan: shrunk.plan, mutant: file.mutant });
  if (flags.json) printJson({ shrunk: shrunk.plan, runs: shrunk.runs, file: path });
  else print(shrinkText(file, shrunk, path));
}

function shrinkText(file: PlanFile, { plan, result, runs, isMinimal }: ShrinkResult, path: string): string {
  const from = `${plainCount(file.plan.faults.length, 'fault')}, ${file.plan.safetyMs} ms, ${plainCount(file.plan.nodes, 'node')}`;
  const to = `${plainCount(plan.faults.length, 'fault')}, ${plan.safetyMs} ms, ${plainCount(plan.nodes, 'node')}, ${plainCount(plan.workload.clients, 'client')}`;
  return [
    `shrunk in ${plainCount(runs, 'run')}${isMinimal ? '' : ' (limit reached)'}: ${from} → ${to}`,
    formatPlan({ plan, mutant: file.mutant }).trimEnd(),
    `it still breaks ${result.violation?.kind}: ${result.violation?.message.split('\n')[0]}`,
    `  repeat: ${shellCommand(['raftkv', 'sim', '--plan', path])}`,
  ].join('\n');
}
