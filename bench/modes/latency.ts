/**
 * Compares the latency of writes with that of an earlier build: for one client, and at fixed shares of that build's capacity. Writes that
 * wait for each other gain throughput, and this mode shows their price.
 *
 * @module
 */
import { withEarlierBuild } from '../earlier-build.js';
import type { BenchFlags } from '../flags.js';
import { writeAtFixedRate } from '../loads/fixed-rate.js';
import { keepResult, say } from '../results.js';
import { DEFAULT_LOAD } from '../run-load.js';
import { type Served, serve } from '../serve.js';
import { thousands } from '../statistics/spread.js';
import { programOf } from '../stores/contenders.js';
import { measureRound } from '../stores/round.js';

const NODES = 5;
const CLIENTS = 20;
const WARM_UP_WRITES = 12_000;
const CAPACITY_WRITES = 6_000;
const WITHIN_MS = 300_000;
const SHARES_OF_CAPACITY = [0.1, 0.5, 0.8];
const TURNS = 10;
const SECONDS_PER_TURN = 0.6;
const SINGLE_WRITES_PER_TURN = 300;
const GROWTH_ALLOWED = 1.1;

interface Load {
  readonly name: string;
  readonly connections: number;
  readonly perSecond: number;
  readonly writes: number;
}

interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
}

async function fill({ pid, ports }: Served, keys: number): Promise<number> {
  const load = { ports, keys, connections: CLIENTS, pipeline: 1, warmupMs: 0, durationMs: WITHIN_MS };
  return (await measureRound('fill', [pid], { ...DEFAULT_LOAD, ...load, command: 'fill' })).perSecond;
}

function loadsAt(capacity: number): readonly Load[] {
  const shares = SHARES_OF_CAPACITY.map(share => ({
    name: `${100 * share} % of ${thousands(capacity)}/s`,
    connections: CLIENTS,
    perSecond: share * capacity,
    writes: Math.ceil(share * capacity * SECONDS_PER_TURN),
  }));
  const single = { connections: 1, perSecond: Number.POSITIVE_INFINITY, writes: SINGLE_WRITES_PER_TURN };
  return [{ name: 'one client', ...single }, ...shares];
}

function latencyOf(valuesMs: readonly number[]): Latency {
  const sorted = valuesMs.toSorted((a, b) => a - b);
  const percentile = (share: number): number => sorted[Math.floor(share * sorted.length)] ?? Number.NaN;
  return { p50Ms: percentile(0.5), p99Ms: percentile(0.99) };
}

/** The clusters take turns. Each turn begins at another node, so that a single client meets the leader equally often in both. */
async function measureInTurns(own: Served, earlier: Served, load: Load, turns: number) {
  const ownMs: number[] = [];
  const earlierMs: number[] = [];
  const sides = [
    { cluster: own, latenciesMs: ownMs },
    { cluster: earlier, latenciesMs: earlierMs },
  ];
  for (let turn = 0; turn < turns; turn++) {
    for (const { cluster, latenciesMs } of turn % 2 === 0 ? sides : sides.toReversed()) {
      const ports = [...cluster.ports.slice(turn % NODES), ...cluster.ports.slice(0, turn % NODES)];
      latenciesMs.push(...(await writeAtFixedRate({ ...DEFAULT_LOAD, ...load, ports })));
    }
  }
  return { load: load.name, own: latencyOf(ownMs), earlier: latencyOf(earlierMs) };
}

function compared(ownMs: number, earlierMs: number): string {
  const ratio = ownMs / earlierMs;
  return `${ownMs.toFixed(2)} ÷ ${earlierMs.toFixed(2)} ms = ${ratio.toFixed(2)} ${ratio <= GROWTH_ALLOWED ? '✓' : '✗'}`;
}

async function compare(own: Served, earlier: Served, flags: BenchFlags): Promise<void> {
  for (const cluster of [own, earlier]) await fill(cluster, WARM_UP_WRITES);
  await fill(own, CAPACITY_WRITES);
  const capacity = await fill(earlier, CAPACITY_WRITES);
  const rows = [];
  for (const load of loadsAt(capacity))
    rows.push(await measureInTurns(own, earlier, load, flags.roundsGiven ? flags.rounds : TURNS));
  const lines = rows.map(
    row =>
      `${row.load}: median ${compared(row.own.p50Ms, row.earlier.p50Ms)}, p99 ${compared(row.own.p99Ms, row.earlier.p99Ms)}`,
  );
  process.stdout.write(`${flags.json ? JSON.stringify(rows) : lines.join('\n')}\n`);
  say(`kept in ${keepResult('latency', rows)}`);
}

export function benchLatency(flags: BenchFlags): Promise<void> {
  return withEarlierBuild(flags.build, flags.names[0], async folder => {
    const common = { nodes: NODES, durable: true };
    const own = await serve({ ...common, portStart: flags.port });
    try {
      const earlier = await serve({ ...common, portStart: flags.port + NODES, program: programOf(folder) });
      try {
        await compare(own, earlier, flags);
      } finally {
        await earlier.stop();
      }
    } finally {
      await own.stop();
    }
  });
}
