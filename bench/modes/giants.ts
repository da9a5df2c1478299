/**
 * Measures how long clients with short values wait while other clients use collections with a million elements or values of 8 MiB.
 *
 * The table has a row for each large request: the latency of the other clients, the longest time during which a node's thread served no
 * client, and whether an election started. Names after the mode select rows: `npm run bench -- giants COPY DEL`.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { connect, plain } from '../../src/base/client/index.ts';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import type { Waits } from '../loads/bystanders.ts';
import { GIANTS, type Giant, makeCollections } from '../loads/giants.ts';
import { onTheWire } from '../loads/load-commands.ts';
import { RawClient } from '../loads/raw-client.ts';
import { describeMachine } from '../machine.ts';
import { keepResult, say } from '../results.ts';
import { serve } from '../serve.ts';

const BYSTANDERS = fileURLToPath(new URL('../loads/bystanders.ts', import.meta.url));
const ELEMENTS = 1_000_000;
const ELEMENTS_QUICK = 100_000;
const TIMEOUT_MS = 60_000;
/** Maximum acceptable latency of the other clients. */
const P99_MAX_MS = 50;

interface Row {
  readonly name: string;
  readonly waits: Waits;
  readonly elections: number;
  /** Number of answered commands of the clients with large requests, and their errors. */
  readonly done: number;
  readonly failed: number;
  readonly firstError: string;
}

export async function benchGiants(flags: BenchFlags): Promise<void> {
  const cluster = await serve({ nodes: 3, durable: true, portStart: flags.port });
  const chosen = GIANTS.filter(
    ({ name }) => flags.names.length === 0 || flags.names.some(part => name.includes(part)),
  );
  const rows: Row[] = [];
  try {
    const port = await leaderPort(cluster.ports);
    const maker = await connect({ host: '127.0.0.1', port, timeoutMs: TIMEOUT_MS });
    await makeCollections(maker, flags.quick ? ELEMENTS_QUICK : ELEMENTS);
    maker.close();
    for (const giant of chosen) {
      const row = await measure(giant, cluster.ports, flags.durationMs);
      rows.push(row);
      say(line(row));
    }
  } finally {
    await cluster.stop();
  }
  const head = [
    describeMachine(),
    '',
    '| beside | p50 ms | p99 ms | longest ms | thread stalled ms | failed | elections | done | errors |',
    '|---|---|---|---|---|---|---|---|---|',
  ];
  process.stdout.write(
    flags.json ? `${JSON.stringify(rows)}\n` : `${[...head, ...rows.map(line)].join('\n')}\n`,
  );
  say(`kept in ${keepResult('giants', rows)}`);
  flags.targets.check(
    'latency of other clients',
    rows.every(({ waits }) => waits.p99Ms <= P99_MAX_MS),
  );
  flags.targets.check(
    'no elections',
    rows.every(({ elections }) => elections === 0),
  );
}

async function measure(giant: Giant, ports: readonly number[], durationMs: number): Promise<Row> {
  // Encoding millions of words takes time, so it happens before the measurement.
  const requests = Array.from({ length: giant.clients }, (_, client) => requestsOf(giant, client));
  const termBefore = await termOf(ports);
  const others = watchBystanders(ports);
  await others.ready;
  const endsAt = performance.now() + durationMs;
  const errors: string[] = [];
  let done = 0;
  await Promise.all(
    requests.map(async (own, client) => {
      const connection = await RawClient.open(ports[client % ports.length] ?? 0);
      while (performance.now() < endsAt) {
        for (const { bytes, commands } of own) {
          await connection.ask(bytes, commands);
          done += commands;
        }
      }
      errors.push(...connection.errors);
      connection.close();
    }),
  );
  await new Promise(resolve => setTimeout(resolve, endsAt - performance.now()));
  const waits = await others.stop();
  const elections = (await termOf(ports)) - termBefore;
  const failed = errors.length;
  return { name: giant.name, waits, elections, done: done - failed, failed, firstError: errors[0] ?? '' };
}

interface Request {
  readonly bytes: Buffer;
  readonly commands: number;
}

function requestsOf({ commands, isPipeline }: Giant, client: number): readonly Request[] {
  const each = commands(client).map(words => Buffer.from(onTheWire(words), 'latin1'));
  return isPipeline === true
    ? [{ bytes: Buffer.concat(each), commands: each.length }]
    : each.map(bytes => ({ bytes, commands: 1 }));
}

/** Returns the highest term of all nodes. It rises with every election. */
async function termOf(ports: readonly number[]): Promise<number> {
  const terms = ports.map(async port => {
    const client = await connect({ host: '127.0.0.1', port, timeoutMs: TIMEOUT_MS });
    const status = plain(await client.command(['RAFT', 'STATUS']));
    client.close();
    return (JSON.parse(String(status)) as { readonly term: number }).term;
  });
  return Math.max(...(await Promise.all(terms)));
}

function watchBystanders(ports: readonly number[]): {
  readonly ready: Promise<void>;
  stop(): Promise<Waits>;
} {
  const child = spawn(process.execPath, [BYSTANDERS, JSON.stringify({ ports })], {
    stdio: ['pipe', 'pipe', 'inherit'],
    timeout: 10 * TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  let output = '';
  const ended = new Promise<void>(resolve => child.once('close', () => resolve()));
  const ready = new Promise<void>(resolve => {
    child.stdout.on('data', chunk => {
      output += String(chunk);
      if (output.includes('ready\n')) resolve();
    });
  });
  return {
    ready,
    async stop() {
      child.stdin.end();
      await ended;
      return JSON.parse(output.slice(output.indexOf('\n'))) as Waits;
    },
  };
}

function line({ name, waits, elections, done, failed, firstError }: Row): string {
  const times = [waits.p50Ms, waits.p99Ms, waits.longestMs, waits.stallMs].map(ms => ms.toFixed(0));
  return `| ${name} | ${times.join(' | ')} | ${waits.failed} | ${elections} | ${done} | ${failed} ${firstError} |`;
}
