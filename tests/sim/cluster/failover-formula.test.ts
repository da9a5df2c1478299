/** Compares the failovers of a simulated series with the formulas in chapter 9 of Ongaro's dissertation, and with the Raft paper. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type CellResult, pooledFailovers } from '../../../src/harness/series/series.ts';
import { LINK_MS, ROUTER_MS } from '../../../src/sim/cluster/series-model.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { raftkv } from '../../helpers/serve.ts';

const test = suite('failover time');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-formula-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const choose = (n: number, k: number): number => (k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k);

/** Section 9.3: the probability that too many of the remaining nodes time out within one delay, given as a share of the range. */
function splitVoteRate(nodes: number, share: number): number {
  const up = nodes - 1;
  let rate = 0;
  for (let k = up - Math.floor(nodes / 2); k <= up; k++)
    rate += choose(up, k) * share ** k * (1 - share) ** (up - k);
  return rate;
}

/**
 * Section 9.4. The dissertation counts two delays, those of the vote. A failover has two more: the old leader's last heartbeat and the new
 * leader's first one must arrive. A pre-vote adds a round trip. A request leaves after the candidate's disk write, so that write adds to
 * the time in which votes can split, and to the voter's write.
 */
function expectedMs({ nodes, delayMs, diskWriteMs, preVote, config }: CellResult['settings']): number {
  const oneWayMs = delayMs + LINK_MS + (delayMs > 0 ? ROUTER_MS : 0);
  const rangeMs = config.electionTimeoutMaxMs - config.electionTimeoutMinMs;
  const firstTimeoutMs = config.electionTimeoutMinMs + rangeMs / nodes;
  const requestMs = diskWriteMs + oneWayMs;
  const splitVotes = 1 / (1 - splitVoteRate(nodes, requestMs / rangeMs)) - 1;
  const messagesMs = (preVote ? 6 : 4) * oneWayMs;
  return (
    splitVotes * (firstTimeoutMs + requestMs) +
    firstTimeoutMs +
    messagesMs +
    2 * diskWriteMs -
    config.heartbeatMs / 2
  );
}

function check(kills: number, vary: string): void {
  const script = join(folder, 'kills.chaos');
  // The calls are rare, because an entry restarts the followers' timers as a heartbeat does.
  const lines = [
    'workload register clients 1 rate 1',
    `repeat ${kills}`,
    'wait 200ms 300ms',
    'kill leader',
    'wait until leader',
    'revive all',
    'end',
  ];
  writeFileSync(script, lines.join('\n'));
  const options = `heartbeat_timeout=50% check_quorum=no concede=no ${vary}`
    .split(' ')
    .flatMap(one => ['--vary', one]);
  const { code, stdout, stderr } = raftkv(
    'test',
    script,
    ...'--simulated --seed 1 --repeat 1 --json'.split(' '),
    ...options,
  );
  assert.is(code, 0, stdout + stderr);
  for (const cell of JSON.parse(stdout).cells as readonly CellResult[]) {
    const times = pooledFailovers(cell).map(({ ms }) => ms);
    assert.is(times.length, kills);
    const meanMs = times.reduce((sum, ms) => sum + ms, 0) / kills;
    const standardErrorMs = Math.sqrt(times.reduce((sum, ms) => sum + (ms - meanMs) ** 2, 0)) / kills;
    const wantedMs = expectedMs(cell.settings);
    const message = `${JSON.stringify(cell.labels)}: ${meanMs} ± ${standardErrorMs} ms, but the formula gives ${wantedMs} ms`;
    assert.ok(Math.abs(meanMs - wantedMs) < 3 * standardErrorMs + 0.02 * wantedMs, message);
  }
}

test('the mean failover follows the formula for two sizes, delays and timeouts', () => {
  check(60, 'pre_vote=no nodes=3,7 election_timeout=100-200ms');
  check(60, 'pre_vote=no delay=8ms disk_write=20ms election_timeout=120-300ms,300-600ms');
});

inLongForm(test)('the mean failover follows the formula with a pre-vote too', () =>
  check(100, 'pre_vote=yes nodes=3,5,9 delay=5ms election_timeout=150-300ms'),
);

function recipeMedians(...options: readonly string[]): readonly number[] {
  const { code, stdout, stderr } = raftkv(
    ...'test figure-16 --simulated --seed 1 --repeat 1 --json'.split(' '),
    ...options,
  );
  assert.is(code, 0, stdout + stderr);
  return (JSON.parse(stdout).cells as readonly CellResult[]).map(({ failoverMs }) => failoverMs?.median ?? 0);
}

const isNear = (ms: number | undefined, publishedMs: number): boolean =>
  Math.abs((ms ?? 0) / publishedMs - 1) < 0.25;

test('with timeouts of 12 to 24 ms, the failover is that of the Raft paper', () => {
  const [ms] = recipeMedians('--vary', 'election_timeout=12-24ms');
  assert.ok(isNear(ms, 30), `${ms} ms`);
});

inLongForm(test)('the other ranges of Figure 16 have the published medians, or their order', () => {
  const medians = recipeMedians(
    '--vary',
    'election_timeout=150-175ms,150-200ms,150-300ms,150-155ms,150-151ms',
  );
  const [, , wide = 0, narrow = 0, narrower = 0] = medians;
  assert.ok(
    [141, 146, 171].every((ms, index) => isNear(medians[index], ms)),
    String(medians),
  );
  assert.ok(wide < narrow && narrow < narrower, String(medians));
});

test.run();
