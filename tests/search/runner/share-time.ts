/**
 * Shares the time among the rows and the cores. A free core gives a turn to the row that has had the least time for its shares.
 * A turn is one process. It starts runs until its time is up, and only the deadline cuts a run.
 *
 * @module
 */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import type { Row } from '../search.ts';
import type { Run } from './protocol.ts';
import { type ProcessOptions, RowProcess } from './row-process.ts';
import { Sweep } from './sweep.ts';
import { Tally } from './tally.ts';

/** Leaves room for a row that counts on from its seed in 31 bits. */
const MAX_SEED = 2 ** 30;

export interface Plan extends ProcessOptions {
  readonly jobs: number;
  readonly turnMs: number;
  /** Holds one file for each sweep, with the case at which it resumes. */
  readonly cursorFolder: string;
  /** With a seed, each row or case runs once. */
  readonly seed?: number | undefined;
  readonly caseText?: string | undefined;
  readonly onFailure?: (tally: Tally) => void;
}

function wantsRun({ failure, unavailable, sweep, started }: Tally, { signal, seed }: Plan): boolean {
  if (signal.aborted || failure !== null || unavailable !== null) return false;
  return sweep?.hasWaiting ?? (seed === undefined || started === 0);
}

function openSweep(tally: Tally, cases: readonly string[] | null, plan: Plan): void {
  const { seed, caseText, cursorFolder } = plan;
  if (tally.sweep !== null || (cases === null && caseText === undefined)) return;
  tally.sweep =
    seed === undefined && caseText === undefined
      ? Sweep.resumed(cases ?? [], join(cursorFolder, tally.row.name))
      : Sweep.chosen(cases ?? [], caseText ?? '');
  if (!tally.sweep.hasWaiting) tally.unavailable = `has no case with "${caseText ?? ''}" in its name`;
}

async function takeTurn(tally: Tally, plan: Plan, watchdog: Watchdog): Promise<void> {
  const beganMs = performance.now();
  tally.spentMs += plan.turnMs;
  const child = new RowProcess(tally.row.name, plan, watchdog);
  let run: Run | null = null;
  let outcome = await child.load();
  if (outcome.kind === 'loaded') {
    openSweep(tally, outcome.cases, plan);
    while (wantsRun(tally, plan) && (run === null || performance.now() - beganMs < plan.turnMs)) {
      const startedMs = performance.now();
      run = { seed: plan.seed ?? randomInt(1, MAX_SEED), at: tally.sweep?.take() ?? 0 };
      tally.started++;
      outcome = await child.run(run);
      if (outcome.kind === 'cut') tally.cuts.push({ run, afterMs: performance.now() - startedMs });
      if (outcome.kind !== 'passed') break;
      tally.passed++;
      tally.sweep?.pass(run.at);
    }
  }
  await child.end({ keepsFiles: outcome.kind === 'failed' });
  tally.spentMs += performance.now() - beganMs - plan.turnMs;
  if (outcome.kind === 'unavailable') tally.unavailable = outcome.text;
  if (outcome.kind === 'failed') {
    tally.failure = { run, text: child.output + outcome.text, folder: child.folder };
    plan.onFailure?.(tally);
  }
}

/** Returns when the plan's signal aborts, or when no row has a run left. A row ends at its first failure. */
export async function shareTime(rows: readonly Row[], plan: Plan): Promise<readonly Tally[]> {
  const tallies = rows.map(row => new Tally(row));
  // Otherwise, short searches would never reach the last rows.
  const first = randomInt(rows.length);
  const order = [...tallies.slice(first), ...tallies.slice(0, first)];
  const usage = ({ spentMs, row }: Tally): number => spentMs / (row.shares ?? 1);
  const next = () => order.filter(tally => wantsRun(tally, plan)).sort((a, b) => usage(a) - usage(b))[0];
  const watchdog = new Watchdog(null);
  const work = async (): Promise<void> => {
    for (let tally = next(); tally !== undefined; tally = next()) await takeTurn(tally, plan, watchdog);
  };
  try {
    await Promise.all(Array.from({ length: plan.jobs }, work));
  } finally {
    await watchdog.end();
  }
  return tallies;
}
