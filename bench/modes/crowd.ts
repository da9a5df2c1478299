/**
 * Measures how idle and misbehaving connections affect other clients.
 *
 * A cluster in memory holds 5,000 idle connections all the time. 500 busy connections are measured in turns: first alone, then next to
 * misbehaving clients, one of each kind by default. The turns alternate, so that other programs on the machine disturb both cases equally.
 * The result is the median of the ratios of all pairs.
 *
 * Usage: `npm run bench -- crowd [IDLE BUSY BAD]`. Misbehaving clients may at most double the latency of the busy connections.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { startChild } from '../child.ts';
import type { CrowdOptions } from '../crowd-clients.ts';
import type { BenchFlags } from '../flags.ts';
import type { LoadOptions, LoadResult } from '../loads/closed-loop.ts';
import { serve } from '../serve.ts';

const MAX_RATIO = 2;
const LIFETIME_MS = 600_000;
const run = promisify(execFile);
const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

function startCrowd(options: CrowdOptions) {
  return startChild({
    command: process.execPath,
    args: [pathOf('../crowd-clients.ts'), JSON.stringify(options)],
    readyText: /^ready/m,
    readyWithinMs: 60_000,
    lifetimeMs: LIFETIME_MS,
  });
}

async function load(ports: readonly number[], busy: number, durationMs: number): Promise<LoadResult> {
  const options: LoadOptions = {
    host: '127.0.0.1',
    ports,
    command: 'mixed',
    connections: busy,
    pipeline: 1,
    valueBytes: 100,
    keys: 10_000,
    warmupMs: 500,
    durationMs,
  };
  const { stdout } = await run(process.execPath, [pathOf('../load.ts'), JSON.stringify(options)]);
  return JSON.parse(stdout) as LoadResult;
}

const median = (values: readonly number[]): number =>
  [...values].sort((one, other) => one - other)[Math.floor(values.length / 2)] ?? 0;

const line = (what: string, { perSecond, p50Ms, p99Ms, errors }: LoadResult): string =>
  `${what.padEnd(10)} ${Math.round(perSecond)}/s  p50 ${p50Ms.toFixed(1)} ms  p99 ${p99Ms.toFixed(1)} ms  ${errors} errors`;

const say = (text: string): void => void process.stdout.write(`${text}\n`);

export async function benchCrowd({ names, rounds, durationMs, port, targets }: BenchFlags): Promise<void> {
  const [idle = 5000, busy = 500, bad = 1] = names.map(Number);
  await using served = await serve({ nodes: 3, durable: false, portStart: port });
  const { ports } = served;
  const alone: LoadResult[] = [];
  const beside: LoadResult[] = [];
  const idlers = await startCrowd({ ports, idle, bad: 0 });
  say(`${idle} idle connections held`);
  for (let round = 0; round < rounds; round++) {
    const quiet = await load(ports, busy, durationMs);
    alone.push(quiet);
    say(line('alone', quiet));
    const villains = await startCrowd({ ports, idle: 0, bad });
    const disturbed = await load(ports, busy, durationMs);
    await villains.stop();
    beside.push(disturbed);
    say(line('beside bad', disturbed));
  }
  await idlers.stop();

  for (const name of ['p50Ms', 'p99Ms'] as const) {
    const ratios = beside.map((result, round) => result[name] / (alone[round]?.[name] ?? Number.NaN));
    const ratio = median(ratios);
    targets.check(`${name} beside bad clients`, ratio <= MAX_RATIO);
    say(
      `${name}: ${ratio.toFixed(2)} times as high beside ${4 * bad} bad clients (at most ${MAX_RATIO}); pairs: ` +
        ratios.map(each => each.toFixed(2)).join(' '),
    );
  }
  const errors = [...alone, ...beside].reduce((sum, result) => sum + result.errors, 0);
  say(`${errors} errors among the busy connections`);
  targets.check('no errors', errors === 0);
}
