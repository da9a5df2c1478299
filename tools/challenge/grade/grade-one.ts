/**
 * Grades one hand-in: finds its program, and tests it with `raftkv challenge` in a separate process.
 *
 * @module
 */

import { existsSync, mkdtempDisposableSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { programPath } from '../../../src/base/system/entries.ts';
import type { Bug } from '../../../src/base/text/bug.ts';
import { addBug, noteBug } from '../../../src/base/text/bug-log.ts';
import { bugText } from '../../../src/base/text/bug-text.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { BusyMeter } from '../challenge/busy-meter.ts';
import { findLab } from '../course/lab.ts';
import { NO_NODE_SERVES } from '../own-node-error.ts';
import { INTERRUPTED } from '../scenes/scene-cluster.ts';
import type { ScenesSummary } from '../scenes/scenes-report.ts';
import { buildFileIn, candidatesIn, listed } from './candidates.ts';
import { type Choice, type Chosen, choosePrograms, several } from './choose-program.ts';
import { type Grade, type Judgement, notTested } from './grade.ts';
import type { HandIn } from './hand-ins.ts';
import { judgeScenes } from './judge-scenes.ts';
import { judgeWorkload, LONG_WAIT_MS, type Summary } from './judge-workload.ts';
import { type Ended, type Limit, limitedRun, type RunLimits } from './limited-run.ts';
import { NotTestable } from './not-testable.ts';
import { innerFolderOf, prepareFolder } from './prepare-folder.ts';
import { PAGE, replaceReport } from './report-files.ts';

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

const MAIN = programPath('raftkv');
const MAX_REASON = 400;

/** Says what `grade` has decided for the student: the names of files, and which program ran. */
function choiceOf({ renamed = [] }: HandIn, others: readonly string[]): Pick<Grade, 'choice'> {
  const notes = renamed.map(
    ({ from, to }) => `read ${from} as ${to}, because Canvas numbers a second upload`,
  );
  notes.push(...others);
  return notes.length === 0 ? {} : { choice: notes.join('; ') };
}

/** The result of one program, or of a whole hand-in. */
interface Tested {
  readonly file: string | null;
  readonly judgement: Judgement;
  /** The folder in which `raftkv challenge` wrote its report, or null. */
  readonly draft: string | null;
  readonly notes: readonly string[];
}

const untested = (judgement: Judgement): Tested => ({ file: null, judgement, draft: null, notes: [] });

/**
 * What goes wrong with one hand-in is its result.
 *
 * @param earlier its first grade, if this is the second test
 * @returns null if the grading was interrupted
 * @throws TextError if its report would replace an edited file
 */
export async function gradeOne(
  handIn: HandIn,
  options: GradeOptions,
  earlier?: Grade,
): Promise<Grade | null> {
  using scratch = mkdtempDisposableSync(join(options.scratch, 'hand-in-'));
  // A second test of Raft plays only the scenes that are open.
  const first = earlier?.open?.length ? earlier : undefined;
  const openEnded: string[] = [];
  const tested = await testHandIn(handIn, { ...options, scratch: scratch.path }, first, archive =>
    openEnded.push(archive),
  );
  const { file, draft, notes } = tested;
  const judgement = unlessCut(tested.judgement, openEnded);
  if (options.signal.aborted) return null;
  const report = first === undefined ? handIn.report : join(handIn.report, 'again');
  replaceReport(join(options.report, report), draft);
  const shown = judgement.outcome === 'failed' || first === undefined ? join(report, PAGE) : first.page;
  const page = shown !== null && existsSync(join(options.report, shown)) ? shown : null;
  const why = judgement.outcome === 'not tested' ? { why: judgement.why ?? 'no verdict' } : {};
  return { name: handIn.name, file, page, ...judgement, ...why, ...choiceOf(handIn, notes) };
}

/** A missing file may be the cause of any failure, so only a pass counts if an archive may be cut off. */
function unlessCut(judgement: Judgement, [archive]: readonly string[]): Judgement {
  if (archive === undefined || judgement.isMet) return judgement;
  const result = `${archive} has no end marker, so the upload may be cut off. With the files that it has: ${judgement.result}`;
  return { ...notTested(result), why: 'no program' };
}

async function testHandIn(
  handIn: HandIn,
  options: GradeOptions,
  first: Grade | undefined,
  onOpenEnd: (archive: string) => void,
): Promise<Tested> {
  try {
    const { programs, untried = [], notes = [] } = await programsOf(handIn, options, onOpenEnd);
    const results: Tested[] = [];
    for (const program of programs) {
      const { file, isNamed } = program;
      const draft = mkdtempSync(join(options.scratch, 'report-'));
      const judgement = await judge(
        program,
        { ...options, report: draft },
        first?.file === file ? first : undefined,
      );
      const others = [...programs.map(one => one.file).filter(one => one !== file), ...untried];
      if (others.length === 0) return { file, judgement, draft, notes };
      const byName = `${file} was chosen over ${listed(others)}, because it has a usual name and passes`;
      if (isNamed && judgement.isMet) return { file, judgement, draft, notes: [byName, ...notes] };
      results.push({ file, judgement, draft, notes });
    }
    return commonResult(results, untried);
  } catch (error) {
    if (error instanceof NotTestable) return untested({ ...notTested(error.message), why: error.why });
    const bug = noteBug(error);
    if (bug !== null) return untested(notTested(bugText(bug)));
    return untested({ ...notTested(`cannot be read: ${messageOf(error)}`), why: 'no program' });
  }
}

/** Without a named program that passes, a hand-in gets a grade only if all its programs have the same outcome. */
function commonResult(results: readonly Tested[], untried: readonly string[]): Tested {
  const passedScenes = ({ judgement }: Tested): number =>
    Object.values(judgement.scenes ?? {}).filter(status => status === 'passed').length;
  const textOf = ({ file, judgement }: Tested): string => `${file}: ${judgement.result}`;
  const [best, ...others] = results.toSorted((one, other) => passedScenes(other) - passedScenes(one));
  const isDoubtful = results.some(({ judgement }) => judgement.isDoubtful);
  const differs = ({ judgement }: Tested): boolean => judgement.outcome !== best?.judgement.outcome;
  if (best === undefined || untried.length > 0 || others.some(differs)) {
    const { message, why } = several([...results.map(({ file }) => file ?? ''), ...untried]);
    return { ...untested({ ...notTested(message, isDoubtful), why }), notes: results.map(textOf) };
  }
  if (best.judgement.outcome !== 'not tested')
    return { ...best, notes: [...others.map(textOf), ...best.notes] };
  const { why = 'no verdict' } = best.judgement;
  return { ...best, judgement: { ...notTested(results.map(textOf).join('; '), isDoubtful), why } };
}

/** @throws NotTestable */
async function programsOf(
  handIn: HandIn,
  options: GradeOptions,
  onOpenEnd: (archive: string) => void,
): Promise<Choice> {
  const { command, build, scratch } = options;
  const takesLabs = options.scenes.length > 0;
  const hasProgram = (one: string): boolean =>
    candidatesIn(one).length > 0 || buildFileIn(one) !== null || (takesLabs && findLab(one) !== null);
  const folder = await prepareFolder(handIn, scratch, hasProgram, onOpenEnd);
  const directory = folder.startsWith(scratch) ? innerFolderOf(folder) : folder;
  if (build !== null) {
    const { limit, exitCode, errors, output } = await limitedRun(['sh', '-c', build], directory, options);
    if (limit !== null) throw new NotTestable(`the build ${limitText(limit, options)}`, 'did not run');
    if (exitCode !== 0) throw new NotTestable(`does not build: ${lastLine(errors || output)}`, 'did not run');
  }
  if (command !== null) return { programs: [{ file: command, node: command, directory, isLab: false }] };
  return choosePrograms(folder, { ...options, takesLabs });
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
