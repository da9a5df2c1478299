/**
 * Tests stores with a deliberate bug. The harness must fail the store and name the operations that prove the bug. The expectations of a
 * script with a workload must find the bug, too.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { reportPage } from '../../../src/harness/report/page.ts';
import { type TestResult, TestRun } from '../../../src/harness/test-run.ts';
import type { WorkloadName } from '../../../src/harness/workloads/workload-names.ts';
import { type Cluster, type ClusterOptions, startCluster } from '../../../src/index.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { mutantNode } from '../../helpers/mutant-node.ts';
import { eventually } from '../../helpers/serve.ts';
import { description } from '../report/sample-report.ts';
import { underTest } from '../under-test.ts';

const test = suite('planted bugs');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-planted-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const SEED = 5;
/** Much more than necessary: one or two turns are usually enough. */
const MAX_TURNS = 60;

interface Hunt {
  readonly options: ClusterOptions;
  readonly workloads: readonly WorkloadName[];
  /** Commands that run during the load. `once` runs a single time, and `again` is repeated until the expectation fails. */
  readonly once: readonly string[];
  readonly again: readonly string[];
  readonly expectation: string;
  /** Commands that end the fault. */
  readonly after: readonly string[];
  /** Calls that the test's own load must make. A bug that strikes only some calls may show in the script's workload first. */
  readonly leastCalls?: number;
  /** Calls per second of each workload of the test's own load. Default: no limit. */
  readonly rate?: number;
}

interface Caught {
  readonly result: TestResult;
  /** The observation that the failed expectation reported. */
  readonly seen: string;
}

const execute = async (cluster: Cluster, lines: readonly string[]): Promise<void> => {
  for (const line of lines) {
    const { kind, text } = await cluster.execute(line);
    assert.is(kind, 'done', `${line}: ${text}`);
  }
};

/** Number of further calls. A lost or stale value must have been acknowledged first, also by the calls of the test itself. */
const MORE_CALLS = 50;

async function untilItFails(cluster: Cluster, run: TestRun, hunt: Hunt): Promise<string> {
  const { once, again, expectation, after } = hunt;
  const called = (calls: number): Promise<true> =>
    eventually('calls of the test', async () => run.load.counts().ok >= calls || undefined);
  await called(hunt.leastCalls ?? 0);
  await execute(cluster, once);
  for (let turn = 0; turn < MAX_TURNS; turn++) {
    await called(run.load.counts().ok + MORE_CALLS);
    await execute(cluster, again);
    const answer = await cluster.execute(expectation);
    if (answer.kind !== 'failed' || answer.code !== 'expectation-failed') continue;
    // Too few calls, or a key that cannot be read yet, prove no bug.
    if (answer.isUndecided) continue;
    await execute(cluster, after);
    return answer.text;
  }
  throw new Error(`«${expectation}» held ${MAX_TURNS} times`);
}

async function hunted(hunt: Hunt): Promise<Caught> {
  await using cluster = await startCluster({ ...hunt.options, seed: SEED });
  const run = new TestRun(await underTest(cluster), {
    clients: 8,
    seed: SEED,
    historyPath: join(folder, `history-${hunt.workloads.join('-')}.jsonl`),
    timeoutMs: 500,
    distribution: 'uniform',
    valueBytes: 16,
    faultIntervalMs: 500,
    convergeMs: 1_000,
    signal: new AbortController().signal,
    cleanUp: false,
  });
  const script = async (): Promise<string> => {
    try {
      return await untilItFails(cluster, run, hunt);
    } finally {
      run.load.stop();
    }
  };
  const phases = hunt.workloads.map(name => ({
    name,
    workloads: [name],
    readShare: 0.3,
    durationMs: 100_000,
    clients: 4,
    ...(hunt.rate === undefined ? {} : { rate: hunt.rate }),
  }));
  const [seen] = await Promise.all([script(), ...phases.map(phase => run.phase(phase))]);
  return { result: await run.finish(), seen };
}

const page = (result: TestResult): string =>
  reportPage({ ...description, title: 'planted', seed: SEED }, result);

test('a leader that answers reads without asking a majority', async () => {
  const { result, seen } = await hunted({
    options: { nodes: 3, testNodeEntry: mutantNode('read-without-quorum') },
    workloads: ['put', 'get'],
    rate: 200,
    // The clock of the old leader almost stands still, so the leader does not notice that it was cut off.
    once: [
      'workload register clients 6 rate 300 reads 0.8',
      'wait until leader within 20s',
      'let old = leader',
      'clock $old 0 0.001',
      'isolate $old',
      'wait until leader is not $old within 20s',
    ],
    again: ['wait 300ms'],
    expectation: 'expect linearizable',
    // The writers of the test's own load need time to leave the old leader, so that their history shows the bug too.
    after: ['wait 1500ms', 'clock $old 0', 'heal'],
  });
  assert.is(result.ok, false);
  assert.is(result.check.verdict, 'not-linearizable');
  const [violation] = result.check.violations;
  assert.ok(
    violation?.operations.some(({ op }) => op === 'get'),
    violation?.explanation,
  );
  assert.ok(page(result).includes(`Key ${violation?.key}`));
  assert.match(seen, /^expected linearizable; seen: key ".*": not linearizable\..*would fit if .* had ended/);
  assert.match(seen, /\n {2}client \d+ at node \d called get .*and was told/);
});

/**
 * Kills all nodes. If one node kept its log and became the leader, it would restore everything except the last writes. The script may have
 * made none of those.
 */
const FORGET_ALL = [
  'wait until leader within 20s',
  'wait 200ms',
  'kill all',
  'revive all',
  'wait until available within 20s',
];

test('nodes that forget their log at a restart lose acknowledged writes', async () => {
  const { result, seen } = await hunted({
    options: { nodes: 3, testNodeEntry: mutantNode('forget-at-restart') },
    workloads: ['set-add', 'register'],
    rate: 200,
    once: ['workload set-add,register clients 4 rate 300 reads 0.2'],
    again: FORGET_ALL,
    expectation: 'expect no acknowledged write lost',
    after: [],
  });
  assert.is(result.ok, false);
  assert.ok(result.lost.length > 0 || result.check.verdict === 'not-linearizable', result.reasons.join('; '));
  if (result.lost.length > 0) assert.ok(page(result).includes('acknowledged writes lost'));
  assert.match(seen, /^expected no acknowledged write lost; seen: \d+ acknowledged write(s are| is) lost\n/);
  assert.match(seen, /\n {2}client \d+: \w+ .* was acknowledged; /);
});

inLongForm(test)('a queue whose acknowledged members are gone', async () => {
  const { result, seen } = await hunted({
    options: { nodes: 3, testNodeEntry: mutantNode('forget-at-restart') },
    workloads: ['priority-queue'],
    once: ['workload priority-queue clients 4 reads 0.2'],
    again: FORGET_ALL,
    expectation: 'expect linearizable',
    after: [],
  });
  assert.is(result.check.verdict, 'not-linearizable');
  assert.match(seen, /not linearizable.*called (zrange|zpopmin|zadd) /s);
});

const JOB_FAULTS = [
  ['acknowledged-job-pending', /called (xack|xreadgroup|xautoclaim|xclaim) /],
  ['job-given-twice', /called xreadgroup /],
  ['job-lost', /called (xadd|xrange|xreadgroup) /],
] as const;

for (const [mutant, calls] of JOB_FAULTS) {
  inLongForm(test)(`a queue of jobs with a fault: ${mutant}`, async () => {
    const { result, seen } = await hunted({
      options: { nodes: 3, testNodeEntry: mutantNode(mutant) },
      workloads: ['job-queue'],
      once: ['workload job-queue clients 4 reads 0.2'],
      again: ['wait 100ms'],
      leastCalls: 2_000,
      expectation: 'expect linearizable',
      after: [],
    });
    assert.is(result.check.verdict, 'not-linearizable');
    assert.match(seen, /not linearizable/);
    assert.match(seen, calls);
  });
}

test.run();
