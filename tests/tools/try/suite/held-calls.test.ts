/**
 * Tests that the hooks never make an order which the connection cannot have.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inProject } from './project.ts';

const HEARTBEAT = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
(async () => {
  await redis.set('alive', 1);
  await new Promise(done => {
    const timer = setInterval(() => {
      redis.set('alive', 2);
      done(timer);
    }, 5);
  }).then(clearInterval);
  await redis.del('alive');
  process.exitCode = await redis.exists('alive');
  await redis.quit();
})();`;

const CLOSING = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
redis.get('alive').then(() => {
  setTimeout(() => redis.set('alive', 2), 1);
  setTimeout(() => redis.del('other').then(() => redis.disconnect()), 50);
});`;

const holdOf = (place: string): string => `clients hold request at ${place} set until del within 2s\n`;

test('a held call goes first if the program stops its interval', () =>
  inProject({ 'a.js': HEARTBEAT, 'hold.chaos': holdOf('2nd') }, async project => {
    const { verdict, missed } = await project.try('--nodes 1 --script hold.chaos', 'node a.js');
    assert.equal([verdict, missed.length], ['undecided', 1]);
  }));

test('a held call gets its reply before the program closes its client', () =>
  inProject({ 'a.js': CLOSING, 'hold.chaos': holdOf('next') }, async project => {
    const { verdict, exitCode } = await project.try('--nodes 1 --script hold.chaos', 'node a.js');
    assert.equal([verdict, exitCode], ['pass', 0]);
  }));

const TRANSACTION = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL).on('error', () => {});
redis.get('alive').then(() => {
  setTimeout(() => redis.set('alive', 2), 1);
  setTimeout(async () => {
    await redis.multi({ pipeline: false });
    await redis.del('other');
    process.exitCode = (await redis.exec()).length - 1;
    await redis.quit();
  }, 50);
});`;

test('a held call never ends up inside the transaction of another request', () =>
  inProject({ 'a.js': TRANSACTION, 'hold.chaos': holdOf('next') }, async project => {
    const { verdict, exitCode } = await project.try('--nodes 1 --script hold.chaos', 'node a.js');
    assert.equal([verdict, exitCode], ['pass', 0]);
  }));

test.run();
