/**
 * Grades one hand-in: finds its program, and tests it with `raftkv challenge` in a separate process.
 *
 * @module
 */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Bug } from '../../../src/base/text/bug.js';
import { addBug, noteBug } from '../../../src/base/text/bug-log.js';
import { bugText } from '../../../src/base/text/bug-text.js';
import { messageOf } from '../../../src/base/text/errors.js';
import { BusyMeter } from '../challenge/busy-meter.js';
import { findLab } from '../course/lab.js';
import { NO_NODE_SERVES } from '../own-node-error.js';
import { INTERRUPTED } from '../scenes/scene-cluster.js';
import type { ScenesSummary } from '../scenes/scenes-report.js';
import { buildFileIn, candidatesIn } from './candidates.js';
import { type Chosen, chooseProgram } from './choose-program.js';
import { type Grade, type Judgement, notTested, type WhyUntested } from './grade.js';
import type { HandIn } from './hand-ins.js';
import { judgeScenes } from './judge-scenes.js';
import { judgeWorkload, LONG_WAIT_MS, type Summary } from './judge-workload.js';
import { type Ended, type Limit, limitedRun, type RunLimits } from './limited-run.js';
import { NotTestable } from './not-testable.js';
import { innerFolderOf, prepareFolder } from './prepare-folder.js';

export interface GradeOptions extends RunLimits {
  readonly challenge: string;
  /** The scenes of the challenge raft. Empty in the other challenges. */
  readonly scenes: readonly string[];
  /** Names that the program of this challenge may have. */
  readonly names: readonly string[];
  /** Command to run in each folder. Null: search for a program. */
  readonly command: string | null;
  /** Command to run in each folder first. Null: none. */
  readonly build: string | null;
  /** Command prefix for each program. Empty: none. */
  readonly wrapper: string;
  /** Time that a node has to reply to `init`. */
  readonly startTimeoutMs: number;
  /** Further options of `raftkv challenge`. */
  readonly options: readonly string[];
  /** Folder for the reports. */
  readonly report: string;
  /** Folder for copies and unpacked archives. */
  readonly scratch: string;
}

const MAIN = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
const MAX_REASON = 400;

/** Says what `grade` has decided for the student: the names of files, and which program ran. */
function choiceOf({ renamed = [] }: HandIn, note?: string): Pick<Grade, 'choice'> {
  const notes = renamed.map(
    ({ from, to }) => `read ${from} as ${to}, because Canvas numbers a second upload`,
  );
  if (note !== undefined) notes.push(note);
  return notes.length === 0 ? {} : { choice: notes.join('; ') };
}

/**
 * Never throws: what goes wrong with one hand-in is its result.
 *
 * @param earlier its first grade, if this is the second test
 */
export async function gradeOne(handIn: HandIn, options: GradeOptions, earlier?: Grade): Promise<Grade> {
  const { name } = handIn;
  const untested = (reason: string, why: WhyUntested): Grade => ({
    name,
    file: null,
    page: null,
    ...notTested(reason),
    why,
    ...choiceOf(handIn),
  });
  if (options.signal.aborted) return earlier ?? untested('the grading was interrupted', 'no verdict');
  const scratch = mkdtempSync(join(options.scratch, 'hand-in-'));
  try {
    const chosen = await programOf(handIn, { ...options, scratch });
    // A second test of Raft plays only the scenes that are open.
    const first = earlier?.open?.length ? earlier : undefined;
    const report = first === undefined ? handIn.report : join(handIn.report, 'again');
    const page = join(report, 'report.html');
    rmSync(join(options.report, page), { force: true });
    const judgement = await judge(chosen, { ...options, report: join(options.report, report) }, first);
    if (options.signal.aborted && earlier !== undefined) return earlier;
    const shown = judgement.outcome === 'failed' || first === undefined ? page : first.page;
    const hasPage = shown !== null && existsSync(join(options.report, shown));
    const why = judgement.outcome === 'not tested' ? { why: judgement.why ?? 'no verdict' } : {};
    const choice = choiceOf(handIn, chosen.note);
    return { name, file: chosen.file, page: hasPage ? shown : null, ...judgement, ...why, ...choice };
  } catch (error) {
    if (error instanceof NotTestable) return untested(error.message, error.why);
    const bug = noteBug(error);
    if (bug !== null) return untested(bugText(bug), 'no verdict');
    return untested(`cannot be read: ${messageOf(error)}`, 'no program');
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** @throws NotTestable */
async function programOf(handIn: HandIn, options: GradeOptions): Promise<Chosen> {
  const { command, build, scratch } = options;
  const takesLabs = options.scenes.length > 0;
  const hasProgram = (one: string): boolean =>
    candidatesIn(one).length > 0 || buildFileIn(one) !== null || (takesLabs && findLab(one) !== null);
  const folder = await prepareFolder(handIn, scratch, hasProgram);
  const directory = folder.startsWith(scratch) ? innerFolderOf(folder) : folder;
  if (build !== null) {
    const { limit, exitCode, errors, output } = await limitedRun(['sh', '-c', build], directory, options);
    if (limit !== null) throw new NotTestable(`the build ${limitText(limit, options)}`, 'did not run');
    if (exitCode !== 0) throw new NotTestable(`does not build: ${lastLine(errors || output)}`, 'did not run');
  }
  if (command !== null) return { file: command, node: command, directory, isLab: false };
  return chooseProgram(folder, { ...options, takesLabs });
}

function limitText(limit: Limit, { timeMs, memoryMib }: RunLimits): string {
  switch (limit.kind) {
    case 'time':
      return `was not finished after ${Math.round(timeMs / 1_000)} s (--max-time)`;
    case 'interrupted':
      return 'was interrupted';
    case 'memory':
      return `uses too much memory: ${Math.round(limit.usedMib)} MiB, limit ${memoryMib} MiB`;
  }
}

async function judge(chosen: Chosen, options: GradeOptions, earlier: Grade | undefined): Promise<Judgement> {
  const scenes = earlier?.open ?? options.scenes;
  const timeNote = `The test ${limitText({ kind: 'time' }, options)}, so grade interrupted it.`;
  const words = [
    ...['challenge', options.challenge, '--node', chosen.node, '--report', options.report, '--json'],
    ...(options.wrapper === '' ? [] : ['--no-network']),
    ...(scenes.length === 0 ? [] : ['--scene', scenes.join(), '--interrupt-note', timeNote]),
    ...options.options,
  ];
  const busy = new BusyMeter();
  const startedAt = performance.now();
  const limits = { ...options, isWarned: scenes.length > 0 };
  const ended = await limitedRun([process.execPath, MAIN, ...words], chosen.directory, limits);
  const isBusy = busy.longWaitMs() > LONG_WAIT_MS;
  busy.stop();
  const { limit } = ended;
  const summary = summaryIn(ended.output);
  if (summary !== null && 'bug' in summary) {
    addBug(summary.bug);
    return notTested(bugText(summary.bug));
  }
  if (limit?.kind === 'memory') return { ...notTested(limitText(limit, options)), outcome: 'failed' };
  if (summary !== null && 'scenes' in summary) {
    const judgement = judgeScenes(summary, earlier);
    const isDoubtful = isBusy && !summary.isVirtual && judgement.outcome === 'not tested';
    if (limit === null) return { ...judgement, isDoubtful };
    const cut = `the test ${limitText(limit, options)}`;
    if (judgement.outcome === 'not tested') {
      const known = summary.scenes.find(
        one => one.isPlayed && one.status === 'not reached' && one.reason !== INTERRUPTED,
      );
      return { ...judgement, result: `UNDECIDED: ${known === undefined ? cut : `${known.reason}; ${cut}`}` };
    }
    return summary.open.length === 0 ? judgement : { ...judgement, result: `${judgement.result}; ${cut}` };
  }
  if (earlier !== undefined) return earlier;
  if (limit !== null) return notTested(`the test ${limitText(limit, options)}`);
  const plain = (judgement: Judgement): Judgement => ({
    ...judgement,
    result: judgement.result.replace(options.wrapper, ''),
  });
  if (summary !== null) return plain(judgeWorkload(summary, isBusy));
  if (ended.errors.trim() === '') return notTested('the test ended without a result', true);
  // On a busy machine, a slow start looks like none.
  const isDoubtful = isBusy && !chosen.isLab && performance.now() - startedAt >= options.startTimeoutMs;
  return plain({ ...notTested(refusalOf(ended, chosen), isDoubtful), why: 'did not run' });
}

/** Returns why `raftkv challenge` did not test the program. */
function refusalOf({ errors }: Ended, { isLab }: Chosen): string {
  // Go's errors take several lines. Notices about the progress come before them.
  if (isLab)
    return errors
      .slice(Math.max(0, errors.search(/^raftkv: /m)))
      .trim()
      .replace(/^raftkv: /, '')
      .replaceAll('\n', ' ')
      .slice(0, MAX_REASON);
  const refusal = /^Invalid operation: (.+)/m.exec(errors)?.[1];
  if (refusal !== undefined) return refusal;
  const message = lastLine(errors);
  const at = message.indexOf(NO_NODE_SERVES);
  return `does not start: ${at === -1 ? message : message.slice(at + NO_NODE_SERVES.length)}`;
}

/** What `raftkv challenge --json` prints. */
type Printed = Summary | ScenesSummary | { readonly bug: Bug };

function summaryIn(output: string): Printed | null {
  try {
    return JSON.parse(output) as Printed;
  } catch {
    return null;
  }
}

const lastLine = (text: string): string =>
  (text.trim().split('\n').at(-1) ?? '').replace(/^raftkv: /, '').slice(0, MAX_REASON) || 'it says nothing';
