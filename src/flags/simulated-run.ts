/**
 * The options that define one simulated run. `raftkv sim` and `raftkv lab` share them.
 *
 * @module
 */

import { type Command, InvalidArgumentError } from 'commander';
import { type AnyWorkloadName, DEFAULT_WORKLOADS } from '../harness/workloads/workload-names.ts';
import { MUTANTS, mutantNamed } from '../sim/mutants/mutants.ts';
import type { ChosenFault, PlanOptions } from '../sim/plan/draw-plan.ts';
import { wholeNumber } from './arguments.ts';
import { kindsIn, SIMULATED_KINDS } from './fault-list.ts';

export interface RunFlags {
  readonly seed?: number;
  readonly nodes?: number;
  readonly ops?: number;
  readonly seconds?: number;
  readonly faults?: readonly ChosenFault[];
  readonly allFaults?: true;
  readonly workload?: readonly AnyWorkloadName[];
  readonly everyType?: true;
  readonly observers?: true;
  readonly mutant?: string;
  readonly plan?: string;
}

export const MAX_SEED = 4_294_967_295;
const MAX_SECONDS = 86_400;
const MAX_OPERATIONS = 100_000;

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
    .option(
      '--faults <list>',
      `kinds of fault: all, none, or a list of ${SIMULATED_KINDS.join(', ')}`,
      faultList,
    )
    .option('--all-faults', 'use all kinds of fault in every run (default: depends on the seed)')
    .option(
      '--workload <list>',
      'all, or a list of the workloads of concurrent-test (default: depends on the seed)',
      workloadList,
    )
    .option('--every-type', 'also write lists, hashes, sets, streams and all other data types')
    .option(
      '--observers',
      'also check locks, clocks and subscriptions through planned stops and changed bits',
    )
    .option('--mutant <name>', 'break one rule of Raft or the store, to test the simulator', mutantName)
    .option('--plan <file>', 'run a saved plan');

/** A plan calls a kill `crash`, and its partitions include the isolation of one node. */
function faultList(text: string): readonly ChosenFault[] {
  const kinds = kindsIn(text, SIMULATED_KINDS).map(kind => {
    if (kind === 'kill') return 'crash';
    return kind === 'isolate' ? 'partition' : kind;
  });
  return [...new Set(kinds)];
}

function workloadList(text: string): readonly AnyWorkloadName[] {
  if (text === 'all') return DEFAULT_WORKLOADS;
  return text.split(',').map(word => {
    const name = DEFAULT_WORKLOADS.find(known => known === word.trim());
    if (name === undefined)
      throw new InvalidArgumentError(`expected all, or a list of ${DEFAULT_WORKLOADS.join(', ')}`);
    return name;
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
  workload,
  everyType,
  observers,
}: RunFlags): PlanOptions => ({
  ...(nodes === undefined ? {} : { nodes }),
  ...(ops === undefined ? {} : { operationsPerSecond: ops }),
  ...(seconds === undefined ? {} : { safetyMs: seconds * 1000 }),
  ...(faults === undefined ? {} : { faults }),
  ...(allFaults === undefined ? {} : { allFaults }),
  ...(workload === undefined ? {} : { workloads: workload }),
  ...(everyType === undefined ? {} : { everyType }),
  ...(observers === undefined ? {} : { observers }),
});
