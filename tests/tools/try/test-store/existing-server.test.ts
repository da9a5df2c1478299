/**
 * Tests `startRedis({ target })`: the faults of a test in front of a Redis server that already runs.
 *
 * @module
 */
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type RedisServer, startRedis } from '../../../helpers/start-redis.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { keepCopiesApart } from '../proxy/copies-folder.ts';
import { freePort } from '../proxy/redis-setup.ts';

const test = suite('a test in front of a running Redis');
const withRedis = isRedisInstalled() ? test : test.skip;
let port = 0;
let existing: RedisProcess | null = null;
let server: RedisServer | null = null;

const failureOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'none',
    (error: { readonly code?: string; readonly message: string }) => `${error.code}: ${error.message}`,
  );

keepCopiesApart(test);
test.before(async () => {
  port = await freePort();
  if (isRedisInstalled()) existing = await RedisProcess.start(port);
});
test.after(async () => {
  await server?.stop();
  await existing?.stop();
});

withRedis('faults strike, findings tell of them, and reset leaves what was there before', async () => {
  await existing?.call(['set', 'kept', 'as it was']);
  server = await startRedis({ target: `redis://127.0.0.1:${port}` });
  const redis = new Redis(server.url, { retryStrategy: () => 10 });
  redis.on('error', () => {});
  await server.loseReply('LPUSH');
  await redis.lpush('jobs', 'a');
  await redis.set('kept', 'changed');
  assert.is(await existing?.call(['llen', 'jobs']), 2);
  const [finding] = await server.findings();
  assert.match(
    String(finding?.text),
    /^LPUSH jobs a was executed .* The program sent it again .* jobs contains a twice$/,
  );
  await server.reset();
  assert.equal(await existing?.call(['keys', '*']), ['kept']);
  assert.is(await existing?.call(['get', 'kept']), 'as it was');
  redis.disconnect();
});

withRedis('what needs nodes of our own is refused with the reason', async () => {
  assert.match(
    await failureOf(server?.failover() ?? Promise.resolve()),
    /^unsupported: the target has no nodes/,
  );
  assert.match(
    await failureOf(server?.advance(1) ?? Promise.resolve()),
    /^unsupported: the clock of the target/,
  );
  assert.match(
    await failureOf(server?.execute('pause 0') ?? Promise.resolve()),
    /^refused: .*cannot be paused/,
  );
});

withRedis('stop restores as reset does, also the writes of a fault script', async () => {
  await server?.execute('put kept "by a script"');
  assert.is(await existing?.call(['get', 'kept']), 'by a script');
  await server?.stop();
  assert.is(await existing?.call(['get', 'kept']), 'as it was');
});

test('a store of this project can be the target', async () => {
  const own = await startRedis();
  const direct = new Redis(own.url);
  await direct.set('kept', 'as it was');
  const inFront = await startRedis({ target: own.url });
  const redis = new Redis(inFront.url);
  await redis.mset('kept', 'changed', 'new', '1');
  redis.disconnect();
  await inFront.stop();
  assert.equal(await direct.mget('kept', 'new'), ['as it was', null]);
  direct.disconnect();
  await own.stop();
});

test('a target that is none is refused with the reason', async () => {
  const target = `redis://127.0.0.1:${await freePort()}`;
  assert.match(await failureOf(startRedis({ target })), /^refused: .* is not there: connection refused$/);
  assert.match(
    await failureOf(startRedis({ target: 'localhost' })),
    /^bad-value: target: expected an address/,
  );
  assert.match(await failureOf(startRedis({ target, nodes: 3 })), /^bad-value: nodes: /);
  assert.match(await failureOf(startRedis({ flush: true })), /^bad-value: flush: /);
});

test.run();
