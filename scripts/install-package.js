/**
 * Installs a package that lies inside this project, such as the linters. A newcomer's `npm ci` does not wait for these packages.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';

const timeOf = path => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Runs `npm ci` in `folder`, unless the installation is newer than the lock file. Ends the process if npm fails. */
export function installPackage(folder, flags = '') {
  const installedMs = timeOf(join(folder, 'node_modules', '.package-lock.json'));
  if (installedMs >= timeOf(join(folder, 'package-lock.json'))) return;
  // On Windows, npm is a batch file that only a shell can start.
  const { status } = spawnSync(`npm ci --ignore-scripts --no-audit --no-fund ${flags}`, {
    cwd: folder,
    shell: true,
    stdio: 'inherit',
  });
  if (status === 0) return;
  process.stderr.write(`npm ci failed in ${folder}\n`);
  process.exit(status ?? 1);
}
