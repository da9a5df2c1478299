/**
 * Tests the workers of docs/develop/testing.md. The careless one bills twice after each lost reply to EXEC, and the careful one never does.
 *
 * @module
 */
import { rejects } from 'node:assert/strict';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { triesOf } from '../../../helpers/long-form.ts';
import { manualFiles } from '../../../helpers/packed-project.ts';
import { type RedisServer, startRedis } from '../../../helpers/start-redis.ts';

interface Job {
  readonly id: string;
  readonly customer: string;
  readonly amount: number;
}

interface Worker {
  bill(redis: Redis, job: Job): Promise<unknown>;
}

const test = suite('a lost answer to EXEC');
let server: RedisServer;
let redis: Redis;

test.before(async () => {
  server = await startRedis();
  redis = new Redis(server.url, { retryStrategy: () => 1 });
  redis.on('error', () => {});
});
test.after(async () => {
  redis.disconnect();
  await server.stop();
});

function workerOf(file: string): Worker {
  const exports = {};
  new Function('exports', manualFiles().get(file) ?? '')(exports);
  return exports as Worker;
}

/** Returns the amounts that the customer owes after each run. The correct amount is 5. */
async function owedAfter(worker: Worker, runs: number): Promise<ReadonlySet<string | null>> {
  const owed = new Set<string | null>();
  for (let run = 0; run < runs; run++) {
    await server.reset();
    await server.loseReply('EXEC');
    await worker.bill(redis, { id: 'job-1', customer: 'ann', amount: 5 });
    owed.add(await redis.get('owes:ann'));
  }
  return owed;
}

test('the careless worker bills twice, 10 of 10 times, and the store says why', async () => {
  assert.equal(await owedAfter(workerOf('billing.cjs'), 10), new Set(['10']));
  const [finding] = await server.findings();
  assert.equal([finding?.kind, finding?.level], ['sent-twice', 'wrong']);
});

test('the careful worker bills once, each time', async () => {
  assert.equal(await owedAfter(workerOf('careful.cjs'), triesOf(200)), new Set(['5']));
  assert.equal(await server.findings(), []);
});

test('explore finds the gap of the careful worker, and passes the worker with a script', async () => {
  const explore = (file: string) =>
    server.explore(async () => {
      await workerOf(file).bill(redis, { id: 'job-1', customer: 'ann', amount: 5 });
      assert.is(await redis.get('owes:ann'), '5');
    });
  await rejects(explore('careful.cjs'), { name: 'ExploreError', message: /owes:ann is 10 instead of 5/ });
  await explore('idempotent.cjs');
});

test.run();
