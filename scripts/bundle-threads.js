/**
 * Bundles the modules of each thread that a cluster starts into one file. The thread of a node has about four hundred modules. Finding and
 * linking them one by one would take longer than the rest of the start.
 *
 * @module
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { buildFiles, removeEarlier } from './build-files.js';
import { MAP_SETTINGS, withLineMap } from './line-maps.js';
import { ownPlaces } from './own-places.js';

/** The program of each thread. */
const THREADS = {
  node: 'node',
  'breakable-node': 'breakable-node',
  runtime: 'runtime',
  'one-thread': 'runtime',
  'test-store': 'test-store',
};
const FOLDER = join('dist', 'threads');

const SETTINGS = {
  ...MAP_SETTINGS,
  outdir: FOLDER,
  bundle: true,
  format: 'cjs',
  // `piscina` starts threads from its own files.
  external: ['piscina'],
};

/** A program's name must change with its map, and esbuild's hash does not cover the reduction to lines. */
const REWRITER = crc32(readFileSync(new URL('line-maps.js', import.meta.url))).toString(36);

const contentsOf = (file, outputFiles) =>
  existsSync(file.path) ? readFileSync(file.path) : withLineMap(file, outputFiles);

export async function bundleThreads() {
  const programs = await buildFiles(
    {
      ...SETTINGS,
      entryPoints: [...new Set(Object.values(THREADS))].map(name => join('workers', `${name}.ts`)),
      entryNames: `[name]-[hash]-${REWRITER}`,
      // src/cluster/common/threads/thread-program.ts calls this function.
      banner: { js: '(function (exports, require, module, own) {' },
      footer: { js: '})' },
      define: { BUNDLED: 'true', 'import.meta.url': 'own.url' },
      // Without comments every character fits into one byte. Each thread then reads, stores and frees only a third of the text.
      minifyWhitespace: true,
      lineLimit: 120,
      metafile: true,
      plugins: [ownPlaces(FOLDER)],
    },
    contentsOf,
  );
  const files = new Map(
    Object.entries(programs.metafile.outputs).map(([path, { entryPoint = '' }]) => [
      basename(entryPoint, '.ts'),
      basename(path),
    ]),
  );
  const starters = await Promise.all(
    Object.entries(THREADS).map(([thread, program]) =>
      buildFiles({
        ...SETTINGS,
        stdin: {
          contents: `import { runProgram } from './src/cluster/common/threads/thread-program.ts';
            runProgram(__dirname, ${JSON.stringify(files.get(program))}, ${JSON.stringify(thread)});`,
          resolveDir: '.',
        },
        entryNames: thread,
        outExtension: { '.js': '.cjs' },
      }),
    ),
  );
  removeEarlier(FOLDER, [programs, ...starters]);
  return [programs.metafile];
}
