/**
 * Tests `raftkv try` with unmodified programs that use well-known libraries. The reported findings are compared with what the programs
 * really did.
 *
 * @module
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inLongForm } from '../helpers/long-form.ts';
import { tryOut } from '../helpers/try-out.ts';

const test = suite('own program with libraries');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
test.after(() => rmSync(folder, { recursive: true }));

/** These programs are not part of the build. */
const PROGRAMS = resolve(import.meta.dirname, '../../tests/e2e/programs');

interface Told {
  readonly code: number | null;
  /** The output of the program, and the findings. */
  readonly text: string;
}

function tryUnder(fault: string, program: string, ...options: readonly string[]): Told {
  const script = join(folder, 'faults.chaos');
  writeFileSync(script, `nodes 1\n${fault}\n`);
  const command = ['--', process.execPath, join(PROGRAMS, program)];
  const { code, stdout, stderr } = tryOut('--script', script, ...options, ...command);
  return { code, text: stdout + stderr };
}

test('BullMQ: a job whose answer is lost is queued twice, and worked on twice', () => {
  const { code, text } = tryUnder(
    'clients break before reply of 7th evalsha bull:mails:id',
    'mail-queue.mjs',
  );
  assert.is(code, 1, text);
  assert.match(text, /21 mails for 20 orders/);
  assert.match(
    text,
    /✗ EVALSHA .* was executed .* The program sent it again .* later: bull:mails:id is \d+ instead of \d+/,
  );
});

inLongForm(test)('BullMQ: with ids of its own each job exists once, and nothing is found', () => {
  const fault = 'clients break before reply of 7th evalsha bull:mails:id';
  const { code, text } = tryUnder(fault, 'mail-queue.mjs', '--env', 'OWN_IDS=yes');
  assert.is(code, 0, text);
  assert.match(text, /20 mails for 20 orders/);
});

inLongForm(test)('Express: a session that is stored again is the same session', () => {
  const { code, text } = tryUnder('clients break before reply of 3rd set', 'session-app.mjs');
  assert.is(code, 0, text);
  assert.match(text, /10 visits counted/);
  assert.not.match(text, /✗/);
});

test.run();
