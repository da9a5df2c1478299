import { spawnSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { tierFlagsOf } from '../../src/cli/serve/compiler-tiers.js';

test('only a measured version of Node.js gets flags', () =>
  assert.equal(
    ['20.20.2', '22.1.0', '24.16.0', '26.10.0', '28.0.0', '240.0.0'].map(each => tierFlagsOf(each) !== null),
    [false, false, true, true, false, false],
  ));

/** Runs `code`, and returns whether it has changed a flag of V8, and what it has printed to standard error. */
function run(code: string): readonly string[] {
  const program = `const { cachedDataVersionTag: tag } = await import('node:v8');
    const before = tag(); ${code}; console.log(tag() !== before)`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
    encoding: 'utf8',
  });
  return [stdout.trim(), stderr];
}
const load = (path: string): string => `(await import('${new URL(`../../src/${path}`, import.meta.url)}'))`;

test('this version of Node.js knows its flags', () =>
  assert.equal(run(`${load('cli/serve/compiler-tiers.js')}.setCompilerTiers()`), [
    String(tierFlagsOf(process.versions.node) !== null),
    '',
  ]));

test("the library leaves the flags of its caller's process alone", () =>
  assert.equal(run(`await (await ${load('index.js')}.startCluster({ nodes: 1 })).stop()`), ['false', '']));

test.run();
