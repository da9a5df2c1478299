/**
 * The options of `raftkv sim`.
 *
 * @module
 */

import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { type Command, InvalidArgumentError } from 'commander';
import { InvalidOperation } from '../../base/console/cli-error.ts';
import { outputFileOf } from '../../base/text/output-file.ts';
import { wholeNumber } from '../../flags/arguments.ts';
import { addRunFlags, MAX_SEED, type RunFlags } from '../../flags/simulated-run.ts';
import { traceFileOf } from '../../flags/trace-output.ts';

/** `number` counts from 1. */
interface Part {
  readonly number: number;
  readonly count: number;
}

export interface SimFlags extends RunFlags {
  readonly seeds?: number;
  readonly from: number;
  readonly mutants?: true;
  readonly part?: Part;
  readonly hosts?: true;
  readonly scenario?: string;
  readonly shrink?: true;
  readonly save?: string;
  readonly trace?: string;
  readonly keepGoing?: true;
  readonly json?: true;
  readonly threads: number;
}

const DEFAULT_SEEDS = 100;
/** Number of seeds within which each mutant must be detected. */
const MUTANT_SEEDS = 200;
/** Leaves room for the seeds that follow the first. */
const RANDOM_SEEDS = 2 ** 31;

const firstSeed = (text: string): number =>
  text === 'random' ? randomInt(RANDOM_SEEDS) : wholeNumber(0, MAX_SEED)(text);

function partIn(text: string): Part {
  const [number = 0, count = 0] = /^\d+\/\d+$/.test(text) ? text.split('/').map(Number) : [];
  if (number < 1 || number > count) throw new InvalidArgumentError('expected a part such as 1/2 or 2/2');
  return { number, count };
}

export const addFlags = (command: Command): Command =>
  addRunFlags(
    command
      .option(
        '--seeds <count>',
        `number of seeds to run (default: ${DEFAULT_SEEDS}; with --mutants at most ${MUTANT_SEEDS} for each)`,
        wholeNumber(1, MAX_SEED),
      )
      .option('--from <seed>', 'first seed, or random for new seeds each time', firstSeed, 1),
  )
    .option('--mutants', 'break each rule in turn, until the simulator detects it')
    .option('--part <k/n>', 'with --mutants: only the k-th of n equal parts', partIn)
    .option('--hosts', 'simulate hosts that join, leave, move and lose their disks')
    .option('--scenario <name>', 'run a hand-written plan, or all')
    .option('--shrink', 'reduce a failing run to a small plan that still fails')
    .option(
      '--save <file>',
      'write the plan of the failing run, or of --seed, to this file',
      outputFileOf('plan'),
    )
    .option(
      '--trace <file>',
      'write all events of a single run to this file, as JSON lines; - is standard output',
      traceFileOf,
    )
    .option('--keep-going', 'continue after a failing seed')
    .option('--threads <count>', 'worker threads', wholeNumber(1, 256), availableParallelism())
    .option('--json', 'print one JSON object');

export const seedsOf = ({ seeds, mutants }: SimFlags): number =>
  seeds ?? (mutants ? MUTANT_SEEDS : DEFAULT_SEEDS);

/** Returns the mutants of `--part`. Neighbours have similar costs, so they go to different parts. */
export const partOf = <Item>(mutants: readonly Item[], { part }: SimFlags): readonly Item[] =>
  part === undefined ? mutants : mutants.filter((_, at) => at % part.count === part.number - 1);

/** @throws InvalidOperation for options that cannot be combined */
export function checkFlags(flags: SimFlags): void {
  const modes = ['seed', 'plan', 'mutants', 'scenario'] as const;
  const chosen = modes.filter(mode => flags[mode] !== undefined);
  if (chosen.length > 1) throw new InvalidOperation(`--${chosen.join(' and --')} cannot be used together`);
  const isSingle = flags.seed !== undefined || flags.plan !== undefined;
  if (flags.trace !== undefined && !isSingle)
    throw new InvalidOperation('--trace needs --seed or --plan: it shows one run');
  if (flags.part !== undefined && !flags.mutants) throw new InvalidOperation('--part needs --mutants');
  if (flags.mutants && flags.mutant !== undefined)
    throw new InvalidOperation('--mutants and --mutant cannot be used together');
}
