/**
 * Measures other programs behind the router: the number of messages that the router carries between the programs and their clients, and the
 * latency that it adds to a message. The same program is also measured directly over its pipes.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { ClientPort } from '../../tools/challenge/protocol/client-port.ts';
import { startOwnNodes } from '../../tools/challenge/start-own-nodes.ts';
import type { BenchFlags } from '../flags.ts';
import { keepResult, say } from '../results.ts';

const PROGRAM = fileURLToPath(new URL('../echo-node.ts', import.meta.url));
const NODES = 5;
const CLIENTS = 64;
const SINGLE_REQUESTS = 3_000;
const LIMIT_MS = 10_000;
/** Performance target of the router. */
const MESSAGES_PER_SECOND = 5_000;

export async function benchOwnNodes(flags: BenchFlags): Promise<void> {
  const pipeMs = await overPipes();
  const { cluster, clients } = await startOwnNodes({ program: `node '${PROGRAM}'`, nodes: NODES });
  try {
    const routerMs = await timesOf(echo => ask(clients, 1, 0, echo));
    const messagesPerSecond = await throughput(clients, flags.durationMs);
    const result = { nodes: NODES, messagesPerSecond, pipeMs, routerMs };
    say(`kept in ${keepResult('own-nodes', result)}`);
    if (flags.json) process.stdout.write(`${JSON.stringify(result)}\n`);
    else process.stdout.write(`${textOf(result)}\n`);
    flags.targets.check('messages per second', messagesPerSecond >= MESSAGES_PER_SECOND);
  } finally {
    await cluster.stop();
  }
}

interface Times {
  readonly p50: number;
  readonly p99: number;
}

function textOf(result: {
  readonly messagesPerSecond: number;
  readonly pipeMs: Times;
  readonly routerMs: Times;
}): string {
  const { messagesPerSecond, pipeMs, routerMs } = result;
  const mark = messagesPerSecond >= MESSAGES_PER_SECOND ? '✓' : '✗';
  const line = (name: string, { p50, p99 }: Times): string =>
    `${name.padEnd(28)} ${p50.toFixed(3)} ms, 99 %: ${p99.toFixed(3)} ms`;
  return [
    `${mark} ${Math.round(messagesPerSecond)} messages a second with ${NODES} nodes (promised: ${MESSAGES_PER_SECOND})`,
    line('an echo over bare pipes', pipeMs),
    line('an echo through the router', routerMs),
    `added: ${(routerMs.p50 - pipeMs.p50).toFixed(3)} ms`,
  ].join('\n');
}

async function ask(clients: ClientPort, client: number, node: number, echo: string): Promise<void> {
  const answer = await clients.request(`c${client}`, `n${node}`, { type: 'echo', echo }, LIMIT_MS);
  if (answer.kind !== 'reply') throw new Error(`n${node} did not echo`);
}

/** Counts requests and answers while all clients send their next request as soon as the previous one is answered. */
async function throughput(clients: ClientPort, durationMs: number): Promise<number> {
  const before = await clients.counts();
  const startedAt = performance.now();
  await Promise.all(
    Array.from({ length: CLIENTS }, async (_, client) => {
      while (performance.now() - startedAt < durationMs)
        await ask(clients, client + 1, client % NODES, 'hello');
    }),
  );
  const after = await clients.counts();
  return ((after.withClients - before.withClients) * 1000) / (performance.now() - startedAt);
}

async function timesOf(request: (echo: string) => Promise<void>): Promise<Times> {
  const timesMs: number[] = [];
  for (let at = 0; at < SINGLE_REQUESTS; at++) {
    const startedAt = performance.now();
    await request(`number ${at}`);
    timesMs.push(performance.now() - startedAt);
  }
  timesMs.sort((a, b) => a - b);
  const at = (share: number): number => timesMs[Math.floor(timesMs.length * share)] ?? 0;
  return { p50: at(0.5), p99: at(0.99) };
}

async function overPipes(): Promise<Times> {
  const child = spawn(process.execPath, [PROGRAM], { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  try {
    return await timesOf(async echo => {
      const body = { type: 'echo', msg_id: 1, echo };
      child.stdin.write(`${JSON.stringify({ src: 'c1', dest: 'n0', body })}\n`);
      await lines.next();
    });
  } finally {
    child.kill();
  }
}
