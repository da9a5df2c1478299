/**
 * Runs bulk operations of real job queues, and scripts of the same size, on a cluster with the default limits and on Redis. Both must end with the
 * same data. `RAFTKV_TEST_JOBS=100000` sets the size.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { FlowProducer, Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../helpers/free-ports.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { PATIENT_REQUESTS, type Server, startServer, workspace } from '../helpers/serve.ts';
import { skipFile } from '../helpers/skip-file.ts';
import { isRedisInstalled, RedisProcess } from '../store/kv/redis-process.ts';

interface BullQueue {
  addBulk(jobs: readonly object[]): Promise<unknown[]>;
  close(): Promise<void>;
}
/** The types of bull require another version of its client. */
const Bull = createRequire(import.meta.url)('bull') as new (name: string, url: string) => BullQueue;

/** The default is more than the steps of one script could handle at level 5, for Bull's transaction. */
const JOBS = Number(process.env.RAFTKV_TEST_JOBS ?? 16_000);
const PORT = await freePorts(10);
const REDIS_PORT = PORT + 9;
const jobs = (count = JOBS) =>
  Array.from({ length: count }, (_, n) => ({ name: 'mail', data: { n }, opts: { timestamp: 1 } }));

/** Returns the number of keys and a digest of all values. Streams count by their type alone: their ids and their trimming depend on the time. */
const DIGEST = `
  local reads = {string = {'get'}, list = {'lrange', 0, -1}, zset = {'zrange', 0, -1}, set = {'smembers'}, hash = {'hgetall'}}
  local lines = {}
  for _, key in ipairs(KEYS) do
    local kind = redis.call('type', key).ok
    local read = reads[kind]
    local value = read and redis.call(read[1], key, unpack(read, 2)) or ''
    if kind == 'set' or kind == 'hash' then table.sort(value) end
    lines[#lines + 1] = key .. ' ' .. kind .. ' ' .. (type(value) == 'table' and table.concat(value, ' ') or value)
  end
  return lines`;

async function dataOf(client: Redis): Promise<string> {
  const keys = (await client.keys('*')).sort();
  const digest = createHash('sha1');
  for (let at = 0; at < keys.length; at += 2000) {
    const some = keys.slice(at, at + 2000);
    // The order of the fields in JSON that a script has encoded differs.
    for (const line of (await client.eval(DIGEST, some.length, ...some)) as string[])
      digest.update(
        line.includes('{')
          ? line
              .split(/[{},\s]/)
              .sort()
              .join()
          : line,
      );
  }
  return `${keys.length} keys, ${digest.digest('hex')}`;
}

const test = suite('large queues');
const space = workspace(3, PORT, [PATIENT_REQUESTS]);
let server: Server;
let redis: RedisProcess;

test.before(async () => {
  [server, redis] = await Promise.all([
    startServer([space.config, '--data', space.data]),
    RedisProcess.start(REDIS_PORT),
  ]);
});
test.after(async () => {
  await Promise.all([server.end('SIGTERM'), redis.stop()]);
  space.remove();
});

/** `work` calls `compare` wherever the data must be equal. */
async function onBoth(
  work: (client: Redis, compare: () => Promise<void>, port: number) => Promise<void>,
): Promise<void> {
  const results: string[][] = [];
  for (const port of [PORT + 1, REDIS_PORT]) {
    const client = new Redis({ port, host: '127.0.0.1', maxRetriesPerRequest: null });
    const states: string[] = [];
    try {
      await client.flushall();
      await work(client, async () => void states.push(await dataOf(client)), port);
    } finally {
      client.disconnect();
    }
    results.push(states);
  }
  assert.equal(results[0], results[1]);
}

test('Bull adds all jobs in one transaction', () =>
  onBoth(async (client, compare, port) => {
    const queue = new Bull('mail', `redis://127.0.0.1:${port}`);
    try {
      await queue.addBulk(jobs());
    } finally {
      await queue.close();
    }
    assert.is(await client.llen('bull:mail:wait'), JOBS);
    await compare();
  }));

inLongForm(test)('BullMQ adds, drains, cleans and obliterates all jobs', () =>
  onBoth(async (connection, compare) => {
    const queue = new Queue('mail', { connection });
    const removals = [
      () => queue.drain(),
      () => queue.clean(0, 0, 'wait'),
      () => queue.obliterate({ count: JOBS }),
    ];
    for (const remove of removals) {
      await queue.addBulk(jobs());
      assert.is(await queue.getWaitingCount(), JOBS);
      if (remove === removals[0]) await compare();
      await remove();
      assert.is(await queue.getWaitingCount(), 0);
      await compare();
    }
  }),
);

inLongForm(test)('BullMQ adds a flow with all its children', () =>
  onBoth(async (connection, compare) => {
    const children = jobs(Math.max(JOBS / 10, 4000)).map((job, n) => ({
      ...job,
      queueName: 'parts',
      opts: { ...job.opts, jobId: `c${n}` },
    }));
    await new FlowProducer({ connection }).add({
      name: 'whole',
      queueName: 'wholes',
      opts: { jobId: 'p', timestamp: 1 },
      children,
    });
    assert.is(await connection.scard('bull:wholes:p:dependencies'), children.length);
    await compare();
  }),
);

inLongForm(test)('scripts move and delete all items', () =>
  onBoth(async (client, compare) => {
    await client.eval(
      `for i = 1, ${JOBS} do redis.call('zadd', 'due', i, '["mail",' .. i .. ']') redis.call('set', 'k:' .. i, i) end`,
      0,
    );
    const move = `
      local due = redis.call('zrangebyscore', 'due', '-inf', 'inf')
      redis.call('zremrangebyscore', 'due', '-inf', 'inf')
      for _, job in ipairs(due) do redis.call('lpush', 'queue:' .. cjson.decode(job)[1], job) redis.call('incr', 'moved') end
      return #due`;
    assert.is(await client.eval(move, 0), JOBS);
    await client.eval("for _, key in ipairs(redis.call('keys', 'k:*')) do redis.call('del', key) end", 0);
    await compare();
  }),
);

test('an endless script leaves nothing behind, and the writers behind it get their replies', async () => {
  const [one, other] = [PORT, PORT + 2].map(port => new Redis({ port, host: '127.0.0.1' })) as [Redis, Redis];
  try {
    const endless = one
      .eval("while true do redis.call('incr', 'spins') end", 0)
      .catch((error: Error) => error.message);
    let isOver = false;
    void endless.then(() => {
      isOver = true;
    });
    while (!isOver) await other.incr('writes');
    assert.match(String(await endless), /steps and has changed nothing/);
    assert.is(await other.exists('spins'), 0);
  } finally {
    one.disconnect();
    other.disconnect();
  }
});

if (isRedisInstalled()) test.run();
else skipFile('redis-server is not installed');
