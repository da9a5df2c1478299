/** @module Tests that the library ignores no option, and that a failed start leaves the data directory usable. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable } from '../../../src/harness/check.ts';
import { type ClusterOptions, startCluster } from '../../../src/index.ts';
import { startRedis } from '../../helpers/start-redis.ts';

const start = (options: object) => startCluster({ nodes: 1, threads: 'one', ...options });
const failureOf = (options: object): Promise<string> =>
  start(options).then(cluster => cluster.stop().then(() => 'started'), String);

test('a cluster does not start without the data directory or the password that its caller has meant', async () => {
  for (const options of [{ dataDir: 'x' }, { user: [] }, { config: { password: 'x' } }])
    assert.match(await failureOf(options), /has no option .*; did you mean/);
  for (const options of [
    { password: 'x' },
    { dir: 'x' },
    { config: { tlsCert: 'x', tlsKey: 'x' } },
    { config: { tlsClient: 'certified' } },
  ])
    assert.match(await failureOf(options), /^RangeError: .*startCluster has no option (password|dir|tls)/);
  assert.is(await failureOf({ password: undefined }), 'started');
  assert.match(await failureOf({ config: { tlsClients: true } }), 'expected any or certified');
});

test('a cluster does not start below format level 14', async () => {
  assert.match(await failureOf({ config: { maxLevel: 13 } }), /config.maxLevel: expected .*14.*found 13/);
  assert.is(await failureOf({ config: { maxLevel: 14 } }), 'started');
});

const hintOf = (call: Promise<unknown>): Promise<string> =>
  call.then(String, String).then(text => text.replace(/.* option /, ''));

test('each unknown option is rejected with the nearest name', async () => {
  assert.is(
    await hintOf(failureOf({ config: { heartbeat_ms: 5 } })),
    'heartbeat_ms; did you mean heartbeatMs?',
  );
  assert.is(await hintOf(failureOf({ restartPolicy: { dealyMs: 1 } })), 'dealyMs; did you mean delayMs?');
  assert.match(await failureOf({ config: { clusterEnabled: false } }), 'expected yes or no, found false');
  assert.match(await failureOf({ config: 'config.txt' }), /expected an object with .*, found a string$/);
  assert.throws(() => checkLinearizable([], { maxStep: 1 } as never), /maxStep; did you mean maxSteps/);
  const cluster = await start({});
  try {
    const calls = [
      cluster.setLink(null, null, { delay: 1 } as never),
      cluster.setSpeed(1, { realClock: true } as never),
      cluster.removeNode(0, { forse: true } as never),
      cluster.clients.loseReply({ comand: 'GET' } as never),
      cluster.clients.disconnect({ nmae: 'a' } as never),
      cluster.waitFor(() => true, { timeout: 1 } as never),
    ];
    assert.equal(await Promise.all(calls.map(hintOf)), [
      'delay; did you mean delayMs?',
      'realClock; did you mean realClocks?',
      'forse; did you mean force?',
      'comand; did you mean command?',
      'nmae; did you mean name?',
      'timeout; did you mean timeoutMs?',
    ]);
    assert.match(await cluster.setDisk(0, 'full' as never).then(String, String), /kind: expected ok or full/);
  } finally {
    await cluster.stop();
  }
});

test('the faults of startRedis reject unknown options too', async () => {
  await using server = await startRedis();
  assert.is(await hintOf(server.loseReply('GET', { time: 2 } as never)), 'time; did you mean times?');
  await server.refuseNext('SET', { code: 'CLUSTERDOWN', times: 2 });
  assert.is(
    await hintOf(server.hold('INCR', { until: 'DEL', within: 5 } as never)),
    'within; did you mean withinMs?',
  );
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
    assert.is((await cluster.command(['GETRANGE', 'k', '3', '4'])).value, 'é');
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
