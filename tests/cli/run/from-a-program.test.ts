/** Tests what programs get from a script: the result of `runScript`, and the JUnit file. */
import * as assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import { COMMAND_NAMES } from '../../../src/cluster/chaos/language/command-table.ts';
import { CONDITION_FORMS } from '../../../src/cluster/chaos/language/conditions/condition-table.ts';
import { writeJunit } from '../../../src/harness/report/junit.ts';
import { runScript, type ScriptOptions } from '../../../src/index.ts';
import { raftkv } from '../../helpers/serve.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-program-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const FAILOVER = 'nodes 3\nput a 1\nkill leader\nexpect leader within 5s\n';
const FAILING = 'nodes 3\nput a "<b>&"\nexpect value of a is 2\n';

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

test('runScript returns what `raftkv run --json` prints', async () => {
  for (const text of [FAILOVER, FAILING]) {
    const { stdout } = raftkv('run', saved('one.chaos', text), '--simulated', '--seed', '7', '--json');
    assert.deepEqual(await runScript(text, { simulated: true, seed: 7 }), {
      ...JSON.parse(stdout),
      script: '-',
      command: 'raftkv run - --seed 7 --simulated',
    });
  }
});

test('simulations at the same time disturb neither each other nor the timers of their caller', async () => {
  const timers = new Set<unknown>();
  const watch = setInterval(() => timers.add(setTimeout), 1);
  const [first, second, again] = await Promise.all(
    [1, 2, 1].map(seed => runScript(FAILOVER, { simulated: true, seed })),
  );
  clearInterval(watch);
  assert.deepEqual(first, again);
  assert.notEqual(first?.elapsedMs, second?.elapsedMs);
  assert.deepEqual([...timers], [setTimeout]);
});

test('runScript rejects a mistake in the script or in its options', async () => {
  await assert.rejects(runScript('nodes 3\nkill 7'), /line 2.*expected a node 0–2/);
  await assert.rejects(runScript(''), /no commands/);
  await assert.rejects(runScript(Buffer.from(FAILOVER) as unknown as string), /as a string/);
  await assert.rejects(runScript(FAILOVER, { simulate: true } as ScriptOptions), /did you mean simulated/);
  await assert.rejects(runScript(FAILOVER, { seed: -1 }), /seed: expected a whole number/);
});

test('--report writes one JUnit test for each script, and replaces its own file', () => {
  const scripts = [saved('good.chaos', FAILOVER), saved('bad.chaos', FAILING)];
  const report = join(folder, 'report');
  const junitOf = (paths: readonly string[]): string => {
    raftkv('run', ...paths, '--simulated', '--report', report);
    return readFileSync(join(report, 'junit.xml'), 'utf8');
  };
  assert.match(junitOf(scripts.slice(0, 1)), /<testsuites name="raftkv run" tests="1" failures="0"/);
  const xml = junitOf(scripts);
  assert.match(xml, /tests="2" failures="1"/);
  assert.match(
    xml,
    /bad\.chaos" line="3">\n<failure message="FAIL: expected value of a is 2; seen: a is &lt;b&gt;&amp;/,
  );
});

test('--report leaves no passing file after a syntax error', () => {
  const report = join(folder, 'mistake');
  for (const text of [FAILOVER, 'kil 1'])
    raftkv('run', saved('edited.chaos', text), '--simulated', '--report', report);
  assert.match(readFileSync(join(report, 'junit.xml'), 'utf8'), /failures="1"[\s\S]*perhaps kill/);
  assert.deepEqual(readdirSync(report), ['junit.xml']);
});

test('--report keeps the JUnit file of try', () => {
  const report = mkdtempSync(join(folder, 'shared-'));
  writeJunit(
    report,
    'raftkv try',
    [{ name: 'worker', elapsedMs: 1, failure: 'a job was lost', details: '' }],
    'umask',
  );
  const { code, stdout } = raftkv('run', saved('good.chaos', FAILOVER), '--simulated', '--report', report);
  assert.equal(code, 0);
  assert.match(stdout, /junit-run\.xml/);
  assert.match(readFileSync(join(report, 'junit.xml'), 'utf8'), /a job was lost/);
  assert.match(
    readFileSync(join(report, 'junit-run.xml'), 'utf8'),
    /name="raftkv run" tests="1" failures="0"/,
  );
});

test('--help names every command and condition on one screen', () => {
  const { stdout } = raftkv('run', '--help');
  const summary = stdout.slice(stdout.indexOf('Commands (')).trimEnd();
  const lines = summary.split('\n');
  assert.ok(lines.length < 24 && lines.every(line => line.length < 80), summary);
  const words = new Set(summary.split(/[\s,]+/));
  for (const form of [...COMMAND_NAMES, ...CONDITION_FORMS])
    assert.ok(words.has(form.split(' ')[0] ?? ''), form);
});

test.run();
