/** Tests `--vary` as a user runs it: simulated and real series, their files, Ctrl-C, and what is refused before the first cell. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Command } from 'commander';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { concurrentTestCommand } from '../../src/cli/commands/test.ts';
import { runProgram } from '../../src/cli/program.ts';
import type { CellResult } from '../../src/harness/series/series.ts';
import { ROUTER_MS } from '../../src/sim/cluster/series-model.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { eventually, hasProgram, RAFTKV, raftkv } from '../helpers/serve.ts';

const test = suite('raftkv test --vary');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-series-test-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

function cellsOf(line: string, expectedCode = 0): readonly CellResult[] {
  const { code, stdout, stderr } = raftkv(...line.split(' '), '--json');
  assert.is(code, expectedCode, stdout + stderr);
  return JSON.parse(stdout).cells;
}

test('a simulated series follows the round trips of Raft, and its seed repeats it exactly', () => {
  const line =
    'test static --simulated --seed 3 --nodes 3 --ratio 0 --repeat 2 --seconds 1 --vary delay=10,20';
  const cells = cellsOf(`${line} --vary clients_at=leader,followers --vary loss=0,0.3`);
  // A write needs two messages in a row at the leader, and four at a follower.
  assert.equal(
    cells
      .slice(0, 4)
      .map(({ p50Ms, settings }) => Math.round((p50Ms?.median ?? 0) / (settings.delayMs + ROUTER_MS))),
    [2, 2, 4, 4],
  );
  const lossy = cells.slice(6).map(({ runs }) => runs);
  assert.is.not(lossy[0]?.[0]?.p99Ms, lossy[0]?.[1]?.p99Ms, 'each round has another seed');
  const alone = cellsOf(`${line} --vary clients_at=followers --vary loss=0.3`);
  assert.equal(
    alone.map(({ runs }) => runs),
    lossy,
  );
});

test('calls that time out show in the latency and the errors, and such a cell is no pass', () => {
  const [healthy, cut] = cellsOf(
    'concurrent-test static --simulated --repeat 1 --nodes 3 --clients 2 --seconds 1 --timeout 200 --vary delay=5 --vary loss=0,1',
    1,
  );
  assert.equal(
    [healthy?.verdict, healthy?.errors?.max, cut?.verdict, cut?.throughput?.max],
    ['PASS', 0, 'UNDECIDED', 0],
  );
  assert.is(Math.round(cut?.p50Ms?.median ?? 0), 200);
  assert.ok((cut?.errors?.min ?? 0) > 0);
  assert.equal(
    [healthy?.unavailableShare?.max, cut?.unavailableShare?.min, cut?.p50Ms?.isLowerBound],
    [0, 1, true],
  );
});

test('a longer election timeout makes the failover longer when the leader is killed, and the report has all files', () => {
  const report = join(folder, 'kills');
  const line = `test kill-leader --simulated --seed 1 --repeat 1 --nodes 3 --seconds 3 --vary delay=5 --vary election_timeout_start=0.1,1 --report ${report}`;
  const { code, stdout, stderr } = raftkv(...line.split(' '));
  assert.is(code, 0, stdout + stderr);
  assert.match(stdout, /Not\smodelled\sis\sprocessor\stime/);
  assert.match(stdout, /^election_timeout_start=100ms probably has the shortest failover/m);
  assert.equal(readdirSync(report).sort(), [
    '.raftkv-written',
    'elections.svg',
    'errors.svg',
    'failover_cdf.svg',
    'failover_ms.svg',
    'failovers.csv',
    'longest_outage_ms.svg',
    'messages_per_write.svg',
    'p50_ms.svg',
    'p99_ms.svg',
    'report.html',
    'series.csv',
    'summary.json',
    'throughput.svg',
    'unavailable_share.svg',
  ]);
  const cells: readonly CellResult[] = JSON.parse(readFileSync(join(report, 'summary.json'), 'utf8')).cells;
  assert.equal(
    cells.map(({ settings }) => settings.config.electionTimeoutMaxMs),
    [200, 2000],
  );
  assert.ok(cells.every(({ elections }) => (elections?.min ?? 0) >= 1));
});

test('a fixed rate counts latency from the moment at which a call was due', () => {
  const line =
    'test static --simulated --seed 1 --repeat 1 --nodes 3 --ratio 0 --seconds 4 --vary clients_at=leader --vary delay=24ms';
  const [idle, overloaded] = cellsOf(`${line} --vary rate=2,200`).map(({ runs }) => runs[0]);
  assert.ok(idle && overloaded);
  // One client can make 20 calls a second. The median one of the 800 is due after 2 s, and has not left at the end.
  assert.equal([Math.round((idle.p50Ms ?? 0) / 10), idle.lowerBounds], [5, []]);
  assert.equal([Math.round(overloaded.throughput / 10), Math.round((overloaded.p50Ms ?? 0) / 500)], [2, 4]);
  assert.equal(
    [Math.round((overloaded.calls + overloaded.unsent) / 100), overloaded.unavailableShare],
    [8, 0],
  );
  // Each of two followers gets the write, its commit and a heartbeat, and replies to them. Clock queries and checks for loss add the rest.
  assert.is(Math.round(overloaded.messagesPerWrite ?? 0), 13);
});

function scriptOf(...lines: readonly string[]): string {
  const path = join(folder, 'experiment.chaos');
  writeFileSync(path, lines.join('\r\n'));
  return path;
}

test('a script is measured from its first fault on, and keeps the delay of its cell after heal', () => {
  const script = scriptOf(
    'nodes 3',
    'vary down=9s',
    'workload register clients 2 reads 0',
    'wait 1s',
    'partition 0 | 1 | 2',
    'wait $down # a comment may have a $sign',
    'heal',
    'wait 3s',
    'expect linearizable',
  );
  const cells = cellsOf(
    `test ${script} --simulated --seed 1 --repeat 1 --rate 20 --vary down=1s,3s --vary delay=10ms`,
  );
  for (const [index, { runs, settings }] of cells.entries()) {
    const downSeconds = 1 + 2 * index;
    const { seconds = 0, unavailableShare, p50Ms } = runs[0] ?? {};
    assert.equal([settings.nodes, settings.clients, Math.round(seconds)], [3, 2, downSeconds + 3]);
    const lostSeconds = (unavailableShare ?? 0) * seconds;
    assert.ok(lostSeconds > downSeconds - 0.3 && lostSeconds < downSeconds + 1, `${lostSeconds} s`);
    assert.ok((p50Ms ?? 0) > 20);
  }
});

test('a node that stays dead does not make a cluster look unavailable, but a dead majority does', () => {
  const script = scriptOf(
    'nodes 3',
    'workload register clients 12 rate 20',
    'wait 5s',
    `kill \${dead}`,
    'wait 5s',
  );
  const [one, two] = cellsOf(`test ${script} --simulated --seed 1 --repeat 1 --vary dead=follower,followers`);
  assert.equal(
    [one, two].map(cell => [
      Math.round(20 * (cell?.unavailableShare?.median ?? -1)),
      cell?.runs[0]?.endsInOutage,
    ]),
    [
      [0, undefined],
      [20, true],
    ],
  );
});

test('a script that fails, or that measures nothing, is no pass', () => {
  const script = scriptOf('kill leader', '$then');
  const { code, stdout } = raftkv(
    'test',
    script,
    ...'--simulated --repeat 1 --json --vary'.split(' '),
    'then=expect leader,status',
  );
  const [failed, empty] = (JSON.parse(stdout).cells as readonly CellResult[]).map(({ runs }) => runs[0]);
  assert.equal([code, failed?.verdict, empty?.verdict], [1, 'FAIL', 'UNDECIDED']);
  assert.match(failed?.reasons[0] ?? '', /^line 2, expect leader/);
  assert.match(failed?.explanation?.join('\n') ?? '', /kill leader — killed: \d/);
  assert.match(raftkv('test', script).stderr, '$then has no value: pass --vary then=');
});

test('the series removes the faults of disks, clocks and clients before it judges the data', () => {
  const script = scriptOf('nodes 3', 'delay * * 1ms', 'wait 1s', '$fault', 'wait 500ms');
  const faults = [
    'disk leader full',
    'disk follower eio',
    'disk follower slow 5s',
    'clock leader +1s 100',
    'clients silence',
    'clients refuse connections',
    'clients lose reply of *',
    'clients error LOADING of *',
  ];
  const options = '--simulated --seed 1 --repeat 1 --rate 100 --json --vary'.split(' ');
  const { stdout } = raftkv('test', script, ...options, `fault=${faults.join(',')}`);
  assert.equal(
    (JSON.parse(stdout).cells as readonly CellResult[]).map(({ runs }) => runs[0]?.reasons),
    faults.map(() => []),
  );
});

test('a failover that the script does not wait for is a lower bound', () => {
  const script = scriptOf('kill leader', 'try wait until leader within $patience', 'wait 1s');
  const cells = cellsOf(`test ${script} --simulated --seed 1 --repeat 1 --rate 20 --vary patience=50ms,1s`);
  assert.equal(
    cells.map(({ failoverMs }) => failoverMs?.isLowerBound),
    [true, undefined],
  );
});

test('the pre-vote and the quorum check decide which partial partitions a cluster survives', () => {
  const cells = cellsOf(
    'test partial-partitions --simulated --seed 1 --repeat 1 --rate 30 --vary shape=quorum-loss --vary pre_vote=yes',
  );
  assert.equal(
    cells.map(({ unavailableShare }) => Math.round(unavailableShare?.median ?? -1)),
    [1, 0],
  );
});

test('a single test names the files that it does not use, and the cluster that runs beside it', async () => {
  const own = join(folder, 'student');
  mkdirSync(own);
  const server = createServer(socket => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  writeFileSync(
    join(own, 'config.txt'),
    `servers: 127.0.0.1\nnum_of_nodes_in_each_aws: 1\nport_start: ${port}\n`,
  );
  writeFileSync(join(own, 'matrix'), '0\n');
  try {
    const args = [RAFTKV, ...'test static --nodes 1 --seconds 1 --rate 50 --timeout 20000'.split(' ')];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: own });
    assert.match(stdout, /^.*--cluster-config config\.txt\n.*--config config\.txt\n.*--matrix matrix\n/);
    assert.match(stdout, /^Elections +0\n[\s\S]*^Longest gap .* without an acknowledged call/m);
  } finally {
    server.close();
  }
});

test('Ctrl-C keeps the finished cells of a real series, and removes the data of its clusters', async () => {
  const report = join(folder, 'interrupted');
  const data = join(folder, 'data');
  const line = `test static --seconds 1 --timeout 20000 --vary nodes=1,2 --warm-up 0 --repeat 50 --data ${data} --report ${report}`;
  const child = spawn(process.execPath, [RAFTKV, ...line.split(' ')], { stdio: 'ignore' });
  const ended = once(child, 'exit');
  try {
    // The second cluster starts only after the first run has finished.
    const hasSecondNode = (): boolean =>
      existsSync(data) && readdirSync(data).some(name => existsSync(join(data, name, 'node-1')));
    await eventually('the second cell', async () => hasSecondNode() || undefined);
  } finally {
    child.kill('SIGINT');
  }
  assert.equal(await ended, [130, null]);
  assert.is(JSON.parse(readFileSync(join(report, 'summary.json'), 'utf8')).verdict, 'INCOMPLETE');
  assert.match(readFileSync(join(report, 'series.csv'), 'utf8'), /^1,1,PASS,/m);
  assert.equal(readdirSync(data), []);
});

inLongForm(hasProgram('etcd') ? test : test.skip)('a series runs etcd', () => {
  const [cell] = cellsOf('test static --nodes 1 --seconds 1 --timeout 20000 --repeat 1 --vary engine=etcd');
  assert.equal([cell?.settings.engine, cell?.verdict], ['etcd', 'PASS']);
});

test('a single test takes a config file and a matrix for its new cluster', () => {
  const config = join(folder, 'config.txt');
  const matrix = join(folder, 'matrix');
  writeFileSync(
    config,
    'num_of_nodes_in_each_aws: 3\nheartbeat_timeout: 0.1\nelection_timeout_start: 0.7\nelection_timeout_end: 0.9\n',
  );
  writeFileSync(matrix, '0 0.05 0\n0 0 0\n0 0 0\n');
  const line = `test static --seconds 1 --timeout 20000 --cluster-config ${config} --matrix ${matrix} --json`;
  const { code, stdout, stderr } = raftkv(...line.split(' '));
  assert.is(code, 0, stdout + stderr);
  const { nodes, startingFaults, circumstances } = JSON.parse(stdout);
  assert.equal([nodes, startingFaults], [3, ['edit 0 1 0.05']]);
  assert.match(circumstances.settings.timers, '700 to 900 ms');
});

test('options that cannot work together are refused before the first cell', async () => {
  const taken = join(folder, 'taken');
  mkdirSync(taken);
  writeFileSync(join(taken, 'series.csv'), 'my own table\n');
  const lines: readonly (readonly [string, RegExp])[] = [
    ['--vary loss=0 --config config.txt', /--cluster-config FILE starts a new one/],
    ['--matrix matrix --port 1', /--matrix needs a new cluster/],
    ['--warm-up 5', /--warm-up needs a real series/],
    ['--warm-up 5 --simulated', /--warm-up needs a real series/],
    ['--vary nodes=3,5 --nodes 3', /either --nodes or --vary nodes/],
    ['--vary clients=1,2 --clients 3', /either --clients or --vary clients/],
    [`--vary loss=0 --history ${join(folder, 'history')}`, /--history cannot be used with a series/],
    ['--simulated --vary engine=raftkv,etcd', /cannot run etcd/],
    ['--vary pre_vote=yes,no', /pre_vote=no needs --simulated/],
    ['--vary rate=1,2 --rate 3', /either --rate or --vary rate/],
    ['--simulated --vary idle_cores=sleep,auto', /does not model idle_cores/],
    ['--vary engine=etcd --nodes 10', /at most 9 members/],
    ['--vary engine=etcd --vary reads=lease,read-index', /would change nothing/],
    ['--vary engine=etcd --vary heartbeat_timeout=0.1', /etcd needs an election_timeout_start/],
    [`--vary loss=0 --report ${taken}`, /series\.csv/],
  ];
  const written: string[] = [];
  const { stderr } = process;
  const { write } = stderr;
  stderr.write = ((text: string) => written.push(text) > 0) as typeof write;
  try {
    for (const [line, message] of lines) {
      const program = new Command('raftkv').addCommand(concurrentTestCommand());
      const code = await runProgram(program, [
        process.execPath,
        'raftkv',
        'concurrent-test',
        'static',
        ...line.split(' '),
      ]);
      assert.is(code, 2, line);
      assert.match(written.splice(0).join(''), message);
    }
  } finally {
    stderr.write = write;
  }
});

test.run();
