/** Plants the failures that are easy to miss: a plain `Error`, a rejection that nobody awaits, and an endless loop. */
import * as assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { freePorts } from '../../helpers/free-ports.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { eventually, startServer } from '../../helpers/serve.ts';
import { type Plant, PlantedBuild } from './planted-build.ts';

const COUNTERS = 'src/store/kv/commands/strings/counters.ts';
const ROUTER = 'src/cluster/router/router-link.ts';
const REPORT = 'src/harness/report/html.ts';
const CHECKER = 'src/harness/check-file.ts';
const LOADER = 'src/ops/backup/load-backup.ts';
/** Longer than the time after which a node counts as hanging. */
const LIMIT_MS = 120_000;

const test = suite('silent failures');
const PORT = await freePorts(5);
let build: PlantedBuild;
test.before(() => {
  build = new PlantedBuild([COUNTERS, ROUTER, REPORT, CHECKER, LOADER]);
});
test.after(() => build.remove());

const NO_BUG: Plant = { file: '', after: null };

/** Starts `raftkv` in a new folder, which has the lines in the file `input`. */
function start(plant: Plant, words: readonly string[], lines: readonly string[] = []) {
  const run = build.plant(plant);
  if (plant.after === null) run.arm();
  writeFileSync(join(run.folder, 'input'), `${lines.join('\n')}\n`);
  const options = { cwd: run.folder, env: { ...process.env, ...run.environment }, timeout: LIMIT_MS };
  let terminate = (): unknown => null;
  const ended = new Promise<{ status: unknown; output: string }>(resolve => {
    const child = execFile(
      process.execPath,
      [build.raftkv, ...words],
      { ...options, killSignal: 'SIGKILL' },
      (error, stdout, stderr) =>
        resolve({ status: error === null ? 0 : error.code, output: stdout + stderr }),
    );
    terminate = () => child.kill('SIGTERM');
  });
  return { ...run, ended, terminate };
}

async function reportsBug(plant: Plant, words: readonly string[], lines?: readonly string[]): Promise<void> {
  const { status, output } = await start(plant, words, lines).ended;
  assert.ok(status === 1 || status === 2, output);
  assert.match(
    output,
    new RegExp(`raftkv has a bug: \\w*Error: a planted error \\(at ${plant.file}:\\d+\\)`),
  );
  assert.doesNotMatch(output, /^PASS|no problems|: linearizable/m);
}

const HISTORY = [
  '{:process 0, :type :invoke, :f :write, :value 1}',
  '{:process 0, :type :ok, :f :write, :value 1}',
];

for (const kind of ['plain', 'rejection'] as const) {
  const report: Plant = { file: REPORT, after: null, kind };
  test(`run prints no verdict after a ${kind} error in the report writer`, () =>
    reportsBug(
      report,
      ['run', 'input', '--report', 'out'],
      ['nodes 1', 'put a 1', 'expect value of a is 1'],
    ));

  test(`test prints no verdict after a ${kind} error in the report writer`, () =>
    reportsBug(report, ['test', 'static', '--seconds', '1', '--report', 'out']));

  test(`check reports a ${kind} error`, () =>
    reportsBug({ file: CHECKER, after: null, kind }, ['check', 'input'], HISTORY));
}

test('inspect and restore report the bugs of the thread that loads a backup', async () => {
  const { folder } = build.plant(NO_BUG);
  const config = join(folder, 'config.txt');
  const file = join(folder, 'store.backup');
  writeFileSync(config, `servers: localhost\nnum_of_nodes_in_each_aws: 1\nport_start: ${PORT}\n`);
  const server = await startServer([config, '--memory']);
  const saved = await start(NO_BUG, ['backup', file, '--config', config]).ended;
  await server.end('SIGTERM');
  assert.equal(saved.status, 0, saved.output);
  for (const kind of ['plain', 'rejection'] as const)
    for (const words of [
      ['inspect', file],
      ['restore', file, '--data', 'new'],
    ])
      await reportsBug({ file: LOADER, after: null, kind }, words);
});

test('a script fails if a node hangs at its end', async () => {
  const lines = ['nodes 1', 'try incr n'];
  const { ended } = start({ file: COUNTERS, after: null, kind: 'loop' }, ['run', 'input'], lines);
  const { status, output } = await ended;
  assert.equal(status, 1, output);
  assert.match(output, /^FAIL/m);
  assert.match(output, /the thread of node 0 hangs/);
});

test('a paused node, a slow disk and stopped time are no hang', async () => {
  const lines = ['nodes 5', 'put a 1', 'pause 0', 'disk 1 slow 20s', 'try put a 2', 'speed 0', 'wait 17s'];
  const { status, output } = await start(NO_BUG, ['run', 'input'], lines).ended;
  assert.equal(status, 0, output);
});

test('SIGTERM ends a script whose runtime hangs', async () => {
  const lines = ['nodes 3', 'incr n', 'delay 0 1 1ms', 'delay 1 0 1ms', 'wait 1s', 'incr n'];
  const run = start({ file: ROUTER, after: COUNTERS, kind: 'loop' }, ['run', 'input'], lines);
  await eventually('the loop', async () => run.hasFired() || undefined);
  run.terminate();
  const { status, output } = await run.ended;
  assert.equal(status, 130, output);
  assert.match(output, /^UNDECIDED/m);
});

runOnPosix(test, 'needs signals');
