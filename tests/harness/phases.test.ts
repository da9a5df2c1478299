/** Runs whole tests in virtual time: their phases, and what their verdicts rest on. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/connection.ts';
import { eventOf } from '../../src/cluster/common/events/event-text.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { lifecycleDetail } from '../../src/cluster/supervisor/lifecycle-detail.ts';
import type { TestControls } from '../../src/contract/faults/controls.ts';
import { runExperiment } from '../../src/harness/experiments.ts';
import { parseHistory } from '../../src/harness/history/history.ts';
import { DRILLS } from '../../src/harness/probes/races/right-replies.ts';
import { lackTexts, verdictLine } from '../../src/harness/summary.ts';
import { type TestResult, TestRun } from '../../src/harness/test-run.ts';
import type { AnyWorkloadName } from '../../src/harness/workloads/workload-names.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { openProxy, type Tamper } from './guarantees/breaking-proxy.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-phases-'));
const historyPath = join(folder, 'history.jsonl');
test.after(() => rmSync(folder, { recursive: true, force: true }));

function runTest(
  experiment: 'static' | 'dynamic',
  tamper: Tamper = () => ({}),
  workloads: readonly AnyWorkloadName[] = ['counter', 'transactions'],
  change: (controls: TestControls) => Partial<TestControls> = () => ({}),
): Promise<TestResult> {
  rmSync(historyPath, { force: true });
  const plan = faultlessPlan({
    seed: 1,
    nodes: experiment === 'static' ? 1 : 3,
    config: LOCAL_CONFIG,
    workload: { clients: 0 },
  });
  return withSimulatedCluster({ plan }, async ({ underTest }) => {
    const nodes = await Promise.all(
      underTest.nodes.map(async node => ({ ...node, port: (await openProxy(node.port, tamper)).port })),
    );
    const run = new TestRun(
      {
        ...underTest,
        controls: { ...underTest.controls, ...change(underTest.controls) },
        nodes,
        connect: (node, timeoutMs) => connect({ ...node, timeoutMs }),
      },
      {
        ...{ clients: 4, seed: 1, historyPath, timeoutMs: 600, distribution: 'uniform', valueBytes: 8 },
        ...{ faultIntervalMs: 200, signal: new AbortController().signal, cleanUp: true },
        faults: { kinds: ['delay'] },
        check: { isInThisThread: true },
      },
    );
    run.probes.maxConversations = 12;
    return runExperiment(experiment, run, {
      durationMs: 1_000,
      readShare: 0.5,
      rate: 300,
      workloads,
    });
  });
}

/** A foreign store, which answers these commands with this frame. */
const answering =
  (commands: RegExp, answer: string): Tamper =>
  ({ toStore, toClient }) => ({
    request: words => toStore(commands.test(words.join(' ')) ? ['REPLACED'] : words),
    reply: frame => {
      if (frame.includes('raft_node:')) toClient('+another store\r\n');
      else toClient(/replaced/i.test(frame) ? answer : frame);
    },
  });

test('no probe runs while the speed is measured, probes then meet the load, and faults reach the conversations', async () => {
  const { reasons, measurements, conversations, faults } = await runTest('dynamic');
  const { speed, reads, writes } = measurements;
  const phase = conversations?.phase;
  assert.equal(reasons, []);
  assert.ok(speed && phase && reads && writes);
  const history = parseHistory(readFileSync(historyPath, 'utf8')).filter(({ key }) => key !== 'run');
  const startsOf = (name: string) =>
    history.filter(({ op }) => op.startsWith(name)).map(({ callNs }) => callNs / 1e6);
  assert.ok(startsOf('probe/').every(ms => ms >= speed.toMs));
  assert.ok(startsOf('probe/watch').some(ms => ms < Math.max(...startsOf('incr'))));
  assert.ok(startsOf('probe/conversation/store').filter(ms => Math.abs(ms - phase.fromMs) < 1).length >= 12);
  assert.ok(faults.some(({ toMs }) => toMs > phase.fromMs));
  assert.not(speed.byOperation.some(({ op }) => op === 'incr'));
  assert.equal([reads.ok + writes.ok, measurements.toMs], [measurements.ok, phase.fromMs]);
  assert.is(conversations?.played, startsOf('probe/conversation/store').length);
});

test('a short test runs each drill, and its verdict counts the forms that only faults have spoiled', async () => {
  const runWith = (answer: string) =>
    runTest('static', answering(/^SINTERCARD /, answer), ['locks', 'transactions']);
  const lacking = await runWith("-ERR unknown command 'SINTERCARD'\r\n");
  const drills = DRILLS.map(({ lines }) => lines.join('; '));
  const missed = lacking.conversations?.forms?.missed.filter(form => drills.includes(form));
  assert.equal(
    [verdictLine(lacking), missed],
    ['PASS', drills.filter(drill => drill.includes('SINTERCARD '))],
  );
  assert.match(
    verdictLine(await runWith('-CLUSTERDOWN no leader\r\n')),
    /^PASS, but because of faults the test missed [1-9] of \d+ forms of commands$/,
  );
});

test('a store is UNDECIDED if a common command fails or hangs', async () => {
  assert.match(
    verdictLine(await runTest('static', answering(/^TTL /, '-ERR broken\r\n'))),
    /^UNDECIDED: .* "ERR broken" \(TTL\)$/,
  );
  assert.match(
    verdictLine(await runTest('static', answering(/^TTL /, ''))),
    /^UNDECIDED: .* got no reply \(TTL\)$/,
  );
});

inLongForm(test)('conversations reach their ends without the commands that a store lacks', async () => {
  const result = await runTest(
    'static',
    answering(/^(TTL|COPY) |^SET .* KEEPTTL/, '-ERR unknown command\r\n'),
  );
  assert.equal(
    [result.reasons, result.conversations?.early.filter(({ kind }) => kind === 'error')],
    [[], []],
  );
  assert.equal(lackTexts(result), ['the store lacks COPY, SET KEEPTTL, SET NX KEEPTTL, SET XX KEEPTTL, TTL']);
});

test('an error inside the reply of EXEC acknowledges nothing, and a full store lacks no command', async () => {
  const refusal = ['EVAL', "return redis.error_reply('OOM command not allowed when memory is full')", '0'];
  const full: Tamper = ({ toStore, toClient }) => ({
    request: words => toStore(/^(RPUSH|XADD|PUBLISH)$/.test(words[0] ?? '') ? refusal : words),
    reply: frame => toClient(frame.includes('raft_node:') ? '+another store\r\n' : frame),
  });
  const result = await runTest('static', full, ['list-append', 'stream-add', 'messages']);
  assert.match(verdictLine(result), /^UNDECIDED: .*"OOM /);
  assert.equal(lackTexts(result), []);
});

test('a store that aborts every watched transaction does not pass', async () => {
  const aborting: Tamper = ({ toStore, toClient }) => {
    const isAborted: boolean[] = [];
    let watches = false;
    return {
      request: words => {
        watches ||= words[0] === 'WATCH' && words[1]?.includes(':conversation:') === false;
        isAborted.push(watches && words[0] === 'EXEC');
        toStore(isAborted.at(-1) ? ['DISCARD'] : words);
        watches &&= words[0] !== 'EXEC';
      },
      reply: frame => toClient(isAborted.shift() ? '*-1\r\n' : frame),
    };
  };
  const result = await runTest('static', aborting);
  assert.match(verdictLine(result), /^UNDECIDED: the store aborted all \d+ watched transactions/);
  assert.is(result.guarantees.find(({ guarantee }) => guarantee === 'isolation')?.status, 'not-tested');
});

test('the verdict calls a wrong reply a wrong reply', async () => {
  assert.match(
    verdictLine(await runTest('static', answering(/^(LRANGE|HGETALL|SMEMBERS) /, ':7\r\n'))),
    /^FAIL: the store sent a wrong reply;/,
  );
});

test('a dynamic test whose faults are all refused is undecided, and one refusal is only skipped', async () => {
  const refusing = (times: number) => (controls: TestControls) => ({
    execute: async (line: string) =>
      line.startsWith('delay') && times-- > 0 ? { ok: false, text: 'not today' } : controls.execute(line),
  });
  const none = await runTest('dynamic', undefined, ['counter'], refusing(Number.POSITIVE_INFINITY));
  assert.match(verdictLine(none), /^UNDECIDED: the test could set no fault: `delay .*` failed: not today$/);
  assert.equal((await runTest('dynamic', undefined, ['counter'], refusing(1))).reasons, []);
});

test('a node that runs out of memory fails the test, unless that was before the test', async () => {
  const crashing = (afterMs: number) => (controls: TestControls) => {
    const detail = lifecycleDetail({ kind: 'crashed', error: 'heap', code: 'ERR_WORKER_OUT_OF_MEMORY' });
    const crash = { ...eventOf(0, detail), sequence: 0, atMs: Date.now() + afterMs };
    return {
      async status() {
        const status = await controls.status();
        return status && status.atMs >= crash.atMs
          ? { ...status, events: [crash, ...status.events] }
          : status;
      },
    };
  };
  assert.equal((await runTest('static', undefined, ['counter'], crashing(500))).reasons, [
    'node 0 ran out of memory',
  ]);
  assert.equal((await runTest('static', undefined, ['counter'], crashing(-500))).reasons, []);
});

test.run();
