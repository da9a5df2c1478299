/**
 * `npm run search`: runs the rows of `table.ts` with new seeds for a given time.
 *
 * @module
 */
import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { startBundles } from '../../src/base/system/entries.ts';
import { onInterrupt } from '../../src/base/system/interrupts.ts';
import { failureText, summaryText } from './runner/report.ts';
import { shareTime } from './runner/share-time.ts';
import { ROWS } from './table.ts';

const DEFAULT_MINUTES = 10;
/** A timer cannot wait much longer. */
const MAX_MINUTES = 30_000;
const MAX_TURN_MS = 60_000;
/** Long enough for the slowest run on a busy machine. */
const HANG_MS = 30 * 60_000;
const NAMES = ROWS.map(({ name }) => name);

const numberOf = (pattern: RegExp, most: number) => (text: string) => {
  if (pattern.test(text) && Number(text) > 0 && Number(text) <= most) return Number(text);
  throw new InvalidArgumentError(`Expected a number above 0, up to ${most}.`);
};

const command = new Command('npm run search --')
  .description('Search for bugs with new seeds. Exit with 1 if a row fails, or if no row passes.')
  .argument('[names...]', `the rows (default: all): ${NAMES.join(', ')}`)
  .option(
    '--minutes <n>',
    `real time for all rows (default: ${DEFAULT_MINUTES}; no limit with --seed)`,
    numberOf(/^[\d.]+$/, MAX_MINUTES),
  )
  .option(
    '--jobs <n>',
    'runs at the same time (default: one for each core; 1 with --seed)',
    numberOf(/^\d+$/, 256),
  )
  .option('--seed <n>', 'run only this seed, and show its output', numberOf(/^\d+$/, 2 ** 31))
  .option('--case <text>', 'run only the cases of a sweep that have this text in their name')
  .option('--no-skips', 'also exit with 1 if a row did not run')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
const flags = command.opts<{
  minutes?: number;
  jobs?: number;
  seed?: number;
  case?: string;
  skips: boolean;
}>();
const unknown = command.args.find(name => !NAMES.includes(name));
if (unknown !== undefined)
  command.error(`there is no search "${unknown}": the searches are ${NAMES.join(' ')}`);

const write = (text: string): void => void process.stdout.write(text);
const rows = ROWS.filter(({ name }) => command.args.length === 0 || command.args.includes(name));
const repeats = flags.seed !== undefined;
const { minutes = repeats ? MAX_MINUTES : DEFAULT_MINUTES, jobs = repeats ? 1 : availableParallelism() } =
  flags;
const shares = rows.reduce((sum, row) => sum + (row.shares ?? 1), 0);

startBundles();
const stop = new AbortController();
setMaxListeners(jobs, stop.signal);
// The start of this process counts too.
setTimeout(() => stop.abort(), Math.max(0, minutes * 60_000 - performance.now())).unref();
onInterrupt(() => {
  process.exitCode = 130;
  stop.abort();
});
if (!repeats) write(`searching for ${minutes} min, ${jobs} at a time; Ctrl-C prints the results so far\n`);
const tallies = await shareTime(rows, {
  table: new URL('./table.ts', import.meta.url).href,
  cursorFolder: join(import.meta.dirname, '../../.search'),
  signal: stop.signal,
  jobs,
  // Runs outlast their turns, above all on a busy machine. With short turns, each row still gets one.
  turnMs: Math.min(MAX_TURN_MS, (minutes * 60_000 * jobs) / shares / 3),
  hangMs: HANG_MS,
  seed: flags.seed,
  caseText: flags.case,
  onFailure: tally => write(`${failureText(tally)}\n`),
  ...(repeats ? { onOutput: write } : {}),
});
write(`${summaryText(tallies)}\n`);
const verdicts = new Set(tallies.map(({ verdict }) => verdict));
if (verdicts.has('failed') || !verdicts.has('passed') || (!flags.skips && verdicts.has('skipped')))
  process.exitCode = 1;
