/**
 * Tests `raftkv test` with stores that require authentication: another Redis-protocol server with a password, and a cluster with users and
 * TLS. The report must not contain a password.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { InvalidOperation, OperationFailed } from '../../src/base/console/cli-error.ts';
import { openTarget, type TargetFlags } from '../../src/cli/test-target.ts';
import { runExperiment } from '../../src/harness/experiments.ts';
import { type TestResult, TestRun } from '../../src/harness/test-run.ts';
import { MIXABLE } from '../../src/harness/workloads/workload-names.ts';
import { startCluster } from '../../src/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { eventually, hasProgram, raftkv } from '../helpers/serve.ts';
import { Authority } from '../helpers/servers/certificates.ts';

const test = suite('targets of tests');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-target-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const PASSWORD = 'pass/word:1';
const REDIS_PORT = await freePorts(10);
const MILLISECONDS = 500;
const LOAD = { clients: 4, valueBytes: 16, isForced: false };

/** One operation of each workload. */
const OPERATIONS = ['put', 'get', 'incr', 'rpush', 'sadd', 'zadd', 'zpopmin', 'xadd', 'xreadgroup', 'open'];

/** Repeats the load, each time for longer, until each operation was answered, and checks that all answers are correct. */
async function loadAll(flags: TargetFlags): Promise<void> {
  const answered = new Set<string>();
  let rounds = 0;
  await eventually('every operation', async () => {
    const { ok, reasons, measurements } = await load(flags, MILLISECONDS * 2 ** rounds++);
    assert.ok(ok, reasons.join('; '));
    for (const operation of measurements.byOperation) if (operation.ok > 0) answered.add(operation.op);
    return OPERATIONS.every(op => answered.has(op)) || undefined;
  });
}

async function load(flags: TargetFlags, durationMs: number): Promise<TestResult> {
  const target = await openTarget(flags, LOAD);
  try {
    const run = new TestRun(target.cluster, {
      clients: 4,
      seed: 1,
      historyPath: join(folder, `history-${flags.target === undefined ? 'own' : 'redis'}.jsonl`),
      timeoutMs: HANG_MS,
      distribution: 'uniform',
      valueBytes: 16,
      faultIntervalMs: 1_000,
      signal: new AbortController().signal,
      cleanUp: target.livesOn,
    });
    return await runExperiment('static', run, {
      durationMs,
      readShare: 0.5,
      workloads: MIXABLE,
    });
  } finally {
    await target.close();
  }
}

const failureOf = (flags: TargetFlags): Promise<unknown> =>
  openTarget(flags, LOAD).then(
    () => 'opened',
    error => error,
  );

async function startRedis(): Promise<ChildProcess> {
  const options = ['--port', String(REDIS_PORT), '--save', '', '--requirepass', PASSWORD];
  const child = spawn('redis-server', options, { stdio: 'ignore' });
  await eventually('redis-server', () =>
    connect({ host: '127.0.0.1', port: REDIS_PORT, timeoutMs: 1_000, password: PASSWORD }).then(
      connection => {
        connection.close();
        return true;
      },
      () => undefined,
    ),
  );
  return child;
}

(hasProgram('redis-server') ? test : test.skip)('a redis-server with a password', async () => {
  const redis = await startRedis();
  try {
    const address = `127.0.0.1:${REDIS_PORT}`;
    const target = `redis://:${encodeURIComponent(PASSWORD)}@${address}`;
    await loadAll({ target });
    const asker = await connect({
      host: '127.0.0.1',
      port: REDIS_PORT,
      timeoutMs: HANG_MS,
      password: PASSWORD,
    });
    const left = await asker.command(['DBSIZE']);
    asker.close();
    assert.is(plain(left), 0, 'no key of the test stays');
    const wrong = await failureOf({ target: `redis://:wrong@${address}` });
    assert.instance(wrong, OperationFailed);
    assert.match((wrong as Error).message, /WRONGPASS/);

    const nobody = await failureOf({ target: `redis://${address}` });
    assert.match(String(nobody), /NOAUTH .* Set RAFTKV_TARGET_PASSWORD$/);

    const report = join(folder, 'report');
    process.env.RAFTKV_TARGET_PASSWORD = PASSWORD;
    const { code, stdout } = raftkv(
      ...['test', 'static', '--seconds', '1', '--rate', '200', '--timeout', '20000'],
      ...['--target', `redis://${address}`, '--report', report],
    );
    delete process.env.RAFTKV_TARGET_PASSWORD;
    assert.is(code, 0, stdout);
    for (const file of ['report.html', 'summary.json']) {
      const text = readFileSync(join(report, file), 'utf8');
      assert.ok(text.includes(address), file);
      assert.not.ok(text.includes(encodeURIComponent(PASSWORD)), `the password is in ${file}`);
    }
    assert.is(statSync(join(report, 'history.jsonl')).mode & 0o777, 0o600);
  } finally {
    redis.kill('SIGKILL');
  }
});

(hasProgram('openssl') ? test : test.skip)('a cluster with users and TLS', async () => {
  const authority = new Authority();
  const { certFile, keyFile } = authority.issue('node', ['IP:127.0.0.1', 'DNS:localhost']);
  const cluster = await startCluster({
    nodes: 1,
    config: { rpcTimeoutMs: 20_000, tlsCertFile: certFile, tlsKeyFile: keyFile, tlsCaFile: authority.caFile },
    users: [
      { name: 'tester', role: 'admin', passwordSha256: createHash('sha256').update(PASSWORD).digest('hex') },
    ],
  });
  const before = { ...process.env };
  try {
    const { nodes } = await cluster.status();
    const at = `127.0.0.1:${nodes[0]?.port}`;
    assert.instance(await failureOf({ connect: at }), OperationFailed, 'it does not speak TLS');
    process.env.RAFTKV_TLS_CA = authority.caFile;
    assert.instance(await failureOf({ connect: at }), OperationFailed, 'it does not say who it is');
    process.env.RAFTKV_USER = 'tester';
    process.env.RAFTKV_PASSWORD = PASSWORD;
    await loadAll({ connect: at });
  } finally {
    for (const name of ['RAFTKV_TLS_CA', 'RAFTKV_USER', 'RAFTKV_PASSWORD']) {
      if (before[name] === undefined) delete process.env[name];
    }
    await cluster.stop();
    authority.remove();
  }
});

test('an address that is none is an invalid operation, which repeats no password', async () => {
  for (const target of ['http://localhost', 'redis://', 'redis://u:secret@', 'localhost:6379']) {
    const error = await failureOf({ target });
    assert.instance(error, InvalidOperation, target);
    assert.not.ok((error as Error).message.includes('secret'));
  }
});

test.run();
