/**
 * Clients with light requests, run as a separate process next to clients with very heavy requests. At every node, two clients alternate
 * between SET and GET of short values, and a third one sends PING, which needs only the attention of the node's thread.
 *
 * The program runs until its standard input ends, and then prints one JSON line `Waits`.
 *
 * Usage: `node bystanders.ts '{"ports":[5001,5002]}'`.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientConnection, connect } from '../../src/base/client/index.ts';

export interface Waits {
  readonly operations: number;
  /** Number of requests that timed out or returned an error. */
  readonly failed: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly longestMs: number;
  /** Longest time during which a node's thread did not serve its clients. */
  readonly stallMs: number;
}

const CLIENTS_A_NODE = 2;
const PAUSE_MS = 2;
const TIMEOUT_MS = 10_000;
const KEYS = 1000;

const { ports } = JSON.parse(process.argv[2] ?? '{}') as { readonly ports: readonly number[] };
const waits: number[] = [];
const stalls: number[] = [];
let failed = 0;
let isOver = false;

async function ask(port: number, nextCommand: () => readonly string[], times: number[]): Promise<void> {
  let client: ClientConnection = await connect({ host: '127.0.0.1', port, timeoutMs: TIMEOUT_MS });
  while (!isOver) {
    const startMs = performance.now();
    try {
      await client.command(nextCommand());
    } catch {
      failed++;
      client.close();
      client = await connect({ host: '127.0.0.1', port, timeoutMs: TIMEOUT_MS });
    }
    times.push(performance.now() - startMs);
    await sleep(PAUSE_MS);
  }
  client.close();
}

function smallCommand(turn: number): readonly string[] {
  const key = `small:${Math.floor(Math.random() * KEYS)}`;
  return turn % 2 === 0 ? ['SET', key, 'x'.repeat(64)] : ['GET', key];
}

function percentile(share: number): number {
  return waits[Math.min(waits.length - 1, Math.floor(waits.length * share))] ?? 0;
}

const asking = ports.flatMap(port => [
  ask(port, () => ['PING'], stalls),
  ...Array.from({ length: CLIENTS_A_NODE }, (_, client) => {
    let turn = client;
    return ask(port, () => smallCommand(turn++), waits);
  }),
]);
process.stdin.resume();
process.stdin.once('end', () => {
  isOver = true;
});
process.stdout.write('ready\n');
await Promise.all(asking);
waits.sort((one, other) => one - other);
const result: Waits = {
  operations: waits.length,
  failed,
  p50Ms: percentile(0.5),
  p99Ms: percentile(0.99),
  longestMs: percentile(1),
  stallMs: stalls.reduce((longest, each) => Math.max(longest, each), 0),
};
process.stdout.write(`${JSON.stringify(result)}\n`);
