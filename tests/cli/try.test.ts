/**
 * Tests `raftkv try` with programs that fail on their own, never end or never use the store, and with invalid arguments.
 *
 * @module
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { tryOut } from '../helpers/try-out.ts';

const test = suite('raftkv try');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
test.after(() => rmSync(folder, { recursive: true }));

test('a program that fails by itself is not blamed on faults, and passes its exit status on', () => {
  const { code, stdout } = tryOut('--nodes', '1', '--', 'sh', '-c', 'echo "no disk" >&2; exit 7');
  assert.is(code, 7);
  assert.match(stdout, /The program printed at the end:\n {2}no disk\n/);
  assert.match(stdout, /^FAIL sh -c .*: without any fault.*\n {2}the program ended with exit status 7$/m);
});

test('a CI server reads the failure in junit.xml, whatever the program prints', () => {
  const report = ['--report', join(folder, 'report')];
  const { code } = tryOut('--nodes', '1', ...report, '--', 'sh', '-c', 'printf "<a> & \\033]]>"; exit 3');
  assert.is(code, 3);
  const file = readFileSync(join(folder, 'report', 'junit.xml'), 'utf8');
  assert.match(file, /^<testsuite name="raftkv try" tests="1" failures="1" time="\d+\.\d+">$/m);
  assert.match(file, /^<testcase classname="raftkv try" name="sh -c [^"<]*&lt;a&gt; &amp; [^"<]*" time=/m);
  assert.match(file, '<failure message="the program ended with exit status 3">');
  assert.match(file, '\n  &lt;a&gt; &amp; \\x1b]]&gt;\n');
});

test('one that never ends, or never asks the store, is told so in a line', () => {
  const endless = tryOut('--nodes', '1', '--time-limit', '1', '--', 'sleep', '100');
  assert.is(endless.code, 143);
  assert.match(
    endless.stdout,
    /the program did not finish within 1 s, and was stopped; for a server or worker, use --stop-after/,
  );
  const stranger = tryOut('--nodes', '1', '--', 'true');
  assert.is(stranger.code, 1);
  assert.match(stranger.stderr, /^raftkv: true ended after .* without sending a command to the store/m);
});

test('what cannot be run or read is refused before anything else', () => {
  const missing = tryOut('--nodes', '1', '--', 'no-such-program');
  assert.is(missing.code, 2);
  assert.match(missing.stderr, /^raftkv: no-such-program: no such program$/m);
  assert.match(tryOut('--faults', 'rain', '--', 'true').stderr, /expected some of reply,connect/);
  assert.match(tryOut('--env', 'x', '--', 'true').stderr, /expected NAME=TEXT/);
  assert.is(tryOut().code, 2);
});

test.run();
