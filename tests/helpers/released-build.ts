/**
 * Builds a released version of this program from the history of the repository, to test whether both versions work together.
 *
 * @module
 */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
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
  const has = (path: string): boolean =>
    spawnSync('git', ['cat-file', '-e', `${commit}:${path}`], { cwd: REPOSITORY }).status === 0;
  // From 0.16.0 on, a release runs only as its source or as its bundles.
  const needsBundles = has('src/base/system/entries.ts');
  const parts = ['package.json', 'src', 'workers', ...(has('tools') ? ['tools'] : [])];
  const files = spawnSync(
    'git',
    ['archive', commit, ...(needsBundles ? ['.', ':!tests', ':!bench'] : parts)],
    {
      cwd: REPOSITORY,
      maxBuffer: 2 ** 28,
    },
  );
  if (files.status !== 0) return null;
  mkdirSync(BUILDS, { recursive: true });
  const unfinished = mkdtempSync(`${folder}-`);
  spawnSync('tar', ['x', '-C', unfinished], { input: files.stdout });
  if (needsBundles) bundle(unfinished);
  else transpileSources(unfinished);
  try {
    renameSync(unfinished, folder);
  } catch {
    // Another test has finished the same build first.
    rmSync(unfinished, { recursive: true });
  }
  return join(folder, MAIN);
}

/** Runs the release's own build. `npm run pins` also imports the modules of its store. */
function bundle(root: string): void {
  // The build takes each file below `node_modules` for a part of a library, so it must run elsewhere.
  using outside = mkdtempDisposableSync(join(tmpdir(), 'raftkv-release-'));
  cpSync(root, outside.path, { recursive: true });
  symlinkSync(join(REPOSITORY, 'node_modules'), join(outside.path, 'node_modules'), 'junction');
  execFileSync(process.execPath, [join(outside.path, 'scripts', 'build.js')], { encoding: 'utf8' });
  cpSync(join(outside.path, 'dist'), join(root, 'dist'), { recursive: true });
  transpileSources(root, ['src/base', 'src/store']);
}

/** Like `releasedBuild`, for a release that deploys itself. A build without bundles needs a manifest that lists the modules and their packages. */
export function deployableBuild(commit: string): string | null {
  const main = releasedBuild(commit);
  if (main === null || existsSync(join(main.slice(0, -MAIN.length), 'dist', 'program'))) return main;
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
