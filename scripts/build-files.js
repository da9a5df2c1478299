/**
 * Runs esbuild and writes its output into `dist/`. Each file is replaced atomically, so that a running program never reads an incomplete
 * file.
 *
 * @module
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { build } from 'esbuild';

const RENAME_RETRIES = 200;
const RENAME_RETRY_MS = 10;

/** Windows refuses a rename while a virus scanner or an editor has one of the two files open. */
function rename(from, to) {
  for (let retries = 0; ; retries++) {
    try {
      return renameSync(from, to);
    } catch (error) {
      const isInUse = process.platform === 'win32' && ['EPERM', 'EACCES', 'EBUSY'].includes(error.code);
      if (!isInUse || retries === RENAME_RETRIES) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RENAME_RETRY_MS);
  }
}

/** Writes a file atomically. An unchanged file keeps its modification time. */
export function writeWhole(path, contents) {
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  if (size === contents.length && readFileSync(path).equals(contents)) return;
  const unfinished = `${path}.${process.pid}.part`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(unfinished, contents);
  rename(unfinished, path);
}

/**
 * @param contentsOf returns what to write for an output file of esbuild. It also gets all output files.
 * @returns the result of esbuild, after all files were written
 */
export async function buildFiles(settings, contentsOf = file => file.contents) {
  const built = await build({
    absWorkingDir: process.cwd(),
    platform: 'node',
    target: 'node26',
    logLevel: 'warning',
    ...settings,
    write: false,
  });
  for (const file of built.outputFiles) writeWhole(file.path, contentsOf(file, built.outputFiles));
  return built;
}

/**
 * Removes the files of earlier builds, whose names contain another hash of their text. The compiled code that belongs to a current file
 * (`FILE.….compiled`) stays.
 */
export function removeEarlier(folder, builds) {
  const made = builds.flatMap(({ outputFiles }) => outputFiles.map(({ path }) => basename(path)));
  for (const name of readdirSync(folder)) {
    if (!made.some(file => name.startsWith(file))) rmSync(join(folder, name));
  }
}
