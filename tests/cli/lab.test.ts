/** Tests that `raftkv lab` writes the page, also with a recorded run in it. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programPath } from '../../src/base/system/entries.ts';
import { momentOf } from '../../tools/lab/experiment/link.ts';

const test = suite('raftkv lab');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-lab-test-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const MAIN = programPath('raftkv');
const lab = (...args: readonly string[]) =>
  spawnSync(process.execPath, [MAIN, 'lab', ...args], { encoding: 'utf8' });

test('the page is one file below 1.65 MB that names nothing in a network', () => {
  const file = join(folder, 'lab.html');
  const { status, stdout } = lab('--out', file);
  assert.is(status, 0);
  assert.match(stdout, file);
  const page = readFileSync(file, 'utf8');
  assert.ok(page.length > 100_000 && page.length < 1_650_000, `${page.length} characters`);
  assert.not.match(page, /(?:src|href)=["']?(?:https?:)?\/\//);
});

test('with a seed it begins with that run of the simulator', async () => {
  const file = join(folder, 'seed.html');
  assert.is(lab('--out', file, '--seed', '12', '--all-faults', '--mutant', 'ack-before-sync').status, 0);
  const [, code = ''] = /id="first">([\w-]+)</.exec(readFileSync(file, 'utf8')) ?? [];
  const { experiment } = await momentOf(code);
  assert.is(experiment.seed, 12);
  assert.is(experiment.rule, 'ack-before-sync');
  assert.equal(experiment.plan, { drawn: { allFaults: true } });
});

test('a place that cannot be written is named', () => {
  const { status, stderr } = lab('--out', join(folder, 'missing', 'lab.html'));
  assert.is(status, 2);
  assert.match(stderr, /there is no folder .*missing/);
});

(process.platform === 'linux' ? test : test.skip)('--open says when there is no display', () => {
  writeFileSync(join(folder, 'xdg-open'), '#!/bin/sh\n', { mode: 0o755 });
  const open = (env: NodeJS.ProcessEnv): string =>
    spawnSync(process.execPath, [MAIN, 'lab', '--open'], { encoding: 'utf8', env: { PATH: folder, ...env } })
      .stderr;
  assert.match(open({}), 'there is no display');
  assert.is(open({ DISPLAY: ':0' }), '');
});

test.run();
