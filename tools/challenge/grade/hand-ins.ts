/**
 * Lists the hand-ins of a class, from a folder or from the download of a learning platform. Each entry is a hand-in or is named as skipped.
 *
 * @module
 */
import { isUtf8 } from 'node:buffer';
import { cpSync, lstatSync, mkdtempSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { isOfClass, isOfStudent, type StudentFile, studentFilesOf } from './class-layout.ts';
import { NotTestable } from './not-testable.ts';
import { Budget, isArchive, pathsInZip, UNPACKED_CLASS, unpack } from './unpack.ts';

export interface HandIn {
  /** Unique in the class. */
  readonly name: string;
  /** Bytes, because archives from Windows leave names that are not UTF-8. */
  readonly path: Buffer;
  /** Name of its folder among the reports. */
  readonly report: string;
  /** The files whose number was taken for that of a second upload to Canvas, and was dropped. */
  readonly renamed?: readonly { readonly from: string; readonly to: string }[];
}

export interface ClassFolder {
  readonly handIns: readonly HandIn[];
  readonly skipped: readonly string[];
}

/** Entries that archives, systems and tools add. */
export const NOT_SUBMITTED = /^(?:\.|(?:__MACOSX|__pycache__|node_modules|Thumbs\.db|desktop\.ini)$)/i;
/** The files of `grade` beside the folders of the hand-ins' reports. */
export const TABLE_FILES = {
  page: 'index.html',
  csv: 'grades.csv',
  json: 'grades.json',
  progress: 'unfinished.json',
} as const;
/** Leaves room for a number within the 255 bytes of a file name. */
const MAX_REPORT_BYTES = 240;

/** Writes bytes that are not UTF-8 as in a URL. */
export const textOfName = (name: Buffer): string =>
  isUtf8(name)
    ? name.toString()
    : name
        .toString('latin1')
        .replace(/[\x80-\xff]/g, byte => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`);

export const pathIn = (folder: Buffer | string, name: Buffer): Buffer =>
  Buffer.concat([Buffer.from(folder), Buffer.from(sep), name]);

/** Returns a function that adds a number to a name that it has seen, in any case. */
function uniqueNames(reserved: readonly string[], keyOf: (name: string) => string): (name: string) => string {
  const taken = new Set(reserved);
  return name => {
    let unique = name;
    for (let number = 2; taken.has(keyOf(unique)); number++) unique = `${name} (${number})`;
    taken.add(keyOf(unique));
    return unique;
  };
}

type Entry = Omit<HandIn, 'report'>;

const entriesIn = (folder: Buffer | string): readonly Entry[] =>
  readdirSync(folder, { encoding: 'buffer' })
    .map(bytes => ({ name: textOfName(bytes), path: pathIn(folder, bytes) }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));

const isFolder = (path: Buffer | string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** A download may lie in a folder or two of its own. */
const CLASS_DEPTH = 4;

/** Returns the paths in the first levels of a folder, and none for a folder that cannot be read. */
function pathsIn({ name, path }: Entry, depth = CLASS_DEPTH): readonly (readonly string[])[] {
  try {
    const isOpened = depth > 0 && !NOT_SUBMITTED.test(name) && lstatSync(path).isDirectory();
    const below = isOpened ? entriesIn(path).flatMap(entry => pathsIn(entry, depth - 1)) : [];
    return below.length === 0 ? [[name]] : below.map(names => [name, ...names]);
  } catch {
    return [];
  }
}

/** Returns the entries of a download, without the folders that only wrap them. */
function unwrapped(folder: Buffer | string): readonly Entry[] {
  const entries = entriesIn(folder);
  const [only, other] = entries.filter(({ name }) => !NOT_SUBMITTED.test(name));
  const isWrapper =
    only !== undefined && other === undefined && isFolder(only.path) && !isOfStudent(only.name);
  return isWrapper && entriesIn(only.path).every(({ name }) => name !== '.git')
    ? unwrapped(only.path)
    : entries;
}

/** @throws NotTestable */
async function unpacked(
  archive: string,
  scratch: string,
  budget = new Budget(UNPACKED_CLASS),
): Promise<{ readonly folder: string; readonly hasEnd: boolean }> {
  const folder = mkdtempSync(join(scratch, 'class-'));
  return { folder, hasEnd: await unpack(archive, folder, budget) };
}

/** Refuses a class that may lack students. @throws NotTestable */
function wholeClass({ folder, hasEnd }: Awaited<ReturnType<typeof unpacked>>): string {
  if (hasEnd) return folder;
  throw new NotTestable(
    'the archive of the class has no end marker, so it may be cut off: download it again, or unpack it first',
  );
}

/** Returns the students' entries if this entry is the download of a class, and otherwise the entry itself. */
async function opened(entry: Entry, isAlone: boolean, scratch: string): Promise<readonly Entry[]> {
  const { name, path } = entry;
  const isFile = lstatSync(path).isFile();
  if (NOT_SUBMITTED.test(name) || isOfStudent(name)) return [entry];
  if (!isFile || !isArchive(name)) return !isFile && isOfClass(pathsIn(entry)) ? unwrapped(path) : [entry];
  const paths = (await pathsInZip(path.toString()))
    ?.filter(each => !each.endsWith('/'))
    .map(each => each.split('/').filter(Boolean));
  if (paths !== undefined)
    return isOfClass(paths) ? unwrapped(wholeClass(await unpacked(path.toString(), scratch))) : [entry];
  // Only unpacking shows what a tar archive holds.
  const tar = isAlone ? await unpacked(path.toString(), scratch, new Budget()).catch(() => null) : null;
  return tar !== null && isOfClass(entriesIn(tar.folder).flatMap(each => pathsIn(each)))
    ? unwrapped(wholeClass(tar))
    : [entry];
}

const MAX_SEARCHED_BYTES = 2 ** 20;

type StudentEntry = Entry & StudentFile;

/** Returns the name that the student gave the file. A number stays in it if the student's files or the lecturer's commands use that name. */
function ownNameOf(
  { file, unnumbered }: StudentFile,
  siblings: readonly StudentEntry[],
  commands: string,
): string {
  if (unnumbered === file) return file;
  const stem = file.replace(/\.\w+$/, '');
  const isNamed = ({ path }: Entry): boolean =>
    lstatSync(path).isFile() &&
    statSync(path).size <= MAX_SEARCHED_BYTES &&
    readFileSync(path).includes(stem);
  const isAmbiguous = siblings.filter(sibling => sibling.unnumbered === unnumbered).length > 1;
  return isAmbiguous || commands.includes(stem) || siblings.some(isNamed) ? file : unnumbered;
}

/** Copies the files of one student into a folder, under the names that the student gave them. */
function folderOf(student: string, files: readonly StudentEntry[], scratch: string, commands: string): Entry {
  const folder = mkdtempSync(join(scratch, 'student-'));
  const nameOf = uniqueNames(['', '.', '..'], name => name);
  const renamed = files.flatMap(entry => {
    const ownName = ownNameOf(entry, files, commands);
    cpSync(entry.path.toString(), join(folder, nameOf(ownName)));
    return entry.file === ownName ? [] : [{ from: entry.file, to: ownName }];
  });
  const name = files.length === 1 ? (files[0]?.name ?? student) : student;
  return { name, path: Buffer.from(folder), renamed };
}

/** Makes one entry of the files that a platform has listed one by one for the same student. */
function byStudent(entries: readonly Entry[], scratch: string, commands: string): readonly Entry[] {
  const plainFiles = entries.filter(({ path }) => isUtf8(path) && !isFolder(path));
  const studentFiles = studentFilesOf(plainFiles.map(({ name }) => name));
  const groups = new Map<string | Entry, StudentEntry[]>();
  for (const entry of entries) {
    const file = studentFiles.get(entry.name);
    if (file === undefined) groups.set(entry, []);
    else groups.set(file.student, [...(groups.get(file.student) ?? []), { ...entry, ...file }]);
  }
  return [...groups].map(([key, files]) =>
    typeof key === 'string' ? folderOf(key, files, scratch, commands) : key,
  );
}

/** Moodle makes a second folder for the online text of a student who has also uploaded files. */
function isTextBesideFiles({ name }: Entry, entries: readonly Entry[]): boolean {
  const student = /^(.+)_assignsubmission_onlinetext_?$/s.exec(name)?.[1];
  return (
    student !== undefined && entries.some(other => other.name.startsWith(`${student}_assignsubmission_file`))
  );
}

/**
 * @param given a folder, or the archive of a class
 * @param reports the folder of the reports, which is no hand-in
 * @param scratch a folder for unpacked downloads
 * @param commands the commands that will build and run each program
 * @throws NotTestable if the archive of a class cannot be unpacked
 */
export async function readClassFolder(
  given: string,
  reports: string,
  scratch: string,
  commands = '',
): Promise<ClassFolder> {
  const isPacked = statSync(given).isFile() && isArchive(given);
  const listed = isPacked ? unwrapped(wholeClass(await unpacked(given, scratch))) : entriesIn(resolve(given));
  const isSkipped = ({ name, path }: Entry): boolean =>
    NOT_SUBMITTED.test(name) || path.toString() === resolve(reports);
  const isAlone = listed.filter(entry => !isSkipped(entry)).length === 1;
  const entries: Entry[] = [];
  for (const entry of listed)
    entries.push(...(isSkipped(entry) ? [entry] : await opened(entry, isAlone, scratch)));
  const isLeftOut = (entry: Entry): boolean => isSkipped(entry) || isTextBesideFiles(entry, entries);
  const nameOf = uniqueNames([], name => name);
  const reportOf = uniqueNames(Object.values(TABLE_FILES), name => name.toLowerCase());
  return {
    skipped: entries.filter(isLeftOut).map(({ name }) => name),
    handIns: byStudent(
      entries.filter(entry => !isLeftOut(entry)),
      scratch,
      commands,
    ).map(({ name, ...rest }) => ({
      ...rest,
      name: nameOf(name),
      report: reportOf(Buffer.from(name).toString('utf8', 0, MAX_REPORT_BYTES)),
    })),
  };
}
