/**
 * Checks whether the store becomes slower or larger during a long run, and whether it raises an alarm.
 *
 * Three durable nodes with about 300 MB each receive a steady load of commands and scripts. Every third minute has a fault. Each minute
 * produces a line with memory, latency, open files and bytes on disk.
 *
 * After the first ten minutes these figures must stay constant. The exit code is 1 if one of them has risen by more than its noise. Latency
 * and CPU time per operation count only in minutes without a fault and without much load from other programs. They are not judged if there
 * are too few such minutes.
 *
 * @module
 */
import type { BenchFlags } from '../flags.ts';
import { keepResult, say } from '../results.ts';
import { type Sample, type SoakResult, soak } from '../soak/soak.ts';
import { type Drift, driftOf, FEWEST_SAMPLES } from '../statistics/drift.ts';
import { spreadOf } from '../statistics/spread.ts';

/** Larger data would have so few snapshots that none would happen within an hour. */
const MAX_KEYS = 1_000_000;
/** Time until the code is compiled, the heaps have reached their size, and the logs were truncated for the first time. */
const WARM_UP_MINUTES = 10;
const BLOCK_MINUTES = 10;
/** Maximum number of cores that other programs may use in a minute that counts. */
const OTHERS_CORES = 0.25;

type Figure = Exclude<keyof Sample, 'fault' | 'errors' | 'firstError'>;

export async function benchSoak(flags: BenchFlags): Promise<void> {
  say(`| minute | ${HEAD} | went wrong |`);
  let minute = 0;
  const plan = {
    port: flags.port,
    smallKeys: Math.min(flags.maxKeys, MAX_KEYS),
    largeKeys: 25_000,
    rate: flags.rate,
    snapshotEntries: 2_000,
    warmUpRestarts: 3,
    rounds: flags.minutes,
    limitMs: flags.minutes * 60_000,
    roundMs: 59_000,
    roundsAFault: 3,
    faultMs: 5_000,
    slowLinkMs: 60,
  };
  const result = await soak(plan, sample => {
    const trouble = [sample.fault, sample.firstError].filter(text => text !== null).join(': ');
    say(`| ${++minute} | ${line([sample])} | ${trouble} |`);
  });
  report(result, flags);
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

function report({ samples, problems }: SoakResult, flags: BenchFlags): void {
  const judged = judge(samples);
  const verdict = problems.length === 0 ? ['no alarm, no lost write, no error without a fault'] : problems;
  const lines = [...blockTable(samples), '', ...driftTable(judged), '', ...verdict];
  process.stdout.write(
    flags.json ? `${JSON.stringify({ samples, judged, problems })}\n` : `${lines.join('\n')}\n`,
  );
  const bars = (figure: Figure) =>
    blocksOf(samples).map(({ name, block }) => ({ name, values: block.map(sample => sample[figure]) }));
  const plots = [
    { title: 'Soak, p99', unit: 'ms', bars: bars('p99Ms') },
    { title: 'Soak, resident', unit: 'MiB', bars: bars('residentMiB') },
    { title: 'Soak, on disk', unit: 'MiB', bars: bars('diskMiB') },
  ];
  say(`kept in ${keepResult('soak', { samples, judged, problems }, plots)}`);
  flags.targets.check('no problems', problems.length === 0);
  flags.targets.check('no drift', !judged.some(({ drift }) => drift?.hasRisen === true));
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
