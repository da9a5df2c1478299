/**
 * `raftkv grade DIR --challenge 4`: tests each hand-in of a class. Writes a table, and a page for each program.
 *
 * @module
 */

import { mkdtempSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { programVersion } from '../../../src/base/config/program-version.ts';
import { EXIT_FAILED, InvalidOperation, UnusableFile } from '../../../src/base/console/cli-error.ts';
import { print, printError, printJson } from '../../../src/base/console/terminal.ts';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { printableLine } from '../../../src/base/text/printable.ts';
import { wholeNumber } from '../../../src/flags/arguments.ts';
import { makeDirectory } from '../../../src/store/storage/disk/make-directory.ts';
import { CHALLENGES, type Challenge } from '../challenge/challenges.ts';
import { interruptible } from '../challenge/interruptible.ts';
import { sideBySide } from '../challenge/side-by-side.ts';
import { digestOf, GradeBook } from '../grade/grade-book.ts';
import { type GradeOptions, gradeOne } from '../grade/grade-one.ts';
import { gradesText } from '../grade/grades-table.ts';
import { type ClassFolder, type HandIn, readClassFolder } from '../grade/hand-ins.ts';
import { unenforcedText } from '../grade/limited-run.ts';
import { UNPACKED } from '../grade/unpack.ts';
import { networkWrapper } from '../program/without-network.ts';
import { RAFT_CHALLENGE } from '../scenes/scenes.ts';
import { startTimeoutOption } from './own-node-flags.ts';
import { challengeOf, idsOf, publishedFlags } from './published.ts';
import {
  isRaftChallenge,
  refuseTyped,
  type SceneFlags,
  scenesOf,
  testsIn,
  withSceneOptions,
} from './scene-options.ts';

interface GradeFlags extends SceneFlags {
  readonly challenge: string;
  readonly run?: string;
  readonly build?: string;
  readonly timeLimit?: number;
  readonly startTimeout?: number;
  readonly memory: number;
  readonly maxTime?: number;
  readonly jobs?: number;
  readonly seed: number;
  readonly network?: true;
  readonly report: string;
  readonly json?: true;
}

export const gradeCommand = (): Command =>
  withSceneOptions(new Command('grade'))
    .description(
      'Test many programs with one challenge. The same command resumes an interrupted run. Exit with 0 if the table is complete, whatever the grades are.',
    )
    .argument(
      '<directory>',
      `directory with one entry per program: a folder, a file, or a zip or tar archive of at most ${UNPACKED.mib} MiB unpacked; or the download of a class from Moodle or Canvas`,
    )
    .requiredOption('--challenge <id>', `challenge to run: ${idsOf(CHALLENGES)}, raft`)
    .option(
      '--run <command>',
      'command that starts the program in each folder, such as "python3 main.py" (default: the program in the folder)',
    )
    .option('--build <command>', 'command to run in each folder before the test')
    .option(
      '--time-limit <seconds>',
      'duration of the load (default: that of the challenge)',
      wholeNumber(1, 3_600),
    )
    .addOption(startTimeoutOption())
    .option(
      '--memory <mib>',
      'memory limit for all nodes of a program together',
      wholeNumber(16, 1_000_000),
      2_048,
    )
    .option(
      '--max-time <seconds>',
      'time limit for each program (default: duration of the load + 120; in the challenge raft 900)',
      wholeNumber(5, 86_400),
    )
    .option(
      '--jobs <count>',
      'number of programs to test at the same time (default: depends on the machine)',
      wholeNumber(1, 1_000),
    )
    .option(
      '--seed <number>',
      'seed of faults and requests, the same for all programs',
      wholeNumber(0, 4_294_967_295),
      1,
    )
    .option('--network', 'allow programs to use the network')
    .option('--report <directory>', 'write the table and the report pages to this directory', 'grades')
    .option('--json', 'print the results as JSON')
    .action((directory: string, flags: GradeFlags, command: Command) => {
      if (isRaftChallenge(flags.challenge))
        refuseTyped(
          command,
          name => name === 'timeLimit',
          'scenes have no load; --max-time limits each program',
        );
      else
        refuseTyped(
          command,
          name => ['scene', 'level', 'skip', 'parts', 'tests', 'testsOnly', 'rounds'].includes(name),
          'only the challenge raft has scenes',
        );
      return interruptible(signal => grade(directory, flags, signal));
    });

const classIn = async (
  directory: string,
  { report, build, run }: GradeFlags,
  scratch: string,
): Promise<ClassFolder> => {
  let found: ClassFolder;
  try {
    found = await readClassFolder(directory, report, scratch, [build, run].join(' '));
  } catch (error) {
    throw new UnusableFile(`${directory}: ${messageOf(error)}`);
  }
  if (found.handIns.length > 0) return found;
  throw new InvalidOperation(
    `expected a folder, file or archive for each program in ${directory}, found none`,
  );
};

/** Additional time for the start, the final reads and the judge. */
const OVERHEAD_S = 120;

/** A Raft with an election timeout of several seconds needs about ten minutes. */
const SCENES_S = 900;
const START_TIMEOUT_S = 10;

/** What differs between the challenge raft and the others. */
interface Task {
  readonly challenge: Pick<Challenge, 'id' | 'title' | 'line'>;
  readonly scenes: readonly string[];
  /** Names that students give the program of this challenge. */
  readonly names: readonly string[];
  readonly seconds: number;
  /** Options of `raftkv challenge`. */
  readonly options: readonly string[];
  /** Number of programs at the same time. Null: depends on the machine. */
  readonly jobs: number | null;
}

const taskOf = (flags: GradeFlags): Task => {
  if (isRaftChallenge(flags.challenge)) {
    if (flags.rounds !== undefined && !flags.tests)
      throw new InvalidOperation('--rounds: expected --tests with your copy of the labs');
    if (flags.testsOnly && !flags.tests)
      throw new InvalidOperation('--tests-only: expected --tests with your copy of the labs');
    const scenes = scenesOf(flags).map(({ name }) => name);
    const line = flags.testsOnly ? 'only the course’s tests' : `scenes: ${scenes.join(', ')}`;
    const challenge = { ...RAFT_CHALLENGE, line };
    // Each program runs several clusters at once.
    return {
      challenge,
      scenes,
      seconds: SCENES_S,
      names: ['raft', 'lin-kv', 'lin_kv'],
      options: [
        // A hand-in could bring tests that always pass.
        ...(flags.tests ? ['--tests', testsIn(flags.tests).owner.folder] : ['--no-tests']),
        ...(flags.parts === undefined ? [] : ['--parts', flags.parts.join()]),
        ...(flags.rounds !== undefined ? ['--rounds', String(flags.rounds)] : []),
        ...(flags.testsOnly ? ['--tests-only'] : []),
      ],
      jobs: flags.jobs ?? cpus().length,
    };
  }
  const challenge = challengeOf(flags.challenge);
  const { workload, ...published } = publishedFlags(challenge);
  const { timeLimit = published.timeLimit } = flags;
  const names = [challenge.id, workload, workload.replaceAll('-', '_'), `maelstrom-${workload}`];
  const options = ['--time-limit', String(timeLimit)];
  return { challenge, scenes: [], names, seconds: timeLimit + OVERHEAD_S, options, jobs: flags.jobs ?? null };
};

const optionsOf = (flags: GradeFlags, task: Task): Omit<GradeOptions, 'watchdog' | 'signal' | 'scratch'> => {
  const { startTimeout, network = false } = flags;
  const wrapper = network ? '' : networkWrapper();
  if (wrapper === null)
    printError('this system cannot block network access: the programs can use the network');
  const unenforced = unenforcedText();
  if (unenforced !== null) printError(unenforced);
  return {
    challenge: flags.challenge,
    scenes: task.scenes,
    names: task.names,
    command: flags.run ?? null,
    build: flags.build ?? null,
    wrapper: wrapper ?? '',
    memoryMib: flags.memory,
    timeMs: 1_000 * (flags.maxTime ?? task.seconds + (startTimeout ?? 0)),
    startTimeoutMs: 1_000 * (startTimeout ?? START_TIMEOUT_S),
    options: [
      ...['--seed', String(flags.seed), ...task.options],
      ...(startTimeout === undefined ? [] : ['--start-timeout', String(startTimeout)]),
    ],
    report: resolve(flags.report),
  };
};

const grade = async (directory: string, flags: GradeFlags, signal: AbortSignal): Promise<void> => {
  const task = taskOf(flags);
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-class-'));
  const watchdog = new Watchdog(scratch);
  try {
    await gradeClass(await classIn(directory, flags, scratch), flags, task, { scratch, watchdog, signal });
  } finally {
    await watchdog.end();
  }
};

const gradeClass = async (
  { handIns, skipped }: ClassFolder,
  flags: GradeFlags,
  task: Task,
  run: Pick<GradeOptions, 'watchdog' | 'signal' | 'scratch'>,
): Promise<void> => {
  const { signal } = run;
  const tell = (text: string): void => (flags.json ? undefined : printError(printableLine(text)));
  const options = optionsOf(flags, task);
  makeDirectory(options.report);
  const book = new GradeBook({
    folder: options.report,
    challenge: task.challenge,
    handIns,
    skipped,
    settings: [
      programVersion(),
      { ...options, report: '' },
      flags.tests && digestOf(testsIn(flags.tests).owner.folder),
    ],
  });
  if (book.gradedCount > 0)
    tell(
      `resuming: ${book.gradedCount} of ${handIns.length} hand-ins keep their grades from the unfinished run`,
    );
  const check = async (handIn: HandIn): Promise<void> => {
    if (signal.aborted) return;
    const result = await gradeOne(handIn, { ...options, ...run }, book.gradeOf(handIn));
    if (result === null) return;
    book.add(handIn, result);
    tell(`${book.gradedCount} of ${handIns.length}: ${handIn.name}: ${result.result}`);
  };
  const ungraded = handIns.filter(handIn => book.gradeOf(handIn) === undefined);
  await sideBySide(ungraded, task.jobs, check);
  // A program that failed while the machine was busy is judged again with little beside it, before it counts as wrong.
  const doubtful = signal.aborted ? [] : handIns.filter(handIn => book.gradeOf(handIn)?.isDoubtful);
  if (doubtful.length > 0)
    tell(`testing again, because the machine was busy: ${doubtful.map(({ name }) => name).join(', ')}`);
  await sideBySide(doubtful, flags.jobs ?? cpus().length, check);
  book.writeTables();
  if (signal.aborted) process.exitCode = EXIT_FAILED;
  else book.finish();
  const grades = book.rows();
  if (flags.json) printJson({ challenge: task.challenge.id, grades, skipped });
  else print(`${gradesText(grades, skipped)}; pages: ${book.page}`);
};
