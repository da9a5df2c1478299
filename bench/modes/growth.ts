/**
 * Measures throughput, memory, snapshots and start time of three durable nodes while the data grows. `--build` measures another build.
 *
 * The memory per key is the additional memory of the process compared with a process with few keys.
 *
 * @module
 */
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { connect } from '../../src/base/client/index.ts';
import { leaderPort } from '../cluster-leader.ts';
import { watchDisk } from '../disk-watch.ts';
import type { BenchFlags } from '../flags.ts';
import { usageOf } from '../process-usage.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, type MeasuredLoad, measureLoad, runFill } from '../run-load.ts';
import { type Served, serve } from '../serve.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';

const NODES = 3;
const FEW_KEYS = 1_000;
const SNAPSHOT_AFTER_MS = 500;
const SNAPSHOT_WITHIN_MS = 120_000;
/** Number of snapshots. The longest latency of about 100,000 requests depends on chance, so the benchmark measures several snapshots. */
const SNAPSHOTS = 5;
/** The load lasts one more millisecond for each of this many keys, so that it lasts longer than the snapshot. */
const KEYS_A_MILLISECOND = 300;
const SIZES = [10_000, 100_000, 1_000_000, 3_000_000, 10_000_000];

interface Size {
  readonly keys: number;
  readonly fillSeconds: number;
  readonly set: MeasuredLoad;
  readonly get: MeasuredLoad;
  /** Longest latencies, each measured while the leader took a snapshot. */
  readonly snapshotWorstMs: readonly number[];
  /** Longest sync of a program that writes almost nothing, measured during the same snapshots. */
  readonly diskWorstMs: readonly number[];
  readonly residentBytes: number;
  /** Resident memory of a process that has run a load but holds almost no data. */
  readonly emptyBytes: number;
  /** Time from the start of the process to `ready`, with all this data on the disks. */
  readonly restartSeconds: number;
}

export async function benchGrowth(flags: BenchFlags): Promise<void> {
  const sizes: Size[] = [];
  for (const keys of SIZES.filter(size => size <= flags.maxKeys)) {
    sizes.push(await measure(keys, flags));
    say(line(sizes.at(-1)));
  }
  const lines = [
    '| keys | filled in s | SET/s | SET p99 ms | CPU µs/op | GET/s | worst SET ms | in a snapshot | a bare sync then | resident MiB | B a key and node | restart s |',
    '|---|---|---|---|---|---|---|---|---|---|---|---|',
    ...sizes.map(line),
  ];
  process.stdout.write(flags.json ? `${JSON.stringify(sizes)}\n` : `${lines.join('\n')}\n`);
  const bars = (figure: (size: Size) => number) =>
    sizes.map(size => ({ name: `${thousands(size.keys)} keys`, values: [figure(size)] }));
  const plots = [
    { title: 'SET as the data grows', unit: 'operations/s', bars: bars(({ set }) => set.perSecond) },
    { title: 'Memory as the data grows', unit: 'MiB', bars: bars(size => size.residentBytes / 2 ** 20) },
    { title: 'Start as the data grows', unit: 's', bars: bars(({ restartSeconds }) => restartSeconds) },
  ];
  say(`kept in ${keepResult('growth', sizes, plots)}`);
}

async function measure(keys: number, flags: BenchFlags): Promise<Size> {
  const program = flags.build === null ? {} : { program: join(resolve(flags.build), 'src/cli/main.js') };
  const options = { nodes: NODES, durable: true, portStart: flags.port, ...program };
  await using served = await serve(options);
  const port = await leaderPort(served.ports);
  await warmUp(port, flags);
  const emptyBytes = usageOf([served.pid]).residentBytes;
  const fillSeconds = await runFill(port, keys);
  const load = { ...DEFAULT_LOAD, ports: [port], keys, pipeline: 1, durationMs: flags.durationMs };
  const set = await measureLoad([served.pid], { ...load, command: 'set' });
  const get = await measureLoad([served.pid], { ...load, command: 'get' });
  const { residentBytes } = usageOf([served.pid]);
  const snapshotWorstMs: number[] = [];
  const diskWorstMs: number[] = [];
  const durationMs = flags.durationMs + Math.ceil(keys / KEYS_A_MILLISECOND);
  for (let taken = 0; taken < SNAPSHOTS; taken++) {
    const disk = watchDisk();
    try {
      const [{ maxMs }] = await Promise.all([
        measureLoad([served.pid], { ...load, command: 'set', durationMs }),
        takeSnapshot(port),
      ]);
      snapshotWorstMs.push(maxMs);
    } finally {
      diskWorstMs.push(await disk.stop());
    }
  }
  const restartSeconds = await restart(served);
  return {
    keys,
    fillSeconds,
    set,
    get,
    snapshotWorstMs,
    diskWorstMs,
    residentBytes,
    emptyBytes,
    restartSeconds,
  };
}

/** Runs a load on few keys. Memory that a process needs for its work is then not counted as memory for data. */
async function warmUp(port: number, { durationMs }: BenchFlags): Promise<void> {
  for (const command of ['set', 'get'] as const) {
    await measureLoad([], {
      ...DEFAULT_LOAD,
      ports: [port],
      keys: FEW_KEYS,
      pipeline: 1,
      durationMs,
      command,
    });
  }
}

/** Takes a snapshot after the load has started, so that clients experience it like an automatic snapshot. */
async function takeSnapshot(port: number): Promise<void> {
  await setTimeout(DEFAULT_LOAD.warmupMs + SNAPSHOT_AFTER_MS);
  using client = await connect({ host: '127.0.0.1', port, timeoutMs: SNAPSHOT_WITHIN_MS });
  await client.command(['SAVE']);
}

async function restart(served: Served): Promise<number> {
  const startedAt = performance.now();
  await served.restart();
  return (performance.now() - startedAt) / 1000;
}

function line(size: Size | undefined): string {
  if (size === undefined) return '';
  const { keys, set, get, residentBytes, emptyBytes } = size;
  const [snapshot, disk] = [size.snapshotWorstMs, size.diskWorstMs].map(waits =>
    showSpread(spreadOf(waits), 0),
  );
  return (
    `| ${thousands(keys)} | ${size.fillSeconds.toFixed(1)} | ${thousands(set.perSecond)} | ${set.p99Ms.toFixed(1)} | ` +
    `${set.cpuMicroseconds.toFixed(1)} | ${thousands(get.perSecond)} | ${set.maxMs.toFixed(0)} | ${snapshot} | ${disk} | ${(residentBytes / 2 ** 20).toFixed(0)} | ` +
    `${thousands((residentBytes - emptyBytes) / keys / NODES)} | ${size.restartSeconds.toFixed(1)} |`
  );
}
