/**
 * The report of one hand-in in the folder of the grades. `raftkv challenge` writes it elsewhere, so that it replaces no file that the lecturer
 * has edited, and so that only the lecturer can read it.
 *
 * @module
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { OutputFolder } from '../../../src/base/text/output-folder.ts';
import { makeDirectory } from '../../../src/store/storage/disk/make-directory.ts';

export const PAGE = 'report.html';
/** These files name the folder in which they were written. */
const WITH_PATHS = [PAGE, 'summary.json'];
const MAIN_FILES = [...WITH_PATHS, 'replay.html', 'history.jsonl', 'lab.html'];

/** A path in the report becomes relative, and the command that repeats the test gets a folder of its own. */
const withoutPath = (text: string, draft: string): string =>
  text.replaceAll(draft + sep, '').replaceAll(draft, 'report');

/** @throws TextError if a new report would replace an edited file */
export function checkReport(folder: string): void {
  for (const name of MAIN_FILES) new OutputFolder(folder).check(name);
}

/**
 * Replaces the report of an earlier run.
 *
 * @param draft the folder with the new report, or null if there is none
 * @throws like `checkReport`
 */
export function replaceReport(folder: string, draft: string | null): void {
  const files = new OutputFolder(folder);
  for (const name of MAIN_FILES) files.remove(name);
  if (draft === null) return;
  for (const entry of readdirSync(draft, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const [name, bytes] = [relative(draft, path), readFileSync(path)];
    makeDirectory(dirname(join(folder, name)));
    files.write(name, WITH_PATHS.includes(name) ? withoutPath(bytes.toString(), draft) : bytes);
  }
}
