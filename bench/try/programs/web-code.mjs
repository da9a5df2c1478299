/**
 * Ordinary code of web applications under `explore`: 14 programs with a bug, and 9 correct ones. Prints one line of JSON for each.
 *
 *   node web-code.mjs [NAME…]     only the programs whose names contain one of these texts
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { startRedis } from 'raftkv-tui/test';
import { createClient, createClientPool } from 'redis';
// connect-redis has no entry for `require`.
import { RedisStore } from '../../../tests/node_modules/connect-redis/dist/connect-redis.js';

const testLibrary = createRequire(new URL('../../../tests/package.json', import.meta.url));
const { Queue, Worker } = testLibrary('bullmq');
const express = testLibrary('express');
const session = testLibrary('express-session');

const server = await startRedis({ keepAlive: true });
const { url } = server;
const quiet = client => client.on('error', () => {});
/** What the current program has opened. */
const closers = [];

async function ioredis() {
  const redis = quiet(new Redis(url));
  closers.push(() => redis.disconnect());
  await redis.ping();
  return redis;
}

async function nodeRedis(create = createClient) {
  const redis = quiet(create({ url }));
  closers.push(() => redis.destroy());
  await redis.connect();
  return redis;
}

const two = async open => [await open(), await open()];
const shared = async open => Array(2).fill(await open());
const CLIENTS = {
  'two clients': () => two(ioredis),
  'one client': () => shared(ioredis),
  'a pool': () => shared(() => nodeRedis(createClientPool)),
};

/** The second request begins long after the first has ended. Both end before a failure is reported. */
async function inTurn(first, second) {
  const ends = await Promise.allSettled([first(), sleep(300).then(second)]);
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
  return ends.map(({ value }) => value);
}

const staleFill =
  ([reader, writer]) =>
  async () => {
    let row = 'old';
    const read = async () => {
      const cached = await reader.get('user:1');
      if (cached !== null) return cached;
      const value = await sleep(1, row);
      await reader.set('user:1', value);
      return value;
    };
    await inTurn(read, () => {
      row = 'new';
      return writer.del('user:1');
    });
    assert.equal(await read(), 'new');
  };

const payOnce = pay => clients => async () => {
  const bank = { charges: 0 };
  await inTurn(...clients.map(redis => () => pay(redis, bank)));
  assert.ok(bank.charges <= 1, 'charged twice');
};

async function checkThenMark(redis, bank) {
  if ((await redis.get('paid:7')) !== null) return;
  await redis.set('paid:7', 'yes');
  bank.charges++;
}

const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

async function withLock(redis, work) {
  const token = randomUUID();
  if ((await redis.set('lock:7', token, 'PX', 30_000, 'NX')) === null) return;
  work();
  await redis.eval(UNLOCK, 1, 'lock:7', token);
}

const checkThenLock = async (redis, bank) =>
  (await sleep(1, bank.charges)) === 0 && withLock(redis, () => bank.charges++);
const lockThenCheck = (redis, bank) => withLock(redis, () => bank.charges === 0 && bank.charges++);

const limitToOne = isAllowed => clients => async () => {
  const allowed = await inTurn(...clients.map(redis => () => isAllowed(redis)));
  assert.ok(allowed.filter(Boolean).length <= 1, 'too many requests were allowed');
};

async function readThenCount(redis) {
  if (Number(await redis.get('rate:ann')) >= 1) return false;
  await redis.multi().incr('rate:ann').expire('rate:ann', 60).exec();
  return true;
}

const COUNT =
  "local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('expire', KEYS[1], 60) end return n";
const countInScript = async redis => (await redis.eval(COUNT, 1, 'rate:ann')) <= 1;

async function countThenExpire(redis) {
  const count = await redis.incr('rate:ann');
  if (count === 1) await redis.expire('rate:ann', 60);
  return count <= 1;
}

async function slidingWindow(redis) {
  const now = Date.now();
  const window = redis
    .multi()
    .zremrangebyscore('rate:ann', 0, now - 60_000)
    .zadd('rate:ann', now, randomUUID());
  const [, , [, count]] = await window.zcard('rate:ann').expire('rate:ann', 60).exec();
  return count <= 1;
}

const worker =
  take =>
  ([producer, consumer]) =>
  async () => {
    await producer.rpush('jobs', 'mail');
    const done = new Set();
    for (let look = 0; look < 3 && done.size === 0; look++) await take(consumer, job => done.add(job));
    assert.equal(done.size, 1);
  };

async function pop(redis, work) {
  const [, job] = (await redis.brpop('jobs', 0.1)) ?? [];
  if (job !== undefined) work(job);
}

async function move(redis, work) {
  const job = (await redis.lindex('active', 0)) ?? (await redis.lmove('jobs', 'active', 'LEFT', 'RIGHT'));
  if (job === null) return;
  work(job);
  await redis.lrem('active', 0, job);
}

const cache =
  onError =>
  ([redis]) =>
  async () => {
    const read = async () => {
      const cached = await redis.get('page').catch(onError);
      if (cached === null) await redis.set('page', 'text', { EX: 60 }).catch(onError);
      return cached ?? 'text';
    };
    assert.deepEqual([await read(), await read()], ['text', 'text']);
  };

/** Returns a function that sends a request to a site with sessions. */
async function site(client) {
  const store = new RedisStore({ client });
  const app = express()
    .use(session({ store, secret: 'for a test', resave: false, saveUninitialized: false }))
    .get('/login', (request, response) => response.json(Object.assign(request.session, { user: 'ann' }).user))
    .get('/visit', (request, response) => response.json(Object.assign(request.session, { seen: true }).seen))
    .get('/logout', (request, response, next) =>
      request.session.destroy(error => (error ? next(error) : response.json(null))),
    )
    .get('/user', (request, response) => response.json(request.session.user ?? null))
    .use((_error, _request, response, _next) => response.headersSent || response.status(503).json(null));
  const listener = app.listen(0, '127.0.0.1');
  closers.push(() => listener.close().closeAllConnections());
  await once(listener, 'listening');
  return async (path, cookie = '') => {
    const response = await fetch(`http://127.0.0.1:${listener.address().port}${path}`, {
      headers: { cookie },
    });
    const body = await response.json();
    assert.equal(response.status, 200);
    return { body, cookie: response.headers.get('set-cookie')?.split(';')[0] };
  };
}

const logout =
  ([first, second]) =>
  async () => {
    const { cookie } = await first('/login');
    await inTurn(
      () => first('/visit', cookie),
      () => second('/logout', cookie),
    );
    assert.equal((await first('/user', cookie)).body, null, 'the session came back');
  };

const login =
  ([ask]) =>
  async () => {
    const { cookie } = await ask('/login');
    assert.equal((await ask('/user', cookie)).body, 'ann');
  };

const bullJob = () => async () => {
  const connection = { host: server.host, port: server.port };
  const queue = quiet(new Queue('mails', { connection }));
  const recovery = {
    lockDuration: 500,
    stalledInterval: 250,
    maxStalledCount: 5,
    drainDelay: 1,
    runRetryDelay: 100,
  };
  const sender = quiet(new Worker('mails', async () => 'sent', { connection, ...recovery }));
  try {
    const job = await queue.add('welcome', {}, { jobId: 'welcome-7' });
    while ((await job.getState()) !== 'completed') await sleep(50);
  } finally {
    await Promise.race([Promise.allSettled([sender.close(true), queue.close()]), sleep(1000)]);
  }
};

const sites = pair => () => pair(async () => site(await nodeRedis()));
const each = (name, body, kinds) => kinds.map(kind => [`${name}, ${kind}`, body, CLIENTS[kind]]);
const BOTH = ['two clients', 'one client'];

const BUGS = [
  ...each('stale cache fill', staleFill, [...BOTH, 'a pool']),
  ...each('payment with GET and SET', payOnce(checkThenMark), [...BOTH, 'a pool']),
  ...each('payment checks before it locks', payOnce(checkThenLock), BOTH),
  ...each('limiter with GET and MULTI', limitToOne(readThenCount), BOTH),
  ...each('limiter with INCR and EXPIRE', limitToOne(countThenExpire), ['one client']),
  ...each('worker with BRPOP', worker(pop), ['two clients']),
  ['session after logout, two clients', logout, sites(two)],
  ['session after logout, one client', logout, sites(shared)],
];
const CORRECT = [
  ['cache with a fallback', cache(() => null), () => shared(nodeRedis)],
  ['plain cache', cache(error => Promise.reject(error)), () => shared(nodeRedis)],
  ...each('lock with a token', payOnce(lockThenCheck), BOTH),
  ...each('limiter in a script', limitToOne(countInScript), ['one client']),
  ...each('sliding window', limitToOne(slidingWindow), ['one client']),
  ...each('worker with LMOVE', worker(move), ['two clients']),
  ['sessions', login, sites(shared)],
  ['BullMQ worker with a job id', bullJob, () => []],
];

const wanted = process.argv.slice(2);
for (const program of [...BUGS, ...CORRECT]) {
  const [name, body, open] = program;
  if (wanted.length > 0 && !wanted.some(text => name.includes(text))) continue;
  const result = await server.explore(body(await open())).then(
    ({ text }) => ({ verdict: 'pass', text }),
    ({ code, message }) => ({ verdict: code === 'explore-failed' ? 'fail' : 'undecided', text: message }),
  );
  process.stdout.write(`${JSON.stringify({ name, hasBug: BUGS.includes(program), ...result })}\n`);
  for (const close of closers.splice(0)) close();
}
process.exit(0);
