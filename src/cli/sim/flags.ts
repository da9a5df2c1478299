/**
 * The options of `raftkv sim`.
 *
 * @module
 */

import { availableParallelism } from 'node:os';
import { type Command, InvalidArgumentError } from 'commander';
import { InvalidOperation } from '../../base/console/cli-error.js';
import { outputFileOf } from '../../base/text/output-file.js';
import { MUTANTS, mutantNamed } from '../../sim/mutants/mutants.js';
import type { PlanOptions } from '../../sim/plan/draw-plan.js';
import { FAULT_NAMES, type FaultName } from '../../sim/plan/plan.js';
import { namesIn, wholeNumber } from '../arguments.js';
import { traceFileOf } from '../trace-output.js';

export interface SimFlags {
  readonly seeds?: number;
  readonly seed?: number;
  readonly from: number;
  readonly nodes?: number;
  readonly ops?: number;
  readonly seconds?: number;
  readonly faults?: readonly FaultName[];
  readonly allFaults?: true;
  readonly everyType?: true;
  readonly observers?: true;
  readonly mutant?: string;
  readonly mutants?: true;
  readonly scenario?: string;
  readonly shrink?: true;
  readonly save?: string;
  readonly plan?: string;
  readonly trace?: string;
  readonly keepGoing?: true;
  readonly json?: true;
  readonly threads: number;
}

const MAX_SEED = 4_294_967_295;
const DEFAULT_SEEDS = 100;
/** Number of seeds within which every mutant is detected. */
const MUTANT_SEEDS = 2000;
const MAX_SECONDS = 86_400;
const MAX_OPERATIONS = 100_000;

/** Adds the options that define one run. Other commands that show such a run use them too. */
export const addRunFlags = (command: Command): Command =>
  command
    .option('--seed <seed>', 'run this seed only', wholeNumber(0, MAX_SEED))
    .option(
      '--nodes <count>',
      'number of nodes at the start (default: depends on the seed)',
      wholeNumber(1, 9),
    )
    .option(
      '--ops <rate>',
      'operations per second (default: depends on the seed)',
      wholeNumber(1, MAX_OPERATIONS),
    )
    .option('--seconds <count>', 'simulated seconds with faults (default: 20)', wholeNumber(1, MAX_SECONDS))
    .option('--faults <list>', `kinds of fault: none, or a list of ${FAULT_NAMES.join(', ')}`, faultList)
    .option('--all-faults', 'use all kinds of fault in every run (default: depends on the seed)')
    .option('--every-type', 'also write lists, hashes, sets, streams and all other data types')
    .option(
      '--observers',
      'also check locks, clocks and subscriptions through planned stops and changed bits',
    )
    .option('--mutant <name>', 'break one rule of Raft or the store, to test the simulator', mutantName)
    .option('--plan <file>', 'run a saved plan');

export const addFlags = (command: Command): Command =>
  addRunFlags(
    command
      .option(
        '--seeds <count>',
        `number of seeds to run (default: ${DEFAULT_SEEDS}; with --mutants at most ${MUTANT_SEEDS} for each)`,
        wholeNumber(1, MAX_SEED),
      )
      .option('--from <seed>', 'first seed', wholeNumber(0, MAX_SEED), 1),
  )
    .option('--mutants', 'break each rule in turn, until the simulator detects it')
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

function faultList(text: string): readonly FaultName[] {
  if (text === 'none') return [];
  return namesIn(text).map(name => {
    const found = FAULT_NAMES.find(fault => fault === name.trim());
    if (found === undefined) throw new InvalidArgumentError(`expected some of ${FAULT_NAMES.join(',')}`);
    return found;
  });
}

function mutantName(name: string): string {
  if (mutantNamed(name) !== undefined) return name;
  throw new InvalidArgumentError(`expected one of ${MUTANTS.map(mutant => mutant.name).join(', ')}`);
}

export const planOptionsOf = ({
  nodes,
  ops,
  seconds,
  faults,
  allFaults,
  everyType,
  observers,
}: Pick<
  SimFlags,
  'nodes' | 'ops' | 'seconds' | 'faults' | 'allFaults' | 'everyType' | 'observers'
>): PlanOptions => ({
  ...(nodes === undefined ? {} : { nodes }),
  ...(ops === undefined ? {} : { operationsPerSecond: ops }),
  ...(seconds === undefined ? {} : { safetyMs: seconds * 1000 }),
  ...(faults === undefined ? {} : { faults }),
  ...(allFaults === undefined ? {} : { allFaults }),
  ...(everyType === undefined ? {} : { everyType }),
  ...(observers === undefined ? {} : { observers }),
});

export const seedsOf = ({ seeds, mutants }: SimFlags): number =>
  seeds ?? (mutants ? MUTANT_SEEDS : DEFAULT_SEEDS);

/** @throws InvalidOperation for options that cannot be combined */
export function checkFlags(flags: SimFlags): void {
  const modes = ['seed', 'plan', 'mutants', 'scenario'] as const;
  const chosen = modes.filter(mode => flags[mode] !== undefined);
  if (chosen.length > 1) throw new InvalidOperation(`--${chosen.join(' and --')} cannot be used together`);
  const isSingle = flags.seed !== undefined || flags.plan !== undefined;
  if (flags.trace !== undefined && !isSingle)
    throw new InvalidOperation('--trace needs --seed or --plan: it shows one run');
  if (flags.mutants && flags.mutant !== undefined)
    throw new InvalidOperation('--mutants and --mutant cannot be used together');
}
