/**
 * Tests what the first write of a key waits for in a database that was empty.
 *
 * @module
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import * as assert from 'uvu/assert';
import { encode, RawClient, until } from '../../../cluster/gateway/helpers.ts';
import { send, withSharedRedis } from './shared-redis.ts';

interface Link {
  readonly port: number;
  /** The server's side of the connection that has sent MONITOR. */
  monitor: Socket | null;
  /** What has been sent on that connection since. */
  afterMonitor: string;
  /** The request waits while `server` is corked. */
  onRequest: (text: string, server: Socket) => void;
}

/** Runs `use` with a port that leads to the server. */
async function overLink(port: number, use: (link: Link) => Promise<void>): Promise<void> {
  const listener = createServer(client => {
    const server = connect(port, '127.0.0.1');
    client.on('data', bytes => {
      if (link.monitor === server) link.afterMonitor += bytes;
      if (bytes.includes('MONITOR')) link.monitor = server;
      link.onRequest(String(bytes), server);
      server.write(bytes);
    });
    server.on('data', bytes => client.write(bytes));
    for (const [one, other] of [
      [client, server],
      [server, client],
    ] as const)
      one.on('error', () => one.destroy()).on('close', () => other.destroy());
  }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const link: Link = {
    port: (listener.address() as AddressInfo).port,
    monitor: null,
    afterMonitor: '',
    onRequest: () => {},
  };
  await use(link).finally(() => listener.close());
}

withSharedRedis('the first write of a key', ({ test, told, inFront }) => {
  for (const right of ['+ping', '-ping']) {
    test(`waits for late output of MONITOR, and reads do not (${right})`, ({ redis, port }) =>
      overLink(port, link =>
        inFront(link.port, async (proxy, footprint) => {
          await send(proxy.port, ['set', 'first', '1']);
          await redis.call(['acl', 'setuser', 'default', right]);
          link.monitor?.pause();
          link.afterMonitor = '';
          await redis.call(['set', 'seeded', 'theirs']);
          const replies = send(proxy.port, ['del', 'seeded']);
          await until('the question', () => link.afterMonitor.includes('PING'));
          assert.match(await send(proxy.port, ['get', 'seeded']), /theirs/);
          link.monitor?.resume();
          assert.match(await replies, /^:1/);
          await footprint.reset();
          assert.equal([await redis.call(['mget', 'first', 'seeded']), told], [[null, 'theirs'], []]);
        }),
      ));
  }

  test('by a script waits for a copy that another connection has begun', ({ redis, port }) =>
    overLink(port, link =>
      inFront(link.port, async (proxy, footprint) => {
        const remove = ['eval', 'redis.call("del", ARGV[1])', '0', 'seeded'];
        await send(proxy.port, remove.with(3, 'first'));
        await redis.call(['set', 'seeded', 'theirs']);
        let copying: Socket | undefined;
        link.onRequest = (text, server) => {
          if (copying !== undefined || !text.includes(encode(['DUMP', 'seeded']))) return;
          copying = server;
          server.cork();
        };
        const first = send(proxy.port, remove);
        await until('the copy', () => copying !== undefined);
        const second = send(proxy.port, ['client', 'setname', 'second'], remove);
        await until('the second script', () => proxy.clients.clients().some(({ name }) => name === 'second'));
        // This write arrives later, so the gateway has decided about the second script when it is answered.
        await send(proxy.port, ['set', 'later', '1']);
        copying?.uncork();
        await Promise.all([first, second]);
        await footprint.reset();
        assert.equal([await redis.call(['get', 'seeded']), told], ['theirs', []]);
      }),
    ));

  test('shares one round trip with its pipeline, and is in the file before it is sent', ({ redis, port }) =>
    overLink(port, link =>
      inFront(link.port, async (proxy, footprint) => {
        await send(proxy.port, ['set', 'first', '1']);
        const client = await RawClient.open(proxy.port);
        const keys = Array.from({ length: 100 }, (_, at) => `key:${at}`);
        let noted = '';
        link.onRequest = text => {
          if (text.includes('key:99')) noted ||= readFileSync(footprint.path, 'utf8');
        };
        link.afterMonitor = '';
        client.send(keys.map(key => encode(['set', key, '1'])).join(''));
        await client.expect('+OK\r\n'.repeat(keys.length));
        client.close();
        assert.is(link.afterMonitor, encode(['PING']));
        assert.match(noted, '"key:99"');
        await footprint.reset();
        assert.is(await redis.call(['dbsize']), 0);
      }),
    ));
});
