/** Tests that the alarms of a real etcd are visible, and that the remedy of the manual ends them. */
import * as assert from 'node:assert/strict';
import { Etcd3 } from 'etcd3';
import { test } from 'uvu';
import { startEtcdCluster } from '../../src/cluster/external/etcd/start-etcd-cluster.ts';
import { EtcdClient } from '../../src/store/engine/etcd/etcd-client.ts';
import { KeyRange } from '../../src/store/engine/etcd/key-range.ts';
import { MemberWatch } from '../../src/store/engine/etcd/member-watch.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { eventually, raftkv, startServer, workspace } from '../helpers/serve.ts';
import { EtcdMembers, hasEtcd } from '../helpers/servers/etcd-members.ts';

const PORT = await freePorts(10);
const [METRICS_PORT, ETCD_PORT] = [PORT + 5, PORT + 6];
const check = hasEtcd ? test : test.skip;

const connectTo = (hosts: string): Etcd3 =>
  new Etcd3({ hosts, grpcOptions: { 'grpc.enable_http_proxy': 0 } });

const untilHealth = (code: number): Promise<string> =>
  eventually(`/health to be ${code}`, async () => {
    const reply = await fetch(`http://127.0.0.1:${METRICS_PORT}/health`);
    const text = await reply.text();
    return reply.status === code && !text.includes('no-leader') ? text : undefined;
  });

async function checkAlarm(
  flags: readonly string[],
  endpoint: string,
  raise: (etcd: Etcd3) => Promise<unknown>,
): Promise<void> {
  const place = workspace(1, PORT, [`metrics_port: ${METRICS_PORT}`]);
  const server = await startServer([place.config, '--engine', 'etcd', ...flags]);
  const etcd = connectTo(endpoint);
  try {
    await untilHealth(200);
    await raise(etcd);
    assert.match(await untilHealth(503), /"read-only".*"etcd-full"/);
    assert.match(raftkv('status', place.config).stdout, /alarm NOSPACE/);

    await etcd.kv.compact({ revision: (await etcd.maintenance.status()).header.revision, physical: true });
    await etcd.maintenance.defragment();
    for (const alarm of (await etcd.maintenance.alarm({ action: 'Get' })).alarms)
      await etcd.maintenance.alarm({ action: 'Deactivate', ...alarm });
    await untilHealth(200);
    await etcd.put('key').value('fits');
  } finally {
    etcd.close();
    await server.end('SIGTERM');
    place.remove();
  }
  assert.match(server.output(), /health etcd-full.*health ok/s);
}

async function alarmsWithoutStatus(endpoints: readonly string[]): Promise<readonly string[]> {
  const client = new EtcdClient({ endpoints });
  for (const { maintenance } of client.members)
    maintenance.status = () =>
      Promise.reject(new Error('7 PERMISSION_DENIED: etcdserver: permission denied'));
  const watch = new MemberWatch(client, endpoints, new KeyRange('raftkv/').beginningWith(''));
  try {
    await watch.start();
    return await eventually('an alarm', async () => (watch.alarms.length > 0 ? watch.alarms : undefined));
  } finally {
    watch.close();
    client.close();
  }
}

check(
  'a gateway shows that old versions have filled etcd, also to a user who may not ask for the status',
  async () => {
    await using members = await EtcdMembers.start(1, ['--quota-backend-bytes', '2000000']);
    const [endpoint = ''] = members.endpoints;
    const fill = async (): Promise<void> => {
      // The errors open the circuit breaker of this client.
      const etcd = connectTo(endpoint);
      await assert
        .rejects(async () => {
          for (;;) await etcd.put('key').value('x'.repeat(50_000));
        }, /space exceeded/)
        .finally(() => etcd.close());
      assert.deepEqual(await alarmsWithoutStatus(members.endpoints), ['NOSPACE']);
    };
    await checkAlarm(['--endpoints', endpoint], endpoint, fill);
  },
);

check('a spawned etcd shows its alarm', () =>
  checkAlarm(['--spawn', '1', '--memory', '--etcd-port', String(ETCD_PORT)], `127.0.0.1:${ETCD_PORT}`, etcd =>
    etcd.maintenance.alarm({ action: 'Activate', memberID: 1, alarm: 'Nospace' }),
  ),
);

inLongForm(check)('a spawned etcd drops old versions by itself', async () => {
  await using cluster = await startEtcdCluster({
    nodes: 1,
    config: { servers: ['127.0.0.1'], portStart: 0, heartbeatMs: 20 },
  });
  for (let write = 0; write < 20; write++) await cluster.put('key', `${write}`.padEnd(500_000));
  await cluster.waitFor(({ nodes }) => (nodes[0]?.dataBytes ?? 0) > 5_000_000, { timeoutMs: HANG_MS });
  await eventually('the compaction', async () => {
    await cluster.put('small', 'write');
    return ((await cluster.status()).nodes[0]?.dataBytes ?? 0) < 3_000_000 || undefined;
  });
});

test.run();
