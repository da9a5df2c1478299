/** One small program for each row of the table of verdicts, and for some designs: `node verdicts.mjs NAME`. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const KEY = 'data';
const open = options =>
  new Redis(process.env.REDIS_URL, { retryStrategy: () => 5, ...options }).on('error', () => {});
const redis = open();

const PROGRAMS = {
  /** Wraps the error of its call. */
  async 'passes-on'() {
    await open({ retryStrategy: null })
      .get(KEY)
      .catch(cause => {
        throw new Error('not available', { cause });
      });
  },
  /** Goes on after an error as if the write was executed. */
  async swallows() {
    await open({ retryStrategy: null })
      .set(KEY, 'paid')
      .catch(() => {});
    assert.equal(await redis.get(KEY), 'paid');
  },
  /** Takes the reply of a retry for "another client was first". */
  async claims() {
    assert.equal(await redis.set(KEY, 'mine', 'NX'), 'OK');
  },
  async cart() {
    for (const item of ['tea', 'milk']) await redis.rpush(KEY, item);
  },
  /** Retries with a new id. */
  async invoices() {
    const strict = open({ maxRetriesPerRequest: 0 });
    while (!(await strict.rpush(KEY, `invoice ${Math.random()}`).catch(() => 0))) await sleep(20);
  },
  /** The work is in a set. The list only wakes the worker. */
  async signal() {
    await redis.sadd('todo', 'a');
    await redis.lpush(KEY, '1');
    await redis.rpop(KEY);
    for (const job of await redis.smembers('todo')) await redis.sadd('done', job);
  },
  /** Recovers a job whose hand-over was lost, and counts the stall. */
  async stalls() {
    await redis.hset('job', 'state', 'waiting');
    await redis.lpush(KEY, 'job');
    while ((await redis.rpoplpush(KEY, 'active')) === null) {
      await redis.rpoplpush('active', KEY);
      await redis.hincrby('job', 'stalls', 1);
    }
    await redis.del('active');
  },
  /** Repeats a whole function, with the write that had succeeded. */
  async repeats() {
    const charge = async client => {
      await client.incrby(KEY, 5);
      await client.get('price');
    };
    await charge(open({ retryStrategy: null })).catch(() => charge(redis));
  },
  /** Loads its script once, and retries without it. */
  async 'loads-once'() {
    const hash = await redis.script('LOAD', "return redis.call('set', KEYS[1], 1)");
    await redis.evalsha(hash, 1, KEY).catch(() => redis.evalsha(hash, 1, KEY));
  },
  async 'subscribes-once'() {
    const subscriber = open({ autoResubscribe: false });
    await subscriber.subscribe(KEY);
    await redis.set('state', 'new');
    await sleep(50);
    await subscriber.ping();
    assert.equal(await redis.publish(KEY, 'changed'), 1);
  },
};

await PROGRAMS[process.argv[2]]();
process.exit(0);
