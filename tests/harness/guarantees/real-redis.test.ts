/** Runs `concurrent-test` against a real Redis, directly and behind a proxy that breaks a promise. */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { LoadRandom } from '../../../src/base/load-random.ts';
import { brokenIn } from '../../../src/harness/guarantees/verdict-text.ts';
import type { Operation } from '../../../src/harness/history/history.ts';
import { judgeHistory } from '../../../src/harness/judge.ts';
import { ConnectionPool } from '../../../src/harness/probes/connection-pool.ts';
import { MAX_CONVERSATIONS } from '../../../src/harness/probes/crowd.ts';
import { Probe } from '../../../src/harness/probes/probe.ts';
import { ProbeRunner } from '../../../src/harness/probes/probe-runner.ts';
import { LargeRaces } from '../../../src/harness/probes/races/race-scenes.ts';
import { RAFTKV as TRAITS } from '../../../src/harness/probes/store-traits.ts';
import type { TestResult } from '../../../src/harness/test-run.ts';
import { DEFAULT_WORKLOADS } from '../../../src/harness/workloads/workload-names.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { eventually, hasProgram, RAFTKV, raftkv } from '../../helpers/serve.ts';
import { skipFile } from '../../helpers/skip-file.ts';
import { openProxy, type Tamper } from './breaking-proxy.ts';

const test = suite('the guarantees of a real Redis');

const port = await freePorts(1);
const reach = () => connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS });
let folder = '';
let redis: ChildProcess | undefined;

test.before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-guarantees-'));
  redis = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''], {
    stdio: 'ignore',
  });
  (await eventually('redis-server', () => reach().catch(() => undefined))).close();
});

test.after(() => {
  redis?.kill();
  rmSync(folder, { recursive: true, force: true });
});

async function runTest(workloads: string, tamper: Tamper = () => ({})): Promise<TestResult> {
  const proxy = await openProxy(port, tamper);
  const words =
    `concurrent-test static --seconds 1 --rate 200 --timeout 20000 --json --workload ${workloads}`.split(' ');
  const args = [RAFTKV, ...words, '--target', `redis://127.0.0.1:${proxy.port}`, '--report', folder];
  const json = await new Promise<string>(resolve =>
    execFile(process.execPath, args, (_, stdout) => resolve(stdout)),
  );
  proxy.close();
  return JSON.parse(json) as TestResult;
}

/** On a starved machine, a second may pass without the faulty call. */
const untilFailed = (workloads: string, tamper: Tamper): Promise<TestResult> =>
  eventually('a FAIL', async () => {
    const result = await runTest(workloads, tamper);
    return result.ok || result.isUndecided ? undefined : result;
  });

test('Redis passes without the workload that it lacks, and keeps no key', async () => {
  // Redis 7.0 loses an invalidation if these two workloads meet.
  for (const leftOut of ['client-cache', 'blocked-clients']) {
    const { reasons, skipped } = await runTest(DEFAULT_WORKLOADS.filter(name => name !== leftOut).join());
    assert.equal([reasons, skipped], [[], { 'exactly-once': 'the store rejects RAFT.SESSION' }]);
  }
  const connection = await reach();
  const keys = plain(await connection.command(['KEYS', '*']));
  connection.close();
  assert.equal(keys, []);
});

test('a test whose only workload is skipped is undecided', async () => {
  assert.ok((await runTest('exactly-once')).isUndecided);
});

test('the summary, the report and the saved history name the same broken guarantee', async () => {
  const { reasons, guarantees } = await untilFailed('locks', ({ toStore }) => ({
    request: words => toStore(words.filter(word => word !== 'NX')),
  }));
  assert.equal(reasons, ['broken: locks']);
  assert.match(readFileSync(join(folder, 'report.html'), 'utf8'), 'Two clients held the lock');
  const { code, stdout } = raftkv('check', '--json', join(folder, 'history.jsonl'));
  assert.equal([code, (JSON.parse(stdout) as TestResult).guarantees], [1, guarantees]);
  const lines = readFileSync(join(folder, 'history.jsonl'), 'utf8').split('\n');
  writeFileSync(join(folder, 'cut.jsonl'), lines.slice(0, -2).join('\n'));
  const cut = raftkv('check', join(folder, 'cut.jsonl'));
  assert.is(cut.code, 2);
  assert.match(cut.stderr, 'the history is incomplete');
});

test('a reply that its command cannot have is a FAIL', async () => {
  const { reasons } = await untilFailed('counter', ({ toClient }) => ({
    reply: frame => toClient(frame.startsWith(':') ? '+1.5\r\n' : frame),
  }));
  assert.match(reasons.join(), /a reply that its command cannot have .*must return an integer/);
});

inLongForm(test)(
  'large races grow until they meet a wrong reply that comes once in hundreds of calls',
  async () => {
    let calls = 0;
    let widest = 0;
    const races = new Set<string | undefined>();
    const proxy = await openProxy(port, ({ toStore }) => ({
      request: words => {
        const [, probe, keySet = ''] = /:race:(\d+)\}:(\w+):k$/.exec(words[1] ?? '') ?? [];
        // Unlike a drill, a race first runs in turn.
        if (keySet.startsWith('turn')) races.add(probe);
        const place = races.has(probe) && /^\d+$/.test(keySet) ? Number(keySet) : -1;
        widest = Math.max(widest, place + 1);
        const lies = words[0] === 'INCR' && place >= 0 && ++calls === 200;
        toStore(lies ? words.with(0, 'DECR') : words);
      },
    }));
    const history: Operation[] = [];
    const runner = new ProbeRunner({
      ...{ seed: 1, prefix: 'large', nodes: 1, workloads: ['locks'], timeoutMs: HANG_MS, pauseMs: HANG_MS },
      store: { ...TRAITS, kind: 'other' },
      connect: (_, timeoutMs) => connect({ host: '127.0.0.1', port: proxy.port, timeoutMs }),
      sleep,
      nowNs: () => Math.round(performance.now() * 1e6),
      record: operation => history.push(operation),
    });
    runner.race(MAX_CONVERSATIONS, () => calls >= 200);
    try {
      await eventually('the wrong reply', async () => (calls >= 200 ? true : undefined));
    } finally {
      await runner.stop(HANG_MS);
      proxy.close();
    }
    const proofs = judgeHistory(history).check.violations.map(({ explanation }) => explanation);
    assert.is(proofs.length, 1);
    assert.match(proofs[0] ?? '', /at once: INCR k → (-1|0);/);
    assert.ok(widest > 2);
  },
);

inLongForm(test)('the large races meet each row quickly, and then check hundreds of its calls', async () => {
  const history: Operation[] = [];
  const pool = new ConnectionPool(reach, HANG_MS);
  const site = {
    nodes: 1,
    store: TRAITS,
    workloads: [],
    pool,
    sleep,
    nowNs: () => 0,
    isStopping: () => false,
  };
  const races = new LargeRaces();
  const playPass = async (): Promise<number> => {
    for (const { name } of races.counts) {
      const probe = new Probe('race', `even${races.started}`, site, new LoadRandom(1));
      await races.next().play(probe);
      races.ended(0);
      history.push(...probe.operations);
      assert.ok(await probe.end(), name);
    }
    // A scan stays narrow, and Redis 7.0 lacks HEXPIRE.
    const rows = races.counts.filter(({ name }) => !/^SCAN |HEXPIRE/.test(name));
    return Math.min(...rows.map(({ calls }) => calls));
  };
  assert.is(await playPass(), 4);
  await playPass();
  assert.ok((await playPass()) >= 300);
  pool.close();
  assert.equal(brokenIn(judgeHistory(history).guarantees), []);
});

if (hasProgram('redis-server')) test.run();
else skipFile('the guarantees of a real Redis');
