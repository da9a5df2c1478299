/**
 * Sends the same probes to each imitated fault and to a real Redis in the state that the fault stands for. The imitations run on this
 * project's store and on a spawned Redis.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { ExploreError, type RedisServer, startRedis } from '../../helpers/start-redis.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import { freePort } from './proxy/redis-setup.ts';

const tests = suite('imitated faults');
const test = isRedisInstalled(7) ? tests : tests.skip;

/** What the probes need from a deployment. The steps do nothing for an imitation, whose fault strikes at a call. */
interface Deployment {
  readonly open: (at?: 'replica') => Promise<Redis>;
  readonly demote: () => Promise<unknown>;
  readonly restart: () => Promise<unknown>;
  /** Stops replication, once the replica has all writes. */
  readonly lag: () => Promise<unknown>;
  /** Leads new connections to the replica. */
  readonly failOver: () => Promise<unknown>;
  readonly fill: () => Promise<unknown>;
}

type Probes = (deployment: Deployment) => Promise<readonly unknown[]>;

const clients: Redis[] = [];

async function connect(url: string): Promise<Redis> {
  const client = new Redis(url, { retryStrategy: null }).on('error', () => {});
  clients.push(client);
  await once(client, 'ready');
  return client;
}

function disconnectAll(): void {
  for (const client of clients.splice(0)) client.disconnect();
}

async function until(isMet: () => Promise<boolean>): Promise<void> {
  while (!(await isMet())) await sleep(5);
}

/** Errors are compared by their codes. */
const plain = (value: unknown): unknown =>
  value instanceof Error ? value.message.split(' ')[0] : Array.isArray(value) ? value.map(plain) : value;
const answerOf = (call: Promise<unknown>): Promise<unknown> => call.then(plain, plain);

async function onRealRedis(probes: Probes): Promise<readonly unknown[]> {
  const ports = [await freePort(), await freePort()] as const;
  const options = ['--repl-diskless-sync-delay', '0', '--repl-diskless-load', 'swapdb'];
  const primary = await RedisProcess.start(ports[0], 7, options);
  const replica = await RedisProcess.start(ports[1], 7, options);
  let current = ports[0];
  try {
    await replica.call(['REPLICAOF', '127.0.0.1', String(ports[0])]);
    await until(async () =>
      (await replica.callRaw(['INFO', 'replication'])).includes('master_link_status:up'),
    );
    const lag = async (): Promise<void> => {
      await primary.call(['SET', 'synced', '1']);
      await primary.call(['WAIT', '1', '0']);
      await replica.call(['REPLICAOF', 'NO', 'ONE']);
    };
    return await probes({
      open: at => connect(`redis://127.0.0.1:${at === 'replica' ? ports[1] : current}`),
      demote: () => lag().then(() => primary.call(['REPLICAOF', '127.0.0.1', String(ports[1])])),
      restart: () => primary.call(['SCRIPT', 'FLUSH']),
      lag,
      failOver: async () => (current = ports[1]),
      fill: async () => {
        await primary.call(['CONFIG', 'SET', 'maxmemory', '1']);
        await primary.call(['CONFIG', 'SET', 'maxmemory', '0']);
      },
    });
  } finally {
    disconnectAll();
    await Promise.all([primary.stop(), replica.stop()]);
  }
}

/** `explore` runs the probes twice without the fault, and then with it. */
async function imitated(server: RedisServer, fault: string, probes: Probes): Promise<readonly unknown[]> {
  const results: (readonly unknown[])[] = [];
  const nothing = async (): Promise<void> => {};
  const steps = { demote: nothing, restart: nothing, lag: nothing, failOver: nothing, fill: nothing };
  const body = async (): Promise<void> => {
    if (results.length < 2) return void results.push([]);
    const answers = await probes({ open: () => connect(server.url), ...steps }).finally(disconnectAll);
    results.push(answers);
  };
  await server
    .explore(body, { schedule: [`clients cause ${fault}`], timeoutMs: HANG_MS })
    .catch((error: unknown) => {
      // The judge has no run of the probes without faults, so its verdict means nothing.
      if (!(error instanceof ExploreError) || results.length < 3) throw error;
    });
  return results[2] ?? [];
}

const servers: RedisServer[] = [];
tests.after(async () => void (await Promise.all(servers.map(server => server.stop()))));

async function compare(fault: string, probes: Probes, needsRedis = false): Promise<readonly unknown[]> {
  if (servers.length === 0) servers.push(await startRedis(), await startRedis({ spawn: 'redis-server' }));
  const real = await onRealRedis(probes);
  for (const [at, server] of [...servers.entries()].slice(needsRedis ? 1 : 0))
    assert.equal(
      await imitated(server, fault, probes),
      real,
      at === 0 ? 'on the own store' : 'on a spawned Redis',
    );
  return real;
}

const READ = "return redis.call('get', KEYS[1])";
const WRITE = "return redis.call('set', KEYS[1], 2)";
const hashOf = (script: string): string => createHash('sha1').update(script).digest('hex');

test('noscript: every command agrees that the script is missing, until a client loads it', async () => {
  const real = await compare('noscript at next del', async ({ open, restart }) => {
    const before = await open();
    await Promise.all([before.script('LOAD', READ), before.script('LOAD', WRITE)]);
    await restart();
    await before.del('fault').catch(() => {});
    const redis = await open();
    const probe = async (): Promise<unknown> => [
      await answerOf(redis.script('EXISTS', hashOf(READ), hashOf(WRITE))),
      await answerOf(redis.evalsha(hashOf(WRITE), 1, 'k')),
      await answerOf(redis.call('EVALSHA_RO', hashOf(READ), 1, 'k')),
      await answerOf(redis.multi().incr('n').evalsha(hashOf(WRITE), 1, 'k').exec()),
    ];
    return [
      await probe(),
      await redis.script('LOAD', WRITE),
      await probe(),
      await redis.eval(READ, 1, 'k'),
      await probe(),
    ];
  });
  assert.match(JSON.stringify(real[0]), '[[0,0],"NOSCRIPT","NOSCRIPT",[[null,1],["NOSCRIPT"');
});

test('noscript: functions and data stay, wrong arguments come first, and each way to load a script counts', async () => {
  const library = "#!lua name=kept\nredis.register_function('one', function() return 1 end)";
  const [queued, failing, loaded] = ['return 1', "return redis.error_reply('BAD luck')", 'return 3'] as const;
  const real = await compare('noscript at next del', async ({ open, restart }) => {
    const before = await open();
    for (const script of [queued, failing, loaded]) await before.script('LOAD', script);
    await Promise.all([before.function('LOAD', 'REPLACE', library), before.set('k', 1)]);
    await restart();
    await before.del('fault').catch(() => {});
    const [redis, other] = [await open(), await open()];
    const answers = [];
    for (const probe of [
      () => redis.fcall('one', 0),
      () => redis.get('k'),
      () => redis.call('EVALSHA', hashOf(queued)),
      () => redis.call('EVALSHA', hashOf(queued), 'none'),
      () => redis.call('EVALSHA', hashOf(queued), 2, 'k'),
      () => redis.pipeline().evalsha(hashOf(queued), 0).get('k').evalsha(hashOf(queued), 0).exec(),
      () => redis.multi().evalsha(hashOf(queued), 0).eval(queued, 0).evalsha(hashOf(queued), 0).exec(),
      () => redis.eval(failing, 0),
      () => redis.evalsha(hashOf(failing), 0),
      () => other.script('LOAD', loaded),
      () => redis.evalsha(hashOf(loaded).toUpperCase(), 0),
      () => redis.script('FLUSH'),
      () => redis.script('EXISTS', hashOf(loaded)),
      () => redis.evalsha(hashOf(loaded), 0),
    ])
      answers.push(await answerOf(probe()));
    return answers;
  });
  assert.equal(real.slice(0, 5), [1, '1', 'ERR', 'ERR', 'ERR']);
});

test('readonly: the open connections behave like those to a demoted primary', async () => {
  const library = `#!lua name=probes
redis.register_function{function_name='peek', callback=function(k) return redis.call('get', k[1]) end, flags={'no-writes'}}
redis.register_function('poke', function(k) return redis.call('set', k[1], 2) end)`;
  const real = await compare('readonly at next del', async ({ open, demote }) => {
    const [redis, worker, begun] = [await open(), await open(), await open()];
    await Promise.all([redis.set('k', 1), redis.function('LOAD', 'REPLACE', library)]);
    await Promise.all([begun.call('MULTI'), begun.call('SET', 'k', 3)]);
    const waiting = answerOf(worker.blpop('jobs', 0));
    await until(async () => /blocked_clients:1/.test(await redis.info('clients')));
    await demote();
    const answers = [await answerOf(redis.del('fault')), await waiting, await answerOf(begun.call('EXEC'))];
    for (const probe of [
      async () => (await redis.role())[0],
      async () => /^role:(\w+)/m.exec(await redis.info('replication'))?.[1],
      async () => /^role:(\w+)/m.exec(await redis.info())?.[1],
      async () => ((await redis.call('HELLO', '2')) as unknown[]).includes('replica'),
      () => redis.eval(READ, 1, 'k'),
      () => redis.eval(WRITE, 1, 'k'),
      () => redis.eval(`#!lua\n${READ}`, 1, 'k'),
      () => redis.script('LOAD', READ),
      () => redis.evalsha(hashOf(READ), 1, 'k'),
      () => redis.fcall('peek', 1, 'k'),
      () => redis.fcall('poke', 1, 'k'),
      async () => (await redis.function('LIST')).length,
      () => redis.function('FLUSH'),
      () => redis.wait(0, 1),
      () => redis.blpop('jobs', 0),
      () => redis.publish('news', 'x'),
      () => redis.pfcount('visitors'),
      () => redis.flushall(),
      () => redis.multi().get('k').set('k', 2).exec(),
      () => redis.multi().eval(READ, 1, 'k').eval(WRITE, 1, 'k').exec(),
      () => redis.get('k'),
    ])
      answers.push(await answerOf(probe()));
    return answers;
  });
  assert.equal(real.slice(0, 4), ['READONLY', 'UNBLOCKED', 'EXECABORT', 'slave']);
});

test('replica: a stale read leaves the primary and its WATCH alone', async () => {
  const real = await compare('replica at 2nd set', async ({ open, lag }) => {
    const [writer, reader] = [await open(), await open('replica')];
    await reader.readonly().catch(() => {});
    await writer.set('k', 'old');
    await lag();
    await writer.set('k', 'new');
    await writer.watch('k');
    const stale = [await reader.get('k'), await reader.mget('k', 'other'), await writer.get('k')];
    return [...stale, await writer.multi().set('k', 'newer').exec(), await writer.keys('*k')];
  });
  assert.equal(real, ['old', ['old', null], 'new', [[null, 'OK']], ['k']]);
});

test('rollback: a failover loses a script as a whole, with the keys that it does not name', async () => {
  const script = `redis.call('set', 'job', 1) redis.call('del', 'seed:1') redis.call('rpush', KEYS[1], 1)
    redis.call('select', 1) redis.call('set', 'elsewhere', 1)`;
  const real = await compare('rollback at next eval', async ({ open, lag, failOver }) => {
    const before = await open();
    await before.mset(Array.from({ length: 5100 }, (_, at) => [`seed:${at}`, 1]).flat());
    await lag();
    await before.eval(script, 1, 'ids');
    await before.del('fault').catch(() => {});
    await failOver();
    const redis = await open();
    return [
      await redis.exists('job', 'ids'),
      await redis.get('seed:1'),
      await redis.select(1),
      await redis.dbsize(),
    ];
  });
  assert.equal(real, [0, '1', 'OK', 0]);
});

for (const [key, events] of [['lasting', []] as const, ['expiring', ['evicted']] as const]) {
  test(`evict: under volatile-lru, subscribers of a ${key} key get ${events[0] ?? 'nothing'}`, async () => {
    const probes: Probes = async ({ open, fill }) => {
      const [redis, subscriber] = [await open(), await open()];
      await redis.config('SET', 'maxmemory-policy', 'volatile-lru');
      await (key === 'lasting' ? redis.set(key, 1) : redis.set(key, 1, 'EX', 600));
      await redis.config('SET', 'notify-keyspace-events', 'KA');
      const heard: string[] = [];
      await subscriber
        .on('message', (_, event: string) => heard.push(event))
        .subscribe(`__keyspace@0__:${key}`);
      await fill();
      const value = await redis.get(key);
      await redis.publish(`__keyspace@0__:${key}`, 'end');
      await until(async () => heard.includes('end'));
      return [value, heard.slice(0, -1)];
    };
    // This project's store has no policy.
    const real = await compare('evict at next get', probes, true);
    assert.equal(real, [key === 'lasting' ? '1' : null, events]);
  });
}

tests.run();
