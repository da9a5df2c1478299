/**
 * Tests that the programs of the package can be found and started before a build.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';

const programs = suite('programs');
const clone = mkdtempSync(join(tmpdir(), 'raftkv-clone-'));
const { bin } = JSON.parse(readFileSync(shippedFile('package.json'), 'utf8'));
const BUILT = { raftkv: 'dist/src/cli/main.js', 'raftkv-tui': 'dist/tui/main.js' };

programs.before(() => {
  for (const name of ['scripts', 'package.json'])
    cpSync(shippedFile(name), join(clone, name), { recursive: true });
});
programs.after(() => rmSync(clone, { recursive: true, force: true }));

for (const [name, built] of Object.entries(BUILT)) {
  const run = () => {
    const { status, stdout, stderr } = spawnSync(join(clone, bin[name]), ['--help'], { encoding: 'utf8' });
    return { status, stdout, stderr };
  };

  programs(`${name} says what is missing in a clone where nothing is built, and starts once it is`, () => {
    assert.is(statSync(shippedFile(bin[name])).mode & 0o111, 0o111);
    const stderr = 'raftkv-tui is not installed here yet: run npm ci first\n';
    assert.equal(run(), { status: 1, stdout: '', stderr });
    mkdirSync(dirname(join(clone, built)), { recursive: true });
    writeFileSync(join(clone, built), 'console.log(process.argv.slice(2).join());');
    assert.equal(run(), { status: 0, stdout: '--help\n', stderr: '' });
  });
}

programs.run();
