/**
 * Transpiles each source module into `dist/`. Types are not checked here; `npm run typecheck` does that.
 *
 * @module
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildFiles } from './build-files.js';

const SETTINGS = { charset: 'utf8', sourcemap: true, sourcesContent: false };

export async function transpile(files) {
  if (files.length === 0) return;
  await buildFiles({ ...SETTINGS, entryPoints: files, outdir: 'dist', outbase: '.', format: 'esm' });
}

/** Bundles the entry for tests as CommonJS, because some test runners have their own module loader. */
export async function bundleTestEntry() {
  const folder = join('dist', 'commonjs');
  const entry = join('tools', 'try', 'test-store', 'entry');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "commonjs" }\n');
  await buildFiles({
    ...SETTINGS,
    entryPoints: [join(entry, 'index.ts')],
    outdir: join(folder, entry),
    bundle: true,
    format: 'cjs',
  });
}
