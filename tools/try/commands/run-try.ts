/**
 * Runs `raftkv try`, from the start of the cluster to the exit status.
 *
 * @module
 */

import type { ClusterConfig } from '../../../src/base/config/cluster-config.ts';
import { EXIT_FAILED, EXIT_OK, OperationFailed, UnusableFile } from '../../../src/base/console/cli-error.ts';
import { holdVerdict, print, printData, printError, printJson } from '../../../src/base/console/terminal.ts';
import { exitCodeOf, onStopSignal } from '../../../src/base/system/interrupts.ts';
import { BugWatch, noteBug } from '../../../src/base/text/bug-log.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { addSecretsOfVariables, hideSecrets } from '../../../src/base/text/secrets.ts';
import { ProgramMissing } from '../program.ts';
import { annotationsOf } from '../session/annotations.ts';
import type { TryFlags } from '../session/flags.ts';
import type { TestEnvironment } from '../session/open-environment.ts';
import { openJobs } from '../session/open-jobs.ts';
import type { TryResult } from '../session/try-result.ts';
import { restText, verdictText } from '../session/verdict-text.ts';

const NO_VERDICT = 'try has no verdict on your program, because raftkv itself has failed';
/** On a busy machine, npm's copy of a signal can be late. It must not cost the keys of a shared server their restore. */
const LATE_COPY_MS = 3_000;
/** Time after a signal in which the program and the store can end in order. */
const STOP_MS = 8000;

/** @returns the exit status; if the program failed in its only run, this is the program's exit status */
export async function runTry(
  words: readonly string[],
  flags: TryFlags,
  config: ClusterConfig,
): Promise<number> {
  // The program inherits these variables, and its output goes into reports.
  addSecretsOfVariables(Object.entries(process.env));
  const calling = new AbortController();
  let isSignalled = false;
  const callOff = (signal: NodeJS.Signals): boolean => {
    // A later signal ends the program without waiting.
    if (isSignalled) process.exit(exitCodeOf(signal));
    isSignalled = true;
    // Only the restore of a shared server's keys may take as long as it needs.
    if (flags.target === undefined) setTimeout(() => process.exit(exitCodeOf(signal)), STOP_MS).unref();
    calling.abort(signal);
    return true;
  };
  const mayGetLateCopy = flags.target !== undefined && process.env.npm_command !== undefined;
  const release = onStopSignal(callOff, mayGetLateCopy ? { sameMs: LATE_COPY_MS } : {});
  // After a bug of raftkv, no run proves anything about the program.
  const bugs = new BugWatch();
  bugs.signal.addEventListener('abort', () => calling.abort('SIGTERM'));
  try {
    const result = await tryOn(words, flags, config, calling.signal, bugs);
    return calling.signal.aborted ? exitCodeOf(calling.signal.reason) : exitStatusOf(result);
  } catch (error) {
    if (noteBug(error, 'escaped') !== null || bugs.bugs !== null) throw new OperationFailed(NO_VERDICT);
    if (calling.signal.aborted) return exitCodeOf(calling.signal.reason);
    throw error instanceof ProgramMissing ? new UnusableFile(error.message) : error;
  } finally {
    release();
  }
}

async function tryOn(
  words: readonly string[],
  flags: TryFlags,
  config: ClusterConfig,
  signal: AbortSignal,
  bugs: BugWatch,
): Promise<TryResult> {
  // This thread loads the search while the threads of the stores start.
  const [[environment, ...others], { TrySession }] = await Promise.all([
    openJobs(flags, config, signal),
    import('../session/try-session.ts'),
  ]);
  try {
    const session = new TrySession(words, flags, environment, environment.halt ?? signal, others);
    let result: TryResult;
    try {
      result = await session.run();
    } finally {
      session.close();
      // A run in which the proxy refused a command has no verdict.
      if (environment.halt?.aborted === true && !signal.aborted) await environment.empty?.();
    }
    // A PASS needs the keys of a shared server back.
    if (environment.halt !== undefined && result.ok) await environment.empty?.();
    bugs.throwIfFound();
    // A user who has interrupted the run may not wait until the cluster has stopped.
    if (!signal.aborted) holdVerdict();
    session.writeReport(result);
    if (flags.json) printJson(result);
    else print(`${restText(result)}${verdictText(result)}`);
    if (process.env.GITHUB_ACTIONS === 'true' && !flags.json)
      for (const line of annotationsOf(result, process.env.GITHUB_WORKSPACE)) printData(hideSecrets(line));
    // Keys that cannot be restored are a failure, whatever the verdict is.
    if (environment.halt !== undefined) await environment.empty?.();
    return result;
  } finally {
    if (flags.target !== undefined) await leaveClean(environment);
    await Promise.all([environment, ...others].map(({ cluster }) => cluster.stop()));
  }
}

/** Removes the data that the last run wrote to a server that keeps running. */
async function leaveClean({ empty, halt }: TestEnvironment): Promise<void> {
  try {
    await empty?.();
  } catch (error) {
    printError(
      `${halt === undefined ? 'could not remove the data of the last run: ' : ''}${messageOf(error)}`,
    );
  }
}

function exitStatusOf({ verdict, runs, exitCode }: TryResult): number {
  if (verdict === 'pass') return EXIT_OK;
  return runs > 1 || exitCode === 0 ? EXIT_FAILED : exitCode;
}
