/**
 * Creates the archive of the program with the system's `tar`.
 *
 * @module
 */
import { constants, copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DeployError } from './deploy-error.js';
import type { ProgramFiles } from './program-files.js';
import { runProgram } from './run-program.js';

export const PROGRAM_ARCHIVE = 'program.tar.gz';

/** Returns the path of the archive. @throws DeployError `local` */
export async function packProgram({ base, files }: ProgramFiles, archive: string): Promise<string> {
  const staging = mkdtempSync(join(tmpdir(), 'raftkv-program-'));
  try {
    for (const file of files) {
      const copy = join(staging, file);
      mkdirSync(dirname(copy), { recursive: true });
      copyFileSync(join(base, file), copy, constants.COPYFILE_FICLONE);
    }
    await tar(archive, staging);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  return archive;
}

/**
 * Packs everything in `folder`. The names are passed as arguments, because `tar` of BusyBox has no `--null` for reading
 * a list with arbitrary file names.
 */
async function tar(archive: string, folder: string): Promise<void> {
  const names = readdirSync(folder).map(name => `./${name}`);
  const { code: exitCode, stderr } = await runProgram('tar', ['-czf', archive, '-C', folder, ...names], '');
  if (exitCode !== 0) throw new DeployError('local', `tar failed: ${stderr.trim()}`);
}
