/**
 * Tests that the end of a TTL fails a function only if it harms the data.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type ExploreError, type ExploreOptions, startRedis } from '../../../helpers/start-redis.ts';

const test = suite('expiry');
const server = await startRedis();
const [redis, rival] = [new Redis(server.url), new Redis(server.url)];
test.after(async () => {
  redis.disconnect();
  rival.disconnect();
  await server.stop();
});
const MONTH_S = 30 * 86_400;

/** Returns the kinds of the findings, or the code of the error if there are none. */
async function findingsOf(
  body: () => Promise<unknown>,
  faults: ExploreOptions['faults'] = ['expire'],
): Promise<readonly string[]> {
  const {
    findings,
    faults: counts,
    orders,
  } = await server.explore(body, { faults }).catch((error: ExploreError) => error.coverage);
  assert.ok(counts.tried + orders.tried > counts.missed + orders.missed, 'a fault has struck');
  return findings.map(({ status, kind }) => `${status} ${kind}`);
}

test('a session that ends between two calls is listed as excused if the test misses it', async () => {
  const found = await findingsOf(async () => {
    await redis.set('session', 'ann', 'EX', MONTH_S);
    assert.is(await redis.get('session'), 'ann');
  });
  assert.equal(found, ['risk check-failed']);
});

test('an ended key is excused if it is one of many in a read, or if a script returns its count in a list', async () => {
  const keys = Array.from({ length: 12 }, (_, at) => `session:${at}`);
  const many = await findingsOf(async () => {
    await redis.mset(keys.flatMap(key => [key, 'ann']));
    await redis.expire('session:11', MONTH_S);
    assert.is((await redis.mget(keys)).filter(Boolean).length, 12);
  });
  const hit = "local n = redis.call('incr', KEYS[1]) redis.call('expire', KEYS[1], 60, 'NX') return {n, 3}";
  const counted = await findingsOf(async () => {
    await redis.eval(hit, 1, 'rate');
    assert.equal(await redis.eval(hit, 1, 'rate'), [2, 3]);
  });
  assert.equal([many, counted], [['risk check-failed'], ['risk check-failed']]);
});

test('a write that brings an ended session back without its TTL fails, unless the program drops the TTL anyway', async () => {
  const after = (write: () => Promise<unknown>) => async () => {
    await redis.multi().hset('session', 'user', 'ann').expire('session', MONTH_S).exec();
    await write();
  };
  assert.equal(await findingsOf(after(() => redis.hset('session', 'seen', 1))), ['fail never-expires']);
  assert.equal(await findingsOf(after(() => redis.set('session', 'for ever'))), []);
  assert.equal(
    await findingsOf(after(() => redis.multi().hset('session', 'seen', 1).expire('session', MONTH_S).exec())),
    [],
  );
});

test('the write that creates an ended key gets the blame, and not an earlier one that only removes', async () => {
  const body = async (): Promise<void> => {
    await redis.multi().zadd('locks', 1, 'a').expire('locks', MONTH_S).exec();
    await redis.zrem('locks', 'b');
    await redis.zadd('locks', 2, 'b');
  };
  const { findings } = await server
    .explore(body, { faults: ['expire'] })
    .catch((error: ExploreError) => error.coverage);
  assert.equal(
    findings.map(({ calls }) => calls[0]?.names[0]),
    ['zadd'],
  );
});

test('a write and its separate EXPIRE fail, also if the test has given the key a TTL before', async () => {
  const after = (write: () => Promise<unknown>) => async () => {
    await redis.multi().sadd('seen', 'old').expire('seen', MONTH_S).exec();
    for (let count = 0; count < 3; count++) await redis.get('other');
    await write();
  };
  const split = after(() => redis.sadd('seen', 'a').then(() => redis.expire('seen', MONTH_S)));
  const atomic = after(() => redis.multi().sadd('seen', 'a').expire('seen', MONTH_S).exec());
  assert.is((await findingsOf(split, ['reply', 'expire']))[0], 'fail never-expires');
  assert.not.ok((await findingsOf(atomic, ['reply', 'expire'])).some(each => each.startsWith('fail')));
});

test('a script fails if it renews a window at a TTL of 0 with the old count', async () => {
  const hits = (isNew: string) => async () => {
    const script = `local n = redis.call('incr', KEYS[1]) if redis.call('PTTL', KEYS[1]) ${isNew} then redis.call('pexpire', KEYS[1], 60000) end return n`;
    for (let count = 0; count < 2; count++) await redis.eval(script, 1, 'rate');
  };
  assert.equal(await findingsOf(hits('<= 0')), ['fail window-renewed']);
  assert.equal([await findingsOf(hits('< 0')), await findingsOf(hits('< 1000'))], [[], []]);
});

test('a plain DEL frees the lock of the next holder, also if the lock lasts a month', async () => {
  const work = async (client: Redis): Promise<void> => {
    while ((await client.setnx('lock', 1)) === 0) await sleep(10);
    await client.expire('lock', MONTH_S);
    await sleep(300);
    await client.del('lock');
  };
  assert.ok(
    (await findingsOf(() => Promise.all([work(redis), work(rival)]), ['order'])).includes(
      'fail lock-overtime',
    ),
  );
});

test.run();
