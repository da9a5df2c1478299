/**
 * Checks whether this version of Node.js can run the programs. The first file of each program loads the rest after the
 * check. Otherwise an old version would fail on newer syntax before this check could run.
 *
 * @module
 */

/** Must equal `engines` in package.json. */
export const MIN_NODE = 26;

/** Returns whether the version is new enough. If not, prints an error and sets the exit code. */
export function isNodeRecent(program: string): boolean {
  const found = process.versions.node;
  if (Number.parseInt(found, 10) >= MIN_NODE) return true;
  process.stderr.write(`${program} needs Node.js ${MIN_NODE} or later, this is ${found}\n`);
  process.exitCode = 1;
  return false;
}
