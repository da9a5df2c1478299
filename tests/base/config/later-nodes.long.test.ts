/**
 * Runs some tests of real clusters, clients and terminals with newer versions of Node.js than the one that runs this test.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../../helpers/hang-limit.js';
import { hasProgram } from '../../helpers/serve.js';

const laterNodes = suite('later versions of Node.js');

/** The long-term support version and the current version, with the program names that `.ci/common` installs. */
const PROGRAMS = ['node-24', 'node-26'];
const FILES = [
  'e2e/library',
  'cluster/durability',
  'tools/try/test-store/redis-server',
  'tui/terminal/answers',
];

for (const program of PROGRAMS) {
  const test = hasProgram(program) ? laterNodes : laterNodes.skip;
  for (const file of FILES) {
    test(`${program} passes ${file}`, () => {
      const path = fileURLToPath(new URL(`../../${file}.test.js`, import.meta.url));
      const { status, stdout, stderr } = spawnSync(program, [path], { encoding: 'utf8', timeout: HANG_MS });
      assert.is(status, 0, stdout + stderr);
    });
  }
}

laterNodes.run();
