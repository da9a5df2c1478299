/**
 * Measures the terminal program as a user starts it, with ten nodes and the built-in load: the time until the first leader shows, its
 * processor time in the first minute, its frames while a write travels, and the time from a key to the frame that shows its effect.
 * With `--seconds 1800`, it also measures the heap of the screen's thread during that much use.
 *
 * @module
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { BenchFlags } from '../flags.ts';
import { usageOf } from '../process-usage.ts';
import { keepResult, say } from '../results.ts';
import { spreadOf } from '../statistics/spread.ts';
import { startProgram } from '../terminal-program.ts';
import { programUnder } from './tui.ts';

/** Columns, rows, and the time before the keys. Only the first size runs for the whole minute. */
const SCREENS = [
  [120, 40, 60_000],
  [80, 24, 5_000],
  [200, 50, 5_000],
] as const;
const KEYS = 18;
const KEY_GAP_MS = 170;
const LIMIT_MS = 120_000;
const MAX_PERCENT = 25;
const MAX_KEY_MS = 50;

const MIN_FRAMES_PER_SECOND = 5;
const MAX_LEADER_MS = 1_500;
/** Time for which the way of a typed write is played. */
const WRITE_MS = 2_800;
/** One flick of the wheel over the events. */
const flickAt = (columns: number, rows: number): string => `\x1b[<65;${columns - 5};${rows - 7}M`.repeat(30);
const USE_GAP_MS = 5_000;
const MAX_MIB_PER_MINUTE = 0.1;

async function measure(columns: number, rows: number, forMs: number) {
  const { child, timeUntil, stop, frames } = startProgram(columns, rows, LIMIT_MS);
  const frameRate = async (): Promise<number> => {
    const before = frames();
    await delay(WRITE_MS);
    return (1000 * (frames() - before)) / WRITE_MS;
  };
  const leaderMs = await timeUntil(/★ n\d/);
  await delay(Math.max(0, forMs - leaderMs - WRITE_MS));
  const restingFrames = await frameRate();
  const { cpuSeconds, residentBytes } = usageOf([programUnder(child.pid ?? 0)]);
  await timeUntil(/replay/, ':set greeting hello\r');
  const framesPerSecond = await frameRate();
  const keysMs: number[] = [];
  for (let key = 0; key < KEYS; key++) {
    // The selection moves down to the last node, and up again.
    const node = key < KEYS / 2 ? key + 1 : KEYS - key - 1;
    keysMs.push(await timeUntil(new RegExp(`▶[^n]*n${node}`), key < KEYS / 2 ? 'j' : 'k'));
    await delay(KEY_GAP_MS);
  }
  const wheelMs = await timeUntil(/complete/, `${flickAt(columns, rows)}:`);
  await stop();
  const percent = (100_000 * cpuSeconds) / Math.max(forMs, leaderMs);
  return {
    columns,
    rows,
    percent,
    residentMiB: residentBytes / 2 ** 20,
    leaderMs,
    framesPerSecond,
    restingFrames,
    wheelMs,
    keyMs: spreadOf(keysMs),
  };
}

/** Returns the median size of the heap in MiB for each quarter of the time. The first ten minutes fill the past that `[` shows. */
async function measureHeap(forMs: number): Promise<readonly number[]> {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-heap-'));
  const [probe, sizes] = [join(folder, 'probe.cjs'), join(folder, 'sizes')];
  writeFileSync(
    probe,
    `if (require('node:worker_threads').isMainThread) setInterval(() => {
      gc();
      require('node:fs').appendFileSync(${JSON.stringify(sizes)}, process.memoryUsage().heapUsed + ' ');
    }, ${USE_GAP_MS}).unref();`,
  );
  const { child, stop } = startProgram(120, 40, forMs + LIMIT_MS, {
    nodeOptions: `--expose-gc -r '${probe}'`,
  });
  for (let turn = 0; turn < forMs / USE_GAP_MS; turn++) {
    await delay(USE_GAP_MS);
    child.stdin.write(
      turn % 12 === 5 ? 'K' : turn % 12 === 6 ? ':revive all\r' : `:set key${turn % 20} ${turn}\r`,
    );
  }
  await stop();
  const bytes = readFileSync(sizes, 'utf8').trim().split(' ').map(Number);
  rmSync(folder, { recursive: true, force: true });
  const quarter = (at: number): number =>
    spreadOf(bytes.slice((at * bytes.length) / 4, ((at + 1) * bytes.length) / 4)).median;
  return [0, 1, 2, 3].map(at => quarter(at) / 2 ** 20);
}

export async function benchScreen(flags: BenchFlags): Promise<void> {
  const results: Awaited<ReturnType<typeof measure>>[] = [];
  for (const [columns, rows, forMs] of SCREENS) results.push(await measure(columns, rows, forMs));
  const heapMiB = flags.secondsGiven ? await measureHeap(flags.durationMs) : [];
  const [, , third, last = 0] = heapMiB;
  const heapGrowth = third === undefined ? null : (last - third) / (flags.durationMs / 4 / 60_000);
  const { percent = 0, residentMiB = 0 } = results[0] ?? {};
  const leaderMs = spreadOf(results.map(one => one.leaderMs)).median;
  const rows: readonly (readonly [what: string, measured: string, wanted: string, isMet: boolean])[] = [
    [
      'first leader on the screen, median',
      `${leaderMs.toFixed(0)} ms`,
      `≤ ${MAX_LEADER_MS} ms`,
      leaderMs <= MAX_LEADER_MS,
    ],
    [
      'first minute at 120×40, with the start',
      `${percent.toFixed(1)} % of a core, ${residentMiB.toFixed(0)} MiB`,
      `≤ ${MAX_PERCENT} %`,
      percent <= MAX_PERCENT,
    ],
    ...results.flatMap(({ columns, rows, keyMs, wheelMs, framesPerSecond, restingFrames }) => [
      [
        `frames a second at ${columns}×${rows} while a write travels (heartbeats only)`,
        `${framesPerSecond.toFixed(1)} (${restingFrames.toFixed(1)})`,
        `≥ ${MIN_FRAMES_PER_SECOND}`,
        Math.min(framesPerSecond, restingFrames) >= MIN_FRAMES_PER_SECOND,
      ] as const,
      [
        `key to frame at ${columns}×${rows}, median (highest)`,
        `${keyMs.median.toFixed(0)} (${keyMs.highest.toFixed(0)}) ms`,
        `≤ ${MAX_KEY_MS} ms`,
        keyMs.median <= MAX_KEY_MS,
      ] as const,
      [
        'the same after 30 steps of the wheel',
        `${wheelMs.toFixed(0)} ms`,
        `≤ ${MAX_KEY_MS} ms`,
        wheelMs <= MAX_KEY_MS,
      ] as const,
    ]),
    ...(heapGrowth === null
      ? []
      : [
          [
            'heap in each quarter of the time, and its last growth',
            `${heapMiB.map(one => one.toFixed(1)).join(', ')} MiB; ${heapGrowth.toFixed(2)} MiB a minute`,
            `≤ ${MAX_MIB_PER_MINUTE}`,
            heapGrowth <= MAX_MIB_PER_MINUTE,
          ] as const,
        ]),
  ];
  const lines = [
    '| ten nodes with the built-in load | measured | wanted |',
    '|---|---|---|',
    ...rows.map(([what, measured, wanted]) => `| ${what} | ${measured} | ${wanted} |`),
  ];
  process.stdout.write(flags.json ? `${JSON.stringify(results)}\n` : `${lines.join('\n')}\n`);
  say(`kept in ${keepResult('screen', { results, heapMiB })}`);
  for (const [measure, , , isMet] of rows) flags.targets.check(measure, isMet);
}
