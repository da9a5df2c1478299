/**
 * Compares this build with an earlier one, in turns within one run. This shows the effect of a change, and is the regression guard of
 * `.ci/long`.
 *
 * A slower result fails the run only if a second trial with new processes confirms it. The last line counts the loads. A load without a
 * verdict counts as skipped, and the exit code tells that.
 *
 * @module
 */
import { join } from 'node:path';
import { NoEarlierBuild, withEarlierBuild } from '../earlier-build.ts';
import type { BenchFlags } from '../flags.ts';
import { type LoadSuite, NAMED_SUITES, usualSuite } from '../loads/compared-loads.ts';
import { keepResult, say } from '../results.ts';
import { type Comparison, compareBuilds, plotsOf, showComparison } from '../statistics/comparison.ts';
import { exitCodeOf, type Outcome, outcomeOf, type Verdict } from '../statistics/regression.ts';

/** Compares this build with the earlier commit in `flags.names`, or with the build in the output folder `flags.build`. */
export async function benchCompare(flags: BenchFlags): Promise<void> {
  const commit = flags.names.find(name => !NAMED_SUITES.has(name));
  try {
    await withEarlierBuild(flags, commit, folder => compareWith(folder, flags));
  } catch (error) {
    if (!(error instanceof NoEarlierBuild)) throw error;
    process.stdout.write(`nothing to compare with: ${error.message}\n`);
    finish(['skipped']);
  }
}

async function compareWith(folder: string, flags: BenchFlags): Promise<void> {
  const program = join(folder, 'src/cli/main.js');
  const named = [...NAMED_SUITES].find(([name]) => flags.names.includes(name));
  const suite = named?.[1] ?? usualSuite(flags);
  const first = await compareBuilds(program, suite, flags);
  const suspects = first.filter(row => verdictsOf(row, suite).includes('slower')).map(({ load }) => load);
  let again: readonly Comparison[] = [];
  if (suspects.length > 0) {
    say('a loss: tried again with fresh processes');
    const loads = suite.loads.filter(({ name }) => suspects.includes(name));
    again = await compareBuilds(program, { ...suite, loads }, flags);
  }
  process.stdout.write(
    flags.json ? `${JSON.stringify(first)}\n` : `${first.map(showComparison).join('\n')}\n`,
  );
  say(`kept in ${keepResult('compare', first, plotsOf(first, ['this build', 'the one before']))}`);
  const outcomes: Outcome[] = [];
  for (const row of first) {
    const last = again.find(({ load }) => load === row.load) ?? row;
    const outcome = outcomeOf(verdictsOf(row, suite), verdictsOf(last, suite));
    if (outcome === 'failed') process.stdout.write(`worse, twice: ${showComparison(last)}\n`);
    outcomes.push(outcome);
  }
  finish(outcomes);
}

function verdictsOf(row: Comparison, { judged }: LoadSuite): readonly Verdict['verdict'][] {
  const figures = judged === 'speed' ? [row.cpu, row.time] : [row[judged]];
  return figures.map(({ verdict }) => verdict);
}

function finish(outcomes: readonly Outcome[]): void {
  const count = (outcome: Outcome): number => outcomes.filter(each => each === outcome).length;
  say(`${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped`);
  process.exitCode = exitCodeOf(outcomes);
}
