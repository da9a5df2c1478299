/**
 * Imitates a system without /proc, such as macOS: `NODE_OPTIONS="--require $PWD/tests/runner/without-proc.cjs" npm test`.
 * Only JavaScript loses /proc. Node.js itself, `ps` and `lsof` need /proc on Linux, and work without it on macOS.
 */
const fs = require('node:fs');

for (const name of ['existsSync', 'readFileSync', 'readdirSync', 'readlinkSync', 'openSync', 'statSync']) {
  const original = fs[name];
  fs[name] = (path, ...rest) => original(/^\/proc(\/|$)/.test(String(path)) ? `/no${path}` : path, ...rest);
}
require('node:module').syncBuiltinESMExports();
