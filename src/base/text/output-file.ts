/**
 * Writes output files, and checks their names before the work begins. This protects a script or config from being overwritten after a mistyped option, and hours
 * of work from being lost because a folder is not writable. This module also decides who can read an output file.
 *
 * @module
 */

import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  openSync,
  readdirSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { codeOf } from './errors.ts';
import { OUTPUT_KINDS, type OutputKind, SUMMARY_MARK } from './output-kinds.ts';
import { hideAllPasswords, jsonWithoutSecrets } from './secrets.ts';
import { TextError } from './text-error.ts';

/** The names of the files of a report. */
const REPORT: readonly (readonly [RegExp, OutputKind])[] = [
  [/^(?:report|replay|lab)\.html$/i, 'page'],
  [/^summary\.json$/i, 'summary'],
  [/^history(?:-cell-\d+-run-\d+)?\.jsonl$/i, 'history'],
  [/^junit\.xml$/i, 'junit'],
  [/^calls(?:-\d+)?\.jsonl$/i, 'calls'],
];

/**
 * Checks an output file. An existing file is accepted only if it is empty or of the same kind. Pipes and devices are always accepted.
 *
 * @param kind null: no file is replaced
 * @returns the path
 * @throws TextError if the file cannot be written, or if other data would be lost
 */
export function outputFile(path: string, kind: OutputKind | null): string {
  if (path === '-') throw refusal(path, 'this command prints its result to standard output: name a file');
  const there = statusOf(path);
  if (there === null) {
    checkFolder(path, dirname(resolve(path)));
    return path;
  }
  if (there.isDirectory()) throw refusal(path, 'expected the name of a file to write, found a folder');
  checkWritable(path, path);
  if (!there.isFile() || there.size === 0) return path;
  if (kind === null) throw refusal(path, 'this file is there already: it would be lost');
  const { name, is } = OUTPUT_KINDS[kind];
  if (is(path)) return path;
  throw refusal(path, `this file is there already and is not ${name}: it would be lost`);
}

/** Whether writing to this path would replace data. */
export function hasContent(path: string): boolean {
  const there = statusOf(path);
  return there?.isFile() === true && there.size > 0;
}

/** Whether this program has written the file. */
export const isOwnFile = (path: string, kind: OutputKind): boolean =>
  hasContent(path) && OUTPUT_KINDS[kind].is(path);

/** Only the owner may read a file that can contain values of a real store, or grades. Other files follow the umask, because people publish them. */
export type Readers = 'owner' | 'umask';

/** Takes an open file away from other users. Pipes and devices stay as they are. */
export function keepPrivate(descriptor: number): void {
  const status = fstatSync(descriptor);
  if (!status.isFile() || (status.mode & 0o077) === 0) return;
  try {
    fchmodSync(descriptor, 0o600);
  } catch (error) {
    // The file belongs to another user, or its file system has no modes.
    if (!['EPERM', 'ENOTSUP', 'ENOSYS'].includes(codeOf(error) ?? '')) throw error;
  }
}

/** Returns the descriptor of a file to replace (`w`) or to append to (`a`). `readers` also holds for a file that exists. */
export function openOutputFile(path: string, flags: 'w' | 'a', readers: Readers = 'owner'): number {
  const descriptor = openSync(path, flags, readers === 'owner' ? 0o600 : 0o666);
  if (readers === 'owner') keepPrivate(descriptor);
  return descriptor;
}

/** Writes the content as it is, with any secrets in it. */
export function writeExactFile(path: string, content: string | Buffer, readers: Readers): void {
  const descriptor = openOutputFile(path, 'w', readers);
  try {
    writeFileSync(descriptor, content);
  } finally {
    closeSync(descriptor);
  }
}

/** Writes a report, a page or a script for the user, without secrets. */
export const writeOutputFile = (path: string, text: string, readers: Readers = 'owner'): void =>
  writeExactFile(path, hideAllPasswords(text), readers);

/** Writes the `summary.json` of a report, without secrets. */
export const writeSummary = (folder: string, summary: object, readers: Readers): void =>
  writeExactFile(
    join(folder, 'summary.json'),
    `${jsonWithoutSecrets({ ...SUMMARY_MARK, ...summary }, 2)}\n`,
    readers,
  );

/** Returns a parser for the options of commander. */
export const outputFileOf =
  (kind: OutputKind) =>
  (path: string): string =>
    outputFile(path, kind);

/** Checks the folder for a report, which contains `report.html` and other files. The folder need not exist yet. @throws like `outputFile` */
export function reportFolder(path: string): string {
  const there = statusOf(path);
  if (there !== null && !there.isDirectory())
    throw refusal(path, 'expected a folder for the report, found a file');
  if (there === null) checkFolder(path, nearestFolder(resolve(path)));
  else {
    checkWritable(path, path);
    for (const name of readdirSync(path))
      for (const [pattern, kind] of REPORT) if (pattern.test(name)) outputFile(join(path, name), kind);
  }
  return path;
}

const refusal = (path: string, problem: string): TextError => new TextError('file-unwritable', path, problem);

function statusOf(path: string): Stats | null {
  try {
    return statSync(path, { throwIfNoEntry: false }) ?? null;
  } catch (error) {
    throw refusal(path, reasonOf(error));
  }
}

/** Returns the nearest parent folder that exists. */
function nearestFolder(path: string): string {
  const above = dirname(path);
  return above === path || statusOf(above) !== null ? above : nearestFolder(above);
}

function checkFolder(path: string, folder: string): void {
  const there = statusOf(folder);
  if (there === null) throw refusal(path, `there is no folder ${folder}`);
  if (!there.isDirectory()) throw refusal(path, `${folder} is no folder`);
  checkWritable(path, folder);
}

function checkWritable(path: string, place: string): void {
  try {
    accessSync(place, constants.W_OK);
  } catch (error) {
    throw refusal(path, reasonOf(error));
  }
}

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'no permission to write there',
  EPERM: 'no permission to write there',
  EROFS: 'the file system is read-only',
  ENOTDIR: 'a part of its path is no folder',
  ENAMETOOLONG: 'the name is too long',
};

const reasonOf = (error: unknown): string => {
  const code = codeOf(error) ?? 'unknown error';
  return REASONS[code] ?? `it cannot be written (${code})`;
};
