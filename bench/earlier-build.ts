/**
 * Builds an earlier commit of this project in a separate folder.
 *
 * @module
 */

import { execFileSync } from 'node:child_process';
import { existsSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BenchFlags } from './flags.ts';
import { say } from './results.ts';
import { prepareSavedCode } from './saved-code.ts';
import { scratchFolder } from './scratch.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

interface EarlierBuild {
  readonly commit: string;
  /** Output folder of the build. */
  readonly folder: string;
  remove(): void;
}

/** Thrown if there is no earlier build for the comparison. */
export class NoEarlierBuild extends Error {
  override readonly name = 'NoEarlierBuild';
}

/**
 * Calls `use` with the output folder of an earlier build, after both builds have got the same saved code.
 *
 * @param commit is built unless the flags name a build. Default: the commit before the current work.
 * @throws NoEarlierBuild
 */
export async function withEarlierBuild<Result>(
  { build, port }: BenchFlags,
  commit: string | undefined,
  use: (folder: string) => Promise<Result>,
): Promise<Result> {
  if (build !== null) {
    if (!existsSync(join(build, 'src/cli/main.js')))
      throw new NoEarlierBuild(`${build} has no src/cli/main.js`);
    await prepareSavedCode(build, port);
    return use(resolve(build));
  }
  const startedAt = performance.now();
  const earlier = buildEarlier(commit ?? commitBefore());
  say(`built ${earlier.commit} in ${((performance.now() - startedAt) / 1000).toFixed(0)} s`);
  try {
    await prepareSavedCode(earlier.folder, port);
    return await use(earlier.folder);
  } finally {
    earlier.remove();
  }
}

/** Returns the commit before the current work: `HEAD` if there are uncommitted changes, otherwise its parent. */
function commitBefore(): string {
  const changed = git(['status', '--porcelain', '--untracked-files=no']);
  return changed === '' ? 'HEAD^' : 'HEAD';
}

/**
 * @throws NoEarlierBuild if the commit does not exist (in a shallow clone, or before the first commit), or if it does not build on this
 * machine
 */
function buildEarlier(reference: string): EarlierBuild {
  const commit = git(['rev-parse', '--verify', '--quiet', `${reference}^{commit}`]);
  if (commit === null || commit === '') throw new NoEarlierBuild(`there is no commit ${reference} here`);
  const { path: root, remove } = scratchFolder('earlier');
  try {
    execFileSync('sh', ['-c', 'git archive --format=tar "$0" | tar -x -C "$1"', commit, root], { cwd: ROOT });
    const hasSamePackages = git(['diff', '--quiet', commit, '--', 'package-lock.json']) !== null;
    if (hasSamePackages) symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
    else execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: root });
    execFileSync(process.execPath, [join(root, 'scripts/build.js')], { cwd: root });
    return { commit: commit.slice(0, 12), folder: join(root, 'dist'), remove };
  } catch (error) {
    remove();
    throw new NoEarlierBuild(`${commit.slice(0, 12)} does not build here: ${firstLine(error)}`);
  }
}

/** Returns null if the command failed. */
function git(args: readonly string[]): string | null {
  try {
    return execFileSync('git', args, {
      cwd: ROOT,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  } catch {
    return null;
  }
}

function firstLine(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).split('\n')[0] ?? '';
}
