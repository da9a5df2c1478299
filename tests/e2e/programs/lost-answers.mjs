/** Small programs that lose a reply, each in a version with a mistake and in a careful version: `node lost-answers.mjs claim [careful]`. */
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';

const [kind, how] = process.argv.slice(2);
const isCareful = how === 'careful';
const COUNT = 8;
const numbers = Array.from({ length: COUNT }, (_, at) => at + 1);
const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
redis.on('error', () => {});
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

/** Loads the second client only for the kinds that use it, because that takes longer than the rest of the program. */
async function connected() {
  const { createClient } = await import('redis');
  const client = createClient({ url: process.env.REDIS_URL });
  client.on('error', () => {});
  await client.connect();
  return client;
}

const KINDS = {
  /** The program that removes an entry runs its job. The careful version runs the job first, and then removes the entry. */
  async claim() {
    await redis.zadd('due', ...numbers.flatMap(number => [number, `job ${number}`]));
    const done = new Set();
    for (const job of await redis.zrange('due', 0, -1)) {
      if (isCareful) done.add(job);
      const removed = await redis.zrem('due', job);
      if (removed === 1) done.add(job);
    }
    return `${done.size} jobs done`;
  },

  /**
   * Marks an event as seen, then books it. The careful version recognises its own mark after a lost reply. The program prints nothing,
   * because the data shows the result.
   */
  async mark() {
    for (const number of numbers) {
      const [key, own] = [`seen:${number}`, `${process.pid} ${number}`];
      const isNew = (await redis.set(key, own, 'EX', 3600, 'NX')) === 'OK';
      if (isNew || (isCareful && (await redis.get(key)) === own)) await redis.hset('booked', number, 100);
    }
    return '';
  },

  /** Adds to a balance after WATCH, and retries after an error. The careful version stores the number of the last payment. */
  async balance() {
    const client = await connected();
    for (const number of numbers) {
      for (let isPaid = false; !isPaid;) {
        try {
          await client.watch('account');
          const { balance = '0', last = '0' } = await client.hGetAll('account');
          const next = { balance: String(Number(balance) + 10), last: String(number) };
          if (isCareful && Number(last) >= number) await client.unwatch();
          else await client.multi().hSet('account', next).exec();
          isPaid = true;
        } catch {
          await sleep(20);
        }
      }
    }
    client.destroy();
    return '';
  },

  /** Reads a batch and trims it from the list. The careful version trims the list to a fixed length, which is safe to repeat. */
  async batch() {
    await redis.rpush('lines', ...numbers.flatMap(number => [`${number} a`, `${number} b`]));
    if (isCareful) {
      for (const number of numbers) await redis.ltrim('lines', -2 * COUNT + number, -1);
      return `${await redis.llen('lines')} lines are left`;
    }
    let written = 0;
    for (
      let lines = await redis.lrange('lines', 0, 1);
      lines.length > 0;
      lines = await redis.lrange('lines', 0, 1)
    ) {
      written += lines.length;
      await redis.ltrim('lines', lines.length, -1);
    }
    return `${written} lines are written`;
  },

  /** Stores an order, and retries with a new ID after an error. The careful version reuses the ID. */
  async order() {
    const client = await connected();
    for (const number of numbers) {
      const id = randomUUID();
      const store = () => client.hSet(`order:${isCareful ? id : randomUUID()}`, 'item', number);
      while ((await store().catch(() => null)) === null) await sleep(20);
    }
    client.destroy();
    return '';
  },

  /** Each event arrives at least once. The careful version recognises repeated payments by their ID. */
  async events() {
    for (const number of numbers) await redis.xadd('events', '*', 'id', number, 'amount', 10);
    const payments = (await redis.xrange('events', '-', '+')).map(([, [, id]]) => id);
    return `${10 * (isCareful ? new Set(payments).size : payments.length)} are booked`;
  },
};

process.stdout.write(`${await KINDS[kind]()}\n`);
process.exit(0);
