/**
 * A small project in a temporary folder, on which a test runs `raftkv try`.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { shippedFile } from '../../../../src/base/config/load-config.ts';
import type { TryResult } from '../../../../tools/try/session/try-result.ts';
import { programFile } from '../../../helpers/packed-project.ts';
import { RAFTKV } from '../../../helpers/serve.ts';

const PACKAGES = ['ava', 'ioredis', 'redis', 'uvu', 'vitest'];

class Project {
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), 'raftkv-suite-')));

  /** @param files their texts, by their paths */
  constructor(files: Readonly<Record<string, string>>) {
    mkdirSync(join(this.#folder, 'node_modules'));
    symlinkSync(shippedFile('.'), join(this.#folder, 'node_modules/raftkv-tui'));
    for (const name of PACKAGES) symlinkSync(programFile(name), join(this.#folder, 'node_modules', name));
    for (const [path, content] of Object.entries({ 'package.json': '{}', ...files })) {
      mkdirSync(dirname(join(this.#folder, path)), { recursive: true });
      writeFileSync(join(this.#folder, path), content);
    }
  }

  /** Runs a line of the shell, in which `raftkv` is the command of this build. */
  async shell(line: string): Promise<string> {
    const script = `raftkv() { "$NODE" "$RAFTKV" "$@"; }; ${line}`;
    const env = { ...process.env, NODE: process.execPath, RAFTKV };
    const child = spawn('sh', ['-c', script], { cwd: this.#folder, env });
    const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr)]);
    return output === '' ? errors : output;
  }

  async try(flags: string, command: string): Promise<TryResult> {
    const output = await this.shell(`raftkv try --json --shorten 0 ${flags} -- ${command}`);
    if (!output.startsWith('{')) throw new Error(output);
    return JSON.parse(output) as TryResult;
  }

  read(path: string): string {
    return readFileSync(join(this.#folder, path), 'utf8');
  }

  list(path: string): readonly string[] {
    return readdirSync(join(this.#folder, path));
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
  }
}

/** Gives `work` a new project, and removes it afterwards. */
export async function inProject(
  files: Readonly<Record<string, string>>,
  work: (project: Project) => Promise<void>,
): Promise<void> {
  const project = new Project(files);
  try {
    await work(project);
  } finally {
    project.remove();
  }
}
