/**
 * Tests that `raftkv try` finds races between the requests of a server, and keeps the order that a connection guarantees.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inProject } from './project.ts';

const test = suite('requests as actors');
const ORDERS = '--nodes 1 --faults order --runs 6 --bail';
const PYTHON = '/usr/bin/python3';

const bank = (deposit: string): Readonly<Record<string, string>> => ({
  'server.js': `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
const server = require('node:http').createServer(async (request, response) => {
  if (request.method === 'POST') ${deposit};
  response.end(request.method === 'POST' ? '' : await redis.get('balance'));
});
redis.once('ready', () => server.listen(process.env.PORT));`,
  'load.mjs': `import { request } from 'node:http';
import { text } from 'node:stream/consumers';
// The first call of fetch takes so long on a busy machine that both deposits could leave together.
const ask = (url, method) => new Promise((resolve, reject) => request(url, { method }, resolve).on('error', reject).end()).then(text);
const deposit = () => ask(process.env.SERVER_URL + '/deposit?amount=10', 'POST');
await Promise.all([deposit(), new Promise(done => setTimeout(done, 500)).then(deposit)]);
const balance = await ask('http://localhost:' + process.env.PORT, 'GET');
process.exit(balance === '20' ? 0 : 1);`,
});
const SERVE = `${ORDERS} --serve '"$NODE" server.js'`;

test('a lost deposit on one connection fails the load script, and each request gets a column', () =>
  inProject(bank("await redis.set('balance', Number(await redis.get('balance')) + 10)"), async project => {
    const { verdict, race, faults } = await project.try(SERVE, '"$NODE" load.mjs');
    assert.is(verdict, 'fail');
    assert.match(race[0] ?? '', /^request 1 \(POST \/deposit\) +│ request 2 \(POST \/deposit\)$/);
    assert.match(faults.join(), 'clients hold request at next set balance until get balance');
  }));

test('a server that responds before its write is answered may rely on the order of its connection', () =>
  inProject(bank("void redis.incrby('balance', 10)"), async project => {
    const { findings, coverage } = await project.try(SERVE, '"$NODE" load.mjs');
    assert.equal(findings, []);
    assert.ok(coverage && coverage.orders.tried > 0);
  }));

test('a server that ends before it listens is named as the cause', () =>
  inProject({}, async project => {
    const { output, exitCode } = await project.try("--nodes 1 --serve 'echo no config; exit 3'", 'true');
    assert.equal(
      [exitCode, output],
      [3, 'no config\nthe server of --serve ended before it listened on a port\n'],
    );
  }));

test('calls that a program makes without waiting keep their order behind a held call', () => {
  const program = `import { Redis } from 'ioredis';
const redis = new Redis(process.env.REDIS_URL);
await new Promise(done => redis.once('ready', done));
const own = async () => { redis.multi().set('a', 1).exec(); await new Promise(done => setTimeout(done, 5)); return redis.get('a'); };
const [, seen] = await Promise.all([new Promise(done => setTimeout(done, 300)).then(() => redis.strlen('a')), own()]);
process.exit(seen === '1' ? 0 : 1);`;
  return inProject({ 'program.mjs': program }, async project => {
    const { verdict, coverage } = await project.try(ORDERS, '"$NODE" program.mjs');
    assert.equal([verdict, coverage?.orders], ['pass', { planned: 1, tried: 1, missed: 0 }]);
  });
});

test('without a hook, the coverage says that races on one connection were not searched', () =>
  inProject(bank("await redis.incrby('balance', 10)"), async project => {
    const output = await project.shell(`raftkv try ${SERVE} --no-source-lines -- "$NODE" load.mjs`);
    assert.match(output, 'Races on one connection were not searched.');
  }));

const hasRedisPy = spawnSync(PYTHON, ['-c', 'import redis.asyncio']).status === 0;

(hasRedisPy ? test : test.skip)(
  'two tasks of asyncio race, although the pool gives both the same connection',
  () => {
    const program = `import asyncio, inspect, os, redis.asyncio
from unittest import mock
async def main():
    store = redis.asyncio.from_url(os.environ['REDIS_URL'])
    assert inspect.iscoroutinefunction(store.execute_command)
    await store.ping()
    async def deposit(delay):
        await asyncio.sleep(delay)
        await store.set('balance', int(await store.get('balance') or 0) + 10)
    with mock.patch('builtins.open') as spy:
        await asyncio.gather(deposit(0), deposit(0.3))
    assert spy.call_count == 0
    assert await store.get('balance') == b'20'
asyncio.run(main())`;
    return inProject({ 'bank.py': program }, async project => {
      const { verdict, race, seed } = await project.try(ORDERS, `${PYTHON} bank.py`);
      assert.equal([verdict, seed === null], ['fail', false]);
      assert.match(race[0] ?? '', /^request 1 +│ request 2$/);
    });
  },
);

test.run();
