/**
 * Builds a released version of this program from the history of the repository, to test whether both versions work together.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transpileSources } from './transpile.ts';

const REPOSITORY = fileURLToPath(new URL('../../', import.meta.url));
const MAIN = join('dist', 'src', 'cli', 'main.js');

/**
 * The builds are in the folder of the dependencies, because Node finds the dependencies from there, and a new installation removes the
 * builds.
 */
const BUILDS = join(REPOSITORY, 'node_modules', '.cache');

/**
 * Returns the path of the released `raftkv` (without the terminal UI), or null if the history does not contain the commit. The build takes
 * some seconds and happens once per installation.
 */
export function releasedBuild(commit: string): string | null {
  const folder = join(BUILDS, `raftkv-release-${commit}`);
  if (existsSync(join(folder, MAIN))) return join(folder, MAIN);
  const hasTools = spawnSync('git', ['cat-file', '-e', `${commit}:tools`], { cwd: REPOSITORY }).status === 0;
  const files = spawnSync(
    'git',
    ['archive', commit, 'package.json', 'src', 'workers', ...(hasTools ? ['tools'] : [])],
    {
      cwd: REPOSITORY,
      maxBuffer: 2 ** 28,
    },
  );
  if (files.status !== 0) return null;
  mkdirSync(BUILDS, { recursive: true });
  const unfinished = mkdtempSync(`${folder}-`);
  spawnSync('tar', ['x', '-C', unfinished], { input: files.stdout });
  transpileSources(unfinished);
  try {
    renameSync(unfinished, folder);
  } catch {
    // Another test has finished the same build first.
    rmSync(unfinished, { recursive: true });
  }
  return join(folder, MAIN);
}

/** Like `releasedBuild`, for a release that deploys itself. The build has no bundle, so its manifest must list the modules and their packages. */
export function deployableBuild(commit: string): string | null {
  const main = releasedBuild(commit);
  if (main === null) return null;
  const file = join(main.slice(0, -MAIN.length), 'package.json');
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as { readonly dependencies: object };
  const bundled = [
    'commander',
    'comlink',
    '@exodus/bytes',
    'damerau-levenshtein',
    'denque',
    'get-east-asian-width',
  ];
  const dependencies = { ...manifest.dependencies, ...Object.fromEntries(bundled.map(name => [name, '*'])) };
  // Other tests may read the manifest meanwhile.
  writeFileSync(`${file}.new`, JSON.stringify({ ...manifest, files: ['dist'], dependencies }));
  renameSync(`${file}.new`, file);
  return main;
}
