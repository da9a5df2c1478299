/**
 * Runs jobs through BullMQ or Bull, as a separate process: 16 producers add them one by one, and a worker with 16 slots does them.
 *
 * The program prints one JSON line `JobsResult`. Usage: `node queue-jobs.ts '{"port":5001,"jobs":10000}'`.
 *
 * @module
 */
import { createRequire } from 'node:module';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Command, Redis } from 'ioredis';

const testLibrary = createRequire(new URL('../../tests/', import.meta.url));

export interface JobsOptions {
  readonly port: number;
  readonly jobs: number;
  /** Default: `bullmq`. */
  readonly library?: keyof typeof QUEUES;
  /** Whether BullMQ gets the reply of a script only after a replica of Redis has the script's writes on its disk. */
  readonly waitsForReplica?: boolean;
}

export interface JobsResult {
  readonly perSecond: number;
}

const AT_ONCE = 16;
const HOST = '127.0.0.1';
const NAME = `mails-${process.pid}`;
const MAIL = { to: 'x@example.org' };

/** Each function starts a worker, and returns the function that adds a job. */
const QUEUES = {
  async bullmq(port: number, onDone: () => void): Promise<() => Promise<unknown>> {
    const { Queue, Worker } = testLibrary('bullmq') as typeof import('bullmq');
    const connection = { host: HOST, port };
    const queue = new Queue(NAME, { connection });
    const options = { connection, concurrency: AT_ONCE, removeOnComplete: { count: 0 } };
    await new Worker(NAME, async () => {}, options).on('completed', onDone).waitUntilReady();
    return () => queue.add('mail', MAIL);
  },
  async bull(port: number, onDone: () => void): Promise<() => Promise<unknown>> {
    const Bull = testLibrary('bull') as typeof import('bull');
    const queue = new Bull(NAME, { redis: { host: HOST, port } }).on('completed', onDone);
    void queue.process(AT_ONCE, async () => {});
    await queue.isReady();
    return () => queue.add(MAIL, { removeOnComplete: true });
  },
};

/**
 * Holds the reply of each script back until `WAITAOF` has returned. The scripts that a connection sends in one turn share a wait. `WAIT` comes
 * first, because with `WAITAOF` alone, Redis 8.8 reaches only a seventh of this speed.
 */
function waitForReplicas(): void {
  const { sendCommand } = Redis.prototype;
  const waits = new Map<Redis, Promise<unknown>>();
  const wait = async (client: Redis): Promise<unknown> => {
    await nextTurn();
    waits.delete(client);
    const commands = [new Command('wait', [1, 0]), new Command('waitaof', [1, 1, 0])];
    return Promise.all(commands.map(command => sendCommand.call(client, command)));
  };
  Redis.prototype.sendCommand = function (this: Redis, command, stream) {
    const reply = sendCommand.call(this, command, stream);
    if (!command.name.startsWith('eval')) return reply;
    return Promise.all([reply, waits.getOrInsertComputed(this, wait)]).then(([value]) => value);
  };
}

const {
  port,
  jobs,
  library = 'bullmq',
  waitsForReplica,
} = JSON.parse(process.argv[2] ?? '{}') as JobsOptions;
if (waitsForReplica === true) waitForReplicas();
const allDone = Promise.withResolvers<void>();
let done = 0;
const add = await QUEUES[library](port, () => {
  if (++done === jobs) allDone.resolve();
});
const startedAtMs = performance.now();
let added = 0;
const produce = async (): Promise<void> => {
  while (added++ < jobs) await add();
};
await Promise.all([allDone.promise, ...Array.from({ length: AT_ONCE }, produce)]);
const result: JobsResult = { perSecond: (1000 * jobs) / (performance.now() - startedAtMs) };
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
