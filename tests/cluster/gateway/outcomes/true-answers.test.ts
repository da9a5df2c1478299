/** Tests that a node behaves as it reports, and that its types are those of Redis. */

import { createHash } from 'node:crypto';
import { connect } from 'node:net';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { NO_STORE_LIMIT } from '../../../../src/store/kv/limits.ts';
import { encode, inMemoryOnly, RawClient, startGateway, until } from '../helpers.ts';

const test = suite('true answers');

async function asked(port: number, ...words: readonly string[]): Promise<string> {
  const client = await RawClient.open(port);
  client.socket.write(encode(['HELLO', '3']));
  await until('a greeting', () => client.received.includes('modules'));
  client.socket.write(encode(['PING', 'before']));
  await until('a pong', () => client.received.endsWith('before\r\n'));
  client.received = '';
  client.socket.write(encode(words) + encode(['PING', 'behind']));
  await until('an answer', () => client.received.endsWith('$6\r\nbehind\r\n'));
  client.close();
  return client.received.slice(0, -'$6\r\nbehind\r\n'.length);
}

test('what nobody does is refused: eviction, other TLS, more replicas than have every write', async () => {
  const nodes = [0, 1, 2].map(node => ({ node, host: '127.0.0.1', port: 7000 + node }));
  const { gateway, port } = await startGateway({ nodes });
  const set = (name: string, value: string): Promise<string> => asked(port, 'CONFIG', 'SET', name, value);
  assert.match(await set('maxmemory-policy', 'allkeys-lru'), /^-ERR .*nothing is ever evicted/);
  assert.match(await set('maxmemory-policy', 'volatile-ttl'), /^-ERR /);
  assert.is(await set('maxmemory-policy', 'noeviction'), '+OK\r\n');
  assert.match(await set('tls-auth-clients', 'no'), /^-ERR .*tls_cert/);
  assert.is(await set('min-replicas-to-write', '1'), '+OK\r\n');
  assert.match(await set('min-replicas-to-write', '2'), /^-ERR .*between 0 and 1/);
  await gateway.close();
});

test('the memory limit in force is the one that INFO and CONFIG GET tell', async () => {
  const { gateway, port } = await startGateway({ dataLimit: { ...NO_STORE_LIMIT, bytes: 50_000_000 } });
  const told = async (): Promise<readonly (string | undefined)[]> => [
    /maxmemory\r\n\$\d+\r\n(\d+)/.exec(await asked(port, 'CONFIG', 'GET', 'maxmemory'))?.[1],
    /\nmaxmemory:(\d+)/.exec(await asked(port, 'INFO', 'memory'))?.[1],
  ];
  assert.equal(await told(), ['50000000', '50000000']);
  await asked(port, 'CONFIG', 'SET', 'maxmemory', '1000000');
  assert.equal(await told(), ['1000000', '1000000']);
  await asked(port, 'CONFIG', 'SET', 'maxmemory', '60000000');
  assert.equal(await told(), ['50000000', '50000000']);
  await asked(port, 'CONFIG', 'SET', 'maxmemory', '0');
  assert.equal(await told(), ['50000000', '50000000']);
  await gateway.close();
});

test('tcp-keepalive holds for who connects from then on', async () => {
  const { gateway, port } = await startGateway();
  const seen: unknown[][] = [];
  const { Socket } = await import('node:net');
  const before = Socket.prototype.setKeepAlive;
  Socket.prototype.setKeepAlive = function (...args: unknown[]) {
    seen.push(args);
    return Reflect.apply(before, this, args);
  };
  try {
    await asked(port, 'CONFIG', 'SET', 'tcp-keepalive', '7');
    await asked(port, 'PING');
    await asked(port, 'CONFIG', 'SET', 'tcp-keepalive', '0');
    await asked(port, 'PING');
  } finally {
    Socket.prototype.setKeepAlive = before;
  }
  const delays = seen.map(([isOn, delay]) => (isOn === true ? delay : 'off'));
  assert.equal(delays, [300_000, 7_000, 7_000, 'off']);
  await gateway.close();
});

const hasLoopbackRange = process.platform === 'linux';
const withLoopbackRange = hasLoopbackRange ? test : test.skip;
if (!hasLoopbackRange) process.stdout.write('skipped: a test that needs the loopback addresses of Linux\n');

withLoopbackRange(
  'a node at every address of its machine is told by the one that the client came to',
  async () => {
    const nodes = [0, 1].map(node => ({ node, host: '0.0.0.0', port: 7000 + node }));
    const passwordSha256 = createHash('sha256').update('secret').digest('hex');
    const users = [{ name: 'default', role: 'admin', passwordSha256 }] as const;
    const { gateway, engine, port } = await startGateway({ host: '0.0.0.0', nodes, users });
    engine.hint = { node: 1, host: '0.0.0.0', port: 7001 };
    const at = async (host: string, ...words: readonly string[]): Promise<string> => {
      const socket = connect({ host, port });
      let received = '';
      socket.on('data', chunk => {
        received += chunk.toString();
      });
      socket.write(encode(['AUTH', 'secret']) + encode(words) + encode(['PING', 'behind']));
      await until('an answer', () => received.endsWith('behind\r\n'));
      socket.destroy();
      return received;
    };
    for (const host of ['127.0.0.1', '127.0.0.9']) {
      const told = [
        await at(host, 'CLUSTER', 'SLOTS'),
        await at(host, 'CLUSTER', 'NODES'),
        await at(host, 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster'),
        await at(host, 'ROLE'),
        await at(host, 'INFO', 'replication'),
      ];
      for (const text of told) assert.ok(text.includes(host) && !text.includes('0.0.0.0'), text);
    }
    const id = async (host: string): Promise<string> => at(host, 'CLUSTER', 'MYID');
    assert.is(await id('127.0.0.1'), await id('127.0.0.9'));
    await at('127.0.0.1', 'CONFIG', 'SET', 'cluster-announce-ip', 'cache.example.org');
    assert.match(await at('127.0.0.1', 'CLUSTER', 'SLOTS'), /cache\.example\.org/);
    await gateway.close();
  },
);

test('RESP3 has the types of Redis', async () => {
  const { gateway, port } = await startGateway();
  for (const command of ['CLIENT LIST', 'CLIENT INFO', 'CLUSTER INFO', 'CLUSTER NODES', 'INFO server']) {
    assert.match(await asked(port, ...command.split(' ')), /^=\d+\r\ntxt:/, command);
  }
  assert.is(await asked(port, 'CLIENT', 'LIST', 'ID', 'x'), '-ERR Invalid client ID\r\n');
  await gateway.close();
});

inMemoryOnly(test)('where keys are: the specifications that COMMAND INFO tells find them', async () => {
  const { gateway, port } = await startGateway();
  const redis = new Redis({ port, host: '127.0.0.1' });
  const specifications = async (name: string): Promise<unknown> => {
    const [described] = (await redis.call('COMMAND', 'INFO', name)) as readonly (readonly unknown[])[];
    return described?.[8];
  };
  const search = (type: string, ...spec: readonly unknown[]) => ['type', type, 'spec', spec];
  assert.equal(await specifications('MSET'), [
    ['flags', ['OW', 'update'], 'begin_search', search('index', 'index', 1)].concat([
      'find_keys',
      search('range', 'lastkey', -1, 'keystep', 2, 'limit', 0),
    ]),
  ]);
  const [script] = (await specifications('EVAL')) as readonly unknown[][];
  assert.equal(script?.at(-1), search('keynum', 'keynumidx', 0, 'firstkey', 1, 'keystep', 1));
  const [stream] = (await specifications('XREAD')) as readonly unknown[][];
  assert.equal(stream?.[3], search('keyword', 'keyword', 'STREAMS', 'startfrom', 1));
  const [pairs] = (await specifications('MSETEX')) as readonly unknown[][];
  assert.equal(pairs?.at(-1), search('keynum', 'keynumidx', 0, 'firstkey', 1, 'keystep', 2));
  const flags = async (name: string): Promise<readonly unknown[]> =>
    ((await specifications(name)) as readonly unknown[][]).map(each => each[1]);
  assert.equal(await flags('HEXPIRE'), [['RW', 'update']]);
  assert.equal(await flags('LMOVE'), [
    ['RW', 'access', 'delete'],
    ['RW', 'insert'],
  ]);
  assert.equal(await flags('SORT'), [
    ['RO', 'access'],
    ['RO', 'access'],
    ['OW', 'update'],
  ]);
  assert.equal(await specifications('PING'), []);
  redis.disconnect();
  await gateway.close();
});

test.run();
