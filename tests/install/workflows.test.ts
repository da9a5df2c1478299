/**
 * Tests the workflows for GitHub Actions.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { hasProgram } from '../helpers/serve.ts';
import { PARTS } from '../runner/tiers.ts';

const FOLDER = shippedFile('.github/workflows');
const PORTABLE = 'npm test -- --tiers portable';

const commandsOf = (steps: readonly { run?: string }[]) => steps.map(({ run }) => run);
const long = (...args: string[]) => spawnSync(shippedFile('.ci/long'), args, { encoding: 'utf8' });

test('the tests run on Linux and macOS, with the oldest supported Node.js', () => {
  const { strategy, steps } = parse(readFileSync(`${FOLDER}/test.yml`, 'utf8')).jobs.test;
  const { engines } = JSON.parse(readFileSync(shippedFile('package.json'), 'utf8'));
  assert.equal(strategy.matrix.os, ['ubuntu-latest', 'macos-latest']);
  assert.is(`>=${steps[1].with['node-version']}`, engines.node);
  assert.equal(commandsOf(steps).slice(-2), ['npm cit', PORTABLE]);
});

test('a job runs the installation and the quick tier on Windows, without a POSIX shell', () => {
  const job = parse(readFileSync(`${FOLDER}/test.yml`, 'utf8')).jobs.windows;
  assert.equal([job['runs-on'], job.defaults.run.shell], ['windows-latest', 'cmd']);
  assert.equal(commandsOf(job.steps).slice(-2), ['npm test', PORTABLE]);
});

test('a job runs the full suite', () => {
  assert.is(parse(readFileSync(`${FOLDER}/test.yml`, 'utf8')).jobs.full.steps.at(-1).run, '.ci/run');
});

test('a schedule runs each part of the long tests, and the parts cover all test files', () => {
  const { on, jobs } = parse(readFileSync(`${FOLDER}/long.yml`, 'utf8'));
  assert.is(on.schedule.length, 1);
  assert.match(jobs.long.steps.at(-1).run, /^\.ci\/long \$\{\{ matrix\.part \}\}$/);
  const parts = long('--list').stdout.trim().split('\n');
  assert.equal(jobs.long.strategy.matrix.part, parts);
  assert.equal(parts.slice(0, PARTS.length), PARTS);
  assert.ok(parts.includes('search'));
});

test('the long run refuses a mistyped part before it installs anything', () => {
  const { status, stderr } = long('store', 'stroe');
  assert.is(status, 2);
  assert.match(stderr, /^there is no part "stroe": the parts are store cluster /);
});

test('the long run uses the Node.js of the generated container', () => {
  const [, version] =
    /^FROM node:(\d+)/m.exec(readFileSync(shippedFile('src/ops/deploy/container-files.ts'), 'utf8')) ?? [];
  const { image } = parse(readFileSync(`${FOLDER}/long.yml`, 'utf8')).jobs.long.container;
  assert.is(image, `node:${version}-bookworm`);
});

(hasProgram('actionlint') ? test : test.skip)('actionlint accepts every workflow (needs actionlint)', () => {
  const { status, stdout } = spawnSync('actionlint', readdirSync(FOLDER), { cwd: FOLDER, encoding: 'utf8' });
  assert.equal({ status, stdout }, { status: 0, stdout: '' });
});

test.run();
