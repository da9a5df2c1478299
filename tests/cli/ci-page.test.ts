/**
 * Runs the `raftkv try` command of the jobs in docs/develop/ci.md with a program that fails, and looks for the files that the jobs keep.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { RAFTKV } from '../helpers/serve.ts';

const test = suite('jobs for CI');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-ci-'));
test.after(() => rmSync(folder, { recursive: true }));
const page = readFileSync(shippedFile('docs/develop/ci.md'), 'utf8');

function jobOf(name: string) {
  const [, text = ''] =
    new RegExp(`<!-- file: ${name} -->\\n\`\`\`yaml\\n([\\s\\S]*?)\`\`\``).exec(page) ?? [];
  return parse(text).jobs?.faults ?? parse(text).faults;
}

test('both jobs run one command, which writes each file that they keep', () => {
  const { steps } = jobOf('github');
  const { script, artifacts } = jobOf('gitlab');
  const upload = steps.find(({ uses = '' }) => uses.startsWith('actions/upload-artifact@'));
  const [, options = ''] = /^npx raftkv try (.*) -- npm test$/.exec(script.at(-1)) ?? [];
  assert.ok(steps.some(({ run = '' }) => run === script.at(-1)));

  const program = shippedFile('examples/programs/counter-twice.mjs');
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [
      RAFTKV,
      'try',
      '--nodes',
      '1',
      '--bail',
      '--shorten',
      '0',
      ...options.split(' '),
      '--',
      process.execPath,
      program,
    ],
    { cwd: folder, encoding: 'utf8', timeout: HANG_MS },
  );
  assert.is(status, 1, `${stdout}${stderr}`);
  const kept = [...upload.with.path.trim().split('\n'), ...artifacts.paths, artifacts.reports.junit];
  assert.is(kept.length, 5);
  assert.equal(
    kept.filter(file => !existsSync(join(folder, file))),
    [],
  );
});

test.run();
