/**
 * Measures the cost of ten thousand clients that wait in BLPOP without a timeout. The benchmark compares the CPU time of
 * three nodes while the same connections are idle and while they wait, in turns.
 *
 * @module
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchFlags } from '../flags.ts';
import { usageOf } from '../process-usage.ts';
import { keepResult, say } from '../results.ts';
import { serve, THIS_BUILD } from '../serve.ts';

const CLIENTS = 10_000;
const AT_ONCE = 100;
const ROUNDS = 2;
/**
 * Time before each measurement. The effect of the commands themselves would otherwise still be visible, probably because their garbage is
 * collected after some seconds without activity.
 */
const SETTLE_MS = 30_000;
const SHORTEST_MEASUREMENT_MS = 10_000;

const command = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map(word => `$${word.length}\r\n${word}\r\n`).join('')}`;

async function openAll(ports: readonly number[]): Promise<readonly Socket[]> {
  const sockets: Socket[] = [];
  while (sockets.length < CLIENTS) {
    const some = Array.from({ length: AT_ONCE }, (_, at) =>
      connect({ host: '127.0.0.1', port: ports[at % ports.length] ?? 0 }),
    );
    await Promise.all(some.map(socket => once(socket, 'connect')));
    sockets.push(...some);
  }
  for (const socket of sockets) socket.resume();
  return sockets;
}

export async function benchWaiting(flags: BenchFlags): Promise<void> {
  const program = flags.build === null ? THIS_BUILD : resolve(flags.build, 'src/cli/main.js');
  const cluster = await serve({ nodes: 3, durable: false, portStart: flags.port, program });
  const measureMs = Math.max(flags.durationMs, SHORTEST_MEASUREMENT_MS);
  const cpuPercent = async (): Promise<number> => {
    await sleep(SETTLE_MS);
    const before = usageOf([cluster.pid]).cpuSeconds;
    const startedAt = performance.now();
    await sleep(measureMs);
    const seconds = (performance.now() - startedAt) / 1000;
    return (100 * (usageOf([cluster.pid]).cpuSeconds - before)) / seconds;
  };
  const rows: { readonly idle: number; readonly waiting: number }[] = [];
  try {
    const sockets = await openAll(cluster.ports);
    const producer = connect({ host: '127.0.0.1', port: cluster.ports[0] ?? 0 }).resume();
    for (let round = 0; round < (flags.quick ? 1 : ROUNDS); round++) {
      const idle = await cpuPercent();
      for (const [at, socket] of sockets.entries()) socket.write(command('BLPOP', `job:${at}`, '0'));
      rows.push({ idle, waiting: await cpuPercent() });
      // Each push must wake its client, or the client has not waited.
      const woken = sockets.map(socket => once(socket, 'data'));
      for (const at of sockets.keys()) producer.write(command('RPUSH', `job:${at}`, 'job'));
      for (const [reply] of await Promise.all(woken))
        if (!String(reply).startsWith('*2')) throw new Error(`a client got ${reply}`);
    }
    producer.destroy();
    for (const socket of sockets) socket.destroy();
  } finally {
    await cluster.stop();
  }
  const line = ({ idle, waiting }: (typeof rows)[number]): string =>
    `| ${idle.toFixed(1)} | ${waiting.toFixed(1)} |`;
  const head = `| ${CLIENTS} clients idle, % of one core | the same waiting in BLPOP |\n|---|---|`;
  say(flags.json ? JSON.stringify({ rows }) : [head, ...rows.map(line)].join('\n'));
  say(`kept in ${keepResult('waiting', { rows }, [])}`);
}
