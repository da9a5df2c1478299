/**
 * Runs jobs through BullMQ, as a separate process: 16 producers add them one by one, and a worker with 16 slots does them.
 *
 * The program prints one JSON line `JobsResult`. Usage: `node bullmq-jobs.ts '{"port":5001,"jobs":10000}'`.
 *
 * @module
 */
import { createRequire } from 'node:module';

const testLibrary = createRequire(new URL('../../tests/', import.meta.url));
const { Queue, Worker } = testLibrary('bullmq') as typeof import('bullmq');

export interface JobsOptions {
  readonly port: number;
  readonly jobs: number;
}

export interface JobsResult {
  readonly perSecond: number;
}

const AT_ONCE = 16;

const { port, jobs } = JSON.parse(process.argv[2] ?? '{}') as JobsOptions;
const connection = { host: '127.0.0.1', port };
const name = `mails-${process.pid}`;
const queue = new Queue(name, { connection });
const worker = new Worker(name, async () => {}, {
  connection,
  concurrency: AT_ONCE,
  removeOnComplete: { count: 0 },
});
let done = 0;
const allDone = new Promise<void>(resolve => {
  worker.on('completed', () => {
    if (++done === jobs) resolve();
  });
});
await worker.waitUntilReady();
const startedAtMs = performance.now();
let added = 0;
const produce = async (): Promise<void> => {
  while (added++ < jobs) await queue.add('mail', { to: 'x@example.org' });
};
await Promise.all([allDone, ...Array.from({ length: AT_ONCE }, produce)]);
const result: JobsResult = { perSecond: (1000 * jobs) / (performance.now() - startedAtMs) };
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
