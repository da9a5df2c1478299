/**
 * `raftkv challenge raft`: plays the directed scenes, prints their results, writes the report, and sets the exit code.
 *
 * @module
 */

import { copyFileSync, createReadStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { EXIT_FAILED, InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { print, printError, printJson } from '../../../src/base/console/terminal.ts';
import { untilRejectionsSeen } from '../../../src/base/text/bug-log.ts';
import { writeOutputFile, writeSummary } from '../../../src/base/text/output-file.ts';
import { shellCommand } from '../../../src/base/text/shell.ts';
import { makeDirectory } from '../../../src/store/storage/disk/make-directory.ts';
import { findLab } from '../course/lab.ts';
import type { LabChoice } from '../course-tests/check-lab.ts';
import { findTests } from '../course-tests/test-suite.ts';
import { findProgram } from '../program/program.ts';
import { scenesPage } from '../report/scenes-page.ts';
import type { SceneResult } from '../scenes/challenge-result.ts';
import { DEFAULT_JOBS, type PlayOptions, playScenes } from '../scenes/play-scenes.ts';
import { withProcessHosts } from '../scenes/process-host.ts';
import type { Scene } from '../scenes/scene.ts';
import { NO_FAULTS } from '../scenes/scenes.ts';
import {
  type ScenesRun,
  type ScenesSummary,
  sceneLine,
  scenesSummary,
  scenesText,
} from '../scenes/scenes-report.ts';
import { testsIn } from './scene-options.ts';

export interface RaftChallenge {
  readonly program: string;
  /** Command prefix that runs the program without network access, or an empty text. */
  readonly wrapper: string;
  readonly scenes: readonly Scene[];
  readonly jobs?: number | undefined;
  readonly seed: number;
  readonly startTimeout?: number | undefined;
  readonly report?: string | undefined;
  readonly json: boolean;
  /** A note for the case that the run is interrupted. */
  readonly interruptNote?: string | undefined;
  /** Whether a Raft of MIT's course runs in real time, as other programs do. */
  readonly realTime: boolean;
  readonly lab: LabChoice;
  /** The folder with the course's tests. True: that of the lab. False: none. */
  readonly tests: string | boolean;
}

const START_TIMEOUT_S = 10;
/** The build creates this file. */
const LAB_PAGE = new URL('../../../dist/page/lab.html', import.meta.url);

/** Chooses how the nodes run, and plays the scenes on them. */
async function playOnHosts(
  { program, wrapper, realTime, tests, report, lab: choice }: RaftChallenge,
  options: Omit<PlayOptions, 'openHost'>,
): Promise<Pick<ScenesRun, 'results' | 'notes' | 'isVirtual' | 'notRun' | 'rounds'>> {
  const lab = findLab(program);
  if (lab !== null) {
    const { checkLab } = await import('../course-tests/check-lab.ts');
    const suite = typeof tests === 'string' ? testsIn(tests) : tests ? findTests(lab) : null;
    if (suite === null && (choice.only !== null || choice.testsOnly || choice.rounds > 1))
      throw new InvalidOperation(
        '--rounds, --test and --tests-only need the course’s tests, such as raft_test.go or test_test.go beside the Raft',
      );
    return checkLab(lab, {
      ...options,
      ...choice,
      suite,
      logFolder: report === undefined ? null : join(report, 'logs'),
      hasNetwork: wrapper === '',
      isVirtual: !realTime,
      onNotice: printError,
    });
  }
  if (choice.only !== null || choice.testsOnly || (choice.rounds > 1 && typeof tests !== 'string'))
    throw new InvalidOperation('--rounds, --test and --tests-only need a lab of MIT’s course');
  const found = findProgram(`${wrapper}${program}`, process.cwd());
  return { results: await withProcessHosts(found, openHost => playScenes({ ...options, openHost })) };
}

/** The end of the output counts the scenes that an interruption or an earlier failure has kept from running. */
function printScene(result: SceneResult): void {
  if (result.isPlayed || !result.isApplicable) print(sceneLine(result));
}

export async function runRaftChallenge(challenge: RaftChallenge, signal: AbortSignal): Promise<void> {
  const { program, scenes, jobs = DEFAULT_JOBS, seed, startTimeout, report, json } = challenge;
  const played = await playOnHosts(challenge, {
    scenes,
    jobs,
    seed,
    signal,
    startTimeoutMs: 1_000 * (startTimeout ?? START_TIMEOUT_S),
    ...(json ? {} : { onResult: printScene }),
  });
  const options = [
    ...(startTimeout === undefined ? [] : ['--start-timeout', String(startTimeout)]),
    ...(challenge.realTime ? ['--real-time'] : []),
  ];
  // Only this scene finds out that the others need small values.
  const needsFirst = played.results.some(({ failure }) => failure?.diagnosis.rule === 'large-values');
  const commandOf = (name: string): string => {
    const scene = needsFirst && name !== NO_FAULTS ? `${NO_FAULTS},${name}` : name;
    const { runs, part = 'A' } = played.results.find(result => result.name === name) ?? {};
    const isTest = /^(?:Test|race$)/.test(name);
    const [first = seed] = runs?.seeds ?? [];
    return shellCommand([
      ...['raftkv', 'challenge', 'raft', '--node', program],
      ...(runs === undefined ? ['--scene', scene] : isTest ? ['--test', name] : ['--parts', part]),
      ...(runs !== undefined && typeof challenge.tests === 'string' ? ['--tests', challenge.tests] : []),
      ...options,
      ...(first === 1 ? [] : ['--seed', String(first)]),
    ]);
  };
  const { interruptNote } = challenge;
  const notes = [...(played.notes ?? []), ...(signal.aborted && interruptNote ? [interruptNote] : [])];
  const run = { ...played, notes, program, commandOf, ...(existsSync(LAB_PAGE) && { lab: LAB_PAGE.href }) };
  const summary = scenesSummary(run);
  if (report !== undefined) writeReport(report, run, summary);
  if (!json && challenge.lab.only !== null && challenge.lab.rounds === 1)
    await printOutputOfOnlyTest(run.results);
  await untilRejectionsSeen();
  if (json) printJson(summary);
  else print(`${scenesText(run)}${report === undefined ? '' : `\npage: ${join(report, 'report.html')}`}`);
  if (!summary.ok) process.exitCode = EXIT_FAILED;
}

/** The command that repeats a failure shows the student's own log, as `go test` does. */
async function printOutputOfOnlyTest(results: readonly SceneResult[]): Promise<void> {
  const [only, other] = results;
  if (only?.logFile === undefined || other !== undefined) return;
  print(`\nThe output of ${only.name}:`);
  for await (const line of createInterface({ input: createReadStream(only.logFile) })) print(line);
}

/** The folder gets a copy of the lab, so that the links to its chapters still work when the report is handed in. */
function writeReport(folder: string, run: ScenesRun, summary: ScenesSummary): void {
  makeDirectory(folder);
  const linksLab = run.lab !== undefined && summary.findings.some(({ rule }) => rule?.chapter != null);
  if (linksLab) copyFileSync(LAB_PAGE, join(folder, 'lab.html'));
  writeOutputFile(
    join(folder, 'report.html'),
    scenesPage(linksLab ? { ...run, lab: 'lab.html' } : run),
    'umask',
  );
  writeSummary(folder, summary, 'umask');
}
