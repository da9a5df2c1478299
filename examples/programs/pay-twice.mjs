/**
 * Five payments. Each notice arrives twice, as webhooks do, and another worker handles the second one a little later.
 *
 * The mistake: both workers look whether the payment was noted, and note it afterwards. When an answer of the store is late, both find
 * nothing, and the customer pays twice. pay-once.mjs is right.
 */
import { Redis } from 'ioredis';

const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

async function handle(redis, payment) {
  if ((await redis.get(`paid:${payment}`)) === null) {
    await redis.rpush('charges', `payment ${payment}`);
    await redis.set(`paid:${payment}`, 'yes');
  }
}

const [one, two] = [0, 1].map(() => new Redis(process.env.REDIS_URL).on('error', () => {}));
await Promise.all([one, two].map(redis => new Promise(resolve => redis.once('ready', resolve))));
for (let payment = 1; payment <= 5; payment++) {
  const first = handle(one, payment);
  // The second notice arrives when the first one is answered, or after half a second without an answer.
  await Promise.race([first, sleep(500)]);
  await Promise.all([first, handle(two, payment)]);
}
one.disconnect();
two.disconnect();
