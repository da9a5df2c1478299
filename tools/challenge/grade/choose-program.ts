/**
 * Chooses the program of a hand-in. Of several files, only a rule of the manual may choose one, and the row then names that rule.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import { chmodSync, copyFileSync, mkdtempSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { isExecutable } from '../../../src/base/system/search-path.js';
import { quotedWord } from '../../../src/base/text/shell.js';
import { findLab } from '../course/lab.js';
import { OwnNodeError } from '../own-node-error.js';
import { findProgram } from '../program/program.js';
import { linkCode } from '../program/program-files.js';
import { type Candidate, candidatesIn, lackOf, listed, stemOf } from './candidates.js';
import { studentFilesOf } from './class-layout.js';
import { limitedRun, type RunLimits } from './limited-run.js';
import { NotTestable } from './not-testable.js';
import { archivesIn, type FoundFile, filesIn } from './prepare-folder.js';

export interface Chosen {
  /** What the table shows: the file or folder, relative to the hand-in, or the lecturer's command. */
  readonly file: string;
  /** The value of `--node`, and the directory in which it is valid. */
  readonly node: string;
  readonly directory: string;
  /** Whether it is a Raft of MIT's course. */
  readonly isLab: boolean;
  /** Says how the program was chosen, if there were others. */
  readonly note?: string;
}

export interface ChoiceOptions extends RunLimits {
  readonly wrapper: string;
  readonly startTimeoutMs: number;
  /** Names that the program of this challenge may have. */
  readonly names: readonly string[];
  readonly takesLabs: boolean;
  readonly scratch: string;
}

const MAX_TRIED = 12;
const INIT = {
  id: 0,
  src: 'c0',
  dest: 'n0',
  body: { type: 'init', msg_id: 1, node_id: 'n0', node_ids: ['n0', 'n1', 'n2'] },
};
/** What students, browsers, file managers and learning platforms add to the name of a second version. */
const OF_COPY = /^copy of |(?:[ _.-]*(?:\(\d+\)|v?\d|\(?copy\)?|final|fixed|new|solution))+$/g;
const INIT_OK = /"init_ok"/;

/** @throws NotTestable */
export async function chooseProgram(folder: string, options: ChoiceOptions): Promise<Chosen> {
  const chosen = await chooseFile(folder, options);
  const notes = chosen.note === undefined ? [] : [chosen.note];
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
    if (other !== undefined) throw several([chosen.file, `${archive}/${other.name}`]);
    if (place === null) notes.push(`${archive} could not be opened`);
  }
  return notes.length === 0 ? chosen : { ...chosen, note: notes.join('; ') };
}

const several = (names: readonly string[]): NotTestable =>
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

async function chooseFile(folder: string, options: ChoiceOptions): Promise<Chosen> {
  refuseClass(folder);
  const lab = options.takesLabs ? findLab(folder) : null;
  if (lab !== null) {
    const rafts = filesIn(folder).filter(({ name }) => /^raft(?: ?\(\d+\)|-\d+)?\.go$/.test(basename(name)));
    if (rafts.length > 1)
      throw new NotTestable(`several programs (${listed(rafts.map(({ name }) => name))}): keep one`);
    const file =
      relative(folder, lab.folder) || (lab.files.length === 1 ? basename(lab.files[0]?.path ?? '') : '.');
    return { file, node: `./${relative(folder, lab.folder)}`, directory: folder, isLab: true };
  }
  const candidates = candidatesIn(folder, options.names);
  const chosenOf = (candidate: Candidate): Chosen => runnable(folder, candidate, options.scratch);
  const [first, second] = candidates;
  if (first === undefined) throw new NotTestable(lackOf(folder));
  if (second === undefined) return chosenOf(first);
  const chosenBy = (candidate: Candidate, rule: string, among: readonly Candidate[]): Chosen => ({
    ...chosenOf(candidate),
    note: `${candidate.name} was chosen over ${listed(among.filter(each => each !== candidate).map(({ name }) => name))}, because ${rule}`,
  });
  const replying: Candidate[] = [];
  for (const candidate of candidates.slice(0, MAX_TRIED))
    if (await repliesToInit(chosenOf(candidate), options)) replying.push(candidate);
  // A file that was not tried may reply too.
  const open = [...replying, ...candidates.slice(MAX_TRIED)];
  const [only] = replying;
  if (only !== undefined && open.length === 1) return chosenBy(only, 'only it replies to init', candidates);
  if (only === undefined) {
    if (second.rank === first.rank) throw several(candidates.map(({ name }) => name));
    return chosenBy(first, 'none replies to init, and its name is the most usual one', candidates);
  }
  const starter = onlyNamed(open, ['run']);
  if (starter !== null) return chosenBy(starter, 'it is named run', open);
  const ofChallenge = onlyNamed(open, options.names);
  if (ofChallenge !== null) return chosenBy(ofChallenge, 'it is named after the challenge', open);
  throw several(open.map(({ name }) => name));
}

/** Returns the candidate with one of these names, unless another is its copy, such as `run (1)`, or lies outside its folder. */
function onlyNamed(candidates: readonly Candidate[], names: readonly string[]): Candidate | null {
  const wanted = names.map(name => name.toLowerCase());
  const named = candidates.find(({ name }) => wanted.includes(stemOf(name)));
  if (named === undefined) return null;
  const folder = named.name.replace(/[^/]*$/, '');
  const isRival = (other: Candidate): boolean =>
    wanted.includes(stemOf(other.name)) ||
    stemOf(other.name).replace(OF_COPY, '') === stemOf(named.name) ||
    !other.name.startsWith(folder);
  return candidates.some(other => other !== named && isRival(other)) ? null : named;
}

function runnable(folder: string, { name, isBinary }: Candidate, scratch: string): Chosen {
  const path = join(folder, name);
  const chosen = { file: name, directory: dirname(path), isLab: false };
  if (!isBinary || isExecutable(path)) return { ...chosen, node: quotedWord(`./${basename(name)}`) };
  const copy = join(mkdtempSync(join(scratch, 'program-')), basename(name));
  copyFileSync(path, copy);
  chmodSync(copy, 0o700);
  return { ...chosen, node: quotedWord(copy) };
}

async function repliesToInit({ node, directory }: Chosen, options: ChoiceOptions): Promise<boolean> {
  try {
    const program = findProgram(`${options.wrapper}${node}`, directory);
    const cwd = mkdtempSync(join(options.scratch, 'try-'));
    linkCode(program.code, directory, cwd);
    const dialogue = { line: JSON.stringify(INIT), until: INIT_OK };
    const limits = { ...options, timeMs: options.startTimeoutMs, dialogue };
    return INIT_OK.test((await limitedRun([program.file, ...program.args], cwd, limits)).output);
  } catch (error) {
    if (error instanceof OwnNodeError) return false;
    throw error;
  }
}
