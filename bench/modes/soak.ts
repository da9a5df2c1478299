/**
 * Checks whether the store becomes slower or larger during a long run.
 *
 * Three durable nodes with a million keys receive a steady load of many commands. Every third minute a fault lasts for five seconds. Each
 * minute produces a line with memory, latency, open files and bytes on disk.
 *
 * After the first ten minutes these figures must stay constant. The exit code is 1 if one of them has risen by more than its noise. Latency
 * and CPU time per operation count only in minutes without a fault and without much load from other programs. They are not judged if there
 * are too few such minutes.
 *
 * @module
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { connect, plain } from '../../src/base/client/index.js';
import type { BenchFlags } from '../flags.js';
import type { SteadyOptions, SteadyResult } from '../loads/steady-load.js';
import { othersCpuSeconds, usageOf } from '../process-usage.js';
import { keepResult, say } from '../results.js';
import { DEFAULT_LOAD, runFill, runProgram } from '../run-load.js';
import { type Served, serve } from '../serve.js';
import { inject } from '../soak-faults.js';
import { type Drift, driftOf, FEWEST_SAMPLES } from '../statistics/drift.js';
import { spreadOf, thousands } from '../statistics/spread.js';

const NODES = 3;
/** Larger data would have so few snapshots that none would happen within an hour. */
const MAX_KEYS = 1_000_000;
const MINUTE_MS = 60_000;
/** Duration of the load in each minute. The rest of the minute is for reading the state of the store and starting programs. */
const LOAD_MS = 55_000;
const FAULT_AFTER_MS = 10_000;
const MINUTES_A_FAULT = 3;
const RATE = 1_000;
const CONNECTIONS = 32;
/** Entries between snapshots. Each third of a run then contains several snapshots and log truncations. */
const SNAPSHOT_ENTRIES = 10_000;
/** Time until the code is compiled, the heaps have reached their size, and the logs were truncated for the first time. */
const WARM_UP_MINUTES = 10;
const BLOCK_MINUTES = 10;
const MEBIBYTE = 2 ** 20;
/** Maximum number of cores that other programs may use in a minute that counts. */
const OTHERS_CORES = 0.25;
const STEADY_PROGRAM = fileURLToPath(new URL('../loads/steady-load.js', import.meta.url));

interface Sample {
  /** Null if there was no fault in this minute. */
  readonly fault: string | null;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly errors: number;
  readonly firstError: string | null;
  readonly cpuMicroseconds: number;
  /** Number of cores used by programs other than the store and its clients. */
  readonly othersCores: number;
  readonly residentMiB: number;
  /** Total heap size of the nodes' threads. */
  readonly heapMiB: number;
  readonly externalMiB: number;
  readonly arrayBuffersMiB: number;
  readonly descriptors: number;
  readonly diskMiB: number;
}

type Figure = Exclude<keyof Sample, 'fault' | 'errors' | 'firstError'>;

export async function benchSoak(given: BenchFlags): Promise<void> {
  const flags = { ...given, maxKeys: Math.min(given.maxKeys, MAX_KEYS) };
  const { minutes, maxKeys } = flags;
  const served = await serve({
    nodes: NODES,
    durable: true,
    portStart: flags.port,
    lifetimeMs: (minutes + 20) * MINUTE_MS,
    settings: { snapshot_entries: SNAPSHOT_ENTRIES },
  });
  try {
    const seconds = await runFill(served.ports[0] ?? 0, maxKeys);
    say(`${thousands(maxKeys)} keys set in ${seconds.toFixed(0)} s`);
    say(`| minute | ${HEAD} | went wrong |`);
    const samples: Sample[] = [];
    for (let minute = 1; minute <= minutes; minute++) {
      const endMs = performance.now() + MINUTE_MS;
      const sample = await takeSample(served, minute, flags);
      samples.push(sample);
      const trouble = [sample.fault, sample.firstError].filter(text => text !== null).join(': ');
      say(`| ${minute} | ${line([sample])} | ${trouble} |`);
      await new Promise(resolve => setTimeout(resolve, Math.max(0, endMs - performance.now())));
    }
    report(samples, flags);
  } finally {
    await served.stop();
  }
}

async function takeSample(served: Served, minute: number, flags: BenchFlags): Promise<Sample> {
  const load: SteadyOptions = {
    host: DEFAULT_LOAD.host,
    ports: served.ports,
    connections: CONNECTIONS,
    rate: RATE,
    keys: flags.maxKeys,
    valueBytes: DEFAULT_LOAD.valueBytes,
    durationMs: LOAD_MS,
  };
  const before = usageOf([served.pid]).cpuSeconds;
  const othersBefore = othersCpuSeconds() - before;
  const startedAt = performance.now();
  const steady = runProgram(STEADY_PROGRAM, load, 2 * MINUTE_MS);
  const fault = minute % MINUTES_A_FAULT === 0 ? await injectLater(served, minute) : null;
  const { operations, errors, firstError, p50Ms, p99Ms } = (await steady) as SteadyResult;
  const elapsedMs = performance.now() - startedAt;
  const after = usageOf([served.pid]).cpuSeconds;
  const others = othersCpuSeconds() - after - othersBefore;
  return {
    ...{ fault, errors, firstError, p50Ms, p99Ms },
    perSecond: (operations * 1000) / LOAD_MS,
    cpuMicroseconds: ((after - before) * 1e6) / Math.max(1, operations),
    othersCores: (others * 1000) / elapsedMs,
    ...(await roomOf(served)),
  };
}

async function injectLater(served: Served, minute: number): Promise<string> {
  await new Promise(resolve => setTimeout(resolve, FAULT_AFTER_MS));
  return inject(served.ports, minute / MINUTES_A_FAULT - 1);
}

async function roomOf(served: Served) {
  const memory = await Promise.all(served.ports.map(threadMemory));
  const sum = (name: string): number =>
    memory.reduce((total, fields) => total + (fields.get(name) ?? 0), 0) / MEBIBYTE;
  return {
    residentMiB: usageOf([served.pid]).residentBytes / MEBIBYTE,
    heapMiB: sum('used_memory'),
    externalMiB: sum('used_memory_external'),
    arrayBuffersMiB: sum('used_memory_array_buffers'),
    descriptors: readdirSync(`/proc/${served.pid}/fd`).length,
    diskMiB: bytesBelow(served.dataDirectory) / MEBIBYTE,
  };
}

/** Returns the fields of `INFO memory` in bytes. The heap fields describe the thread of the node that answers. */
async function threadMemory(port: number): Promise<ReadonlyMap<string, number>> {
  const client = await connect({ host: DEFAULT_LOAD.host, port, timeoutMs: 5_000 });
  try {
    const text = String(plain(await client.command(['INFO', 'memory'])));
    const fields = text.split('\r\n').map(field => field.split(':'));
    return new Map(fields.map(([name = '', value]) => [name, Number(value)]));
  } finally {
    client.close();
  }
}

/** Returns the size of all files below a folder. A file can disappear while the folder is read. */
function bytesBelow(folder: string): number {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).reduce((sum, name) => {
    const stat = statSync(join(folder, name), { throwIfNoEntry: false });
    return sum + (stat?.isFile() === true ? stat.size : 0);
  }, 0);
}

interface Judged {
  readonly name: string;
  /** Null if there were too few minutes for a verdict. */
  readonly drift: Drift | null;
}

function judge(samples: readonly Sample[]): readonly Judged[] {
  const settled = samples.slice(WARM_UP_MINUTES);
  const quiet = settled.filter(({ fault, othersCores }) => fault === null && othersCores <= OTHERS_CORES);
  const of = (name: string, figure: Figure, from: readonly Sample[]): Judged => ({
    name,
    drift: from.length < FEWEST_SAMPLES ? null : driftOf(from.map(sample => sample[figure])),
  });
  const inQuiet = `in ${quiet.length} undisturbed minutes`;
  return [
    of(`p50 ms ${inQuiet}`, 'p50Ms', quiet),
    of(`p99 ms ${inQuiet}`, 'p99Ms', quiet),
    of(`CPU µs/op ${inQuiet}`, 'cpuMicroseconds', quiet),
    of('resident MiB', 'residentMiB', settled),
    of('heap used, MiB', 'heapMiB', settled),
    of('open descriptors', 'descriptors', settled),
    of('on disk, MiB', 'diskMiB', settled),
  ];
}

function report(samples: readonly Sample[], flags: BenchFlags): void {
  const judged = judge(samples);
  // Errors and lost connections are expected during a fault, so only other minutes count.
  const failed = samples.filter(({ fault, errors }) => fault === null && errors > 0);
  const errors = failed.reduce((sum, sample) => sum + sample.errors, 0);
  const lines = [
    ...blockTable(samples),
    '',
    ...driftTable(judged),
    '',
    `${errors} errors in minutes without a fault${errors === 0 ? '' : `, the first: ${failed[0]?.firstError}`}`,
  ];
  process.stdout.write(flags.json ? `${JSON.stringify({ samples, judged })}\n` : `${lines.join('\n')}\n`);
  const bars = (figure: Figure) =>
    blocksOf(samples).map(({ name, block }) => ({ name, values: block.map(sample => sample[figure]) }));
  const plots = [
    { title: 'Soak, p99', unit: 'ms', bars: bars('p99Ms') },
    { title: 'Soak, resident', unit: 'MiB', bars: bars('residentMiB') },
    { title: 'Soak, on disk', unit: 'MiB', bars: bars('diskMiB') },
  ];
  say(`kept in ${keepResult('soak', { samples, judged }, plots)}`);
  if (errors > 0 || judged.some(({ drift }) => drift?.hasRisen === true)) process.exitCode = 1;
}

function blocksOf(samples: readonly Sample[]): { name: string; block: readonly Sample[] }[] {
  const blocks: { name: string; block: readonly Sample[] }[] = [];
  for (let from = 0; from < samples.length; from += BLOCK_MINUTES) {
    const block = samples.slice(from, from + BLOCK_MINUTES);
    blocks.push({ name: `${from + 1}–${from + block.length}`, block });
  }
  return blocks;
}

const COLUMNS: readonly (readonly [head: string, figure: Figure, digits: number])[] = [
  ['operations/s', 'perSecond', 0],
  ['p50 ms', 'p50Ms', 1],
  ['p99 ms', 'p99Ms', 1],
  ['CPU µs/op', 'cpuMicroseconds', 0],
  ['cores used by others', 'othersCores', 1],
  ['resident MiB', 'residentMiB', 0],
  ['heap', 'heapMiB', 0],
  ['external', 'externalMiB', 0],
  ['array buffers', 'arrayBuffersMiB', 0],
  ['descriptors', 'descriptors', 0],
  ['disk MiB', 'diskMiB', 0],
];
const HEAD = COLUMNS.map(([head]) => head).join(' | ');

/** Formats the medians of a block of minutes. */
const line = (block: readonly Sample[]): string =>
  COLUMNS.map(([, figure, digits]) =>
    spreadOf(block.map(sample => sample[figure])).median.toFixed(digits),
  ).join(' | ');

const blockTable = (samples: readonly Sample[]): readonly string[] => [
  `| minutes | ${HEAD} |`,
  `|---|${'---|'.repeat(COLUMNS.length)}`,
  ...blocksOf(samples).map(({ name, block }) => `| ${name} | ${line(block)} |`),
];

function driftTable(judged: readonly Judged[]): readonly string[] {
  const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;
  return [
    `| after ${WARM_UP_MINUTES} minutes | slope an hour | first third → last third | rise | noise | |`,
    '|---|---|---|---|---|---|',
    ...judged.map(({ name, drift }) => {
      if (drift === null) return `| ${name} | | | | | too few to judge |`;
      const { slope, slopeError, first, last, rise, noise, hasRisen } = drift;
      const hourly = `${(slope * 60).toFixed(1)} ± ${(slopeError * 60).toFixed(1)}`;
      const medians = `${first.toFixed(1)} → ${last.toFixed(1)}`;
      return `| ${name} | ${hourly} | ${medians} | ${percent(rise)} | ${percent(noise)} | ${hasRisen ? '✗' : '✓'} |`;
    }),
  ];
}
