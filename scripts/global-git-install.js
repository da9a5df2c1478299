/**
 * Makes `npm install --global GIT-URL` work.
 *
 * npm clones the repository into a temporary folder, runs a second `npm install` there, and packs the result. Both run the `prepare` hook.
 * In npm 10 and 11, the second npm inherits `--global`. So it installs no devDependencies, and links the temporary clone as the global package.
 *
 * @module
 */
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { installPackage } from './install-package.js';

/** Does nothing in any other installation. */
export function repairGlobalGitInstall(folder) {
  const { env } = process;
  const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global';
  if (!isGlobal || !/^git-clone\w{6}$/.test(basename(folder))) return;
  installPackage(folder, '--global=false --location=project --include=dev --include=optional');
  // Only the second npm has this variable, and it still needs its link.
  if (env._PACOTE_NO_PREPARE_ !== undefined) return;
  const lib = process.platform === 'win32' ? '' : 'lib';
  const installed = join(env.npm_config_global_prefix ?? '', lib, 'node_modules', 'raftkv-tui');
  if (!existsSync(installed) || realpathSync(installed) !== folder) return;
  // npm would unpack the package through this link, and then delete the clone.
  unlinkSync(installed);
  mkdirSync(installed);
  // The link has replaced the folder into which the first npm had unpacked the dependencies.
  const { packages } = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'));
  for (const [path, { dev }] of Object.entries(packages)) {
    if (path !== '' && !dev && existsSync(join(folder, path)))
      cpSync(join(folder, path), join(installed, path), { recursive: true });
  }
}
