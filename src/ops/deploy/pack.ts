/**
 * Creates the archive of the program with the system's `tar`.
 *
 * @module
 */
import { mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DeployError } from './deploy-error.ts';
import type { ProgramFiles } from './program-files.ts';
import { runProgram } from './run-program.ts';

export const PROGRAM_ARCHIVE = 'program.tar.gz';

/** Returns the content of the archive. @throws DeployError `local` */
export async function packProgram({ files }: ProgramFiles): Promise<Buffer> {
  using staging = mkdtempDisposableSync(join(tmpdir(), 'raftkv-program-'));
  for (const [file, content] of files) {
    const copy = join(staging.path, file);
    mkdirSync(dirname(copy), { recursive: true });
    const isScript = content.toString('latin1', 0, 2) === '#!';
    writeFileSync(copy, content, { mode: isScript ? 0o755 : 0o644 });
  }
  const archive = join(staging.path, PROGRAM_ARCHIVE);
  await tar(archive, staging.path);
  return readFileSync(archive);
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
