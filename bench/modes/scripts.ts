/**
 * Measures Lua scripts with three calls each, in scripts per second, next to a durable Redis. The ratio is compared with the ratio for SET.
 * The benchmark also measures the duration of a single script, and the latency of other clients while scripts run into their step limit.
 *
 * @module
 */
import { connect, plain } from '../../src/base/client/index.ts';
import { BatchBuilder } from '../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { StateMachine } from '../../src/store/kv/state-machine.ts';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { SCRIPT, SCRIPT_NAME } from '../loads/rate-limiter.ts';
import { startRedis } from '../peers/redis-server.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, measureLoad } from '../run-load.ts';
import { serve } from '../serve.ts';
import { showSpread, spreadOf } from '../statistics/spread.ts';

const REDIS_PORT_OFFSET = 20;
const ENDLESS_SCRIPTS = 20;
const PAUSE_MS = 5;
/** Lowest acceptable ratio to Redis, as a share of the ratio of SET. */
const FLOOR = 0.5;
const GOAL = 0.8;

export async function benchScripts(flags: BenchFlags): Promise<void> {
  const store = await serve({ nodes: 3, durable: true, portStart: flags.port });
  const redis = await startRedis(flags.port + REDIS_PORT_OFFSET);
  try {
    const ours = { pids: [store.pid], port: await leaderPort(store.ports) };
    const rows: Record<'set' | 'script', number[]> = { set: [], script: [] };
    for (const { port } of [ours, redis]) await ask(port, 'SCRIPT', 'LOAD', SCRIPT);
    for (let round = 0; round <= flags.rounds; round++) {
      for (const command of ['set', 'script'] as const) {
        const speeds: number[] = [];
        for (const { pids, port } of [ours, redis]) {
          const options = {
            ...DEFAULT_LOAD,
            ports: [port],
            command,
            pipeline: 1,
            durationMs: flags.durationMs,
          };
          const { perSecond, errors, firstError } = await measureLoad(pids, options);
          if (errors > 0) throw new Error(`${errors} errors, the first: ${firstError}`);
          speeds.push(perSecond);
        }
        const [own = 0, other = 1] = speeds;
        // The first round only gives both stores time to compile their code.
        if (round > 0) rows[command].push(own / other);
        say(`${command}: ${Math.round(own)}/s, Redis ${Math.round(other)}/s`);
      }
    }
    const waits = await waitsBesideEndlessScripts(ours.port);
    const micros = { ours: microsecondsHere(), redis: await microsecondsAt(redis.port) };
    report({ set: spreadOf(rows.set), script: spreadOf(rows.script), waits, micros }, flags);
  } finally {
    await redis.stop();
    await store.stop();
  }
}

type Spread = ReturnType<typeof spreadOf>;

interface Result {
  readonly set: Spread;
  readonly script: Spread;
  readonly waits: Spread;
  readonly micros: { readonly ours: number; readonly redis: number };
}

function report(result: Result, flags: BenchFlags): void {
  const { set, script, waits, micros } = result;
  const share = script.median / set.median;
  const bound = (least: number): string => `≥ ${least} ${share >= least ? '✓' : '✗'}`;
  const lines = [
    '| of the speed of Redis | ratio | of that of SET | floor | goal |',
    '|---|---|---|---|---|',
    `| SET | ${showSpread(set, 2)} | | | |`,
    `| scripts of three calls | ${showSpread(script, 2)} | ${share.toFixed(2)} | ${bound(FLOOR)} | ${bound(GOAL)} |`,
    '',
    `By itself such a script takes ${micros.ours.toFixed(1)} µs in one node, ${micros.redis.toFixed(1)} µs in Redis.`,
    `Beside endless scripts a PING waits ${waits.median.toFixed(0)} ms, at most ${waits.highest.toFixed(0)} ms.`,
  ];
  process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : `${lines.join('\n')}\n`);
  const measure = 'scripts of three calls: ratio to Redis / that of SET';
  const shown = share.toFixed(2);
  flags.targets.add({ measure, value: share, shown, better: 'higher', floor: FLOOR, goal: GOAL });
  say(`kept in ${keepResult('scripts', result)}`);
}

const KEYS = 10_000;
const BATCH = 64;
const MEASURE_MS = 500;

/** Duration of one script in a state machine alone, after a warm-up. */
function microsecondsHere(): number {
  const machine = new StateMachine();
  const builder = new BatchBuilder();
  let index = 0;
  const apply = (): void => void machine.apply(++index, 1, builder.finish(1, 1, index));
  const append = (name: string, ...args: string[]): void =>
    builder.append(commandNamed(name)?.opcode ?? 0, args);
  append('script', 'load', SCRIPT);
  apply();
  /** @returns the duration of the scripts in one batch */
  const run = (): number => {
    for (let i = 0; i < BATCH; i++)
      append('evalsha', SCRIPT_NAME, '1', `limit:${(index * BATCH + i) % KEYS}`, '1000');
    const startedAt = performance.now();
    apply();
    return performance.now() - startedAt;
  };
  let scripts = 0;
  let tookMs = 0;
  const warmAt = performance.now() + MEASURE_MS;
  while (performance.now() < warmAt) run();
  while (tookMs < MEASURE_MS) {
    tookMs += run();
    scripts += BATCH;
  }
  return (tookMs * 1000) / scripts;
}

/** Duration of one script according to the statistics of Redis. */
async function microsecondsAt(port: number): Promise<number> {
  const text = await ask(port, 'INFO', 'commandstats');
  return Number(/cmdstat_evalsha:.*usec_per_call=([\d.]+)/.exec(text)?.[1]);
}

async function ask(port: number, ...words: string[]): Promise<string> {
  using client = await connect({ host: '127.0.0.1', port, timeoutMs: 10_000 });
  return String(plain(await client.command(words)));
}

/** Measures the latency of PING, which needs only the attention of the node's thread, for another client of the same node. */
async function waitsBesideEndlessScripts(port: number): Promise<Spread> {
  const waits: number[] = [];
  let isOver = false;
  const client = await connect({ host: '127.0.0.1', port, timeoutMs: 10_000 });
  const asking = (async () => {
    while (!isOver) {
      const startMs = performance.now();
      await client.command(['PING']);
      waits.push(performance.now() - startMs);
      await new Promise(resolve => setTimeout(resolve, PAUSE_MS));
    }
  })();
  for (let i = 0; i < ENDLESS_SCRIPTS; i++) await ask(port, 'EVAL', 'while true do end', '0').catch(() => '');
  isOver = true;
  await asking;
  client.close();
  return spreadOf(waits);
}
