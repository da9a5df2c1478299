/**
 * Tests `raftkv-tui/test`: the faults that a test can cause in its store, from the view of a real client.
 *
 * @module
 */
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type RedisServer, startRedis } from '../../../helpers/start-redis.ts';

const test = suite('a store for tests');
let server: RedisServer;
let redis: Redis;

const HOUR_MS = 3_600_000;
/** Returns the reply or the error as text. */
const told = (call: Promise<unknown>): Promise<string> => call.then(String, String);
const codeOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => 'none',
    (error: { readonly code?: string }) => error.code,
  );

test.before(async () => {
  server = await startRedis({ nodes: 3, seed: 1 });
  redis = new Redis(server.url, { retryStrategy: () => 10 });
  redis.on('error', () => {});
});
test.after(async () => {
  redis.disconnect();
  await server.stop();
});
test.after.each(() => server.reset());

test('time passes as often as wanted, and times to live are right afterwards', async () => {
  await redis.set('session', 'ann', 'PX', HOUR_MS);
  await server.advance(HOUR_MS - 60_000);
  assert.is(await redis.get('session'), 'ann');
  await server.advance(60_000);
  assert.is(await redis.dbsize(), 0);
  await redis.set('lock', 'ann', 'PX', HOUR_MS);
  assert.ok((await redis.pttl('lock')) > HOUR_MS - 10_000);
  await server.advance(HOUR_MS);
  assert.is(await redis.get('lock'), null);
});

test('after a reset it is today again, at every node', async () => {
  await server.advance(1000 * HOUR_MS + 1234);
  await server.reset();
  const readers = server.urls.map(url => new Redis(url));
  const times = await Promise.all(readers.map(async reader => Number((await reader.time())[0])));
  for (const reader of readers) reader.disconnect();
  const wrong = times.filter(time => Math.abs(time - Date.now() / 1000) > 10);
  assert.equal(wrong, []);
  await redis.set('k', 'v', 'EXAT', Math.floor(Date.now() / 1000) + 100);
  assert.ok(Math.abs((await redis.ttl('k')) - 100) <= 10);
});

test('a reset leaves no data, no fault and no dead node, and ends what connections began', async () => {
  await redis.select(1);
  await redis.set('k', 'v');
  await redis.watch('k');
  await redis.call('MULTI');
  await server.loseCommand('GET');
  await server.execute('kill 2');
  await server.execute('pause 1');
  await server.reset();
  assert.is(await redis.get('k'), null);
  assert.match(await told(redis.call('EXEC')), /EXEC without MULTI/);
  const last = new Redis(server.urls[2] ?? '');
  assert.is(await last.ping(), 'PONG');
  last.disconnect();
  await redis.select(0);
});

test('a reset undoes what CONFIG SET changed, once and again', async () => {
  const settings = ['maxmemory', 'timeout', 'notify-keyspace-events', 'hz', 'port'];
  const now = (): Promise<unknown> => redis.config('GET', ...settings);
  const before = await now();
  for (const hz of ['20', '30']) {
    await redis.config('SET', 'maxmemory', '1mb', 'timeout', '100', 'hz', hz);
    await redis.config('SET', 'notify-keyspace-events', '');
    assert.not.equal(await now(), before);
    await server.reset();
    assert.equal(await now(), before);
  }
});

test('a lost answer: the command was executed; a lost command: it was not', async () => {
  const once = new Redis(server.url, { maxRetriesPerRequest: 0, retryStrategy: () => 10 });
  once.on('error', () => {});
  await once.ping();
  await server.loseReply('INCR');
  assert.match(await told(once.incr('replied')), /max retries/);
  await server.loseCommand('INCR');
  assert.match(await told(once.incr('asked')), /max retries/);
  assert.equal(await once.mget('replied', 'asked'), ['1', null]);
  once.disconnect();
});

test('what a client sent again is found', async () => {
  await server.loseReply('INCR');
  assert.is(await redis.incr('visits'), 2);
  const [finding] = await server.findings();
  assert.is(finding?.kind, 'sent-twice');
});

test('a refusal is one answer', async () => {
  await server.refuseNext('GET', { code: 'LOADING' });
  assert.match(await told(redis.get('k')), /LOADING/);
  assert.is(await redis.get('k'), null);
});

test('a failover has another leader, and every address answers again', async () => {
  await redis.set('k', 'v');
  const before = await server.execute('expect leader within 5s').then(() => server.failover());
  const after = await server.failover();
  assert.is.not(after, before);
  assert.is(await redis.get('k'), 'v');
});

test('an error names the line of the test that made the call', async () => {
  const stack = await server.loseReply('derc').catch((error: Error) => error.stack);
  assert.match(stack ?? '', /^ControlError: command: expected a Redis command, found derc\n\s+at /);
  assert.match(stack ?? '', /redis-server\.test/);
});

test('what cannot be is said in one line', async () => {
  assert.is(await codeOf(startRedis({ nodes: 0 })), 'bad-value');
  assert.is(await codeOf(startRedis({ port: 65_535, nodes: 2 })), 'bad-value');
  assert.is(await codeOf(startRedis({ port: server.port })), 'port-in-use');
  assert.is(await codeOf(server.advance(-1)), 'bad-value');
  assert.is(await codeOf(server.loseReply('FROBNICATE')), 'bad-value');
  assert.is(await codeOf(server.findings()), 'refused');
});

test.run();
