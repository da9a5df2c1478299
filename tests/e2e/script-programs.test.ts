/**
 * Tests unmodified npm programs that depend on Lua scripts: locks, rate limits and job queues. The leader is killed while they run.
 *
 * Each program uses a node that stays up. Requests on its connection are still answered after the election.
 *
 * @module
 */
import { execFile, spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Queue as BullQueue } from 'bullmq';
import { Redis } from 'ioredis';
import { Queue as ResqueQueue, Worker as ResqueWorker } from 'node-resque';
import { RedisStore } from 'rate-limit-redis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { Mutex, Semaphore } from 'redis-semaphore';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { freePorts } from '../helpers/free-ports.ts';
import {
  eventually,
  PATIENT_REQUESTS,
  type Server,
  startServer,
  type Workspace,
  workspace,
} from '../helpers/serve.ts';

interface Lock {
  unlock(): Promise<void>;
}
interface Redlock {
  lock(resource: string, ttlMs: number): Promise<Lock>;
}
/** The package has no types. */
const Redlock = createRequire(import.meta.url)('redlock') as new (
  clients: readonly Redis[],
  options: { readonly retryCount: number; readonly retryDelay: number },
) => Redlock;

const PORT = await freePorts(10);
const NODES = 3;
/** Longer than any election. If the lock expired during the test, it would have two holders. */
const LOCK_MS = 60_000;
const programs = suite('programs that live from scripts');
let place: Workspace;
let server: Server;
const clients: Redis[] = [];

programs.before(async () => {
  place = workspace(NODES, PORT, [PATIENT_REQUESTS]);
  server = await startServer([place.config, '--data', place.data]);
});
programs.after(async () => {
  for (const client of clients) client.disconnect();
  await server.end('SIGTERM');
  place.remove();
});

function connectTo(node: number): Redis {
  const client = new Redis({ host: '127.0.0.1', port: PORT + node, maxRetriesPerRequest: null });
  clients.push(client);
  return client;
}

async function leader(): Promise<number> {
  return eventually('a leader', async () => {
    const seen = await Promise.all([0, 1, 2].map(node => leaderSeenBy(node)));
    const [first = null] = seen.filter(each => each !== null);
    return first ?? undefined;
  });
}

async function leaderSeenBy(node: number): Promise<number | null> {
  const client = new Redis({ host: '127.0.0.1', port: PORT + node, retryStrategy: () => null });
  client.on('error', () => undefined);
  try {
    const status = JSON.parse(String(await client.call('RAFT', 'STATUS'))) as { leader: number | null };
    return status.leader;
  } catch {
    return null;
  } finally {
    client.disconnect();
  }
}

/** Kills the leader after `work` has started. `work` receives clients of the nodes that stay up, and the ports of these nodes. */
async function whileLeaderDies(
  work: (client: () => Redis, ports: readonly number[]) => Promise<void>,
  hasBegun: (admin: Redis) => Promise<unknown> = () => delay(150),
): Promise<void> {
  const killed = await leader();
  const [one = 0, other = 0] = [0, 1, 2].filter(node => node !== killed);
  let made = 0;
  const working = work(() => connectTo(made++ % 2 === 0 ? one : other), [PORT + one, PORT + other]);
  const admin = connectTo(one);
  await hasBegun(admin);
  await admin.call('CHAOS', 'kill', String(killed));
  await working;
  // Their node may be killed in the next test.
  for (const client of clients.splice(0)) if (client !== admin) client.disconnect();
  await admin.call('CHAOS', 'revive', String(killed));
  await eventually('the killed node', async () => ((await leaderSeenBy(killed)) === null ? undefined : true));
  admin.disconnect();
}

/**
 * Several clients take a lock repeatedly. Returns the highest number of simultaneous holders, and how often the lock was taken.
 *
 * @param places the first holders keep the lock until it has this many
 */
async function contend(
  take: (() => Promise<() => Promise<unknown>>)[],
  rounds: number,
  places = 1,
): Promise<{ most: number; taken: number }> {
  let holders = 0;
  let most = 0;
  let taken = 0;
  await Promise.all(
    take.map(async acquire => {
      for (let round = 0; round < rounds; round++) {
        const release = await acquire();
        most = Math.max(most, ++holders);
        taken++;
        await eventually(`${places} holders`, async () => most >= places || undefined);
        await delay(5);
        holders--;
        await release();
      }
    }),
  );
  return { most, taken };
}

programs('redlock: a lock has one holder at a time', async () => {
  await whileLeaderDies(async client => {
    const locks = [client(), client(), client()].map(
      each => new Redlock([each], { retryCount: 2000, retryDelay: 10 }),
    );
    const take = locks.map(redlock => async () => {
      const lock = await redlock.lock('resource', LOCK_MS);
      return () => lock.unlock();
    });
    assert.equal(await contend(take, 5), { most: 1, taken: 15 });
  });
});

programs('redis-semaphore: a mutex has one holder at a time', async () => {
  await whileLeaderDies(async client => {
    const take = [client(), client(), client()].map(each => async () => {
      const mutex = new Mutex(each, 'mutex', {
        lockTimeout: LOCK_MS,
        acquireTimeout: 60_000,
        retryInterval: 10,
      });
      await mutex.acquire();
      return () => mutex.release();
    });
    assert.equal(await contend(take, 5), { most: 1, taken: 15 });
  });
});

const PYTHON = '/usr/bin/python3';
/** Threads with separate connections. Each holds the lock for longer than its first duration, and extends it. */
const PYTHON_LOCKS = `
import json, sys, threading, time
from redis import Redis
holders = most = taken = 0
guard = threading.Lock()
failures = []

def contend(port):
    global holders, most, taken
    client = Redis(port=port)
    try:
        for _ in range(5):
            lock = client.lock('python', timeout=60, sleep=0.01)
            assert lock.acquire()
            lock.extend(60)
            lock.reacquire()
            client.set('python-has-begun', 1)
            with guard:
                holders += 1
                taken += 1
                most = max(most, holders)
            time.sleep(0.02)
            with guard:
                holders -= 1
            lock.release()
    except Exception as error:
        failures.append(repr(error))

threads = [threading.Thread(target=contend, args=(int(port),)) for port in sys.argv[1:]]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(json.dumps({'most': most, 'taken': taken, 'failures': failures}))
`;

const isPythonThere = spawnSync(PYTHON, ['-c', 'import redis']).status === 0;
(isPythonThere ? programs : programs.skip)('redis-py: a lock has one holder at a time', async () => {
  const work = async (_: unknown, ports: readonly number[]): Promise<void> => {
    const contenders = [...ports, ...ports].map(String);
    const { stdout } = await promisify(execFile)(PYTHON, ['-c', PYTHON_LOCKS, ...contenders]);
    assert.equal(JSON.parse(stdout), { most: 1, taken: 20, failures: [] });
  };
  await whileLeaderDies(work, admin =>
    eventually('a lock', async () => ((await admin.exists('python-has-begun')) === 1 ? true : undefined)),
  );
});

programs('rate-limiter-flexible: nobody gets more than the limit', async () => {
  await whileLeaderDies(async client => {
    const limiters = [client(), client()].map(
      each => new RateLimiterRedis({ storeClient: each, points: 15, duration: 60 }),
    );
    let allowed = 0;
    for (let i = 0; i < 30; i++) {
      const answer = await limiters[i % 2]?.consume('somebody').then(
        () => true,
        (refusal: unknown) => {
          if (refusal instanceof Error) throw refusal;
          return false;
        },
      );
      if (answer === true) allowed++;
      await delay(5);
    }
    assert.is(allowed, 15);
  });
});

programs('rate-limit-redis: counts every request', async () => {
  await whileLeaderDies(async client => {
    const redis = client();
    const store = new RedisStore({
      sendCommand: async (name: string, ...args: string[]) => (await redis.call(name, ...args)) as string,
    });
    await store.init({ windowMs: 60_000 } as Parameters<typeof store.init>[0]);
    let hits = 0;
    for (let i = 0; i < 25; i++) {
      hits = (await store.increment('visitor')).totalHits;
      await delay(5);
    }
    assert.is(hits, 25);
  });
});

programs('node-resque: each job is done once while the connections of its worker last', async () => {
  await whileLeaderDies(async client => {
    const done: number[] = [];
    const jobs = { note: { perform: async (number: number) => done.push(number) } };
    const queue = new ResqueQueue({ connection: { redis: client() as never } }, jobs);
    await queue.connect();
    const worker = new ResqueWorker(
      { connection: { redis: client() as never }, queues: ['jobs'], timeout: 20 },
      jobs,
    );
    await worker.connect();
    await worker.start();
    for (let i = 0; i < 12; i++) await queue.enqueue('jobs', 'note', [i]);
    await eventually('all jobs', async () => (done.length >= 12 ? true : undefined));
    await worker.end();
    assert.equal(
      done.toSorted((a, b) => a - b),
      Array.from({ length: 12 }, (_, i) => i),
    );
  });
});

if (commandNamed('zadd') === undefined) {
  programs.skip('redis-semaphore: a semaphore never exceeds its limit (needs sorted sets)');
  programs.skip('BullMQ: adds, reads and moves jobs (needs sorted sets)');
} else {
  programs('redis-semaphore: a semaphore never exceeds its limit', async () => {
    await whileLeaderDies(async client => {
      const take = [client(), client(), client(), client()].map(each => async () => {
        const options = { lockTimeout: LOCK_MS, acquireTimeout: 60_000, retryInterval: 10 };
        const semaphore = new Semaphore(each, 'semaphore', 2, options);
        await semaphore.acquire();
        return () => semaphore.release();
      });
      assert.equal(await contend(take, 4, 2), { most: 2, taken: 16 });
    });
  });

  programs('BullMQ: adds, reads and moves jobs; none is lost', async () => {
    await whileLeaderDies(async client => {
      const queue = new BullQueue('paint', { connection: client(), skipVersionCheck: true });
      const added: string[] = [];
      for (let i = 0; i < 16; i++) {
        const job = await queue.add('car', { number: i }, i % 4 === 0 ? { delay: 60_000 } : {});
        added.push(String(job.id));
      }
      const counts = await queue.getJobCounts('waiting', 'delayed');
      assert.equal(counts, { waiting: 12, delayed: 4 });
      for (const job of await queue.getDelayed()) await job.promote();
      const waiting = await queue.getWaiting();
      assert.equal(new Set(waiting.map(job => String(job.id))), new Set(added));
      await queue.drain();
      assert.is(await queue.getWaitingCount(), 0);
      await queue.close();
    });
  });
}

programs.run();
