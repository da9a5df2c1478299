/**
 * Makes a folder of a hand-in, whether it is a folder, a link, a single file or an archive. The hand-in itself stays unchanged.
 *
 * @module
 */
import { isUtf8 } from 'node:buffer';
import {
  copyFileSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { type HandIn, NOT_SUBMITTED, pathIn, textOfName } from './hand-ins.ts';
import { NotTestable } from './not-testable.ts';
import { Budget, isArchive, unpack } from './unpack.ts';

/** A learning platform may put a student's archive into one of its own. */
const MAX_NESTING = 2;
const MAX_DEPTH = 6;
const MAX_LISTED = 20_000;
/** Folders of installed libraries and of build tools. */
const NOT_SEARCHED = /^(?:venv|site-packages|vendor|deps|incremental|CMakeFiles)$/;

export interface FoundFile {
  /** Relative to the hand-in, with names that are not UTF-8 made readable. */
  readonly name: string;
  readonly path: Buffer;
}

/** Returns the files in and below a folder, those that are higher up first. It passes over subfolders that cannot be read. */
export function filesIn(root: Buffer | string): readonly FoundFile[] {
  const files: FoundFile[] = [];
  const folders: (FoundFile & { readonly depth: number })[] = [
    { name: '', path: Buffer.from(root), depth: 0 },
  ];
  for (const folder of folders) {
    try {
      for (const bytes of readdirSync(folder.path, { encoding: 'buffer' }).sort(Buffer.compare)) {
        const [name, path] = [textOfName(bytes), pathIn(folder.path, bytes)];
        if (NOT_SUBMITTED.test(name) || files.length + folders.length > MAX_LISTED) continue;
        const entry = { name: join(folder.name, name), path };
        if (!lstatSync(path).isDirectory()) files.push(...(isReadableFile(path) ? [entry] : []));
        else if (folder.depth < MAX_DEPTH && !NOT_SEARCHED.test(name))
          folders.push({ ...entry, depth: folder.depth + 1 });
      }
    } catch (error) {
      if (folder.depth === 0) throw error;
    }
  }
  return files;
}

function isReadableFile(path: Buffer): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function copy(files: readonly FoundFile[], target: string, budget: Budget): string {
  mkdirSync(target, { recursive: true });
  for (const { name, path } of files) {
    budget.spend(statSync(path).size, 1);
    mkdirSync(join(target, name, '..'), { recursive: true });
    copyFileSync(path, join(target, name));
  }
  return target;
}

/**
 * @param scratch a folder for copies
 * @param hasProgram whether a folder contains what is tested. Only if it does not are the archives in it unpacked.
 * @param onOpenEnd gets each archive that may be cut off
 * @throws NotTestable
 */
export async function prepareFolder(
  { name, path }: HandIn,
  scratch: string,
  hasProgram: (folder: string) => boolean,
  onOpenEnd: (archive: string) => void = () => {},
): Promise<string> {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new NotTestable('the link leads nowhere');
  if (!stats.isDirectory() && !stats.isFile()) throw new NotTestable('it is neither a folder nor a file');
  const budget = new Budget();
  const real = realpathSync.native(path, { encoding: 'buffer' });
  const files = stats.isFile() ? [{ name, path }] : filesIn(real);
  // Processes and modules take paths only as text.
  const isUsable = stats.isDirectory() && isUtf8(real) && files.every(file => isUtf8(file.path));
  let folder = isUsable ? real.toString() : copy(files, join(scratch, 'copy'), budget);
  for (let nesting = 1; nesting <= MAX_NESTING && !hasProgram(folder); nesting++) {
    const archives = filesIn(folder).filter(file => isArchive(file.name));
    if (archives.length === 0) break;
    const target = join(scratch, `unpacked-${nesting}`);
    const isWhole = stats.isFile() && nesting === 1;
    for (const archive of archives) {
      const hasEnd = await unpack(
        archive.path.toString(),
        isWhole ? target : join(target, archive.name),
        budget,
      );
      if (!hasEnd) onOpenEnd(archive.name);
    }
    folder = target;
  }
  return folder;
}

/** Unpacks the archives that lie beside a program. Returns their names, each with its folder, or with null if it cannot be unpacked. */
export async function archivesIn(
  folder: string,
  scratch: string,
): Promise<readonly (readonly [string, string | null])[]> {
  const budget = new Budget();
  const archives: (readonly [string, string | null])[] = [];
  for (const { name, path } of filesIn(folder).filter(file => isArchive(file.name))) {
    const target = mkdtempSync(join(scratch, 'beside-'));
    archives.push([
      name,
      await unpack(path.toString(), target, budget).then(
        () => target,
        () => null,
      ),
    ]);
  }
  return archives;
}

/** Returns the folder in which a lecturer's command runs. An archive often wraps everything in a folder or two. */
export function innerFolderOf(folder: string): string {
  const [only, other] = readdirSync(folder, { withFileTypes: true }).filter(
    ({ name }) => !NOT_SUBMITTED.test(name),
  );
  return only?.isDirectory() && other === undefined ? innerFolderOf(join(folder, only.name)) : folder;
}
