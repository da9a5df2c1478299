/** @module Tests that `try` finds the mistakes of a worker that fails over, and passes the correct one. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../helpers/free-ports.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { tryOut } from '../../helpers/try-out.ts';

const WORKER = resolve(import.meta.dirname, '../../e2e/programs/failover-worker.mjs');
const PORT = await freePorts(3);
const folder = mkdtempSync(join(tmpdir(), 'raftkv-failover-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

function tried(bug: string, options: string): string {
  const environment = ['--env', 'NODES={addresses}', '--env', `BUG=${bug}`];
  const words = `${options} --port ${PORT} --stop-after 3 --shorten 0`.split(' ');
  const saved = options.includes('--script') ? [] : ['--save', join(folder, `${bug}.chaos`)];
  const { stdout, stderr } = tryOut(...words, ...saved, ...environment, '--', process.execPath, WORKER);
  return stdout + stderr;
}

function scriptWith(line: string): string {
  writeFileSync(join(folder, 'faults.chaos'), `nodes 3\n${line}\n`);
  return `--script ${join(folder, 'faults.chaos')} --time-limit 9`;
}

test('a worker that keeps the address of its first master fails when that master stays dead', () => {
  const output = tried('keeps-master', '--faults node --runs 1 --time-limit 9');
  assert.match(output, /^FAIL/m, output);
  assert.match(output, 'never asked for work again', output);
});

test('a correct worker survives the dead master', () => {
  const output = tried('none', '--faults node --runs 1');
  assert.match(output, /^PASS/m, output);
});

inLongForm(test)('an outage takes all sentinels away, and only a worker that gives up fails', () => {
  assert.match(tried('gives-up', '--faults outage --runs 1 --time-limit 18'), /^FAIL/m);
  assert.match(tried('none', '--faults outage --runs 1'), /^PASS/m);
});

test('an instant line has ended at once, so a worker that never comes back fails', () => {
  const output = tried('never-reconnects', scriptWith('at 2s clients break'));
  assert.match(output, /^FAIL/m, output);
});

test('the verdict says that recovery was not judged under a fault without an end', () => {
  const output = tried('none', scriptWith('at 2s kill all'));
  assert.match(output, /^PASS.*recovery was not judged/ms, output);
});

test.run();
