/**
 * Creates the archives of the program and of the config with the system's `tar`.
 *
 * @module
 */
import { constants, copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ConfigFiles } from './config-files.js';
import { DeployError } from './deploy-error.js';
import type { ProgramFiles } from './program-files.js';
import { runProgram } from './run-program.js';

export const PROGRAM_ARCHIVE = 'program.tar.gz';
const CONFIG_ARCHIVE = 'config.tar.gz';

/** Creates the archives in a folder that only this user can read. */
export class Packer {
  readonly #folder = mkdtempSync(join(tmpdir(), 'raftkv-deploy-'));
  #program: Promise<string> | null = null;
  #config: Promise<string> | null = null;

  /** Returns the path of the archive, which is created at the first call. @throws DeployError `local` */
  program(program: ProgramFiles): Promise<string> {
    this.#program ??= packProgram(program, join(this.#folder, PROGRAM_ARCHIVE));
    return this.#program;
  }

  /** @throws DeployError `local` */
  config(config: ConfigFiles): Promise<string> {
    this.#config ??= this.#packConfig(config);
    return this.#config;
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #packConfig({ files }: ConfigFiles): Promise<string> {
    const staging = join(this.#folder, 'config');
    for (const [name, content] of files) {
      mkdirSync(dirname(join(staging, name)), { recursive: true, mode: 0o700 });
      writeFileSync(join(staging, name), content, { mode: 0o600 });
    }
    const archive = join(this.#folder, CONFIG_ARCHIVE);
    await tar(archive, staging);
    return archive;
  }
}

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
