/**
 * Compares the latency of writes with that of an earlier build: for one client, and at fixed shares of that build's capacity. Writes that
 * wait for each other gain throughput, and this mode shows their price.
 *
 * - Two clusters of one build differ by up to a tenth for as long as they run. So the mode starts several pairs, and compares each pair.
 * - The clusters warm up at a fixed rate. At full load, a build that shares rounds runs fewer of them, and V8 optimizes its code later.
 *
 * @module
 */
import { withEarlierBuild } from '../earlier-build.ts';
import type { BenchFlags } from '../flags.ts';
import { writeAtFixedRate } from '../loads/fixed-rate.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD } from '../run-load.ts';
import { type Served, serve } from '../serve.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { programOf } from '../stores/contenders.ts';
import { measureRound } from '../stores/round.ts';

const NODES = 5;
const CLIENTS = 20;
const WARM_UP_WRITES = 12_000;
const WARM_UP_SHARE = 0.5;
const CAPACITY_WRITES = 6_000;
const WITHIN_MS = 300_000;
const SHARES_OF_CAPACITY = [0.1, 0.5, 0.8];
const STARTS = 10;
const TURNS = 10;
const SECONDS_PER_TURN = 0.3;
const SINGLE_WRITES_PER_TURN = 150;
const GROWTH_ALLOWED = 1.1;

interface Load {
  readonly name: string;
  readonly connections: number;
  readonly perSecond: number;
  /** Per turn. */
  readonly writes: number;
}

interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
}

interface Pair<T> {
  readonly own: T;
  readonly earlier: T;
}

interface Row extends Pair<Latency> {
  readonly load: string;
}

/** @param build null: this build */
async function withCluster<T>(
  build: string | null,
  portStart: number,
  use: (cluster: Served) => Promise<T>,
): Promise<T> {
  await using cluster = await serve({ nodes: NODES, durable: true, portStart, program: programOf(build) });
  return await use(cluster);
}

/** Returns the writes per second of the third round of `fresh`. */
async function capacityOf({ pid, ports }: Served): Promise<number> {
  const load = { ports, connections: CLIENTS, pipeline: 1, warmupMs: 0, durationMs: WITHIN_MS };
  const fill = (keys: number) =>
    measureRound('fill', [pid], { ...DEFAULT_LOAD, ...load, keys, command: 'fill' });
  await fill(WARM_UP_WRITES);
  return (await fill(CAPACITY_WRITES)).perSecond;
}

function loadAt(share: number, capacity: number): Load {
  const perSecond = share * capacity;
  const writes = Math.ceil(perSecond * SECONDS_PER_TURN);
  return { name: `${100 * share} %`, connections: CLIENTS, perSecond, writes };
}

const ONE_CLIENT: Load = {
  name: 'one client',
  connections: 1,
  perSecond: Number.POSITIVE_INFINITY,
  writes: SINGLE_WRITES_PER_TURN,
};

function latencyOf(valuesMs: readonly number[]): Latency {
  const sorted = valuesMs.toSorted((a, b) => a - b);
  const percentile = (share: number): number => sorted[Math.floor(share * sorted.length)] ?? Number.NaN;
  return { p50Ms: percentile(0.5), p99Ms: percentile(0.99) };
}

/** The clusters take turns. Each turn begins at another node, so that a single client meets the leader equally often in both. */
async function measureInTurns({ own, earlier }: Pair<Served>, load: Load): Promise<Row> {
  const ownMs: number[] = [];
  const earlierMs: number[] = [];
  const sides = [
    { cluster: own, latenciesMs: ownMs },
    { cluster: earlier, latenciesMs: earlierMs },
  ];
  for (let turn = 0; turn < TURNS; turn++) {
    for (const { cluster, latenciesMs } of turn % 2 === 0 ? sides : sides.toReversed()) {
      const ports = [...cluster.ports.slice(turn % NODES), ...cluster.ports.slice(0, turn % NODES)];
      latenciesMs.push(...(await writeAtFixedRate({ ...DEFAULT_LOAD, ...load, ports })));
    }
  }
  return { load: load.name, own: latencyOf(ownMs), earlier: latencyOf(earlierMs) };
}

async function measurePair(pair: Pair<Served>, capacity: number): Promise<readonly Row[]> {
  await measureInTurns(pair, { ...loadAt(WARM_UP_SHARE, capacity), writes: WARM_UP_WRITES / TURNS });
  const rows: Row[] = [];
  for (const load of [ONE_CLIENT, ...SHARES_OF_CAPACITY.map(share => loadAt(share, capacity))])
    rows.push(await measureInTurns(pair, load));
  return rows;
}

function compared(rows: readonly Row[], figure: keyof Latency, { targets }: BenchFlags): string {
  const ratio = spreadOf(rows.map(({ own, earlier }) => own[figure] / earlier[figure]));
  const earlierMs = spreadOf(rows.map(({ earlier }) => earlier[figure])).median;
  targets.check(`${rows[0]?.load}: ${figure}`, ratio.median <= GROWTH_ALLOWED);
  return `${showSpread(ratio, 2)} × ${earlierMs.toFixed(2)} ms ${ratio.median <= GROWTH_ALLOWED ? '✓' : '✗'}`;
}

function report(capacity: number, rows: readonly Row[], flags: BenchFlags): string {
  const lines = [...new Set(rows.map(row => row.load))].map(load => {
    const starts = rows.filter(row => row.load === load);
    return `${load}: median ${compared(starts, 'p50Ms', flags)}, p99 ${compared(starts, 'p99Ms', flags)}`;
  });
  return [`capacity of the earlier build: ${thousands(capacity)}/s`, ...lines].join('\n');
}

export function benchLatency(flags: BenchFlags): Promise<void> {
  return withEarlierBuild(flags, flags.names[0], async folder => {
    const capacity = await withCluster(folder, flags.port, capacityOf);
    const starts = flags.roundsGiven ? flags.rounds : STARTS;
    const rows: Row[] = [];
    for (let start = 1; start <= starts; start++) {
      say(`start ${start} of ${starts}`);
      const measured = await withCluster(null, flags.port, own =>
        withCluster(folder, flags.port + NODES, earlier => measurePair({ own, earlier }, capacity)),
      );
      rows.push(...measured);
    }
    const text = report(capacity, rows, flags);
    process.stdout.write(`${flags.json ? JSON.stringify({ capacity, rows }) : text}\n`);
    say(`kept in ${keepResult('latency', { capacity, rows })}`);
  });
}
