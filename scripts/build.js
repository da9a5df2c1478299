/**
 * Builds `dist/`. Only changed modules are built again, so an up-to-date build takes almost no time.
 *
 * Output of sources that were moved or deleted is removed. Otherwise programs and especially tests could still run it.
 *
 * @module
 */
import {
  chmodSync,
  existsSync,
  readdirSync,
  rmdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { withLock } from './build-lock.js';
import { bundleLab } from './bundle-lab.js';
import { bundlePrograms } from './bundle-programs.js';
import { bundleThreads } from './bundle-threads.js';
import { bundleViewer } from './bundle-viewer.js';
import { writeSbom } from './sbom.js';
import { bundleTestEntry, transpile } from './transpile.js';

const SOURCES = ['src', 'tools', 'workers', 'tui', 'tests', 'bench', join('scripts', 'generate')];
/** A change to any of these files causes a complete build. */
const SETTINGS = ['tsconfig.json', 'package-lock.json', 'scripts'];
/** The linters are installed here, which changes nothing that is built. */
const LINTERS = join('scripts', 'checks');
/** Folders whose files are only part of bundles, or belong to another project. */
const NO_MODULES = [
  join('tools', 'try', 'test-store', 'entry'),
  join('src', 'explain', 'page', 'viewer'),
  join('src', 'harness', 'report', 'browser'),
  join('tools', 'challenge', 'report', 'browser'),
  join('tools', 'lab', 'page'),
  join('tools', 'lab', 'browser'),
  join('tests', 'runners'),
];
const OUTPUT = 'dist';
/** Written at the end of a build. Its modification time is that of the build. */
const STAMP = join(OUTPUT, '.built');
const EXECUTABLE = 0o755;
const MODULE = /\.tsx?$/;
const COMPILED = /\.(js|js\.map|d\.ts)$/;

process.chdir(join(import.meta.dirname, '..'));
// esbuild is a Go program. With these settings it collects garbage only when it uses a quarter of the memory, which saves a third of its time.
process.env.GOGC ??= 'off';
process.env.GOMEMLIMIT ??= String(
  Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) / 4),
);

const timeOf = path => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Returns `path` with all files and folders below it. The modification time of a folder changes when a file is added or removed. */
function everythingIn(path) {
  if (path.endsWith('node_modules') || path === LINTERS) return [];
  if (!statSync(path).isDirectory()) return [path];
  return [path, ...readdirSync(path).flatMap(name => everythingIn(join(path, name)))];
}

const outputOf = module => join(OUTPUT, module.replace(MODULE, '.js'));
const isModule = path => MODULE.test(path) && !NO_MODULES.some(folder => path.startsWith(folder));

function removeStale(folder) {
  if (!existsSync(join(OUTPUT, folder))) return;
  for (const entry of readdirSync(join(OUTPUT, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) removeStale(path);
    else if (COMPILED.test(path)) {
      const source = path.replace(COMPILED, '');
      if (!existsSync(`${source}.ts`) && !existsSync(`${source}.tsx`)) rmSync(join(OUTPUT, path));
    }
  }
  if (readdirSync(join(OUTPUT, folder)).length === 0) rmdirSync(join(OUTPUT, folder));
}

async function buildChanged() {
  const begun = new Date();
  const builtMs = SETTINGS.flatMap(everythingIn).some(path => timeOf(path) > timeOf(STAMP))
    ? 0
    : timeOf(STAMP);
  const isNew = path => timeOf(path) > builtMs;
  const sources = SOURCES.flatMap(everythingIn);
  if (!sources.some(isNew)) return;
  for (const folder of SOURCES) removeStale(folder);
  const modules = sources.filter(isModule);
  const shipped = path => !/^(tests|bench|scripts)/.test(path);
  const bundles = [bundleThreads, bundlePrograms, bundleViewer, bundleLab, bundleTestEntry];
  const [, ...metafiles] = await Promise.all([
    transpile(modules.filter(module => isNew(module) || !existsSync(outputOf(module)))),
    ...(sources.some(path => isNew(path) && shipped(path)) ? bundles.map(bundle => bundle()) : []),
  ]);
  if (metafiles.length > 0) writeSbom(metafiles.flatMap(ofBundle => ofBundle ?? []));
  // Links that npx created for an earlier version of this folder point to these programs.
  for (const program of ['src/cli/main.js', 'tui/main.js']) chmodSync(join(OUTPUT, program), EXECUTABLE);
  writeFileSync(STAMP, '');
  // Files that changed during the build may be missing from it, so the build counts from its start.
  utimesSync(STAMP, begun, begun);
}

await withLock(join(OUTPUT, '.building'), buildChanged);
