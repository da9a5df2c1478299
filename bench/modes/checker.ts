/**
 * Measures the duration and the memory of `raftkv check` for histories of three shapes, from the start of the command to its verdict.
 * `checker guarantees` measures how both grow with a history of the default workloads.
 *
 * @module
 */
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BenchFlags } from '../flags.ts';
import { type RecordedHistoryOptions, writeRecordedHistory } from '../loads/recorded-history.ts';
import { keepResult, say } from '../results.ts';
import { scratchFolder } from '../scratch.ts';
import { spreadOf } from '../statistics/spread.ts';

const RAFTKV = fileURLToPath(new URL('../../dist/src/cli/main.js', import.meta.url));
const MEMORY_INTERVAL_MS = 20;
const GOAL_MB = 1_536;
/** The default duration of `concurrent-test`. */
const TEST_SECONDS = 60;
const TIMES_LONGER = 10;
/** A fixed rate gives each machine a history of about the same size. */
const CALLS_PER_SECOND = 300;

interface Shape extends Omit<RecordedHistoryOptions, 'seed'> {
  readonly goalSeconds: number;
}

const SHAPES: readonly Shape[] = [
  { operations: 100_000, keys: 10, clients: 32, goalSeconds: 1 },
  { operations: 100_000, keys: 1, clients: 16, goalSeconds: 5 },
  { operations: 1_000_000, keys: 100, clients: 64, goalSeconds: 10 },
];

interface Measured {
  /** Duration from the start of the process to its end. */
  readonly seconds: number;
  /** Duration that the checker reports, without the start of the program. */
  readonly checkSeconds: number;
  readonly residentMb: number;
}

/** Returns the highest resident memory of a process so far in MB, or 0 if the process has ended. */
function peakMb(pid: number | undefined): number {
  try {
    const kilobytes = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return Number(kilobytes ?? 0) / 1024;
  } catch {
    return 0;
  }
}

function check(path: string): Promise<Measured> {
  const startedAt = performance.now();
  const child = spawn(process.execPath, [RAFTKV, 'check', '--json', path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  let residentMb = 0;
  child.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  const timer = setInterval(() => {
    residentMb = Math.max(residentMb, peakMb(child.pid));
  }, MEMORY_INTERVAL_MS);
  return new Promise((resolve, reject) => {
    child.once('close', () => {
      clearInterval(timer);
      const { verdict, elapsedMs } = JSON.parse(output) as { verdict: string; elapsedMs: number };
      if (verdict !== 'linearizable') reject(new Error(`${path} is ${verdict}`));
      const seconds = (performance.now() - startedAt) / 1000;
      resolve({ seconds, checkSeconds: elapsedMs / 1000, residentMb });
    });
  });
}

/** Records the default workloads against one node, and checks the saved history. */
async function checkWorkloads(testSeconds: number): Promise<Measured & { readonly historyMb: number }> {
  using scratch = scratchFolder('check');
  const path = join(scratch.path, 'history.jsonl');
  const test = `concurrent-test static --nodes 1 --seed 1 --rate ${CALLS_PER_SECOND} --seconds ${testSeconds}`;
  say(`raftkv ${test}`);
  execFileSync(process.execPath, [RAFTKV, ...test.split(' '), '--history', path], {
    stdio: 'pipe',
    encoding: 'utf8',
  });
  return { ...(await check(path)), historyMb: statSync(path).size / 2 ** 20 };
}

async function benchGuarantees(flags: BenchFlags): Promise<void> {
  const testSeconds = flags.secondsGiven ? flags.durationMs / 1000 : TEST_SECONDS;
  const short = await checkWorkloads(testSeconds);
  const long = await checkWorkloads(TIMES_LONGER * testSeconds);
  const line = (name: string, figure: keyof typeof short, unit: string): string =>
    `${name.padEnd(9)}${short[figure].toFixed(1)} → ${long[figure].toFixed(1)} ${unit}, ${(long[figure] / short[figure]).toFixed(1)} times`;
  const lines = [
    line('history', 'historyMb', 'MB'),
    line('time', 'seconds', 's'),
    line('memory', 'residentMb', 'MB'),
  ];
  process.stdout.write(`${flags.json ? JSON.stringify({ short, long }) : lines.join('\n')}\n`);
  say(`kept in ${keepResult('checker-guarantees', { short, long })}`);
}

export const benchChecker = (flags: BenchFlags): Promise<void> =>
  flags.names.includes('guarantees') ? benchGuarantees(flags) : benchShapes(flags);

async function benchShapes(flags: BenchFlags): Promise<void> {
  using scratch = scratchFolder('check');
  const rows = [];
  for (const shape of SHAPES) {
    const path = join(scratch.path, 'history.jsonl');
    writeRecordedHistory(path, { ...shape, seed: 1 });
    const measured: Measured[] = [];
    for (let round = 0; round < flags.rounds; round++) measured.push(await check(path));
    const seconds = spreadOf(measured.map(one => one.checkSeconds));
    const residentMb = Math.max(...measured.map(one => one.residentMb));
    const isMet = seconds.median < shape.goalSeconds && residentMb < GOAL_MB;
    const row = { ...shape, seconds, wholeSeconds: spreadOf(measured.map(one => one.seconds)), residentMb };
    rows.push(row);
    flags.targets.check(rowText(row), isMet);
    if (!flags.json) process.stdout.write(`${rowText(row)} ${isMet ? '✓' : '✗'}\n`);
  }
  if (flags.json) process.stdout.write(`${JSON.stringify(rows)}\n`);
  say(`kept in ${keepResult('checker', rows)}`);
}

type Spread = ReturnType<typeof spreadOf>;

function rowText(row: Shape & { readonly seconds: Spread; readonly residentMb: number }): string {
  const { operations, keys, clients, seconds, residentMb, goalSeconds } = row;
  const what = `${operations} operations, ${keys} keys, ${clients} clients:`.padEnd(46);
  const spread = `${seconds.median.toFixed(2)} s (${seconds.lowest.toFixed(2)}–${seconds.highest.toFixed(2)})`;
  return `${what} ${spread}, ${residentMb.toFixed(0)} MB; goal < ${goalSeconds} s and ${GOAL_MB} MB`;
}
