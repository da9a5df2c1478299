/**
 * Finds the files of a hand-in that may be its program. It starts each file to see whether it replies to `init`.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import { chmodSync, copyFileSync, mkdtempSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { isExecutable } from '../../../src/base/system/search-path.ts';
import { quotedWord } from '../../../src/base/text/shell.ts';
import { findLab } from '../course/lab.ts';
import { OwnNodeError } from '../own-node-error.ts';
import { findProgram } from '../program/program.ts';
import { linkCode } from '../program/program-files.ts';
import { type Candidate, candidatesIn, lackOf, listed } from './candidates.ts';
import { studentFilesOf } from './class-layout.ts';
import { limitedRun, type RunLimits } from './limited-run.ts';
import { NotTestable } from './not-testable.ts';
import { archivesIn, type FoundFile, filesIn } from './prepare-folder.ts';

export interface Chosen {
  /** What the table shows: the file or folder, relative to the hand-in, or the lecturer's command. */
  readonly file: string;
  /** The value of `--node`, and the directory in which it is valid. */
  readonly node: string;
  readonly directory: string;
  /** Whether it is a Raft of MIT's course. */
  readonly isLab: boolean;
  /** Whether its name and place make it the student's program if it passes, whatever the other programs do. */
  readonly isNamed?: boolean;
}

export interface Choice {
  /** The named programs come first. */
  readonly programs: readonly Chosen[];
  /** Files that may be the program too, but were too many to start. */
  readonly untried?: readonly string[];
  /** Say which files were left out. */
  readonly notes?: readonly string[];
}

export interface ChoiceOptions extends RunLimits {
  readonly wrapper: string;
  readonly startTimeoutMs: number;
  /** Names that the program of this challenge may have. */
  readonly names: readonly string[];
  readonly takesLabs: boolean;
  readonly scratch: string;
}

const MAX_TRIED = 40;
const INIT = {
  id: 0,
  src: 'c0',
  dest: 'n0',
  body: { type: 'init', msg_id: 1, node_id: 'n0', node_ids: ['n0', 'n1', 'n2'] },
};
const INIT_OK = /"init_ok"/;

/** @throws NotTestable */
export async function choosePrograms(folder: string, options: ChoiceOptions): Promise<Choice> {
  const choice = await chooseFiles(folder, options);
  const notes = [...(choice.notes ?? [])];
  const digestOf = ({ path }: FoundFile): string =>
    createHash('sha256').update(readFileSync(path)).digest('hex');
  const sourcesIn = (place: string): readonly FoundFile[] => {
    const programs = new Set(candidatesIn(place).map(({ name }) => name));
    return filesIn(place).filter(({ name }) => programs.has(name) || name.endsWith('.go'));
  };
  // An archive beside the program may be a later attempt.
  for (const [archive, place] of await archivesIn(folder, options.scratch)) {
    const known = new Set(sourcesIn(folder).map(digestOf));
    const other = place === null ? undefined : sourcesIn(place).find(file => !known.has(digestOf(file)));
    if (other !== undefined)
      throw several([...choice.programs.map(({ file }) => file), `${archive}/${other.name}`]);
    if (place === null) notes.push(`${archive} could not be opened`);
  }
  return { ...choice, notes };
}

export const several = (names: readonly string[]): NotTestable =>
  new NotTestable(
    `several programs (${listed(names)}): --run names the one${names.every(name => name.includes('/')) ? '; if they are a class, give their folder to grade' : ''}`,
  );

/** @throws NotTestable if a platform has named the programs after several students, so that no rule may choose among them */
function refuseClass(folder: string): void {
  const goFiles = filesIn(folder).filter(({ name }) => name.endsWith('.go'));
  const names = [...candidatesIn(folder), ...goFiles].flatMap(({ name }) => name.split('/'));
  const files = studentFilesOf(names);
  const students = new Set([...files.values()].map(({ student }) => student));
  if (students.size > 1)
    throw new NotTestable(
      `it has programs of several students (${listed([...files.keys()])}): give grade this download itself`,
    );
}

async function chooseFiles(folder: string, options: ChoiceOptions): Promise<Choice> {
  refuseClass(folder);
  const lab = options.takesLabs ? findLab(folder) : null;
  if (lab !== null) {
    const rafts = filesIn(folder).filter(({ name }) => /^raft(?: ?\(\d+\)|-\d+)?\.go$/.test(basename(name)));
    if (rafts.length > 1)
      throw new NotTestable(`several programs (${listed(rafts.map(({ name }) => name))}): keep one`);
    const file =
      relative(folder, lab.folder) || (lab.files.length === 1 ? basename(lab.files[0]?.path ?? '') : '.');
    return {
      programs: [{ file, node: `./${relative(folder, lab.folder)}`, directory: folder, isLab: true }],
    };
  }
  const candidates = candidatesIn(folder, options.names);
  const chosenOf = (candidate: Candidate): Chosen => runnable(folder, candidate, options.scratch);
  if (candidates.length === 0) throw new NotTestable(lackOf(folder));
  if (candidates.length === 1) return { programs: candidates.map(chosenOf) };
  const tried = candidates.slice(0, MAX_TRIED);
  const starts = new Map<Candidate, Start>();
  for (const candidate of tried) starts.set(candidate, await startOf(chosenOf(candidate), options));
  const hasReply = [...starts.values()].includes('replies');
  // The student's program may only lack a library on this machine, while the starter code replies.
  const open = tried.filter(
    one => starts.get(one) === 'replies' || (starts.get(one) === 'fails' && (one.hasUsualName || !hasReply)),
  );
  if (open.length === 0) throw several(namesOf(candidates));
  // A folder beside the other programs may hold examples, or the work of another student.
  const isNamed = ({ name, hasUsualName }: Candidate): boolean =>
    hasUsualName && open.every(other => other.name.startsWith(name.replace(/[^/]*$/, '')));
  const programs = open.map(one => ({ ...chosenOf(one), isNamed: isNamed(one) }));
  const silent = namesOf(tried.filter(one => !open.includes(one)));
  return {
    programs: programs.toSorted((one, other) => Number(other.isNamed) - Number(one.isNamed)),
    untried: namesOf(candidates.slice(MAX_TRIED)),
    notes: silent.length === 0 ? [] : [`no reply to init from ${listed(silent)}`],
  };
}

const namesOf = (candidates: readonly Candidate[]): readonly string[] => candidates.map(({ name }) => name);

function runnable(folder: string, { name, isBinary }: Candidate, scratch: string): Chosen {
  const path = join(folder, name);
  const chosen = { file: name, directory: dirname(path), isLab: false };
  if (!isBinary || isExecutable(path)) return { ...chosen, node: quotedWord(`./${basename(name)}`) };
  const copy = join(mkdtempSync(join(scratch, 'program-')), basename(name));
  copyFileSync(path, copy);
  chmodSync(copy, 0o700);
  return { ...chosen, node: quotedWord(copy) };
}

/** `ends`: it exits with 0, as a library does. `fails`: it crashes, or stays silent. */
type Start = 'replies' | 'ends' | 'fails';

async function startOf({ node, directory }: Chosen, options: ChoiceOptions): Promise<Start> {
  try {
    const program = findProgram(`${options.wrapper}${node}`, directory);
    const cwd = mkdtempSync(join(options.scratch, 'try-'));
    linkCode(program.code, directory, cwd);
    const dialogue = { line: JSON.stringify(INIT), until: INIT_OK };
    const limits = { ...options, timeMs: options.startTimeoutMs, dialogue };
    const { output, exitCode } = await limitedRun([program.file, ...program.args], cwd, limits);
    if (INIT_OK.test(output)) return 'replies';
    return exitCode === 0 ? 'ends' : 'fails';
  } catch (error) {
    if (error instanceof OwnNodeError) return 'fails';
    throw error;
  }
}
