/**
 * The `prepare` hook: builds the program and its type declarations. npm, pnpm and Yarn run this hook in a clone, for a git URL and before
 * they pack.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, '..');

// An unpacked package file has no build scripts.
const hasScripts = existsSync(join(folder, 'scripts', 'build.js'));
if (hasScripts) (await import('./global-git-install.js')).repairGlobalGitInstall(folder);

/** An installation with --omit=dev has no esbuild. */
function hasBuildTools() {
  try {
    import.meta.resolve('esbuild');
    return hasScripts;
  } catch {
    return false;
  }
}

const isBuilt = existsSync(join(folder, 'dist', 'program'));
// npx links a clone into its cache, which also runs this hook, and must start a built program without a rebuild. `npx yarn` and
// `npx pnpm` pass the same variable on, and need the build.
const isNpx = process.env.npm_command === 'exec';

if (hasBuildTools() && !(isNpx && isBuilt)) {
  await import('./build.js');
  await import('./declarations.js');
} else if (!isBuilt && !isNpx) {
  process.stderr.write(
    `raftkv-tui cannot be built without its devDependencies: run npm ci in ${folder} first\n`,
  );
  process.exitCode = 1;
}
