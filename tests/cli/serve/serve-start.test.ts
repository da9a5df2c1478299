/** Tests the messages of a server during its start, and its behaviour when its data directory is missing. */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../src/base/client/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import {
  eventually,
  LASTING_LEADER,
  PATIENT_REQUESTS,
  type Server,
  startServer,
  workspace,
} from '../../helpers/serve.ts';

const test = suite('serve: the start');
const PORT = await freePorts(10);
const METRICS_PORT = await freePorts(10);
/** The first of about a hundred ports that no other test uses. */
const FREE_PORTS = 13_500;
const space = workspace(1, PORT);
const start = (...args: readonly string[]): Promise<Server> =>
  startServer([space.config, '--data', space.data, ...args]);

test.after(() => space.remove());

test('a new cluster is told, and is not begun where data must exist', async () => {
  const refused = await start('--must-exist').then(String, String);
  assert.match(refused, /no cluster in .*data, and it must exist: is its volume mounted\?/);
  assert.not(existsSync(space.data));
  const first = await start();
  assert.match(first.output(), /data is empty: starting a new cluster/);
  await first.end('SIGTERM');
  const again = await start('--must-exist');
  assert.not.match(again.output(), /is empty/);
  await again.end('SIGTERM');
  // This simulates a volume that is not mounted.
  renameSync(space.data, join(space.folder, 'volume'));
  mkdirSync(space.data);
  assert.match(await start('--must-exist').then(String, String), /is its volume mounted/);
});

test('serve refuses a folder of Redis and leaves it unchanged, unless it has start-empty', async () => {
  const folder = join(space.folder, 'redis');
  mkdirSync(folder);
  writeFileSync(join(folder, 'dump.rdb'), 'REDIS0011');
  const serveThere = (): Promise<Server> => startServer([space.config, '--data', folder]);
  assert.match(await serveThere().then(String, String), /a folder with an RDB file of Redis.*raftkv restore/);
  assert.equal(readdirSync(folder), ['dump.rdb']);
  writeFileSync(join(folder, 'start-empty'), '');
  assert.is(await (await serveThere()).end('SIGTERM'), 0);
  assert.is(await (await serveThere()).end('SIGTERM'), 0);
});

test('a new cluster elects its leader without waiting for an election timeout', async () => {
  const patient = workspace(3, PORT + 5, ['election_timeout_start: 59', 'election_timeout_end: 60']);
  const server = await startServer([patient.config, '--memory']);
  await server.end('SIGKILL');
  patient.remove();
  const [, seconds] = /^ready: .*leader.* after ([\d.]+) s/m.exec(server.output()) ?? [];
  assert.ok(Number(seconds) < 59, server.output());
});

inLongForm(test)('servers that look for free ports at the same time find different ones', async () => {
  const shared = workspace(1, FREE_PORTS);
  const starts = [1, 2, 3].map(() => startServer([shared.config, '--memory', '--port', 'auto']));
  const started = await Promise.allSettled(starts);
  const servers = started.flatMap(start => (start.status === 'fulfilled' ? [start.value] : []));
  await Promise.all(servers.map(server => server.end('SIGTERM')));
  shared.remove();
  const ports = servers.map(server => /^ready: .* on ports (\d+)/m.exec(server.output())?.[1]);
  assert.is(new Set(ports).size, 3, String(started.map(start => Reflect.get(start, 'reason'))));
});

inLongForm(test)('a host that waits for the others is alive, and not healthy', async () => {
  const other = workspace(1, PORT + 2);
  const config = readFileSync(other.config, 'utf8').replace('localhost', '127.0.0.1 127.0.0.2');
  writeFileSync(other.config, config);
  const host = startServer([
    ...[other.config, '--host', '127.0.0.1', '--memory', '--metrics-port', String(METRICS_PORT)],
  ]).catch(String);
  const ask = async (path: string): Promise<number | undefined> =>
    (await fetch(`http://127.0.0.1:${METRICS_PORT}${path}`).catch(() => null))?.status;
  try {
    await eventually('the port', () => ask('/live'));
    assert.equal([await ask('/live'), await ask('/health')], [200, 503]);
  } finally {
    // The other host starts, and both hosts become ready.
    const second = await startServer([other.config, '--host', '127.0.0.2', '--memory']);
    const first = await host;
    try {
      // On a busy machine, another election can follow the first one.
      await eventually('health', async () => (await ask('/health')) === 200 || undefined);
    } finally {
      await second.end('SIGTERM');
      if (typeof first !== 'string') await first.end('SIGTERM');
      other.remove();
    }
  }
});

test('a restarted host reports its progress while it catches up, and is not healthy until then', async () => {
  using hosts = workspace(1, PORT + 3, [
    'servers: 127.0.0.1 127.0.0.2 127.0.0.3',
    'snapshot_entries: 20',
    PATIENT_REQUESTS,
    ...LASTING_LEADER,
  ]);
  await using servers = new AsyncDisposableStack();
  const startHost = (number: number, ...more: readonly string[]): Promise<Server> => {
    const data = `${hosts.data}${number}`;
    return startServer(
      [hosts.config, '--host', `127.0.0.${number}`, '--data', data, '--threads', 'one', ...more],
      { onSpawn: server => servers.defer(async () => void (await server.end('SIGKILL'))) },
    );
  };
  const [, , third] = await Promise.all([startHost(1), startHost(2), startHost(3)]);
  const client = await connect({ host: '127.0.0.1', port: PORT + 3, timeoutMs: HANG_MS });
  servers.defer(() => client.close());
  await client.command(['CHAOS', 'transfer', '0']);
  await third.end('SIGKILL');
  for (let key = 0; key < 45; key++)
    await client.command(['SET', `k${key}`, randomBytes(15_000).toString('base64')]);
  await client.command(['CHAOS', 'snapshot', '0']);
  // The reply is an error, because the third host gets the fault only when it returns.
  await client.execute(['CHAOS', 'bandwidth', '0', '2', '20kB/s']);
  const port = METRICS_PORT + 1;
  const restarted = startHost(3, '--metrics-port', String(port)).catch(String);
  const ask = (path: string) => fetch(`http://127.0.0.1:${port}${path}`).catch(() => null);
  const scrapeWith = (pattern: RegExp): Promise<string> =>
    eventually(String(pattern), async () => {
      const text = (await (await ask('/metrics'))?.text()) ?? '';
      return pattern.test(text) ? text : undefined;
    });
  const during = await scrapeWith(/^raftkv_snapshot_received_ratio{node="2"} 0\.\d/m);
  assert.match(during, /^raftkv_raft_lag_bytes{node="2"} [1-9]\d{5}$/m);
  assert.match(during, /^raftkv_has_leader 0$/m);
  assert.not.match(during, /node="[01]"/);
  const health = await ask('/health');
  assert.equal([health?.status, await health?.json()], [503, { status: 'starting' }]);
  await client.command(['CHAOS', 'bandwidth', '0', '2', '100MB/s']);
  assert.type(await restarted, 'object');
  await scrapeWith(/^raftkv_raft_lag_bytes{node="2"} 0$/m);
  await eventually('health', async () => (await ask('/health'))?.ok || undefined);
});

test.run();
