/**
 * Sends `SET` at random times with a fixed mean rate, whether or not the store keeps up. A connection waits for its reply, as in a pool.
 * The latency of a write includes its wait for a free connection.
 *
 * @module
 */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { leanSocket } from './lean-socket.ts';
import { onTheWire } from './load-commands.ts';
import { ReplyCounter } from './reply-counter.ts';

export interface FixedRate {
  readonly host: string;
  readonly ports: readonly number[];
  readonly connections: number;
  /** Infinite: each connection writes again after its reply. */
  readonly perSecond: number;
  readonly writes: number;
  readonly keys: number;
  readonly valueBytes: number;
}

interface Connection {
  /** Resolves with the reply. @throws Error after an error reply */
  write(): Promise<void>;
  close(): void;
}

async function openConnection(port: number, { host, keys, valueBytes }: FixedRate): Promise<Connection> {
  const value = 'x'.repeat(valueBytes);
  let call = { resolve: (): void => {}, reject: (_: Error): void => {} };
  const replies = new ReplyCounter(message => call.reject(new Error(message)));
  const socket = leanSocket(host, port, chunk => {
    if (replies.push(chunk) > 0) call.resolve();
  });
  await once(socket, 'connect');
  socket.on('error', error => call.reject(error));
  socket.on('close', () => call.reject(new Error('a connection was lost')));
  return {
    write: () =>
      new Promise((resolve, reject) => {
        call = { resolve, reject };
        socket.write(onTheWire(['SET', `key:${Math.floor(Math.random() * keys)}`, value]), 'latin1');
      }),
    close: () => socket.destroy(),
  };
}

/** Returns the latency of each write in milliseconds. */
export async function writeAtFixedRate(load: FixedRate): Promise<readonly number[]> {
  const { ports, connections, perSecond, writes } = load;
  const pool = await Promise.all(
    Array.from({ length: connections }, (_, turn) => openConnection(ports[turn % ports.length] ?? 0, load)),
  );
  const latenciesMs: number[] = [];
  let begun = 0;
  let nextDueMs = performance.now();
  const work = async (connection: Connection): Promise<void> => {
    while (begun++ < writes) {
      nextDueMs -= (Math.log(1 - Math.random()) * 1000) / perSecond;
      let sinceMs = Number.isFinite(perSecond) ? nextDueMs : performance.now();
      const earlyMs = sinceMs - performance.now();
      if (earlyMs > 0) {
        await sleep(earlyMs);
        // A late timer is no delay of the store.
        sinceMs = performance.now();
      }
      await connection.write();
      latenciesMs.push(performance.now() - sinceMs);
    }
  };
  try {
    await Promise.all(pool.map(work));
    return latenciesMs;
  } finally {
    for (const connection of pool) connection.close();
  }
}
