/**
 * Judges a program for a command: shows progress, prints the result, writes the requested files, and sets the exit code.
 *
 * @module
 */

import { createReadStream, createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, parse } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { EXIT_FAILED } from '../../../src/base/console/cli-error.ts';
import { progressLine, SILENT } from '../../../src/base/console/progress-line.ts';
import { print, printError, printJson } from '../../../src/base/console/terminal.ts';
import { untilRejectionsSeen } from '../../../src/base/text/bug-log.ts';
import { writeOutputFile, writeSummary } from '../../../src/base/text/output-file.ts';
import { writeScriptFile } from '../../../src/base/text/output-script.ts';
import { shellCommand } from '../../../src/base/text/shell.ts';
import { formatOperation } from '../../../src/harness/history/history.ts';
import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import { makeDirectory } from '../../../src/store/storage/disk/make-directory.ts';
import { checkProgram } from '../challenge/check-program.ts';
import { type LoggedKinds, TraceFollower } from '../challenge/follow-trace.ts';
import { keepLogs, LOG_FOLDER, storeLogs } from '../challenge/node-logs.ts';
import { isGood, type NodeTest, type NodeTestResult } from '../challenge/node-test.ts';
import { commandAgain, outcomeText, summaryOf } from '../challenge/outcome-text.ts';
import type { NodeCall } from '../checkers/call.ts';
import { linearHistory } from '../checkers/lin-kv.ts';

export interface TestFiles {
  readonly history?: string | undefined;
  readonly report?: string | undefined;
  readonly json: boolean;
  /** File for a smaller run that also fails, as a script. */
  readonly shrink?: string | undefined;
  /** Title of the page. Default: the workload. */
  readonly title?: string;
  /** Output of the nodes that is printed while they run. */
  readonly logs?: LoggedKinds;
  /** Whether the logs of the nodes go to `store/latest` if there is no report, as in Maelstrom. */
  readonly usesStore?: boolean;
}

/** Runs a test several times. After a run that did not pass, later runs write to other files, so that its files stay. */
export const runNodeTestRepeatedly = async (
  count: number,
  testOf: (run: number) => NodeTest,
  files: TestFiles,
  signal: AbortSignal,
): Promise<void> => {
  let good = 0;
  let run = 0;
  for (; run < count && !signal.aborted; run++) {
    const outcome = await runNodeTest(testOf(run), good === run ? files : filesOfRun(files, run + 1), signal);
    if (isGood(outcome)) good++;
  }
  if (count > 1 && !files.json) print(`\n${good} of ${run} runs passed`);
};

const filesOfRun = (files: TestFiles, run: number): TestFiles => {
  const numbered = (path: string | undefined): string | undefined => {
    if (path === undefined) return undefined;
    const { dir, name, ext } = parse(path);
    return join(dir, `${name}-run-${run}${ext}`);
  };
  const report = files.report === undefined ? undefined : join(files.report, `run-${run}`);
  return { ...files, report, history: numbered(files.history), shrink: numbered(files.shrink) };
};

export const runNodeTest = async (
  test: NodeTest,
  files: TestFiles,
  signal: AbortSignal,
): Promise<NodeTestResult> => {
  const progress = files.json ? SILENT : progressLine(process.stderr);
  let calls = 0;
  const onCall = (_: NodeCall, share: number): void => {
    calls++;
    progress.update(share, `${test.workload}: ${calls} calls`);
  };
  const { logs, report } = files;
  const startedAt = new Date();
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-judge-'));
  const trace =
    test.trace ?? (logs === undefined && report === undefined ? undefined : join(scratch, 'trace.jsonl'));
  const startsAt = sizeOf(trace);
  const follower =
    logs === undefined || trace === undefined ? null : new TraceFollower(trace, logs, printError);
  // A data directory contains the logs already.
  const keepsLogs = test.data === undefined && (report !== undefined || files.usesStore === true);
  const logDirectory = keepsLogs ? join(scratch, LOG_FOLDER) : undefined;
  let outcome: NodeTestResult;
  try {
    if (logDirectory !== undefined) makeDirectory(logDirectory);
    outcome = await checkProgram({ ...test, trace, logDirectory }, { onNotice: printError, onCall }, signal);
    // A search for a smaller run repeats the test after these files are gone.
    outcome = { ...outcome, test };
    progress.end();
    if (logDirectory !== undefined && report === undefined) storeLogs(logDirectory, test.workload, startedAt);
    if (logDirectory !== undefined && report !== undefined) keepLogs(logDirectory, report);
    if (report !== undefined && trace !== undefined)
      await writeRunPages(report, outcome, await tailOf(trace, startsAt, scratch), startedAt, files.title);
  } finally {
    progress.end();
    follower?.close();
    rmSync(scratch, { recursive: true, force: true });
  }
  keep(outcome, files);
  await untilRejectionsSeen();
  if (files.json) printJson(summaryOf(outcome));
  else {
    print(outcomeText(outcome));
    if (report !== undefined) print(`page: ${join(report, 'report.html')}`);
  }
  if (!isGood(outcome)) process.exitCode = EXIT_FAILED;
  if (files.shrink !== undefined && outcome.result.faults.length > 0)
    await writeSmaller(outcome, files.shrink, signal);
  return outcome;
};

const sizeOf = (path: string | undefined): number =>
  path === undefined ? 0 : (statSync(path, { throwIfNoEntry: false })?.size ?? 0);

/** Returns a trace of this run only. The file of the user may contain earlier runs. */
const tailOf = async (trace: string, startsAt: number, folder: string): Promise<string> => {
  if (startsAt === 0) return trace;
  const tail = join(folder, 'this-run.jsonl');
  await pipeline(createReadStream(trace, { start: startsAt }), createWriteStream(tail));
  return tail;
};

const SHRINK_MS = 180_000;

const writeSmaller = async (outcome: NodeTestResult, path: string, signal: AbortSignal): Promise<void> => {
  const { scriptOf, shrink, unscriptable } = await import('../challenge/shrink.ts');
  printError('searching for a smaller failing run, for at most three minutes');
  const onSmaller = (text: string): void => printError(`fails with ${text}, too`);
  const smallest = await shrink(outcome, { withinMs: SHRINK_MS, signal, onSmaller });
  if (smallest === null) return printError('it did not fail again');
  const missing = unscriptable(smallest.test);
  if (missing !== null) return printError(`no script is written, because scripts cannot check ${missing}`);
  writeScriptFile(path, scriptOf(smallest, path), 'umask');
  printError(shellCommand(['raftkv', 'run', path, '--node', smallest.test.program]));
};

/** Writes the results page, and a page that plays the run. */
const writeRunPages = async (
  report: string,
  outcome: NodeTestResult,
  trace: string,
  startedAt: Date,
  title = outcome.test.workload as string,
): Promise<void> => {
  const { programPage } = await import('../report/program-page.ts');
  const { readRun } = await import('../report/read-run.ts');
  const { writePage } = await import('../../../src/explain/write-page.ts');
  makeDirectory(report);
  const html = join(report, 'replay.html');
  await writePage({ trace, html, title, source: outcome.test.program, isQuiet: true });
  const run = readRun(trace, outcome.result.zeroNs - outcome.zeroMs * 1e6);
  const command = commandAgain(outcome.test.seed);
  const page = programPage({ outcome, run, startedAt, title, command, replay: 'replay.html' });
  writeOutputFile(join(report, 'report.html'), page, 'umask');
};

const keep = (outcome: NodeTestResult, { report, history }: TestFiles): void => {
  if (report !== undefined) makeDirectory(report);
  const path = history ?? (report === undefined ? undefined : join(report, 'history.jsonl'));
  const { test, result } = outcome;
  if (path !== undefined) writeOutputFile(path, historyText(test.workload, result.calls));
  if (report === undefined) return;
  writeSummary(report, summaryOf(outcome), 'umask');
};

/** Returns the history. For lin-kv, it has the format of `raftkv check`. */
const historyText = (workload: NodeWorkloadName, calls: readonly NodeCall[]): string => {
  const isLinKv = workload === 'lin-kv';
  const lines = isLinKv
    ? linearHistory(calls).map(
        (operation, at) =>
          `${formatOperation(operation).slice(0, -1)},"node":${Number(calls[at]?.node.slice(1))}}`,
      )
    : calls.map(call => JSON.stringify(call));
  return lines.map(line => `${line}\n`).join('');
};
