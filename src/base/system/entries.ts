/**
 * Locates the programs and the entries of threads. A bundle starts bundles, and the source starts the source.
 *
 * @module
 */
import { fileURLToPath } from 'node:url';

/** The build defines this constant. */
declare const BUNDLED: true | undefined;

export const IS_BUNDLE = typeof BUNDLED !== 'undefined';

/** The threads of a cluster load saved compiled code (`scripts/bundle-threads.js`). The other threads share the files of the programs. */
const CLUSTER_THREADS: readonly string[] = ['node', 'breakable-node', 'one-thread', 'runtime'];

const PROGRAMS = { raftkv: 'src/cli/main', 'raftkv-tui': 'tui/main' };

/** Makes the source start the bundles, also in child processes. So tests and benchmarks run what users run. */
export function startBundles(): void {
  process.env.RAFTKV_START_BUNDLES = '1';
}

const startsBundles = (): boolean => IS_BUNDLE || process.env.RAFTKV_START_BUNDLES === '1';

const inPackage = (path: string): URL => new URL(`../../../${path}`, import.meta.url);

/** @param name a file of `workers/`, without its extension */
export function threadEntry(name: string): URL {
  if (!startsBundles()) return inPackage(`workers/${name}.ts`);
  return inPackage(
    CLUSTER_THREADS.includes(name) ? `dist/threads/${name}.cjs` : `dist/program/thread-${name}.js`,
  );
}

export const programPath = (name: keyof typeof PROGRAMS): string =>
  fileURLToPath(inPackage(startsBundles() ? `dist/${PROGRAMS[name]}.js` : `${PROGRAMS[name]}.ts`));
