/**
 * Compares what a client receives from a real Redis with and without the gateway in between, byte by byte. The requests arrive in pieces of
 * any size, without faults, with a fault that strikes nothing, and while calls are recorded.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../../src/base/random.ts';
import { FaultList } from '../../../../src/cluster/control/clients/fault-list.ts';
import type { ProxyServer } from '../../../../tools/try/proxy/proxy-server.ts';
import { encode, RawClient, until } from '../../../cluster/gateway/helpers.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { freePort, openProxy } from './redis-setup.ts';

const suiteName = 'bytes in front of a real Redis';
const long = 'x'.repeat(200_000);

/** Lines of commands, each as one pipeline. A line that is not a list is sent unchanged. */
const PIPELINES: Readonly<Record<string, readonly (readonly string[] | string)[]>> = {
  'types of replies': [
    ['set', 'k', 'a\r\nb'],
    ['get', 'k'],
    ['get', 'none'],
    ['incr', 'n'],
    ['rpush', 'l', 'a', '', 'c'],
    ['lrange', 'l', '0', '-1'],
    ['incr', 'l'],
    ['nonsense', '1'],
    ['get'],
  ],
  RESP3: [
    ['hello', '3', 'setname', 'me'],
    ['hset', 'h', 'a', '1'],
    ['hgetall', 'h'],
    ['zadd', 'z', '1.5', 'a'],
    ['zscore', 'z', 'a'],
    ['client', 'getname'],
    ['get', 'none'],
    ['client', 'tracking', 'on'],
    ['get', 'h2'],
    ['set', 'h2', '1'],
    ['hello', '2'],
    ['hgetall', 'h'],
  ],
  transactions: [
    ['multi'],
    ['set', 'a', '1'],
    ['lpush', 'a', 'b'],
    ['exec'],
    ['multi'],
    ['get'],
    ['exec'],
    ['multi'],
    ['incr', 'a'],
    ['discard'],
    ['get', 'a'],
    ['watch', 'a'],
    ['set', 'a', '2'],
    ['multi'],
    ['get', 'a'],
    ['exec'],
  ],
  subscriptions: [
    ['subscribe', 'one', 'two'],
    ['psubscribe', 'x*'],
    ['ping'],
    ['unsubscribe', 'one'],
    ['unsubscribe'],
    ['get', 'k'],
    ['punsubscribe'],
    ['unsubscribe'],
    ['get', 'none'],
  ],
  'replies that are turned off': [
    ['client', 'reply', 'skip'],
    ['set', 'a', '1'],
    ['get', 'a'],
    ['client', 'reply', 'off'],
    ['incr', 'a'],
    ['nonsense'],
    ['client', 'reply', 'on'],
    ['get', 'a'],
  ],
  'long values': [
    ['set', 'long', long],
    ['get', 'long'],
    ['append', 'long', long],
    ['strlen', 'long'],
    ['get', 'long'],
  ],
  'scripts and blocking commands': [
    ['eval', 'return {1,{2,"a"},redis.call("incr",KEYS[1])}', '1', 'n'],
    ['evalsha', 'ffffffffffffffffffffffffffffffffffffffff', '0'],
    ['rpush', 'q', 'job'],
    ['blpop', 'q', '1'],
    ['blpop', 'q', '0.01'],
    ['xadd', 's', '1-1', 'a', 'b'],
    ['xread', 'block', '10', 'streams', 's', '0'],
  ],
  'other databases, and the state at the start': [
    ['select', '7'],
    ['set', 'there', '1'],
    ['del', 'there'],
    ['select', 'x'],
    ['reset'],
    ['get', 'there'],
  ],
  'inline commands': ['PING\r\n', '\r\n', 'set  i "a b"\r\n', 'get i\n', 'get i\r\n'],
  'a request that is none': ['*1\r\n$4\r\nping\r\n', '*1\r\nping\r\n'],
  'unbalanced quotes': ['ping\r\n', 'set a "b\r\n'],
};

/** After these the server closes the connection. Bytes that arrive later would reset it, and the client could lose the error. */
const LAST_WORDS: ReadonlySet<string> = new Set(['a request that is none', 'unbalanced quotes']);

/** Ends every pipeline whose connection stays open, so that the test knows when all replies have arrived. */
const END = 'the last reply';

async function answersOf(port: number, bytes: string, random: Random | null): Promise<string> {
  const client = await RawClient.open(port);
  for (let at = 0; at < bytes.length;) {
    const most =
      random === null ? bytes.length : random.chance(0.5) ? 1 + random.below(12) : 1 + random.below(70_000);
    client.send(bytes.slice(at, at + most));
    at += most;
    if (random !== null && !client.closed) await new Promise(resolve => setImmediate(resolve));
  }
  await until('the last reply', () => client.closed || client.received.includes(END));
  client.close();
  // Each connection has its own number.
  return client.received.replace(/(\$2\r\nid\r\n):\d+/g, '$1:0');
}

/** Number of connections to the server, including the one that asks. */
async function connectionsAt(port: number): Promise<number> {
  const client = await RawClient.open(port);
  client.send(encode(['client', 'list']) + encode(['echo', END]));
  await until('the list', () => client.received.includes(END));
  client.close();
  return client.received.split(' addr=').length - 1;
}

interface Context {
  port: number;
  redis: RedisProcess;
  proxy: ProxyServer;
}

for (const version of [7, 8]) {
  const test = suite<Context>(`${suiteName} ${version}`);
  if (!isRedisInstalled(version)) {
    test.skip('it is not installed', () => undefined);
    test.run();
    continue;
  }
  test.before(async context => {
    context.port = await freePort();
    context.redis = await RedisProcess.start(context.port, version);
    context.proxy = await openProxy(context.port);
  });
  test.after(async ({ redis, proxy }) => {
    await proxy.close();
    await redis.stop();
  });

  for (const [name, requests] of Object.entries(PIPELINES)) {
    const isLast = LAST_WORDS.has(name);
    const all = isLast ? requests : [...requests, ['echo', END]];
    const text = all.map(each => (typeof each === 'string' ? each : encode(each))).join('');
    test(name, async ({ port, redis, proxy }) => {
      const random = new Random(version);
      await redis.call(['FLUSHALL']);
      const expected = await answersOf(port, text, null);
      const faults = new FaultList({ seed: 1, onExpired: () => undefined });
      for (const watch of ['nothing', 'faults', 'calls', 'both']) {
        if (watch === 'faults' || watch === 'both') {
          const commands = { name: 'geoadd', key: null };
          const about = { clients: {}, next: null, probability: 1, forMs: null };
          faults.add({ ...about, commands, effect: { kind: 'lose-reply' } });
        } else faults.heal();
        proxy.clients.setClientFaults(faults.shared);
        proxy.clients.recordCalls(watch === 'calls' || watch === 'both');
        for (const pieces of isLast ? [null, null] : [null, random, random]) {
          await redis.call(['FLUSHALL']);
          const found = await answersOf(proxy.port, text, pieces);
          assert.ok(found === expected, `${watch}: ${shown(found)} instead of ${shown(expected)}`);
        }
      }
      proxy.clients.recordCalls(false);
      faults.dispose();
    });
  }

  test('what MONITOR prints does not count as replies', async ({ proxy }) => {
    const [monitor, other] = [await RawClient.open(proxy.port), await RawClient.open(proxy.port)];
    monitor.command('monitor');
    await monitor.expect('+OK\r\n');
    other.command('set', 'seen', '1');
    await until('the line', () => /^\+\d+\.\d+ \[0 [^\]]+\] "set" "seen" "1"\r\n$/.test(monitor.received));
    proxy.clients.recordCalls(true);
    monitor.received = '';
    other.command('get', 'seen');
    await until('the next line', () => monitor.received.includes('"get" "seen"'));
    proxy.clients.recordCalls(false);
    monitor.close();
    other.close();
  });

  test('the server closes the connections of clients that leave', async ({ port, proxy }) => {
    const clients = await Promise.all(Array.from({ length: 5 }, () => RawClient.open(proxy.port)));
    for (const client of clients) client.command('blpop', 'never', '0');
    await until('they wait', () => proxy.clientCount === 5);
    for (const client of clients) client.close();
    // The test has a connection of its own, and opens a second one for its queries.
    while ((await connectionsAt(port)) > 2) await new Promise(resolve => setImmediate(resolve));
    assert.is(proxy.clientCount, 0);
  });
  test.run();
}

const shown = (text: string): string => JSON.stringify(text.length > 600 ? `${text.slice(0, 600)}…` : text);
