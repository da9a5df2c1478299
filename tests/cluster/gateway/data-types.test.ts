/**
 * Tests every data type with unmodified client libraries in RESP2 and RESP3. The libraries must return the same results as with Redis.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startGateway, type TestGateway } from './helpers.ts';

const test = suite('data types through client libraries');
const PYTHON = '/usr/bin/python3';
const PYTHON_SCRIPT = fileURLToPath(new URL('../../../tests/cluster/gateway/data-types.py', import.meta.url));
let server: TestGateway;

test.before.each(async () => {
  server = await startGateway();
});
test.after.each(() => server.gateway.close());

test('ioredis', async () => {
  const redis = new Redis({ port: server.port, host: '127.0.0.1', maxRetriesPerRequest: 1 });
  await redis.rpush('l', 'a', 'b', 'c', 'a');
  assert.equal(await redis.lpos('l', 'a', 'COUNT', 0), [0, 3]);
  assert.is(await redis.lmove('l', 'l2', 'LEFT', 'RIGHT'), 'a');
  assert.equal(await redis.lmpop(2, 'none', 'l', 'LEFT', 'COUNT', 2), ['l', ['b', 'c']]);
  await redis.hset('h', { a: '1', b: '2' });
  assert.equal(await redis.hscan('h', 0), ['0', ['a', '1', 'b', '2']]);
  assert.equal(await redis.hrandfield('h', 5, 'WITHVALUES'), ['a', '1', 'b', '2']);
  await redis.sadd('s', 1, 2, 3);
  assert.is((await redis.spop('s', 2)).length, 2);
  assert.equal(await redis.smismember('s', 'x', 'y'), [0, 0]);
  await redis.zadd('z', '7362687959412738', 'job', '-inf', 'first', '0.1', 'a');
  assert.equal(await redis.zrange('z', '0', '-1', 'WITHSCORES'), [
    ...['first', '-inf', 'a', '0.1', 'job', '7362687959412738'],
  ]);
  assert.is(await redis.zrevrank('z', 'job'), 0);
  assert.equal(await redis.zrangebyscore('z', '(0', '+inf', 'LIMIT', 0, 1), ['a']);
  assert.equal(await redis.zpopmax('z'), ['job', '7362687959412738']);
  await redis.geoadd('g', 13.361389, 38.115556, 'Palermo', 15.087269, 37.502669, 'Catania');
  assert.equal(await redis.geosearch('g', 'FROMLONLAT', 15, 37, 'BYRADIUS', 100, 'km', 'ASC'), ['Catania']);
  assert.equal(await redis.sort('z', 'DESC', 'ALPHA'), ['first', 'a']);
  const id = await redis.xadd('x', '*', 'field', 'value');
  assert.equal(await redis.xrange('x', '-', '+'), [[id, ['field', 'value']]]);
  await redis.xgroup('CREATE', 'x', 'g', 0);
  assert.equal(await redis.xreadgroup('GROUP', 'g', 'ann', 'STREAMS', 'x', '>'), [
    ['x', [[id, ['field', 'value']]]],
  ]);
  assert.is(await redis.xack('x', 'g', id ?? ''), 1);
  await redis.pfadd('p', 'a', 'b', 'c');
  assert.is(await redis.pfcount('p'), 3);
  assert.equal(await redis.call('BITFIELD', 'bits', 'SET', 'u8', '#1', '200', 'GET', 'u8', '8'), [0, 200]);
  const dump = await redis.dumpBuffer('x');
  assert.is(await redis.restore('x2', 0, dump ?? ''), 'OK');
  assert.equal(await redis.xrange('x2', '-', '+'), [[id, ['field', 'value']]]);
  redis.disconnect();
});

for (const RESP of [2, 3] as const) {
  test(`node-redis, RESP${RESP}`, async () => {
    const client = await createClient({
      RESP,
      socket: { port: server.port, host: '127.0.0.1', reconnectStrategy: false },
    }).connect();
    await client.rPush('l', ['a', 'b', 'c']);
    assert.is(await client.lMove('l', 'l', 'LEFT', 'RIGHT'), 'a');
    assert.equal(await client.lmPop('l', 'RIGHT', { COUNT: 2 }), ['l', ['a', 'c']]);
    await client.hSet('h', { a: '1' });
    assert.equal(await client.hRandFieldCountWithValues('h', 3), [{ field: 'a', value: '1' }]);
    assert.equal((await client.hScan('h', '0')).entries, [{ field: 'a', value: '1' }]);
    await client.sAdd('s', ['x', 'y']);
    assert.equal([...(await client.sUnion(['s', 'none']))].sort(), ['x', 'y']);
    await client.zAdd('z', [
      { value: 'job', score: 7_362_687_959_412_738 },
      { value: 'a', score: 0.1 },
    ]);
    assert.equal(await client.zRangeWithScores('z', 0, -1), [
      { value: 'a', score: 0.1 },
      { value: 'job', score: 7_362_687_959_412_738 },
    ]);
    assert.is(await client.zScore('z', 'a'), 0.1);
    assert.equal(await client.zUnionWithScores(['z', 's']), [
      { value: 'a', score: 0.1 },
      { value: 'x', score: 1 },
      { value: 'y', score: 1 },
      { value: 'job', score: 7_362_687_959_412_738 },
    ]);
    assert.equal(await client.zPopMin('z'), { value: 'a', score: 0.1 });
    await client.geoAdd('g', { longitude: 13.361389, latitude: 38.115556, member: 'Palermo' });
    const [palermo] = await client.geoPos('g', 'Palermo');
    assert.ok(Math.abs(Number(palermo?.longitude) - 13.361389) < 1e-5);
    const id = await client.xAdd('x', '*', { field: 'value' });
    const [read] = (await client.xRead({ key: 'x', id: '0' })) ?? [];
    assert.equal(JSON.parse(JSON.stringify(read)), {
      name: 'x',
      messages: [{ id, message: { field: 'value' } }],
    });
    await client.xGroupCreate('x', 'g', '0');
    await client.xReadGroup('g', 'ann', { key: 'x', id: '>' });
    const { pending, consumers } = await client.xPending('x', 'g');
    assert.is(pending, 1);
    assert.equal(JSON.parse(JSON.stringify(consumers)), [{ name: 'ann', deliveriesCounter: 1 }]);
    assert.is((await client.xInfoStream('x')).length, 1);
    assert.is((await client.xInfoGroups('x'))[0]?.lag, 0);
    await client.pfAdd('p', ['a', 'b']);
    assert.is(await client.pfCount('p'), 2);
    client.destroy();
  });
}

if (spawnSync(PYTHON, ['-c', 'import redis']).status === 0) {
  test('redis-py', async () => {
    const child = spawn(PYTHON, [PYTHON_SCRIPT, String(server.port)], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let errors = '';
    child.stderr.on('data', chunk => {
      errors += String(chunk);
    });
    const code = await new Promise(resolve => child.on('close', resolve));
    assert.is(code, 0, errors);
  });
} else {
  test.skip('redis-py: Debian’s python3-redis is not installed', () => undefined);
}

test.run();
