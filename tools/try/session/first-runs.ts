/**
 * Runs the program without faults, and makes sure that `try` itself is not why it fails. The runs on the stores of all jobs go on at the
 * same time, which also shows whether the program can run beside itself.
 *
 * @module
 */

import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { printError } from '../../../src/base/console/terminal.ts';
import { hasUsableTests } from '../suite/survey.ts';
import type { Trial } from '../trial.ts';
import { exitText } from '../verdict/exit-text.ts';
import { hasFailed, hasHung } from '../verdict/run.ts';
import { profilesIn } from './command-profile.ts';
import type { ProgramRunner } from './program-runner.ts';
import { addressText, otherRedisText } from './start-problems.ts';

const WITHOUT_FAULTS = { purpose: 'baseline', schedule: [], seed: 0 } as const;

const unfit = (why: string): OperationFailed =>
  new OperationFailed(
    `--jobs needs a program that reads the address of its store from the environment and shares nothing else; with another store: ${why}`,
  );

/**
 * Returns the run on the first store. Before it comes a failed run, if the program has failed once for a reason of its own.
 *
 * @throws OperationFailed if the program works alone, but not with the other stores
 */
export async function firstRuns(
  runners: readonly [ProgramRunner, ...ProgramRunner[]],
  signal: AbortSignal,
): Promise<{ readonly baseline: Trial; readonly failed?: Trial }> {
  const [first] = runners;
  const baseline = await runOnAll(runners);
  const other = signal.aborted ? null : await otherRedisText(baseline, first.notedCalls, first.environment);
  if (other !== null) {
    // A second run would write to that server again.
    if (hasUsableTests(first.tests, baseline))
      throw new OperationFailed(`${other}. It sent no command to ${addressText(first.environment)}`);
    printError(other);
    return { baseline };
  }
  if (hasUsableTests(first.tests, baseline)) return { baseline };
  if (!hasFailed(baseline) || hasHung(baseline) || !first.usesHooks || signal.aborted) return { baseline };
  first.usesHooks = false;
  const plain = await first.run(WITHOUT_FAULTS);
  first.usesHooks = true;
  if (hasFailed(plain) || signal.aborted) return { baseline };
  const again = await first.run(WITHOUT_FAULTS);
  if (!hasFailed(again)) return { baseline: again, failed: baseline };
  // Without the hooks, no single test can be repeated.
  for (const runner of runners) [runner.usesHooks, runner.tests] = [false, []];
  printError(
    'the program fails with the hook that finds source lines, and passes without it, so try goes on as with --no-source-lines',
  );
  return { baseline: plain };
}

async function runOnAll([first, ...others]: readonly [ProgramRunner, ...ProgramRunner[]]): Promise<Trial> {
  const runs = [first.run(WITHOUT_FAULTS), ...others.map(other => other.run(WITHOUT_FAULTS))] as const;
  // No program may be left running when an error ends the session.
  await Promise.allSettled(runs);
  const [baseline, ...rest] = await Promise.all(runs);
  if (others.length === 0 || (hasFailed(baseline) && hasUsableTests(first.tests, baseline))) return baseline;
  const isSilent = ({ events }: Trial): boolean => profilesIn(events).length === 0;
  // The caller explains a program that uses no store at all.
  if ([baseline, ...rest].every(isSilent)) return baseline;
  if (hasFailed(baseline)) {
    const alone = await first.run(WITHOUT_FAULTS);
    if (!hasFailed(alone)) throw unfit(exitText(baseline.end));
    return alone;
  }
  const failed = rest.find(hasFailed);
  if (failed !== undefined) throw unfit(exitText(failed.end));
  if (rest.some(isSilent)) throw unfit('the program sent no command to it');
  return baseline;
}
