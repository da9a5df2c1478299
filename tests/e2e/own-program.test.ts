/**
 * Tests how `raftkv try` judges programs with a real mistake and their corrected versions.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { RAFTKV } from '../helpers/serve.ts';
import { tryOut } from '../helpers/try-out.ts';

const test = suite('own program');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
test.after(() => rmSync(folder, { recursive: true }));

const PROGRAMS = resolve(import.meta.dirname, '../../examples/programs');

test('a job that is queued twice is found, reduced to one fault, and the written script repeats it', () => {
  const script = join(folder, 'job.chaos');
  const program = ['--json', '--nodes', '1', '--', process.execPath, join(PROGRAMS, 'job-twice.mjs')];
  const first = tryOut('--bail', '--save', script, ...program);
  assert.is(first.code, 1, first.stdout + first.stderr);
  const result = JSON.parse(first.stdout);
  assert.equal([result.ok, result.exitCode, result.script, result.faults.length], [false, 0, script, 1]);
  assert.match(
    result.failure,
    /^LPUSH mails "order \d+" was executed .* The program sent it again .* contains "order \d+" twice$/,
  );
  assert.match(
    readFileSync(script, 'utf8'),
    /^# raftkv try .*\n(#.*\n)+nodes 1\nseed \d+\nclients break before reply of \w+ lpush\n# checksum: \w+\n$/,
  );
  const again = tryOut('--script', script, ...program);
  assert.is(again.code, 1, again.stdout + again.stderr);
  const { failure, faults } = JSON.parse(again.stdout);
  assert.match(failure, /twice$/);
  assert.match(faults.join(), /^clients break before reply of \w+ lpush$/);
});

test('a finding leads to the life of its calls as data and in the report, but not on the screen', () => {
  const script = join(folder, 'counted.chaos');
  const report = join(folder, 'report');
  writeFileSync(script, 'nodes 1\nclients break before reply of next incr\n');
  const program = `import('ioredis').then(async ({ Redis }) => { const r = new Redis(process.env.REDIS_URL); await r.incr('Zähler <1>'); r.disconnect(); })`;
  const { code, stdout, stderr } = tryOut(
    '--script',
    script,
    '--report',
    report,
    '--',
    process.execPath,
    '-e',
    program,
  );
  assert.is(code, 1, stdout + stderr);
  assert.not.match(stdout, /of the log/);
  const { findings } = JSON.parse(readFileSync(join(report, 'summary.json'), 'utf8'));
  const [{ line, summary }, { line: next }] = findings[0].calls;
  const [, entry] = /^n0, entry (\d+) of the log, stored by 1 node, no reply$/.exec(summary) ?? [];
  const recorded = readFileSync(join(report, 'calls.jsonl'), 'utf8').split('\n');
  const call = JSON.parse(recorded[Number(line) - 1] ?? '');
  assert.equal([call.args[0], call.index, call.told], ['incr', Number(entry), null]);
  const life = findings[0].calls[0].life.join('\n');
  assert.match(life, new RegExp(`^Committed as entry ${entry} of term .*\\nn0 led\\.`, 'm'));
  assert.match(life, /^Committed by \d\.\d{3} s \(\+\d+ ms\)\.$/m);
  assert.match(life, new RegExp(`^Retried at \\d\\.\\d{3} s on n0: call ${next}, \\d+ ms\\.$`, 'm'));
  const page = readFileSync(join(report, 'report.html'), 'utf8');
  assert.match(page, '<code>INCR &quot;Zähler &lt;1&gt;&quot;</code>');
  assert.match(page, `<p>Committed as entry ${entry} of`);
});

test('its mended twin does well under the same faults', () => {
  const { code, stdout, stderr } = tryOut(
    '--runs',
    '3',
    '--nodes',
    '1',
    '--',
    'node',
    join(PROGRAMS, 'job-once.mjs'),
  );
  assert.is(code, 0, stdout + stderr);
  assert.match(stdout, /^without faults: .* 20 calls \(/);
  assert.match(stdout, /^PASS node .*job-once\.mjs: 3 runs, last seed 3/m);
});

test('what was found stays after Ctrl-C: it is printed at once, and its script is written', async () => {
  const script = join(folder, 'called-off.chaos');
  const words = [
    'try',
    '--nodes',
    '1',
    '--save',
    script,
    '--',
    process.execPath,
    join(PROGRAMS, 'job-twice.mjs'),
  ];
  const child = spawn(process.execPath, [RAFTKV, ...words], { stdio: ['ignore', 'pipe', 'ignore'] });
  const ended = once(child, 'exit');
  let printed = '';
  for await (const chunk of child.stdout) {
    const wasFound = printed.includes('✗');
    printed += String(chunk);
    if (!wasFound && printed.includes('✗')) child.kill('SIGINT');
  }
  assert.equal(await ended, [130, null]);
  assert.match(printed, /^FAIL .*job-twice\.mjs: /m);
  assert.match(readFileSync(script, 'utf8'), /^clients break before reply of /m);
});

test('a program that shows no password to a store that asks for one is told so, and does not pass', () => {
  const password = join(folder, 'password');
  const config = join(folder, 'config.txt');
  writeFileSync(password, 'a long password\n', { mode: 0o600 });
  writeFileSync(config, `password_file: ${password}\n`);
  const write = (url: string) => {
    const program = `import('ioredis').then(async ({ Redis }) => { const r = new Redis(${url}); await r.set('k', 'v').catch(() => {}); r.disconnect(); })`;
    return tryOut('--config', config, '--nodes', '1', '--runs', '1', '--', process.execPath, '-e', program);
  };
  const refused = write('process.env.REDIS_PORT');
  assert.is(refused.code, 1, refused.stdout + refused.stderr);
  assert.match(refused.stderr, /refused every command of .*: NOAUTH/);
  const known = write('process.env.REDIS_URL');
  assert.is(known.code, 0, known.stdout + known.stderr);
});

test.run();
