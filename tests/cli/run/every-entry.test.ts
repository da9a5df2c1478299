/** @module Sends true, false and late lines through every program that runs a script. All must give the same verdict. */
import * as assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { test } from 'uvu';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { ScriptSession } from '../../../tui/activities/script-session.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { RAFTKV } from '../../helpers/serve.ts';

const TUI = fileURLToPath(new URL('../../../scripts/raftkv-tui.js', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
let cluster: Cluster;

test.before(async () => {
  cluster = await startCluster({ nodes: 1, threads: 'one' });
});
test.after(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

/** Reads until the script has set the key `end`, and a moment longer. The run without faults has no key `begun`. */
const PROGRAM = `
const { hostname, port } = new URL(process.env.REDIS_URL);
const socket = require('node:net').connect(port, hostname, () => socket.write('EXISTS begun end\\r\\n'));
socket.on('data', reply => {
  if (reply.includes('1')) setTimeout(() => socket.write('EXISTS begun end\\r\\n'), 50);
  else setTimeout(() => socket.end(), reply.includes('2') ? 1500 : 0);
});`;

interface Ran {
  readonly isPass: boolean;
  readonly output: string;
}

function program(lines: readonly string[], ...args: readonly string[]): Ran {
  writeFileSync(join(folder, 'a.chaos'), lines.join('\n'));
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: folder,
    encoding: 'utf8',
    timeout: HANG_MS,
  });
  return { isPass: status === 0, output: stdout + stderr };
}

const ENTRIES = {
  'run on threads': lines => program(lines, RAFTKV, 'run', 'a.chaos'),
  'run --simulated': lines => program(lines, RAFTKV, 'run', 'a.chaos', '--simulated'),
  try: lines => program(lines, RAFTKV, 'try', '--script', 'a.chaos', '--', process.execPath, '-e', PROGRAM),
  attached: async lines => {
    const { host, port } = (await cluster.status()).nodes[0] ?? assert.fail();
    return program(lines, TUI, '--connect', `${host}:${port}`, '--script', 'a.chaos');
  },
  'terminal UI': async lines => {
    const script = parseScript(lines.join('\n'));
    const session = new ScriptSession({
      name: 'a',
      script,
      cluster,
      execute: (line, sender) => cluster.execute(line, sender),
      show: () => {},
    });
    const { steps } = await session.run();
    return {
      isPass: session.verdict === 'PASS',
      output: [...steps.map(({ answer }) => answer), ...session.notes].join('\n'),
    };
  },
} satisfies Record<string, (lines: readonly string[]) => Ran | Promise<Ran>>;

const HEAD = ['nodes 1', 'clients delay 1ms', 'put begun 1'];
const TABLE = [
  // Stopped time does not stop a TTL.
  {
    isPass: true,
    lines: ['set t 1 px 900', 'speed 0', 'wait 1s', 'speed 1', 'expect value of t is missing', 'put end 1'],
  },
  {
    isPass: false,
    lines: ['wait 10ms', 'put end 1', 'expect up = 7', 'put a 1'],
    says: /up is 1[\s\S]*line 7: never ran/,
  },
];

for (const [name, run] of Object.entries(ENTRIES))
  for (const { isPass, lines, says = /./ } of TABLE)
    test(`${name}: a ${isPass} line`, async () => {
      const ran = await run([...HEAD, ...lines]);
      assert.equal(ran.isPass, isPass, ran.output);
      assert.match(ran.output, says);
    });

test('the library gives the same results line by line', async () => {
  for (const { isPass, lines } of TABLE) {
    const kinds = [];
    for (const line of lines) kinds.push((await cluster.execute(line)).kind);
    assert.equal(kinds.includes('failed'), !isPass);
  }
  await assert.rejects(cluster.partition([[0], [1]]), { code: 'bad-node' });
});

test('a client that half-closes after its input gets the whole run of each `CHAOS random`', async () => {
  const { host, port } = (await cluster.status()).nodes[0] ?? assert.fail();
  // The wait lets a busy gateway read the end of the input first.
  const lines = `CHAOS wait 300ms\r\n${'CHAOS random clock every 200ms for 400ms\r\n'.repeat(2)}`;
  const socket = connect({ host, port }).end(lines);
  assert.match((await socket.toArray()).join(''), /\n(\$\d+\r\n\d.*lifted.*\r\n){2}$/);
});

test('try names the lines that come too late for its program', () => {
  const { output } = ENTRIES.try([...HEAD, 'put end 1', 'at 9m expect up = 7', 'heal']);
  assert.match(output, /line 5: the program ended before `expect up = 7`[\s\S]*line 6: never ran/);
});

inLongForm(test)(
  'try notes a line that finds no connection or client fault, and runs the later lines',
  () => {
    const lines = ['at 1ms clients heal 77', 'repeat 2', 'clients named nobody break', 'end', 'put end 1'];
    const { isPass, output } = ENTRIES.try([...HEAD, ...lines]);
    assert.ok(isPass, output);
    assert.match(output, /note: line 4: .*no fault of clients[\s\S]*note: line 6: .*no client/);
  },
);

inLongForm(test)('a line that fails only in a control run of try hides no finding', () => {
  // The program sets the key `again` once it has failed.
  const lines = [
    'nodes 1',
    'clients break before reply of next get',
    'put begun 1',
    'at 1ms expect value of again is missing for 9m',
  ];
  const failing = `${PROGRAM}
const fs = require('node:fs');
if (fs.existsSync('failed')) require('node:net').connect(port, hostname).end('SET again 1\\r\\n').resume();
process.on('exit', code => code === 3 && fs.writeFileSync('failed', ''));
socket.on('data', reply => reply.includes('0') || setTimeout(() => process.exit(3), 500));`;
  const { output } = program(
    lines,
    RAFTKV,
    'try',
    '--script',
    'a.chaos',
    '--',
    process.execPath,
    '-e',
    failing,
  );
  assert.match(output, /exit\D*3/);
  assert.doesNotMatch(output, /line 4: expect/);
});

test('an attached script names the lines that describe another cluster', async () => {
  const { output } = await ENTRIES.attached(['nodes 5', 'config reads lease', 'status']);
  assert.match(output, /line 1: `nodes 5` was ignored.*\n.*line 2: `config reads` was ignored/);
});

test('`--exec` with any number of commands builds on other single lines', async () => {
  const { host, port } = (await cluster.status()).nodes[0] ?? assert.fail();
  for (const line of ['let n = leader', 'workload counter rate 50; status', 'workload stop']) {
    const { isPass, output } = program([], TUI, '--connect', `${host}:${port}`, '--exec', line);
    assert.ok(isPass && !output.includes('note:'), output);
  }
  assert.equal((await cluster.execute('expect leader is $n')).kind, 'done');
});

test('the workload of an attached script ends with the script', async () => {
  const { isPass, output } = await ENTRIES.attached(['workload counter rate 200', 'wait 100ms']);
  assert.ok(isPass, output);
  await cluster.execute('wait until converged');
  await cluster.execute('let before = commit');
  assert.equal((await cluster.execute('expect commit = $before for 300ms')).kind, 'done');
});

inLongForm(test)('a false line fails the run of one test of a suite', () => {
  const suite = `
require('node:test')('reads', () => new Promise(resolve => {${PROGRAM}
socket.on('close', resolve);
}));`;
  writeFileSync(join(folder, 'a.test.cjs'), suite);
  const { isPass, output } = program(
    [...HEAD, 'wait 10ms', 'put end 1', 'expect up = 7'],
    ...[RAFTKV, 'try', '--script', 'a.chaos', '--test', 'reads'],
    ...['--', process.execPath, '--test', 'a.test.cjs'],
  );
  assert.ok(!isPass && output.includes('up is 1'), output);
});

test.run();
