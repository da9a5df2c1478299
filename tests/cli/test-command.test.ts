/** Tests short runs of `raftkv test` and `raftkv concurrent-test`: verdict, exit code, files and counters. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { testCommand } from '../../src/cli/commands/test.ts';
import { runProgram } from '../../src/cli/program.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { raftkv, startServer, workspace } from '../helpers/serve.ts';

const test = suite('raftkv test');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-command-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('a dynamic test passes, and leaves report, summary and a history that checks', () => {
  const report = join(folder, 'report');
  const { code, stdout, stderr } = raftkv(
    ...['concurrent-test', 'dynamic', '--seconds', '3', '--clients', '8', '--nodes', '3', '--seed', '6'],
    ...['--faults-every', '500', '--timeout', '20000', '--report', report, '--json'],
  );
  assert.is(code, 0, stdout + stderr);
  const summary = JSON.parse(stdout);
  assert.is(summary.ok, true);
  assert.is(summary.verdict, 'linearizable');
  assert.equal(summary.lost, []);
  assert.ok(summary.faults.length > 0, 'faults were applied');
  assert.equal(
    summary.phases.map(({ phase }: { phase: string }) => phase),
    ['put', 'get', 'put-then-get', 'register', 'mixed'],
  );
  assert.ok(summary.conversations.played > 0);
  assert.match(summary.command, `${report}-2`);
  assert.ok(summary.reads.compared > 0 && summary.reads.wrong === 0);
  assert.equal(JSON.parse(readFileSync(join(report, 'summary.json'), 'utf8')).seed, 6);
  assert.match(readFileSync(join(report, 'report.html'), 'utf8'), /^<!doctype html>/);
  assert.is(raftkv('check', join(report, 'history.jsonl')).code, 0);
});

test('--without breaks a rule, names it, and ends with the verdict', () => {
  const line =
    'concurrent-test dynamic --nodes 3 --clients 4 --workload register --seed 1 --without store-vote,fsync';
  const { code, stdout, stderr } = raftkv(...line.split(' '));
  assert.is(code, 1, stdout + stderr);
  assert.match(stdout, 'in memory, without store-vote and fsync');
  assert.match(stdout, /\nagain with: .*\nFAIL: at [\d.]+ s, node \d.*\n$/);
});

test('the help of `check` shows a line of a history that `check` accepts', () => {
  const [line = ''] = /\{.*\}/s.exec(raftkv('check', '--help').stdout) ?? [];
  const history = join(folder, 'from-help.jsonl');
  writeFileSync(history, line.replace(/\s+/g, ' '));
  assert.match(raftkv('check', history).stdout, 'linearizable (1 operation');
});

inLongForm(test)('a sequential test prints its counters', () => {
  const { code, stdout, stderr } = raftkv(...'test static --seconds 1 --nodes 1 --timeout 20000'.split(' '));
  assert.is(code, 0, stdout + stderr);
  assert.match(stdout, /^Counters\n.*phase +writes +acknowledged +reads +answered/m);
  assert.match(stdout, /^Reads compared {2}\d+: \d+ correct, 0 wrong$/m);
  assert.match(stdout, /^PASS$/m);
});

test('a series runs its clusters in one thread each', () => {
  const line =
    'test static --seconds 1 --nodes 3 --timeout 20000 --repeat 2 --warm-up 0 --threads one --json';
  const { code, stdout, stderr } = raftkv(...line.split(' '));
  assert.is(code, 0, stdout + stderr);
  assert.match(stdout, 'one for all nodes');
});

inLongForm(test)(
  'a store that answers too late gets UNDECIDED, and its calls without a reply count in the latency',
  async () => {
    const place = workspace(3, await freePorts(10));
    const server = await startServer([place.config, '--memory']);
    try {
      assert.is(raftkv('chaos', '--config', place.config, 'delay * * 2s').code, 0);
      const options = ['--config', place.config, '--seconds', '2', '--clients', '2', '--rate', '20'];
      const { code, stdout, stderr } = raftkv(
        'concurrent-test',
        'static',
        ...options,
        '--report',
        join(folder, 'late'),
      );
      assert.is(code, 1, stdout + stderr);
      assert.match(stdout, /^UNDECIDED: /m, stdout + stderr);
      assert.match(stdout, /^Latency.*\n.*\n *\w+ +[1-9]\d* +\d{3,} /m, stdout);
    } finally {
      await server.end('SIGKILL');
      place.remove();
    }
  },
);

test('what is typed wrong is an invalid operation and starts nothing', async () => {
  const lines = [
    ['test', 'nonsense'],
    ['test', 'static', '--ratio', '2'],
    ['test', 'static', '--force'],
    ['test', 'static', '--without', 'nonsense'],
    ['test', 'static', '--without', 'fsync', '--connect', 'localhost:1'],
    ['test', 'static', '--without', 'fsync', '--data', join(folder, 'data')],
    ['test', 'static', '--threads', 'one', '--simulated'],
    ['test', 'static', '--threads', 'one', '--connect', 'localhost:1'],
    ['test', 'static', '--workload', 'none'],
    ['test', 'static', '--connect', 'nowhere'],
    ['test', 'static', '--target', 'http://localhost'],
    ['test', 'static', '--connect', 'localhost:1', '--target', 'redis://localhost:1'],
  ];
  const written: string[] = [];
  const { stderr } = process;
  const { write } = stderr;
  stderr.write = ((text: string) => written.push(text) > 0) as typeof write;
  try {
    for (const args of lines) {
      const program = new Command('raftkv').addCommand(testCommand());
      const code = await runProgram(program, [process.execPath, 'raftkv', ...args]);
      assert.is(code, 2, args.join(' '));
      assert.match(written.splice(0).join(''), /^Invalid operation/, args.join(' '));
    }
  } finally {
    stderr.write = write;
  }
});

test('a store that does not answer is one clear line and exit 1', () => {
  const history = join(folder, 'none.jsonl');
  const { code, stderr } = raftkv('test', 'static', '--target', 'redis://127.0.0.1:1', '--history', history);
  assert.is(code, 1);
  assert.match(stderr, /^raftkv: cannot connect to 127\.0\.0\.1:1: connection refused\n$/);
  assert.is(existsSync(history) && readFileSync(history, 'utf8') !== '', false);
});

test.run();
