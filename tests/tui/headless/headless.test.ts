import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programPath } from '../../../src/base/system/entries.ts';
import { parseArguments } from '../../../tui/start/arguments.ts';
import { until } from '../../cluster/echo-process.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';

const test = suite('without a terminal');

const PROGRAM = programPath('raftkv-tui');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-headless-'));
const PORT = await freePorts(40);

/** Writes a config. Most tests use a single node, which starts in a third of the time. */
function configFile(portStart: number, nodes: number): string {
  const path = join(folder, `config-${portStart}-${nodes}.txt`);
  writeFileSync(
    path,
    `servers: localhost\nnum_of_nodes_in_each_aws: ${nodes}\nport_start: ${portStart}\nheartbeat_timeout: 0.05\n` +
      'election_timeout_start: 0.3\nelection_timeout_end: 0.6\nrpc_timeout: 10\n',
  );
  return path;
}

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const running = new Set<ChildProcess>();

/** Runs the program and waits for its end. `onOutput` can react to the output so far. */
function run(
  args: readonly string[],
  onOutput?: (stdout: string, child: ChildProcess) => void,
): Promise<Ended> {
  const child = spawn(process.execPath, [PROGRAM, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: HANG_MS,
  });
  running.add(child);
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    onOutput?.(stdout, child);
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  return new Promise(resolve => {
    child.on('close', code => {
      running.delete(child);
      resolve({ code, stdout, stderr });
    });
  });
}

test.after(() => {
  for (const child of running) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

// biome-ignore lint/suspicious/noControlCharactersInRegex: escape codes are what is looked for
const CONTROL = /[\x00-\x09\x0b-\x1f\x7f]/;

test('--matrix sets the links, and a lossy matrix beside the config is named if it stays unused', async () => {
  const matrix = join(folder, 'matrix');
  writeFileSync(matrix, '0 0.03\n0 0\n');
  const start = [configFile(PORT, 2), '--no-gateway', '--exec', 'matrix'];
  try {
    const unused = await run(start);
    assert.match(unused.stderr, 'matrix has faults and is not applied: start with --matrix');
    assert.match(unused.stderr, 'or type :upload ');
    assert.not.match(unused.stdout, '0.03');
    const used = await run([...start, '--matrix', matrix]);
    assert.equal([used.code, used.stderr], [0, '']);
    assert.match(used.stdout, '0.03');
    const tooSmall = await run([...start, '--matrix', matrix, '--nodes', '3']);
    assert.is(tooSmall.code, 2);
    assert.match(tooSmall.stderr, matrix);
  } finally {
    rmSync(matrix);
  }
});

test('--exec marks a failed line, hints at try, and still exports', async () => {
  const file = join(folder, 'failed.chaos');
  const lines = `RPUSH l ${'x '.repeat(30)}; get l; put never 1; export ${JSON.stringify(file)}`;
  const { code, stdout, stderr } = await run(['--nodes', '1', '--no-gateway', '--exec', lines]);
  assert.is(code, 1);
  assert.match(stdout, /^> get l\nfailed: .*WRONGTYPE/m);
  assert.match(stderr, /line 3: never ran[\s\S]*line 2 has failed.*`try`/);
  assert.match(readFileSync(file, 'utf8'), /^RPUSH l x .*\n.*\ntry get l\n[\s\S]*^expect reply is( x){30}$/m);
});

test('--exec exports its session, and replaces no file', async () => {
  const file = join(folder, 'exported.chaos');
  const lines = `put a 1; get a; export ${JSON.stringify(file)}; export ${JSON.stringify(file)}`;
  const { stdout } = await run(['--nodes', '1', '--no-gateway', '--exec', lines]);
  assert.match(stdout, /4 expectations[\s\S]*is there already/);
  assert.match(readFileSync(file, 'utf8'), 'get a\nexpect reply is 1\n');
});

test('--readonly reads, and refuses what changes something', async () => {
  const config = configFile(PORT + 30, 1);
  const read = await run([config, '--readonly', '--exec', 'get a; put a 1; get a']);
  assert.is(read.code, 1, read.stderr);
  assert.match(read.stdout + read.stderr, 'read-only mode');
});

test('--help and --version answer at once, bad usage is exit code 2 with the usage', async () => {
  for (const args of [
    ['a', 'b'],
    ['--nodes', 'x'],
    ['--theme', 'pink'],
    ['--connect', 'nowhere'],
    ['--memory', '--data', 'd'],
  ]) {
    assert.is(parseArguments(args).kind, 'error', args.join(' '));
  }
  const [help, versions, bad] = await Promise.all([run(['--help']), run(['--version']), run(['--frob'])]);
  assert.is(help.code, 0);
  assert.match(help.stdout, 'usage: raftkv-tui [CONFIG]');
  assert.match(versions.stdout, /^\d+\.\d+\.\d+\nhighest format level: \d+\n$/);
  assert.is(bad.code, 2);
  assert.match(bad.stderr, /^Invalid operation: /);
  assert.match(bad.stderr, 'usage:');
  assert.is(bad.stdout, '');
});

test('--plain reads commands as lines and prints what happens, without escape codes', async () => {
  const child = spawn(process.execPath, [PROGRAM, configFile(PORT, 1), '--plain'], {
    stdio: ['pipe', 'pipe', 'pipe'],
    timeout: HANG_MS,
  });
  running.add(child);
  let stdout = '';
  let hasAsked = false;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    if (hasAsked || !/leader n\d/.test(stdout)) return;
    hasAsked = true;
    child.stdin.write('put k "a b"\nget k\n:test --seconds 1\nscene\nfrob\nquit\n');
  });
  const code = await new Promise(resolve => child.on('close', resolve));
  running.delete(child);
  assert.is(code, 0);
  assert.not.match(stdout, CONTROL);
  assert.match(stdout, /leads in term \d+/);
  assert.match(stdout, '\nOK\n');
  assert.match(stdout, '\n"a b"\n');
  assert.match(stdout, /^Linearizable +yes/m);
  assert.match(stdout, 'expected scene NAME: election');
  assert.match(stdout, 'failed: Invalid operation');
});

inLongForm(test)('--exec runs a test of the harness between other commands', async () => {
  const exec = 'set a 1; :concurrent-test --seconds 1 --rate 200; get a';
  const { code, stdout } = await run([configFile(PORT, 1), '--json', '--exec', exec]);
  const steps = stdout
    .trim()
    .split('\n')
    .map(line => JSON.parse(line) as { line: string; text: string });
  assert.is(code, 0, stdout);
  assert.is(steps[1]?.line, 'concurrent-test --seconds 1 --rate 200');
  assert.match(steps[1]?.text ?? '', /^Linearizable +yes/m);
  assert.is(steps[2]?.text, '"1"');
});

test('one scene plays without a terminal and says that its end was reached', async () => {
  const { code, stdout, stderr } = await run([configFile(PORT, 3), '--exec', ':scene election']);
  assert.is(stderr, '');
  assert.is(code, 0);
  assert.match(stdout, 'Scene 1 of 1: Election');
  assert.match(stdout, 'reached: another node leads in a newer term');
});

test('a config, script or command line that is wrong is told before anything starts', async () => {
  const script = join(folder, 'bad.chaos');
  writeFileSync(script, 'put a 1\nfrob\n');
  const config = configFile(PORT, 1);
  const cases = [
    [join(folder, 'none.txt')],
    [config, '--script', script],
    [config, '--exec', 'kill'],
    [config, '--exec', ':scene nothing'],
  ];
  for (const [at, bad] of (await Promise.all(cases.map(args => run(args)))).entries()) {
    assert.is(bad.code, 2, cases[at]?.join(' '));
    assert.match(bad.stderr, /^raftkv-tui: .+\n$/);
  }
});

test('the config lines of a script apply to the cluster that runs it', async () => {
  const script = join(folder, 'small-values.chaos');
  writeFileSync(script, 'config max_value_bytes 4\nwait until leader\nput a 1234\nput a 12345\n');
  const { code, stdout } = await run([configFile(PORT + 20, 1), '--headless', '--script', script]);
  assert.is(code, 1);
  assert.match(stdout, '> put a 1234\nOK\n> put a 12345\n');
});

inLongForm(test)(
  '--exec runs its lines in order, prints the answers, and fails with the first that fails',
  async () => {
    const [good, failing] = await Promise.all([
      run([configFile(PORT, 3), '--exec', 'put k "a;b"; get k; kill 0; wait until leader; get k']),
      run([configFile(PORT + 10, 1), '--exec', 'revive 0; put a 1']),
    ]);
    assert.is(good.stderr, '');
    assert.is(good.code, 0);
    assert.match(good.stdout, /> put k "a;b"\nOK\n> get k\n"a;b"\n> kill 0\n/);
    assert.ok(good.stdout.endsWith('> get k\n"a;b"\n'));
    assert.not.match(good.stdout, CONTROL);
    assert.is(failing.code, 1);
    assert.not.match(failing.stdout, 'put a 1');
  },
);

test('--once prints one screen as plain text, --once --json one status', async () => {
  const [screen, json] = await Promise.all([
    run([configFile(PORT, 1), '--once']),
    run([configFile(PORT + 10, 1), '--once', '--json']),
  ]);
  assert.is(screen.code, 0);
  assert.not.match(screen.stdout, CONTROL);
  assert.match(screen.stdout, /★ leader/);
  const status = JSON.parse(json.stdout) as { readonly nodes: readonly unknown[]; readonly leader: unknown };
  assert.is(status.nodes.length, 1);
  assert.is(status.leader, 0);
});

test('otherwise status lines come until a signal, which ends everything with its exit code', async () => {
  let isStopped = false;
  const ended = await run([configFile(PORT, 1)], (stdout, child) => {
    if (isStopped || !/leader n\d/.test(stdout)) return;
    isStopped = true;
    child.kill('SIGTERM');
  });
  assert.is(ended.code, 143);
  assert.not.match(ended.stdout, CONTROL);
  assert.match(ended.stdout, /term 1 {2}leader n0 {2}1\/1 up/);
});

test('--connect shows and controls a cluster that runs elsewhere', async () => {
  const attached: Promise<Ended>[] = [];
  const server = await run([configFile(PORT + 5, 3), '--json'], (stdout, child) => {
    if (attached.length > 0 || !/"leader":\d/.test(stdout)) return;
    const lines = 'put far away; kill 2; wait until leader; get far; status';
    const client = run(['--connect', `localhost:${PORT + 6}`, '--exec', lines]);
    attached.push(client);
    void client.then(() => child.kill('SIGINT'));
  });
  assert.is(server.code, 130);
  const client = await attached[0];
  assert.is(client?.code, 0, client?.stderr);
  assert.match(client?.stdout ?? '', /> get far\n"away"\n> status\n.*2 of 3 up/);
});

inLongForm(test)('the tour leaves an attached cluster alone', async () => {
  const attached: Promise<readonly Ended[]>[] = [];
  await run([configFile(PORT + 25, 3), '--json'], (stdout, child) => {
    if (attached.length > 0 || !/"leader":\d/.test(stdout)) return;
    const exec = (line: string) => run(['--connect', `localhost:${PORT + 25}`, '--exec', line]);
    const both = exec('kill 2').then(async () => [await exec(':scene election'), await exec('status')]);
    attached.push(both.finally(() => child.kill('SIGINT')));
  });
  const [tour, status] = (await attached[0]) ?? [];
  assert.match(tour?.stdout ?? '', 'reached: another node leads in a newer term');
  assert.match(status?.stdout ?? '', '2 of 3 up');
});

inLongForm(test)('ports that a cluster of ours holds: the line to type shows that cluster', async () => {
  let second: Promise<Ended> | null = null;
  let shown: Promise<Ended> | null = null;
  await run([configFile(PORT + 15, 1), '--json'], (stdout, child) => {
    if (second !== null || !/"leader":\d/.test(stdout)) return;
    second = run([configFile(PORT + 15, 1), '--once']);
    shown = second.then(({ stderr }) => {
      const [, address = ''] = /; raftkv-tui --connect (\S+) shows it; /.exec(stderr) ?? [];
      return run(['--connect', address, '--once']);
    });
    void shown.then(() => child.kill('SIGINT'));
  });
  const refused = await (second as Promise<Ended> | null);
  assert.match(
    refused?.stderr ?? '',
    new RegExp(`^raftkv-tui: port ${PORT + 15} is in use by a cluster of raftkv that runs`),
  );
  const screen = await (shown as Promise<Ended> | null);
  assert.is(screen?.code, 0, screen?.stderr);
  assert.match(screen?.stdout ?? '', /★ leader/);
});

inLongForm(test)('a signal during the start ends the program', async () => {
  const trace = join(folder, 'start.jsonl');
  const ended = run([configFile(PORT + 20, 9), '--json', '--trace', trace]);
  const [child] = running;
  await until('the start is under way', () => existsSync(trace), HANG_MS);
  child?.kill('SIGTERM');
  const { code, stdout, stderr } = await ended;
  assert.ok(code === 143 || code === null, `exit code ${code}; null: the signal itself ended it`);
  assert.equal([stdout, stderr], ['', '']);
});

inLongForm(test)('--connect to nothing is one clear line and exit code 1', async () => {
  const ended = await run(['--connect', `localhost:${PORT + 9}`, '--once']);
  assert.is(ended.code, 1);
  assert.match(ended.stderr, /^raftkv-tui: .+\n$/);
});

test.run();
