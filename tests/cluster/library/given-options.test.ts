/** @module Tests that the library ignores no option in silence, and that a failed start leaves the data directory usable. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startRedis } from 'raftkv-tui/test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable } from '../../../src/harness/check.js';
import { type ClusterOptions, startCluster } from '../../../src/index.js';

const start = (options: object) => startCluster({ nodes: 1, threads: 'one', ...options });
const failureOf = (options: object): Promise<string> =>
  start(options).then(cluster => cluster.stop().then(() => 'started'), String);

test('a cluster does not start without the data directory or the password that its caller has meant', async () => {
  for (const options of [{ dataDir: 'x' }, { user: [] }, { config: { password: 'x' } }])
    assert.match(await failureOf(options), /has no option .*; did you mean/);
  assert.match(await failureOf({ config: { tlsClient: 'certified' } }), 'has no option tlsClient');
  assert.match(await failureOf({ config: { tlsClients: true } }), 'expected any or certified');
});

test('a cluster does not start below format level 14', async () => {
  assert.match(await failureOf({ config: { maxLevel: 13 } }), /config.maxLevel: expected .*14.*found 13/);
  assert.is(await failureOf({ config: { maxLevel: 14 } }), 'started');
});

test('each unknown option gets a warning with the nearest name', async () => {
  const warnings: string[] = [];
  const listen = ({ message }: Error) => warnings.push(message.replace(/.* option /, ''));
  process.on('warning', listen);
  const cluster = await start({
    config: { heartbeat_ms: 5, clusterEnabled: false },
    restartPolicy: { dealyMs: 1 },
    seed: 1,
  });
  try {
    await cluster.setLink(null, null, { delay: 1 } as never);
    await cluster.clients.loseReply({ comand: 'GET' } as never);
    await cluster.waitForLeader({ timeout: 1 } as never);
    checkLinearizable([], { maxStep: 1 } as never);
    assert.match(await cluster.setDisk(0, 'full' as never).then(String, String), /kind: expected ok or full/);
  } finally {
    await cluster.stop();
    process.off('warning', listen);
  }
  assert.equal(warnings, [
    'heartbeat_ms; did you mean heartbeatMs?',
    'dealyMs; did you mean delayMs?',
    'config.clusterEnabled: expected yes or no, found false',
    'delay; did you mean delayMs?',
    'comand; did you mean command?',
    'timeout; did you mean timeoutMs?',
    'maxStep; did you mean maxSteps?',
  ]);
});

test('the faults of startRedis warn of unknown options too', async () => {
  const warnings: string[] = [];
  const listen = ({ message }: Error) => warnings.push(message.replace(/.* option /, ''));
  const server = await startRedis();
  process.on('warning', listen);
  try {
    await server.loseReply('GET', { time: 2 } as never);
    await server.refuseNext('SET', { code: 'CLUSTERDOWN', times: 2 });
    await server.hold('INCR', { until: 'DEL', within: 5 } as never);
  } finally {
    await server.stop();
    process.off('warning', listen);
  }
  assert.equal(warnings, ['time; did you mean times?', 'within; did you mean withinMs?']);
});

test('an unknown value is rejected', async () => {
  for (const options of [{ encoding: 'hex' }, { restartPolicy: { type: 'hex' } }])
    assert.match(await failureOf(options), /^RangeError: .* found hex$/);
});

test('an encoding of null means the default', async () => {
  const cluster = await start({ encoding: null });
  try {
    await cluster.put('k', 'café');
    assert.is((await cluster.get('k')).value, 'café');
    assert.is((await cluster.command(['GETRANGE', 'k', '3', '3'])).value, 'é');
  } finally {
    await cluster.stop();
  }
});

test('utf-8 keeps text, also in a long array', async () => {
  const cluster = await start({ encoding: 'utf-8' });
  try {
    const values = Array.from({ length: 30 }, (_, at) => `café ${at}`);
    await cluster.command(['RPUSH', 'l', ...values]);
    assert.is((await cluster.command(['LINDEX', 'l', '0'])).value, 'café 0');
    const items = values.map(value => ({ type: 'string', value }));
    assert.equal((await cluster.command(['LRANGE', 'l', '0', '-1'])).reply, {
      type: 'array',
      items,
      length: 30,
    });
  } finally {
    await cluster.stop();
  }
});

test('a failure at any step of the start releases the data directory', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-start-'));
  const dataDirectory = join(folder, 'data');
  const taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  writeFileSync(join(folder, 'file'), '');
  const failures: readonly ClusterOptions[] = [
    { mustExist: true },
    { traceFile: join(folder, 'file', 'trace') },
    { traceFile: folder },
    { signal: AbortSignal.abort() },
    { config: { portStart: (taken.address() as AddressInfo).port, controlPort: null } },
  ];
  try {
    for (const options of failures)
      assert.not.match(await failureOf({ dataDirectory, ...options }), /^started|DirectoryLocked/);
    assert.is(await failureOf({ dataDirectory }), 'started');
  } finally {
    taken.close();
    rmSync(folder, { recursive: true });
  }
});

test.run();
