/**
 * Tests unmodified job queues from npm. Producers add jobs and workers run them while the leader is killed and revived. Every accepted job
 * must run.
 *
 * @module
 */
import { createRequire } from 'node:module';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker as BullMqWorker, Queue } from 'bullmq';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../helpers/free-ports.ts';
import { ProgramCluster } from '../helpers/program-cluster.ts';
import { eventually } from '../helpers/serve.ts';

interface BullQueue {
  process(work: (job: { data: { number: number } }) => Promise<void>): void;
  add(data: { number: number }): Promise<unknown>;
  close(): Promise<void>;
}
/** The types of bull require another version of its client. */
const Bull = createRequire(import.meta.url)('bull') as new (name: string, url: string) => BullQueue;

const JOBS = 40;
const NUMBERS = Array.from({ length: JOBS }, (_, number) => number);

const test = suite('job queues');
const cluster = new ProgramCluster(await freePorts(10));

test.before(() => cluster.start());
test.after(() => cluster.end());

const sorted = (numbers: readonly number[]): number[] => [...new Set(numbers)].toSorted((a, b) => a - b);

const allDone = (done: () => readonly number[]): Promise<true> =>
  eventually('all jobs', async () => (new Set(done()).size === JOBS ? true : undefined));

test('BullMQ: a worker waits for jobs by BZPOPMIN', () =>
  cluster.whileLeaderDies(async (one, other) => {
    const done: number[] = [];
    const queue = new Queue('numbers', { connection: cluster.client(one) });
    const work = async ({ data }: { data: { number: number } }) => {
      done.push(data.number);
    };
    const worker = new BullMqWorker('numbers', work, { connection: cluster.client(other) });
    worker.on('error', () => undefined);
    for (const number of NUMBERS) {
      await queue.add('number', { number });
      await delay(20);
    }
    await allDone(() => done);
    await Promise.all([worker.close(), queue.close()]);
    assert.equal(sorted(done), NUMBERS);
  }));

test('Bull: a worker waits for jobs by BRPOPLPUSH', () =>
  cluster.whileLeaderDies(async (one, other) => {
    const done: number[] = [];
    const [producer, worker] = [one, other].map(node => new Bull('old-numbers', cluster.urlOf(node)));
    assert.ok(producer && worker);
    worker.process(async ({ data }) => {
      done.push(data.number);
    });
    for (const number of NUMBERS) {
      await producer.add({ number });
      await delay(20);
    }
    await allDone(() => done);
    await Promise.all([worker.close(), producer.close()]);
    assert.equal(sorted(done), NUMBERS);
  }));

test.run();
