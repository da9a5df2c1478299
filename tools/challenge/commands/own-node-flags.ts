/**
 * Options of `raftkv concurrent-test` for tested programs, and their checks.
 *
 * @module
 */

import { type Command, Option } from 'commander';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { outputFileOf } from '../../../src/base/text/output-file.ts';
import type { RandomFaultKind } from '../../../src/contract/faults/fault-kinds.ts';
import { wholeNumber } from '../../../src/flags/arguments.ts';
import { type NodeWorkloadName, WORKLOAD_NAMES } from '../../../src/harness/workloads/node-workload-names.ts';
import { LEVEL_NAMES, type LevelName } from '../checkers/transactions/levels.ts';
import { TOPOLOGIES, type TopologyName } from '../workloads/topology.ts';
import { availabilityIn } from './maelstrom-options.ts';

export interface OwnNodeFlags {
  readonly node?: string;
  readonly level?: LevelName;
  readonly topology?: TopologyName;
  readonly latency?: number;
  readonly startTimeout?: number;
  readonly shrink?: string;
  readonly availability?: number;
}

/** Faults that a program must tolerate even if it stores nothing on disk. Maelstrom neither restarts nodes nor duplicates messages. */
export const BEARABLE_FAULTS: readonly RandomFaultKind[] = [
  'pause',
  'partition',
  'drop',
  'delay',
  'one-way',
  'reorder',
];

/** Maximum value of `--start-timeout`. */
const LONGEST_START_S = 100;

export const startTimeoutOption = (): Option =>
  new Option('--start-timeout <seconds>', 'timeout for a program to reply to init (default: 10)').argParser(
    wholeNumber(1, LONGEST_START_S),
  );

export const withOwnNodeOptions = (command: Command): Command =>
  command
    .option(
      '--node <program>',
      `test a program that speaks Maelstrom’s node protocol; --workload is then one of ${WORKLOAD_NAMES.join(', ')}`,
    )
    .option(
      '--latency <ms>',
      'with --node: latency of each message between nodes, and to and from services',
      wholeNumber(0, 60_000),
    )
    .addOption(startTimeoutOption())
    .option(
      '--availability <share>',
      'with --node: share of calls that must be acknowledged, total or a number from 0 to 1',
      availabilityIn,
    )
    .option(
      '--shrink <file>',
      'with --node: after a failure, search for a smaller failing run and write it as a script',
      outputFileOf('failure'),
    )
    .addOption(
      new Option('--level <name>', 'with --node: consistency level of transactions').choices(LEVEL_NAMES),
    )
    .addOption(
      new Option(
        '--topology <name>',
        'with --node: neighbours of each node in the broadcast workload',
      ).choices(TOPOLOGIES),
    );

/** @throws InvalidOperation */
export const nodeWorkloadOf = (name: string | undefined): NodeWorkloadName => {
  const known = WORKLOAD_NAMES.find(one => one === name);
  if (known !== undefined) return known;
  const found = name === undefined ? 'nothing' : name;
  throw new InvalidOperation(`--workload: expected one of ${WORKLOAD_NAMES.join(', ')}, found ${found}`);
};

/** Options that apply only to this project's own nodes, or to a running store. */
const NOT_WITH_NODE = ['config', 'connect', 'target', 'clusterSize'] as const;

/** @throws InvalidOperation for options that cannot be combined */
export const checkOwnNodeFlags = (
  flags: OwnNodeFlags & { readonly [Name in (typeof NOT_WITH_NODE)[number]]?: unknown },
): void => {
  if (flags.node === undefined) {
    const lonely = (['level', 'topology', 'latency', 'startTimeout', 'shrink', 'availability'] as const).find(
      name => flags[name] !== undefined,
    );
    if (lonely === undefined) return;
    throw new InvalidOperation(`--${lonely === 'startTimeout' ? 'start-timeout' : lonely} needs --node`);
  }
  const given = NOT_WITH_NODE.find(name => flags[name] !== undefined);
  if (given === undefined) return;
  throw new InvalidOperation(
    `--${given === 'clusterSize' ? 'cluster-size' : given} cannot be used with --node`,
  );
};
