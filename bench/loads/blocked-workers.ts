/**
 * Loads of clients that block: workers without work, and one worker that a push wakes.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientConnection, connect, plain } from '../../src/base/client/index.ts';
import { usageOf } from '../process-usage.ts';
import type { QueueRun } from '../run-load.ts';
import { spreadOf } from '../statistics/spread.ts';

export const IDLE_WORKERS = 200;
export const IDLE_TIMEOUT_MS = 2_000;
const REPLY_WITHIN_MS = 60_000;
/** Time in which a blocking command reaches the log, so that the push finds a client that waits. */
const BLOCK_MS = 5;

const open = (port: number): Promise<ClientConnection> =>
  connect({ host: '127.0.0.1', port, timeoutMs: REPLY_WITHIN_MS });

export interface IdleWorkers {
  /** Number of waits that have ended so far. */
  readonly timeouts: number;
  /** @throws Error if a worker has got any reply but nil */
  stop(): Promise<void>;
}

/** Starts workers at all nodes that repeat BRPOP on an empty list. Their first commands are spread over one timeout. */
export async function startIdleWorkers(ports: readonly number[], timeoutMs: number): Promise<IdleWorkers> {
  const clients = await Promise.all(
    Array.from({ length: IDLE_WORKERS }, (_, at) => open(ports[at % ports.length] ?? 0)),
  );
  let timeouts = 0;
  let isStopped = false;
  let failure: unknown = null;
  const work = async (client: ClientConnection, at: number): Promise<void> => {
    await sleep((at * timeoutMs) / IDLE_WORKERS);
    while (!isStopped) {
      const reply = plain(await client.command(['BRPOP', 'no-jobs', String(timeoutMs / 1000)]));
      if (reply !== null) throw new Error(`an idle worker got ${reply}`);
      timeouts++;
    }
  };
  const ends = clients.map((client, at) =>
    work(client, at).catch(error => {
      if (!isStopped) failure ??= error;
    }),
  );
  return {
    get timeouts() {
      if (failure !== null) throw failure;
      return timeouts;
    },
    async stop() {
      isStopped = true;
      for (const client of clients) client.close();
      await Promise.all(ends);
      if (failure !== null) throw failure;
    },
  };
}

/** One operation is one second of the idle workers. */
export async function measureIdleWorkers(
  pid: number,
  ports: readonly number[],
  durationMs: number,
): Promise<QueueRun> {
  const begunAtMs = performance.now();
  const workers = await startIdleWorkers(ports, IDLE_TIMEOUT_MS);
  await sleep(2 * IDLE_TIMEOUT_MS);
  const before = usageOf([pid]).cpuSeconds;
  const startedAtMs = performance.now();
  await sleep(Math.max(durationMs, 2 * IDLE_TIMEOUT_MS));
  const seconds = (performance.now() - startedAtMs) / 1000;
  const cpuMicroseconds = ((usageOf([pid]).cpuSeconds - before) * 1e6) / seconds;
  await workers.stop();
  const operations = (performance.now() - begunAtMs) / 1000;
  return { perSecond: 1, cpuMicroseconds, operations };
}

/** The time of an operation is the median time from sending RPUSH until the reply of the waiting BLPOP. */
export async function measureWakeUps(
  pid: number,
  ports: { readonly producer: number; readonly worker: number },
  durationMs: number,
): Promise<QueueRun> {
  const producer = await open(ports.producer);
  const worker = await open(ports.worker);
  const timesMs: number[] = [];
  const before = usageOf([pid]).cpuSeconds;
  try {
    for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
      const popped = worker.command(['BLPOP', 'wake-ups', '0']);
      await sleep(BLOCK_MS);
      const startedAtMs = performance.now();
      const timed = popped.then(() => timesMs.push(performance.now() - startedAtMs));
      await Promise.all([timed, producer.command(['RPUSH', 'wake-ups', 'job'])]);
    }
  } finally {
    producer.close();
    worker.close();
  }
  const cpuMicroseconds = ((usageOf([pid]).cpuSeconds - before) * 1e6) / timesMs.length;
  return { perSecond: 1000 / spreadOf(timesMs).median, cpuMicroseconds, operations: timesMs.length };
}
