/**
 * Tests programs that ask sentinels for their master. Every node answers as a sentinel, and the programs continue with the next leader.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeAddress } from '../../../../src/base/client/index.ts';
import { PATIENTLY } from '../../../helpers/hang-limit.ts';
import { eventually } from '../../../helpers/serve.ts';
import { surviveKills, withCluster } from '../cluster.ts';

const test = suite('sentinels');
const PYTHON = '/usr/bin/python3';
const hasRedisPy = spawnSync(PYTHON, ['-c', 'import redis.sentinel']).status === 0;

const sentinelClient = (sentinels: readonly NodeAddress[], role: 'master' | 'slave'): Redis =>
  new Redis({
    sentinels: sentinels.map(({ host, port }) => ({ host, port })),
    name: 'mymaster',
    role,
    sentinelRetryStrategy: () => 50,
    retryStrategy: () => 50,
  });

test('ioredis finds the leader, and the next one when it dies', () =>
  withCluster(false, async (cluster, nodes) => {
    const master = sentinelClient(nodes, 'master');
    const replica = sentinelClient(nodes, 'slave');
    for (const redis of [master, replica]) redis.on('error', () => undefined);
    try {
      const portOf = async (redis: Redis): Promise<number> =>
        Number(/tcp_port:(\d+)/.exec(await redis.info('server'))?.[1]);
      await eventually('the leader and another', async () => {
        const leader = nodes[await cluster.waitForLeader(PATIENTLY)]?.port;
        return ((await portOf(master)) === leader && (await portOf(replica)) !== leader) || undefined;
      });
      await surviveKills(cluster, 2, [
        { set: (key, value) => master.set(key, value), get: key => master.get(key) },
      ]);
    } finally {
      master.disconnect();
      replica.disconnect();
    }
  }));

test('those who listen are told where the master was and is', () =>
  withCluster(false, async (cluster, nodes) => {
    const before = await cluster.waitForLeader(PATIENTLY);
    const after = (before + 1) % nodes.length;
    const listener = new Redis({ ...nodes[after], maxRetriesPerRequest: 1 });
    try {
      const heard = new Promise(resolve => {
        listener.on('message', (channel, message) => resolve([channel, message]));
      });
      await listener.subscribe('+switch-master');
      await cluster.transferLeadership(after);
      const addresses = [before, after].map(node => `${nodes[node]?.host} ${nodes[node]?.port}`);
      assert.equal(await heard, ['+switch-master', `mymaster ${addresses.join(' ')}`]);
    } finally {
      listener.disconnect();
    }
  }));

test('a sentinel answers in the words of Redis', () =>
  withCluster(false, async (cluster, nodes) => {
    const leader = nodes[await cluster.waitForLeader(PATIENTLY)];
    const redis = new Redis({ ...nodes[0], maxRetriesPerRequest: 1 });
    const ask = (...words: string[]) => redis.call('SENTINEL', ...words);
    const failure = (...words: string[]) => ask(...words).catch((error: Error) => error.message);
    try {
      assert.equal(await ask('get-master-addr-by-name', 'mymaster'), [leader?.host, `${leader?.port}`]);
      assert.is(await ask('get-master-addr-by-name', 'other'), null);
      const masters = (await ask('masters')) as string[][];
      assert.equal(masters[0]?.slice(0, 6), [
        'name',
        'mymaster',
        'ip',
        leader?.host,
        'port',
        `${leader?.port}`,
      ]);
      assert.is(((await ask('replicas', 'mymaster')) as string[][]).length, nodes.length - 1);
      assert.is(((await ask('sentinels', 'mymaster')) as string[][]).length, nodes.length - 1);
      for (const name of ['master', 'replicas', 'slaves', 'sentinels']) {
        assert.is(await failure(name, 'other'), 'ERR No such master with that name');
      }
    } finally {
      redis.disconnect();
    }
  }));

const FROM_PYTHON = `
import sys
from redis.sentinel import Sentinel
sentinel = Sentinel([('127.0.0.1', int(port)) for port in sys.argv[1:]], min_other_sentinels=1)
sentinel.master_for('mymaster').set('from', 'python')
print(sentinel.master_for('mymaster').get('from').decode(), sentinel.discover_master('mymaster')[1])
print(len(sentinel.discover_slaves('mymaster')))
`;

(hasRedisPy ? test : test.skip)('redis-py finds master and replicas', () =>
  withCluster(false, async (cluster, nodes) => {
    const leader = nodes[await cluster.waitForLeader(PATIENTLY)];
    const python = spawn(PYTHON, ['-c', FROM_PYTHON, ...nodes.map(({ port }) => `${port}`)]);
    let said = '';
    for (const stream of [python.stdout, python.stderr]) stream.on('data', text => (said += text));
    await new Promise(resolve => python.once('close', resolve));
    assert.is(said, `python ${leader?.port}\n2\n`);
  }),
);

test.run();
