/**
 * Tests the session stores of web applications while the leader is killed.
 *
 * ioredis imitates the indexed repository of Spring Session: it inspects the server, enables the necessary events, and is notified when a
 * session expires.
 *
 * @module
 */
import { RedisStore } from 'connect-redis';
import { createClient } from 'redis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../helpers/free-ports.ts';
import { ProgramCluster } from '../helpers/program-cluster.ts';
import { eventually } from '../helpers/serve.ts';

const SESSIONS = 10;
const VISITS = 100;
const PREFIX = 'spring:session:sessions:';

const test = suite('session store');
const cluster = new ProgramCluster(await freePorts(10));

test.before(() => cluster.start());
test.after(() => cluster.end());

test('Spring Session, its commands: start-up by CONFIG, and expiry events arrive', () =>
  cluster.whileLeaderDies(async (one, other) => {
    const [writer, listener] = [cluster.client(one), cluster.client(other)];
    const info = await writer.info('server');
    assert.match(info, /^redis_version:7\.\d+\.\d+\r$/m);
    for (const client of [writer, listener]) {
      const [, events = ''] = (await client.config('GET', 'notify-keyspace-events')) as string[];
      const wanted = [...new Set(`${events}Egx`)].join('');
      assert.is(await client.config('SET', 'notify-keyspace-events', wanted), 'OK');
    }
    const expired = new Set<string>();
    listener.on('pmessage', (_pattern, _channel, key: string) => expired.add(key));
    await listener.psubscribe('__keyevent@*__:del', '__keyevent@*__:expired');
    const ids = Array.from({ length: SESSIONS }, (_, number) => `${PREFIX}expires:${number}`);
    for (const [number, id] of ids.entries()) {
      await writer.hset(`${PREFIX}${number}`, { creationTime: Date.now(), maxInactiveInterval: 1800 });
      await writer.expire(`${PREFIX}${number}`, 2100);
      await writer.append(id, '');
      await writer.pexpire(id, 100 + 100 * number);
    }
    await eventually('all expired sessions', async () =>
      ids.every(id => expired.has(id)) ? true : undefined,
    );
    assert.is(await writer.exists(...ids), 0);
  }));

test('connect-redis: every visit is counted, whichever of two servers a visitor comes to', () =>
  cluster.whileLeaderDies(async (...nodes) => {
    const clients = nodes.map(node => createClient({ url: cluster.urlOf(node) }));
    for (const client of clients) await client.on('error', () => undefined).connect();
    const servers = clients.map(client => new RedisStore({ client, prefix: 'visits:' }));
    const ids = Array.from({ length: SESSIONS }, (_, number) => `visitor-${number}`);
    const saved = (visits: number) => ({ cookie: { originalMaxAge: 60_000 }, visits });
    await Promise.all(
      ids.map(async id => {
        for (let visit = 1; visit <= VISITS; visit++) {
          const server = servers[visit % servers.length] as RedisStore;
          const session = await server.get(id);
          assert.equal(session, visit === 1 ? null : saved(visit - 1));
          await server.set(id, saved(visit) as never);
        }
      }),
    );
    const [one, other] = servers as [RedisStore, RedisStore];
    await one.destroy('visitor-0');
    assert.equal((await other.ids()).sort(), ids.slice(1));
    for (const client of clients) client.destroy();
  }));

test.run();
