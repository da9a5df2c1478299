/**
 * Tests that both programs print one sentence and end if the version of Node.js is too old.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { parse } from 'acorn';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { MIN_NODE } from '../../../src/base/config/node-version.ts';

const PROGRAMS = [
  ['raftkv', shippedFile('dist/src/cli/main.js')],
  ['raftkv-tui', shippedFile('dist/tui/main.js')],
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

  test(`${name} loads no newer syntax before it has looked at the version`, () => {
    const text = readFileSync(path, 'utf8');
    assert.not.match(text, /^import .* from "(?!node:)/m);
    assert.not.throws(() => parse(text, { ecmaVersion: 2020, sourceType: 'module', allowHashBang: true }));
  });
}

test.run();
