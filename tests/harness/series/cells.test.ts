/** Tests how `--vary` becomes cells: values, defaults, times that follow each other, and what is refused. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import { withRealTimes } from '../../../src/cluster/node-worker/driver-settings.ts';
import { faultLinesOf } from '../../../src/harness/series/cell-faults.ts';
import { cellName, cellsOf } from '../../../src/harness/series/cells.ts';
import { parseParameters } from '../../../src/harness/series/parameters.ts';

const test = suite('cells of a series');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-cells-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const DEFAULTS = { nodes: 5, clients: 20, readShare: 0.65, valueBytes: 16, config: LOCAL_CONFIG };
const cells = (...vary: readonly string[]) => cellsOf(parseParameters(vary), {}, DEFAULTS);

const timesOf = (...vary: readonly string[]) =>
  cells(...vary).map(({ settings: { config } }) => [
    config.heartbeatMs,
    config.electionTimeoutMinMs,
    config.electionTimeoutMaxMs,
  ]);

test('every combination is a cell, and the first parameter changes fastest', () => {
  assert.equal(
    cells('loss=0, 20%', 'Clients-At=leader,followers').map(({ values }) => cellName(values)),
    [
      'loss=0 clients_at=leader',
      'loss=20% clients_at=leader',
      'loss=0 clients_at=followers',
      'loss=20% clients_at=followers',
    ],
  );
});

test('loss and delay become commands', () => {
  assert.equal(
    cells('delay=0,5,0.02s', 'loss=7%').map(({ settings }) => faultLinesOf(settings)),
    [['edit * * 0.070000'], ['edit * * 0.070000', 'delay * * 5ms'], ['edit * * 0.070000', 'delay * * 20ms']],
  );
});

test('a matrix sets the number of nodes, and a message must survive both the matrix and the loss', () => {
  const [cell] = cells(`matrix=${file('two', '0 0.5\n0 0\n')}`, 'loss=0.2');
  assert.ok(cell);
  assert.is(cell.settings.nodes, 2);
  assert.equal(faultLinesOf(cell.settings), ['edit * * 0.200000', 'edit 0 1 0.600000']);
});

test('a config file gives its nodes and times, but not its addresses, and a varied key replaces its value', () => {
  const config = file(
    'far.txt',
    'servers: a.example, b.example\nnum_of_nodes_in_each_aws: 2\nmetrics_port: 9100\nsnapshot_entries: 77\n',
  );
  const [cell] = cells('snapshot_entries=500', `config=${config}`);
  assert.ok(cell);
  const { servers, nodesPerServer, portStart, metricsPort, snapshotEntries, heartbeatMs } =
    cell.settings.config;
  assert.equal(
    { servers, nodesPerServer, portStart, metricsPort, snapshotEntries, heartbeatMs },
    {
      servers: ['127.0.0.1'],
      nodesPerServer: 4,
      portStart: 0,
      metricsPort: 0,
      snapshotEntries: 500,
      heartbeatMs: 1000,
    },
  );
});

test('the other times follow a varied election timeout', () => {
  assert.equal(timesOf('election_timeout_start=60ms,1'), [
    [20, 60, 120],
    [50, 1000, 2000],
  ]);
  assert.equal(timesOf('election_timeout_end=0.12,0.9'), [
    [20, 60, 120],
    [50, 150, 900],
  ]);
  assert.equal(timesOf('election_timeout_start=0.2', 'election_timeout_end=0.21'), [[50, 200, 210]]);
});

test('with etcd in the series, both engines get a heartbeat that etcd accepts', () => {
  assert.equal(timesOf('engine=raftkv,etcd'), [
    [30, 150, 300],
    [30, 150, 300],
  ]);
});

test('a range sets both election timeouts, and a heartbeat may be a share of the shorter one', () => {
  assert.equal(timesOf('election_timeout=12-24ms,0.5s-1s,150–151 ms', 'heartbeat_timeout=50%'), [
    [6, 12, 24],
    [250, 500, 1000],
    [75, 150, 151],
  ]);
});

test('every value is shown with its unit', () => {
  const [cell] = cells(
    'delay=20',
    'election_timeout_start=20',
    'heartbeat_timeout=0.1',
    'rate=5',
    'value_size=8',
    'pre_vote=off',
  );
  assert.is(
    cellName(cell?.labels ?? {}),
    'delay=20ms election_timeout_start=20s heartbeat_timeout=100ms rate=5/s value_size=8B pre_vote=no',
  );
});

test('a real cell shows the timers that its nodes use, and two values must not run as one', () => {
  const real = (values: string) =>
    cellsOf(parseParameters([`election_timeout_end=${values}`]), {}, DEFAULTS, {
      withUsedTimes: ({ config }) => withRealTimes(config),
    });
  assert.equal(
    real('154ms,156ms').map(({ labels, positions, settings }) => [
      labels.election_timeout_end,
      positions.election_timeout_end,
      settings.config.electionTimeoutMaxMs,
    ]),
    [
      ['150ms', 150, 150],
      ['160ms', 160, 160],
    ],
  );
  assert.throws(() => real('150ms,154ms'), /would both run as election_timeout_end=150ms/);
});

const REFUSED: readonly (readonly [readonly string[], RegExp])[] = [
  [
    ['los=0.1'],
    /did you mean loss\?.*Valid names: loss, delay, jitter, bandwidth, nodes.*election_timeout_start/s,
  ],
  [['election_timeout=1'], /such as 150-300ms .* election_timeout_start or election_timeout_end/],
  [['election_timeout=150-300'], /a range with a unit/],
  [['election_timeout=300-150ms'], /election_timeout_start ≤ election_timeout_end/],
  [['election_timeout=1-2s', 'election_timeout_end=3'], /use either/],
  [['temperature=1'], /unknown name «?"?temperature»?"?\n/],
  [['loss=0 0.2'], /with commas\. In PowerShell/],
  [['reads=lease', 'check_quorum=yes,no'], /check_quorum=no: reads=lease is unsafe/],
  [['constructor=1'], /unknown name/],
  [['loss'], /expected NAME=VALUE/],
  [['loss=0.1,'], /a value is missing/],
  [['loss=20'], /share from 0 to 1, or a percentage/],
  [['loss=-0.1'], /share from 0 to 1/],
  [['loss=0.2,20%'], /given twice/],
  [['loss=0', 'loss=0.1'], /--vary loss is given twice/],
  [['delay=0.01'], /0\.01s or 0\.01ms/],
  [['nodes=0'], /a number of nodes 1–50/],
  [['engine=redis'], /raftkv or etcd/],
  [['reads=fast'], /read-index or lease/],
  [['election_timeout_start=150'], /written 150ms/],
  [['port_start=7000'], /would change nothing/],
  [['heartbeat_timeout=0.05,0.2'], /heartbeat_timeout=0\.2: .*heartbeat_timeout < election_timeout_start/],
  [['nodes=1', 'clients_at=followers'], /no followers/],
  [['nodes=3', `matrix=${file('small', '0 0\n0 0\n')}`], /2×2, the cluster has 3 nodes/],
  [[`matrix=${join(folder, 'missing')}`], /missing/],
  [
    ['clients', 'delay', 'value_size'].map(name => `${name}=1,2,3,4,5,6,7,8,9,10,11`),
    /at most 1000 cells, found 1331/,
  ],
];

for (const [vary, message] of REFUSED) {
  test(`--vary ${vary.join(' ').replace(folder, '')} is refused`, () =>
    assert.throws(() => cells(...vary), message));
}

test.run();
