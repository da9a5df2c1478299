/**
 * Bundles the files that users name: the two programs' `main.js`, and the entry for tests.
 *
 * @module
 */
import { dirname, join, posix } from 'node:path';
import { buildFiles, writeWhole } from './build-files.js';

const SETTINGS = { bundle: true, charset: 'utf8', sourcemap: true, sourcesContent: false };
const PROGRAMS = ['src/cli/main', 'tui/main'];

/** An old Node.js must be able to read `main.js`, so the program itself stays in its own files. */
async function bundleMain(main) {
  const setup = ({ onResolve }) =>
    onResolve({ filter: /^\.\/raftkv[\w-]*\.ts$/ }, ({ path }) => ({
      path: posix.relative(posix.dirname(main), `program/${posix.basename(path, '.ts')}.js`),
      external: true,
    }));
  const outfile = join('dist', `${main}.js`);
  await buildFiles({
    ...SETTINGS,
    entryPoints: [`${main}.ts`],
    outfile,
    format: 'esm',
    target: 'node12.20',
    supported: { 'node-colon-prefix-import': true },
    plugins: [{ name: 'program', setup }],
  });
}

/** The entry for tests is CommonJS, because some test runners have their own module loader. */
async function bundleTestEntry() {
  const entry = join('tools', 'try', 'test-store', 'entry', 'index.ts');
  const folder = join('dist', 'commonjs');
  writeWhole(join(folder, 'package.json'), Buffer.from('{ "type": "commonjs" }\n'));
  await buildFiles({
    ...SETTINGS,
    entryPoints: [entry],
    outdir: join(folder, dirname(entry)),
    format: 'cjs',
  });
}

export async function bundleEntries() {
  await Promise.all([...PROGRAMS.map(bundleMain), bundleTestEntry()]);
}
