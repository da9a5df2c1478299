/**
 * What real libraries and common scripts promise their users, checked with fifty concurrent callers.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { Queue as ResqueQueue, Worker as ResqueWorker } from 'node-resque';
import { RedisStore } from 'rate-limit-redis';
import { RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible';
import { Semaphore } from 'redis-semaphore';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { eventually } from '../../helpers/serve.ts';
import { CALLERS, type Callers } from './callers.ts';

/** These libraries have no types, or those of an older Redis client. */
const load = createRequire(import.meta.url);

const LIMIT = 10;
/** Windows and locks outlast any test. */
const HOUR_MS = 3_600_000;
const JOBS = 2 * CALLERS;

const countOf = (results: readonly unknown[]): number => results.filter(Boolean).length;
const numbersBelow = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const sorted = (numbers: readonly number[]): number[] => numbers.toSorted((one, other) => one - other);

/** Lets each caller hold the lock once. Returns the highest number of holders at one time. */
async function mostHolders(
  callers: Callers,
  take: (caller: number) => Promise<() => Promise<unknown>>,
): Promise<number> {
  let [holders, most] = [0, 0];
  await callers.call(1, async caller => {
    const release = await take(caller);
    most = Math.max(most, ++holders);
    await sleep(2);
    holders--;
    await release();
  });
  return most;
}

async function assertEachJobOnce(done: readonly number[]): Promise<void> {
  await eventually('all jobs', async () => done.length >= JOBS || undefined);
  assert.deepEqual(sorted(done), numbersBelow(JOBS));
}

const LIMITERS = {
  async 'sliding-window-rate-limiter admits exactly its limit'(callers: Callers) {
    const { RedisSlidingWindowRateLimiter: Limiter } = load('sliding-window-rate-limiter');
    const limiter = callers.each(
      caller => new Limiter({ redis: callers.client(caller), interval: HOUR_MS, operationTimeout: HANG_MS }),
    );
    const tokens = await callers.call(
      10,
      async caller => (await limiter(caller).reserve(callers.name, LIMIT)).token,
    );
    assert.equal(countOf(tokens), LIMIT);
    assert.equal(new Set(tokens.filter(Boolean)).size, LIMIT);
  },

  async 'rate-limiter-flexible admits exactly its limit'(callers: Callers) {
    const limiter = callers.each(
      caller => new RateLimiterRedis({ storeClient: callers.client(caller), points: LIMIT, duration: 3600 }),
    );
    const refused = (reason: unknown) => (reason instanceof RateLimiterRes ? false : Promise.reject(reason));
    assert.equal(
      countOf(await callers.call(4, caller => limiter(caller).consume(callers.name).catch(refused))),
      LIMIT,
    );
  },

  async 'rate-limit-redis gives each request its own count'(callers: Callers) {
    const store = callers.each(async caller => {
      const sendCommand = async (name: string, ...args: string[]) =>
        (await callers.client(caller).call(name, ...args)) as string;
      const created = new RedisStore({ sendCommand });
      await created.init({ windowMs: HOUR_MS } as Parameters<typeof created.init>[0]);
      return created;
    });
    const hits = await callers.call(
      4,
      async caller => (await (await store(caller)).increment(callers.name)).totalHits - 1,
    );
    assert.deepEqual(sorted(hits), numbersBelow(4 * CALLERS));
  },

  async 'redis-gcra admits exactly its burst'(callers: Callers) {
    const limiter = callers.each(caller =>
      load('redis-gcra')({ redis: callers.client(caller), burst: LIMIT, rate: 1, period: HOUR_MS }),
    );
    const admitted = await callers.call(
      4,
      async caller => !(await limiter(caller).limit({ key: callers.name })).limited,
    );
    assert.equal(countOf(admitted), LIMIT);
  },

  async 'bottleneck never runs more jobs than its limit'(callers: Callers) {
    const Bottleneck = load('bottleneck');
    const options = { id: callers.name, datastore: 'ioredis', maxConcurrent: 3, clientTimeout: HOUR_MS };
    const limiters = numbersBelow(3).map(caller =>
      callers.own(new Bottleneck({ ...options, clientOptions: callers.address(caller) }), each =>
        each.disconnect(false),
      ),
    );
    const take = (caller: number): Promise<() => Promise<unknown>> =>
      new Promise(taken => {
        const job = limiters[caller % 3].schedule(
          () => new Promise(end => taken(() => Promise.resolve(end(null)).then(() => job))),
        );
      });
    assert.ok((await mostHolders(callers, take)) <= 3);
  },
};

const LOCKS = {
  async 'redlock has one holder at a time'(callers: Callers) {
    const Redlock = load('redlock');
    const redlock = callers.each(
      caller => new Redlock([callers.client(caller)], { retryCount: -1, retryDelay: 20, retryJitter: 20 }),
    );
    const take = async (caller: number) => {
      const lock = await redlock(caller).lock(callers.name, HOUR_MS);
      return () => lock.unlock();
    };
    assert.equal(await mostHolders(callers, take), 1);
  },

  async 'ioredfour gives each lock to one caller, and confirms it on all replicas'(callers: Callers) {
    const { default: Lock = load('ioredfour') } = load('ioredfour');
    const options = {
      namespace: callers.name,
      minReplications: callers.store.replicas,
      replicationTimeout: HANG_MS,
    };
    const locks = numbersBelow(3).map(caller =>
      callers.own(new Lock({ ...options, redis: callers.address(caller) }), each => each.close()),
    );
    const results = await callers.call(
      1,
      caller =>
        locks[caller % 3].acquireLock(caller % LIMIT, HOUR_MS) as Promise<{ success: boolean; id: number }>,
    );
    assert.deepEqual(
      sorted(results.filter(({ success }) => success).map(({ id }) => Number(id))),
      numbersBelow(LIMIT),
    );
  },

  async 'redis-semaphore never has more holders than its limit'(callers: Callers) {
    const take = async (caller: number) => {
      const options = { lockTimeout: HOUR_MS, acquireTimeout: HANG_MS, retryInterval: 20 };
      const semaphore = new Semaphore(callers.client(caller), callers.name, 3, options);
      await semaphore.acquire();
      return () => semaphore.release();
    };
    assert.ok((await mostHolders(callers, take)) <= 3);
  },
};

const QUEUES = {
  async 'BullMQ runs each job once, and gives it an id of its own'(callers: Callers) {
    const done: number[] = [];
    for (const caller of numbersBelow(3)) {
      const options = { connection: callers.address(caller), concurrency: 16, lockDuration: HOUR_MS };
      callers.own(new Worker<number>(callers.name, async job => void done.push(job.data), options), each =>
        each.close(),
      );
    }
    const queue = callers.each(caller =>
      callers.own(new Queue(callers.name, { connection: callers.client(caller) }), each => each.close()),
    );
    const ids = await callers.call(
      2,
      async (caller, number) => (await queue(caller).add('job', number, { priority: number % 3 })).id,
    );
    assert.equal(new Set(ids).size, JOBS);
    await assertEachJobOnce(done);
  },

  async 'Bull runs each job once, also a delayed one'(callers: Callers) {
    const Bull = load('bull');
    const done: number[] = [];
    const queues = numbersBelow(3).map(caller => {
      const queue = new Bull(callers.name, {
        redis: callers.address(caller),
        settings: { lockDuration: HOUR_MS, guardInterval: 200 },
      });
      queue.process(4, async ({ data }: { data: { number: number } }) => void done.push(data.number));
      return callers.own(queue, each => each.close(true));
    });
    await callers.call(2, (caller, number) =>
      queues[caller % 3].add({ number }, { delay: number % 5 === 0 ? 20 : 0 }),
    );
    await assertEachJobOnce(done);
  },

  async 'node-resque runs each job once'(callers: Callers) {
    const done: number[] = [];
    const jobs = { note: { perform: async (number: number) => done.push(number) } };
    const connection = (caller: number) => ({
      redis: callers.client(caller) as never,
      namespace: callers.name,
    });
    for (const caller of numbersBelow(6)) {
      const worker = new ResqueWorker(
        { connection: connection(caller), name: `host:${caller}`, queues: ['jobs'], timeout: 20 },
        jobs,
      );
      await callers.own(worker, each => each.end()).connect();
      await worker.start();
    }
    const queue = callers.each(async caller => {
      const created = new ResqueQueue({ connection: connection(caller) }, jobs);
      return created.connect().then(() => created);
    });
    await callers.call(2, async (caller, number) => (await queue(caller)).enqueue('jobs', 'note', [number]));
    await assertEachJobOnce(done);
  },

  async 'rsmq delivers each message once, and those of one sender in order'(callers: Callers) {
    const Rsmq = load('rsmq');
    const queues = numbersBelow(3).map(caller =>
      callers.own(new Rsmq({ ...callers.address(caller), ns: callers.name }), each => each.quit()),
    );
    const qname = 'jobs';
    await queues[0].createQueueAsync({ qname, vt: 3600 });
    await callers.call(1, async caller => {
      for (const step of [0, 1])
        await queues[(caller + step) % 3].sendMessageAsync({ qname, message: String(2 * caller + step) });
    });
    const done: number[] = [];
    while (done.length < JOBS)
      done.push(Number((await queues[done.length % 3].receiveMessageAsync({ qname })).message));
    await assertEachJobOnce(done);
    if (callers.store.keepsLeader)
      assert.ok(
        numbersBelow(CALLERS).every(caller => done.indexOf(2 * caller) < done.indexOf(2 * caller + 1)),
      );
  },
};

const SCRIPTS = {
  async 'snowflake ids are unique'(callers: Callers) {
    const script = `local time = redis.call('time')
      local sequence = redis.call('incr', KEYS[1])
      if sequence == 1 then redis.call('pexpire', KEYS[1], 1) end
      return {time[1] * 1000 + math.floor(time[2] / 1000), sequence}`;
    const ids = await callers.call(20, async caller =>
      String(await callers.client(caller).eval(script, 1, callers.name)),
    );
    assert.equal(new Set(ids).size, ids.length);
  },

  async 'a wallet pays until it is empty'(callers: Callers) {
    const script = `local price = tonumber(ARGV[1])
      if tonumber(redis.call('get', KEYS[1])) < price then return 0 end
      redis.call('incrbyfloat', KEYS[1], -price)
      return 1`;
    const wallet = (caller: number): string => `${callers.name}:${caller % LIMIT}`;
    for (const caller of numbersBelow(LIMIT)) await callers.client(0).set(wallet(caller), '0.3');
    assert.equal(
      countOf(await callers.call(1, caller => callers.client(caller).eval(script, 1, wallet(caller), '0.1'))),
      3 * LIMIT,
    );
  },

  async 'a script keeps only the messages that nobody has received'(callers: Callers) {
    const script =
      "if redis.call('publish', KEYS[1], ARGV[1]) == 0 then redis.call('rpush', KEYS[1], ARGV[1]) end";
    const received: number[] = [];
    const subscriber = callers.own(callers.client(1).duplicate(), each => each.disconnect());
    await subscriber.on('message', (_, text: string) => received.push(Number(text))).subscribe(callers.name);
    await callers.call(2, (caller, number) => callers.client(caller).eval(script, 1, callers.name, number));
    await assertEachJobOnce(received);
    assert.equal(await callers.client(0).llen(callers.name), 0);
  },
};

export const PROMISES: Readonly<Record<string, (callers: Callers) => Promise<void>>> = {
  ...LIMITERS,
  ...LOCKS,
  ...QUEUES,
  ...SCRIPTS,
};
