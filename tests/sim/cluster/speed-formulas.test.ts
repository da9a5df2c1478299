/** Compares the throughput of a series with what follows from packet loss, dead followers and the leader's bandwidth. */
import * as assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import type { CellResult } from '../../../src/harness/series/series.ts';
import { LINK_MS, ROUTER_MS } from '../../../src/sim/cluster/series-model.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { raftkv } from '../../helpers/serve.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-speed-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const series = (options: string, vary: string, ...more: string[]) =>
  raftkv(
    'test',
    ...`${options} --seed 1 --repeat 1`.split(' '),
    ...vary.split(' ').flatMap(one => ['--vary', one]),
    ...more,
  );

function cellsOf(options: string, vary: string): readonly CellResult[] {
  const { code, stdout, stderr } = series(options, vary, '--json');
  assert.equal(code, 0, stdout + stderr);
  return JSON.parse(stdout).cells;
}

function assertNear(cell: CellResult | undefined, expected: number, share: number): void {
  const found = cell?.throughput?.median ?? 0;
  assert.ok(
    Math.abs(found / expected - 1) <= share,
    `${JSON.stringify(cell?.labels)}: ${found}, not ${expected}`,
  );
}

const choose = (n: number, k: number): number => (k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k);

/** A leader repeats a round after 1.25 round trips, until enough followers have each had a round without a loss in either direction. */
function writesUnderLoss({ nodes, down, loss, delayMs }: CellResult['settings']): number {
  const [followers, needed] = [nodes - 1 - down, Math.floor(nodes / 2)];
  let repeats = 0;
  for (let rounds = 1; rounds < 100; rounds++) {
    const silent = (1 - (1 - loss) ** 2) ** rounds;
    for (let answers = 0; answers < needed; answers++)
      repeats += choose(followers, answers) * (1 - silent) ** answers * silent ** (followers - answers);
  }
  return 1000 / (2 * (delayMs + LINK_MS + ROUTER_MS) * (1 + 1.25 * repeats));
}

/** An entry has the key and some headers beside its values. */
const ENTRY_BYTES = 60;
/** Three of ten writes are a compare-and-set, which also has the old value. */
const VALUES_PER_WRITE = 1.3;

const writesAtBandwidth = ({ nodes, bytesPerSecond, valueBytes }: CellResult['settings']): number =>
  bytesPerSecond / ((nodes - 1) * (VALUES_PER_WRITE * valueBytes + ENTRY_BYTES));

const WRITES = 'static --ratio 0';
const LIMITED = 'bandwidth=1MB/s value_size=1000 clients_at=leader clients=5';

test('packet loss costs the rounds that the leader must repeat', () => {
  for (const cell of cellsOf(`${WRITES} --simulated --seconds 5`, 'loss=0.2,0.4 delay=5ms clients_at=leader'))
    assertNear(cell, writesUnderLoss(cell.settings), 0.15);
});

test('with a bare majority, a round under loss needs every follower that is left', () => {
  for (const cell of cellsOf(
    `${WRITES} --simulated --seconds 5`,
    'down=1,2 loss=0.2 delay=5ms clients_at=leader',
  ))
    assertNear(cell, writesUnderLoss(cell.settings), 0.15);
});

test('a limited leader divides its bandwidth among its followers, and its queue is no outage', () => {
  for (const cell of cellsOf(`${WRITES} --simulated --seconds 2`, `nodes=3,5,10 ${LIMITED}`)) {
    assertNear(cell, writesAtBandwidth(cell.settings), 0.1);
    assert.equal(cell.unavailableShare?.max, 0);
  }
});

test('a dead leader is an outage, also with a bandwidth', () => {
  const [cell] = cellsOf(
    'kill-leader --ratio 0 --simulated --seconds 4',
    'nodes=5 bandwidth=1MB/s value_size=1000 clients=5',
  );
  assert.ok((cell?.unavailableShare?.median ?? 0) > 0);
});

inLongForm(test)('dead followers do not move the clients towards the leader', () => {
  const [healthy, ...others] = cellsOf(`${WRITES} --simulated --seconds 1`, 'down=0,2 delay=5ms clients=6');
  for (const cell of others) assertNear(cell, healthy?.throughput?.median ?? 0, 0.05);
});

test('kill-nodes keeps its leader and the places of its clients, and plots its steps', () => {
  const report = join(folder, 'steps');
  const vary = 'clients=1,4 election_timeout=3-5s delay=5ms';
  const { code, stdout } = series('kill-nodes --simulated --seconds 3', vary, '--report', report);
  assert.equal(code, 0, stdout);
  const { cells } = JSON.parse(readFileSync(join(report, 'summary.json'), 'utf8')) as { cells: CellResult[] };
  for (const { elections, runs } of cells) {
    const speeds = runs[0]?.table?.rows.map(([, speed]) => Number(speed)) ?? [];
    assert.deepEqual([elections?.max, speeds.length], [0, 3]);
    assert.ok(Math.max(...speeds) < 1.05 * Math.min(...speeds), String(speeds));
  }
  assert.match(readFileSync(join(report, 'throughput_by_dead_nodes.svg'), 'utf8'), />dead nodes</);
  assert.match(stdout, /cannot tell the numbers of dead nodes apart/);
});

inLongForm(test)('a simulation says which cells it cannot tell apart', () => {
  const { stdout } = series(
    `${WRITES} --simulated --seconds 1`,
    'nodes=3,5 bandwidth=off,20kB/s delay=5ms clients_at=leader',
  );
  assert.match(stdout.replaceAll('\n', ' '), /cannot tell the values of nodes at bandwidth=off apart/);
  assert.equal(stdout.match(/simulation cannot tell/g)?.length, 1);
});

test('a series refuses more dead followers than its experiment can have', () => {
  assert.match(series('static', 'nodes=3 down=3').stderr, /has only 2 followers/);
  assert.match(
    series('kill-leader', 'nodes=5 down=2').stderr,
    /needs a majority, but 3 of 5 nodes would be dead/,
  );
});

test.run();
