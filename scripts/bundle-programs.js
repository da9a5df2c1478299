/**
 * Bundles all programs and the library into a few files together with the packages that they use. An installation therefore needs few other
 * packages.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import protobuf from 'protobufjs';
import { buildFiles, removeEarlier, writeWhole } from './build-files.js';
import { licencesOf } from './licences.js';
import { MAP_SETTINGS, withLineMap } from './line-maps.js';
import { ownPlaces } from './own-places.js';

/** Output folder. It also contains the threads that programs start, as `thread-….js`. */
const PROGRAM = join('dist', 'program');
const ENTRIES = {
  'raftkv-tui': join('tui', 'raftkv-tui.ts'),
  raftkv: join('src', 'cli', 'raftkv.ts'),
  index: join('src', 'index.ts'),
  check: join('src', 'harness', 'check.ts'),
  'all-commands': join('src', 'store', 'kv', 'commands', 'all-commands.ts'),
};
const THREADS = [
  'backup',
  'check',
  'etcd-runtime',
  'live-load',
  'load',
  'own-nodes',
  'redis-target',
  'replay-log',
  'series',
  'script-seed',
  'simulate',
  'try-draft',
  'undo-worker',
];
const LICENCES = 'LICENCES.txt';

/** Puts the description of etcd's API into the program, because etcd3 would read it from separate files. */
const etcdApi = {
  name: 'etcd-api',
  setup({ onLoad }) {
    onLoad({ filter: /etcd3[\\/]lib[\\/]connection-pool\.js$/ }, ({ path }) => {
      const api = new protobuf.Root().loadSync(join(path, '..', '..', 'proto', 'rpc.proto'), {
        keepCase: true,
      });
      const text = readFileSync(path, 'utf8');
      const contents = text.replace(
        /\.loadSync\)\([^,]+,/,
        () => `.fromJSON)(${JSON.stringify(api.toJSON())},`,
      );
      if (contents === text) throw new Error('etcd3 reads its API in another way');
      return { contents, loader: 'js' };
    });
  },
};

/** Gives ink the one function of es-toolkit that it imports. The package's index would make the build read 400 more files. */
const throttleOnly = {
  name: 'throttle-only',
  setup({ onLoad }) {
    onLoad({ filter: /es-toolkit[\\/]dist[\\/]compat[\\/]index\.mjs$/ }, () => ({
      contents: "export { throttle } from './function/throttle.mjs';",
    }));
  },
};

/** Replaces the two slowest parts of ink. Each replacement names its reason. */
const fasterInk = {
  name: 'faster-ink',
  setup({ onLoad }) {
    const replace = (filter, name, file) =>
      onLoad({ filter }, () => ({
        contents: `export { ${name} as default } from './${file}';`,
        resolveDir: join('tui', 'ink-workarounds'),
      }));
    replace(/[\\/]ink[\\/]build[\\/]output\.js$/, 'FrameOutput', 'frame-output.ts');
    replace(/[\\/]string-width[\\/]index\.js$/, 'stringWidth', 'string-width.ts');
  },
};

/**
 * Leaves out what `raftkv client` never loads: the other commands, and the guess for an unknown one. The store's table of commands is large
 * and rarely needed, so it comes from the shared files.
 */
const clientOnly = {
  name: 'client-only',
  setup({ onResolve }) {
    onResolve({ filter: /\/commands\/|\/(bench|guessed-command)\.ts$/ }, ({ path, kind }) =>
      kind === 'dynamic-import' && path !== './commands/client.ts'
        ? { path: `./${basename(path, '.ts')}.js`, external: true }
        : undefined,
    );
  },
};

/** An `import` of a module of Node.js runs all its getters, and they load further modules that nobody uses. */
const lazyBuiltins = {
  name: 'lazy-builtins',
  setup({ onResolve, onLoad }) {
    const namespace = 'builtin';
    onResolve({ filter: /^node:/ }, ({ path }) => ({ path, namespace }));
    onLoad({ filter: /./, namespace }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}');`,
    }));
  },
};

const SETTINGS = {
  ...MAP_SETTINGS,
  outdir: PROGRAM,
  bundle: true,
  // Names stay as they are, so that users' stack traces can be read.
  minifyWhitespace: true,
  lineLimit: 120,
  format: 'esm',
  // `piscina` starts threads from its own files, and `react-devtools-core` is only for developers of ink.
  external: ['piscina', 'react-devtools-core'],
  define: { BUNDLED: 'true', 'process.env.NODE_ENV': '"production"' },
  logOverride: { 'assign-to-define': 'silent' },
  metafile: true,
};

/** Code that a program loads later stays in separate files. */
function bundleShared() {
  const threads = THREADS.map(name => [`thread-${name}`, join('workers', `${name}.ts`)]);
  return buildFiles(
    {
      ...SETTINGS,
      entryPoints: { ...ENTRIES, ...Object.fromEntries(threads) },
      splitting: true,
      // CommonJS packages use `require` to load modules of Node.js.
      banner: {
        js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
      },
      plugins: [ownPlaces(PROGRAM), etcdApi, throttleOnly, fasterInk],
    },
    withLineMap,
  );
}

const bundleClient = () =>
  buildFiles(
    {
      ...SETTINGS,
      entryPoints: [join('src', 'cli', 'raftkv-client.ts')],
      plugins: [ownPlaces(PROGRAM), clientOnly, lazyBuiltins],
    },
    withLineMap,
  );

export async function bundlePrograms() {
  const builds = await Promise.all([bundleShared(), bundleClient()]);
  const metafiles = builds.map(({ metafile }) => metafile);
  writeWhole(join(PROGRAM, LICENCES), Buffer.from(licencesOf(metafiles)));
  removeEarlier(PROGRAM, [...builds, { outputFiles: [{ path: LICENCES }] }]);
  return metafiles;
}
