/**
 * Tests the metrics and the health check of a real cluster with the requests of Prometheus and a load balancer.
 *
 * @module
 */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../src/base/client/index.ts';
import { RpcTimeout } from '../../../src/cluster/common/rpc/rpc.ts';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { clusterMetrics } from '../../../src/ops/metrics/cluster-metrics.ts';
import { type MetricsServer, startMetricsServer } from '../../../src/ops/metrics/metrics-server.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { readProjectText } from '../../helpers/project-text.ts';
import { eventually } from '../../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';

const test = suite('metrics');
let cluster: Cluster;
let server: MetricsServer;

test.before(async () => {
  cluster = await startCluster({ nodes: 3, seed: 3, config: { ...STABLE_ELECTIONS, dataLimitMb: 1 } });
  server = await startMetricsServer({
    host: '127.0.0.1',
    port: 0,
    status: () => cluster.status(),
    dataDirectory: '.',
  });
});
test.after(async () => {
  await server.close();
  await cluster.stop();
});

interface Question {
  readonly method?: string;
  readonly body?: string;
  readonly port?: number;
}

/** Uses `node:http`, because `fetch` sets an option of TCP keep-alive that Wine 8 rejects. */
async function ask(path: string, { method, body, port = server.port }: Question = {}): Promise<Response> {
  const sent = request({ host: '127.0.0.1', port, path, method, agent: false }).end(body);
  const [reply] = (await once(sent, 'response')) as [IncomingMessage];
  const headers = { 'content-type': reply.headers['content-type'] ?? '' };
  return new Response(await textOf(reply), { status: reply.statusCode ?? 0, headers });
}

/** Returns the value of a sample, or undefined if it does not exist. */
function sample(text: string, name: string): number | undefined {
  const line = text.split('\n').find(each => each.startsWith(`${name} `));
  return line === undefined ? undefined : Number(line.slice(name.length + 1));
}

test('samples follow what the cluster does', async () => {
  const leader = await cluster.waitForLeader(PATIENTLY);
  const { nodes } = await cluster.status();
  const address = nodes[leader];
  assert.ok(address);
  const client = await connect({ host: address.host, port: address.port, timeoutMs: HANG_MS });
  for (let at = 0; at < 10; at++) await client.command(['SET', `k${at}`, 'v']);
  await client.execute(['AUTH', 'nobody', 'x']);
  const writes = `raftkv_writes_total{node="${leader}"}`;
  const refusals = `raftkv_gateway_auth_failures_total{node="${leader}"}`;
  const text = await eventually('ten writes and a wrong password', async () => {
    const response = await ask('/metrics');
    assert.is(response.status, 200);
    assert.match(response.headers.get('content-type') ?? '', /^text\/plain; version=0\.0\.4/);
    const body = await response.text();
    return sample(body, writes) === 10 && sample(body, refusals) === 1 ? body : undefined;
  });
  assert.is(sample(text, 'raftkv_has_leader'), 1);
  assert.is(sample(text, `raftkv_write_duration_seconds_count{node="${leader}"}`), 10);
  assert.is(sample(text, 'raftkv_quorum_nodes'), 2);
  assert.is(sample(text, `raftkv_node_is_leader{node="${leader}"}`), 1);
  assert.is(sample(text, `raftkv_store_keys{node="${leader}"}`), 10);
  for (let node = 0; node < 3; node++) assert.is(sample(text, `raftkv_node_up{node="${node}"}`), 1);
  const sent = sample(text, `raftkv_link_sent_messages_total{from="${leader}",to="${(leader + 1) % 3}"}`);
  assert.ok(sent !== undefined && sent > 0);
  client.close();
});

test('every released metric keeps its name and its labels', async () => {
  const released = readProjectText(
    new URL('../../../tests/ops/metrics/released-series.txt', import.meta.url),
  );
  const text = (await (await ask('/metrics')).text()).replace(/="[^"]*"/g, '');
  for (const series of released.trim().split('\n')) assert.ok(text.includes(`\n${series} `), series);
});

test('a full store shows its limit, and counts each -OOM once', async () => {
  const leader = await cluster.waitForLeader(PATIENTLY);
  const address = (await cluster.status()).nodes[leader];
  assert.ok(address);
  const open = () => connect({ host: address.host, port: address.port, timeoutMs: HANG_MS });
  const [client, queuing] = [await open(), await open()];
  await queuing.command(['MULTI']);
  await queuing.command(['SET', 'k', 'v']);
  for (const key of ['a', 'b']) await client.command(['SETRANGE', key, '600000', 'x']);
  await queuing.execute(['EXEC']);
  await client.execute(['SET', 'k', 'v']);
  await client.execute(['EVAL', 'return redis.call("SET", "k", "v")', '0']);
  await client.execute(['SET', 'no value']);
  await client.command(['CONFIG', 'RESETSTAT']);
  await client.command(['GET', 'k']);
  const ofLeader = async (name: string) =>
    sample(await (await ask('/metrics')).text(), `raftkv_${name}{node="${leader}"}`);
  await eventually('a report with the read', async () => (await ofLeader('reads_total')) || undefined);
  assert.is(await ofLeader('gateway_refused_commands_total'), 3);
  assert.is(await ofLeader('store_limit_bytes'), 2 ** 20);
  assert.is((await ofLeader('store_used_ratio'))?.toFixed(1), '1.1');
  await client.command(['DEL', 'a', 'b']);
  client.close();
  queuing.close();
  await cluster.waitFor(({ nodes }) => nodes.every(({ health }) => health?.state === 'ok'), PATIENTLY);
  await cluster.waitForConverged(PATIENTLY);
});

test('every sample has a help and a type, and none is not a number', async () => {
  const lines = (await (await ask('/metrics')).text()).split('\n').filter(line => line !== '');
  const typed = new Set(
    lines.flatMap(line => /^# TYPE (\S+) (?:gauge|counter|histogram)$/.exec(line)?.[1] ?? []),
  );
  const helped = new Set(lines.flatMap(line => /^# HELP (\S+) \S/.exec(line)?.[1] ?? []));
  for (const line of lines.filter(each => !each.startsWith('#'))) {
    const [, series = '', value = ''] = /^(\w+)(?:\{[^}]*\})? (\S+)$/.exec(line) ?? [];
    const name = series.replace(/_(bucket|sum|count)$/, '');
    assert.ok(typed.has(name) && helped.has(name), line);
    assert.ok(Number.isFinite(Number(value)), line);
  }
  assert.ok(typed.size > 30);
});

test('the page about metrics lists each with its type, and no other', async () => {
  const page = readProjectText(new URL('../../../docs/reference/metrics.md', import.meta.url));
  const items = page.match(/^- `raftkv_.*/gm)?.join() ?? '';
  const listed = [...items.matchAll(/`(raftkv_\w+)`/g)].map(
    ([, name = '']) =>
      `${name} ${name.endsWith('_total') ? 'counter' : name.endsWith('_duration_seconds') ? 'histogram' : 'gauge'}`,
  );
  const text = await (await ask('/metrics')).text();
  const told = [...text.matchAll(/^# TYPE (raftkv_\S+) (\w+)$/gm)].map(([, name, type]) => `${name} ${type}`);
  assert.equal(listed.toSorted(), told.toSorted());
});

test('a cluster without link certificates reports no expiry', async () => {
  assert.not.match(await (await ask('/metrics')).text(), /^raftkv_link_certificate_expiry/m);
});

test('a paused leader keeps its data and its totals, but does not lead', async () => {
  const leader = await cluster.waitForLeader(PATIENTLY);
  await cluster.pause(leader);
  const text = await (await ask('/metrics')).text();
  await cluster.resume(leader);
  await cluster.waitForLeader(PATIENTLY);
  const ofLeader = (name: string) => sample(text, `raftkv_${name}{node="${leader}"}`);
  assert.equal(['node_up', 'node_is_leader', 'store_keys'].map(ofLeader), [0, 0, 10]);
  for (const name of ['raft_applied_index', 'node_mailbox_frames', 'writes_total'])
    assert.type(ofLeader(name), 'number', name);
});

test('health is 200 while there is a leader and 503 while there is none', async () => {
  const healthy = await ask('/health');
  assert.is(healthy.status, 200);
  const told = (await healthy.json()) as { status: string; leader: number; nodesUp: number };
  assert.is(told.status, 'ok');
  assert.is(told.nodesUp, 3);
  await cluster.kill(0);
  await cluster.kill(1);
  await eventually('unhealthy', async () => ((await ask('/health')).status === 503 ? true : undefined));
  const text = await (await ask('/metrics')).text();
  assert.is(sample(text, 'raftkv_has_leader'), 0);
  assert.is(sample(text, 'raftkv_node_up{node="0"}'), 0);
  assert.equal(text.match(/^\w+(?=\{node="0")/gm), [
    'raftkv_node_up',
    'raftkv_node_restarts_total',
    'raftkv_node_health',
  ]);
  await cluster.revive(0);
  await cluster.revive(1);
  await cluster.waitForLeader(PATIENTLY);
  assert.is((await ask('/health')).status, 200);
});

test('before the cluster is there the process is alive and not healthy', async () => {
  const starting = await startMetricsServer({ host: '127.0.0.1', port: 0, status: async () => null });
  const at = { port: starting.port };
  try {
    const health = await ask('/health', at);
    assert.equal([health.status, await health.json()], [503, { status: 'starting' }]);
    assert.is((await ask('/live', at)).status, 200);
    assert.is(sample(await (await ask('/metrics', at)).text(), 'raftkv_has_leader'), 0);
  } finally {
    await starting.close();
  }
});

test('a silent runtime counts as stalled, also if the calls for its status time out', async () => {
  const TIMEOUT_MS = 100;
  let isSilent = false;
  const status = async () => {
    if (!isSilent) return cluster.status();
    await delay(TIMEOUT_MS);
    throw new RpcTimeout('the runtime', 'status', TIMEOUT_MS);
  };
  const silent = await startMetricsServer({ host: '127.0.0.1', port: 0, status });
  const at = { port: silent.port };
  const untilHealth = (wanted: RegExp) =>
    eventually(`${wanted}`, async () => wanted.test(await (await ask('/health', at)).text()) || undefined);
  try {
    await untilHealth(/"ok"/);
    isSilent = true;
    await untilHealth(/"stalled"/);
    assert.is((await ask('/metrics', at)).status, 200);
    isSilent = false;
    await untilHealth(/"ok"/);
  } finally {
    isSilent = false;
    await silent.close();
  }
});

test('each host tells of its own nodes and links, so that sums count nothing twice', async () => {
  const status = await cluster.status();
  const hosts = ['a', 'b', 'b'];
  const spread = { ...status, nodes: status.nodes.map((node, i) => ({ ...node, host: hosts[i] ?? '' })) };
  const samples = async (host?: string): Promise<readonly string[]> =>
    (await clusterMetrics(spread, host)).split('\n').filter(line => /\{(node|from)=/.test(line));
  const [ofFirst, ofSecond, all] = [await samples('a'), await samples('b'), await samples()];
  assert.ok(ofFirst.length > 0 && ofFirst.every(line => /\{(node|from)="0"/.test(line)));
  assert.equal([...ofFirst, ...ofSecond].toSorted(), all.toSorted());
});

test('HEAD and OPTIONS are answered as GET; other paths and methods are refused', async () => {
  assert.is((await ask('/health', { method: 'OPTIONS' })).status, 200);
  assert.is((await ask('/')).status, 404);
  assert.is((await ask('/metrics', { method: 'POST', body: 'x' })).status, 405);
  const head = await ask('/health', { method: 'HEAD' });
  assert.is(head.status, 200);
  assert.is(await head.text(), '');
});

test('a port in use is an error with its code', async () => {
  const again = startMetricsServer({ host: '127.0.0.1', port: server.port, status: () => cluster.status() });
  const error = await again.catch((reason: unknown) => reason);
  assert.ok(error instanceof Error && 'code' in error && error.code === 'EADDRINUSE');
});

test.run();
