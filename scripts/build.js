/**
 * Builds the bundles in `dist/`, unless they are newer than their sources.
 *
 * @module
 */
import { readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { withLock } from './build-lock.js';
import { bundleEntries } from './bundle-entries.js';
import { bundleLab } from './bundle-lab.js';
import { bundlePrograms } from './bundle-programs.js';
import { bundleThreads } from './bundle-threads.js';
import { bundleViewer } from './bundle-viewer.js';
import { writeSbom } from './sbom.js';

const SOURCES = ['src', 'tools', 'workers', 'tui', 'scripts', 'tsconfig.json', 'package-lock.json'];
/** The linters are installed here, which changes nothing that is built. */
const LINTERS = join('scripts', 'checks');
/** Written at the end of a build. Its modification time is that of the build. */
const STAMP = join('dist', '.built');

process.chdir(join(import.meta.dirname, '..'));
// esbuild is a Go program. With these settings it collects garbage only when it uses a quarter of the memory, which saves a third of its time.
process.env.GOGC ??= 'off';
process.env.GOMEMLIMIT ??= String(
  Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) / 4),
);

/** The modification time of a folder changes when a file is added or removed. */
function isChangedSince(timeMs, path) {
  if (path.endsWith('node_modules') || path === LINTERS) return false;
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  if (stats.mtimeMs > timeMs) return true;
  return stats.isDirectory() && readdirSync(path).some(name => isChangedSince(timeMs, join(path, name)));
}

async function buildIfChanged() {
  const begun = new Date();
  const builtMs = statSync(STAMP, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (!SOURCES.some(path => isChangedSince(builtMs, path))) return;
  const bundles = [bundleThreads, bundlePrograms, bundleViewer, bundleLab, bundleEntries];
  const metafiles = await Promise.all(bundles.map(bundle => bundle()));
  writeSbom(metafiles.flatMap(ofBundle => ofBundle ?? []));
  writeFileSync(STAMP, '');
  // Files that changed during the build may be missing from it, so the build counts from its start.
  utimesSync(STAMP, begun, begun);
}

await withLock(join('dist', '.building'), buildIfChanged);
