/**
 * Tests that both programs print one sentence and end if the version of Node.js is too old.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { MIN_NODE } from '../../../src/base/config/node-version.ts';

const built = (file: string): string => fileURLToPath(new URL(`../../../${file}`, import.meta.url));

const PROGRAMS = [
  ['raftkv', built('src/cli/main.js')],
  ['raftkv-tui', built('tui/main.js')],
] as const;

/** Makes this Node.js report another version. */
const posingAs = (version: string): string =>
  `data:text/javascript,Object.defineProperty(process,'versions',{value:{...process.versions,node:'${version}'}})`;

test('the least version is that of package.json', () => {
  const { engines } = JSON.parse(readFileSync(shippedFile('package.json'), 'utf8')) as {
    readonly engines: { readonly node: string };
  };
  assert.is(engines.node, `>=${MIN_NODE}`);
});

for (const [name, path] of PROGRAMS) {
  test(`${name} says which version it needs, and runs with that one`, () => {
    const run = (version: string) =>
      spawnSync(process.execPath, ['--import', posingAs(version), path, '--version'], { encoding: 'utf8' });
    for (const old of ['20.20.2', '24.16.0', '25.9.0']) {
      const { status, stdout, stderr } = run(old);
      assert.is(stderr, `${name} needs Node.js 26 or later, this is ${old}\n`);
      assert.equal([status, stdout], [1, '']);
    }
    for (const recent of ['26.0.0', '28.1.0'])
      assert.match(run(recent).stdout, /^\d+\.\d+\.\d+\nhighest format level: \d+\n$/);
  });

  test(`${name} imports nothing but Node.js's own modules before it has looked at the version`, () => {
    const imports = [...readFileSync(path, 'utf8').matchAll(/^import .* from "(.*)";$/gm)]
      .map(([, from = '']) => from)
      .filter(from => !from.startsWith('node:'));
    assert.is(imports.length, 1);
    assert.match(imports[0] ?? '', /config\/node-version\.js$/);
    assert.not.match(readFileSync(built('src/base/config/node-version.js'), 'utf8'), /^import\b/m);
  });
}

test.run();
