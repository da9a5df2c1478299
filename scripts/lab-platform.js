/**
 * What code in the lab may use of Node.js. The build fails for anything else, and names the file.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { transformSync } from 'esbuild';

const FOLDER = resolve(import.meta.dirname, '..', 'tools', 'lab', 'browser');

/** The file in `FOLDER` that replaces a module of Node.js, and the names that it offers. */
const NODE_MODULES = {
  'node:buffer': ['buffer.ts', 'Buffer, constants, isUtf8'],
  'node:crypto': ['node-modules.ts', 'createHash, randomUUID, timingSafeEqual'],
  'node:dns/promises': ['node-modules.ts', 'lookup'],
  'node:events': ['events.ts', 'EventEmitter'],
  'node:module': ['node-modules.ts', 'syncBuiltinESMExports'],
  'node:net': ['net.ts', 'net as default, createConnection, createServer, isIP, isIPv6, Socket'],
  'node:os': ['node-modules.ts', 'networkInterfaces, uptime'],
  'node:timers/promises': ['timers-promises.ts', 'PROMISED_TIMERS as default, setImmediate, setTimeout'],
  'node:tls': ['node-modules.ts', 'connect, createServer, Server'],
  'node:util': ['node-modules.ts', 'isDeepStrictEqual'],
  'node:zlib': ['zlib.ts', 'crc32'],
};
/** Modules of this project that have a version with the same name in `FOLDER`. */
const REPLACED = /\/(bug-outlet|script-executor|trace-file)\.ts$/;
const ADVICE = 'pass it through NodePlace (see tools/lab/README.md)';

export const labModules = {
  name: 'lab-modules',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ path }) =>
      path in NODE_MODULES
        ? { path, namespace: 'lab' }
        : { errors: [{ text: `the lab imports this file, and a browser has no ${path}: ${ADVICE}` }] },
    );
    onLoad({ filter: /./, namespace: 'lab' }, ({ path }) => {
      const [file, names] = NODE_MODULES[path];
      return { contents: `export { ${names} } from './${file}';`, resolveDir: FOLDER };
    });
    onResolve({ filter: REPLACED }, ({ path }) => ({
      path: resolve(FOLDER, `${REPLACED.exec(path)[1]}.ts`),
    }));
  },
};

const FORBIDDEN = 'ONLY_IN_NODE_JS.';

/** Marks each use of a global of Node.js, except the members of `browser/process.ts`. */
export const LAB_GLOBALS = Object.fromEntries([
  ...['process', 'global', '__dirname', '__filename', 'import.meta'].map(name => [name, FORBIDDEN + name]),
  ...['nextTick', 'hrtime', 'platform'].map(name => [`process.${name}`, `globalThis.process.${name}`]),
]);

/** @param bundle its text @throws Error that names the files, if the bundle uses a marked global */
export function checkGlobals(bundle, { inputs }) {
  if (!bundle.includes(FORBIDDEN)) return;
  const uses = Object.keys(inputs)
    .filter(file => /\.[jt]s$/.test(file))
    .flatMap(file => {
      const { code } = transformSync(readFileSync(file), { loader: 'ts', define: LAB_GLOBALS });
      const members = new Set(code.match(new RegExp(`${RegExp.escape(FORBIDDEN)}[.\\w]*`, 'g')));
      const kept = [...members].filter(member => bundle.includes(member));
      return kept.map(member => `${file} uses ${member.slice(FORBIDDEN.length)}`);
    });
  throw new Error(
    `the lab imports code that uses process or another global of Node.js: ${ADVICE}\n${uses.join('\n')}`,
  );
}
