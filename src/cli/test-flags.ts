/**
 * The options of `test` and `concurrent-test` that a single test and a series share, and the new clusters that they describe.
 *
 * @module
 */

import type { ClusterConfig } from '../base/config/cluster-config.ts';
import { InvalidOperation } from '../base/console/cli-error.ts';
import { withoutPassword } from '../base/console/without-password.ts';
import { found } from '../base/text/found.ts';
import { shellCommand } from '../base/text/shell.ts';
import type { Threads } from '../cluster/common/threads/threads.ts';
import { LOCAL_CONFIG } from '../cluster/library/local-config.ts';
import { withRealTimes } from '../cluster/node-worker/driver-settings.ts';
import type { RuleName } from '../contract/raft-rules.ts';
import { namesIn } from '../flags/arguments.ts';
import type { ExperimentName } from '../harness/experiments.ts';
import { type Cell, type CellRules, type CellSettings, cellsOf } from '../harness/series/cells.ts';
import { type Change, configChange, matrixChange, type Parameter } from '../harness/series/parameters.ts';
import { DEFAULT_NODES, DEFAULT_RATIO, type TestKind } from '../harness/test-kinds.ts';
import type { KeyDistribution } from '../harness/workloads/key-space.ts';
import {
  type AnyWorkloadName,
  CHOOSABLE,
  DEFAULT_WORKLOADS,
  MIXABLE,
} from '../harness/workloads/workload-names.ts';
import type { FaultFlags } from './fault-flags.ts';
import { withFreshOutputs } from './fresh-outputs.ts';
import type { TargetFlags } from './test-target.ts';

export interface TestFlags extends TargetFlags, FaultFlags {
  readonly seconds?: number;
  readonly clients?: number;
  readonly nodes?: number;
  readonly clusterSize?: number;
  readonly clusterConfig?: string;
  readonly matrix?: string;
  readonly vary?: readonly string[];
  readonly repeat?: number;
  readonly warmUp?: number;
  readonly simulated?: true;
  readonly rate?: number;
  readonly seed?: number;
  readonly ratio?: number;
  readonly workload?: string;
  readonly keys: KeyDistribution;
  readonly valueSize: number;
  readonly timeout?: number;
  readonly faultsEvery: number;
  readonly history?: string;
  readonly report?: string;
  readonly threads?: Threads;
  readonly without?: readonly RuleName[];
  readonly force?: true;
  readonly details?: true;
  readonly json?: true;
}

const GROUPS = new Map<string, readonly string[]>([
  ['all', DEFAULT_WORKLOADS],
  ['data', MIXABLE],
]);

/** @throws InvalidOperation */
export const workloadsIn = (text: string): readonly AnyWorkloadName[] => {
  const names = namesIn(text).flatMap(name => GROUPS.get(name) ?? name);
  return names.map(name => {
    const known = CHOOSABLE.find(each => each === name);
    if (known !== undefined) return known;
    throw new InvalidOperation(
      `--workload: expected all, data, or some of ${CHOOSABLE.join(',')}, found ${found(name)}`,
    );
  });
};

export const newSeed = (): number => Math.floor(Math.random() * 2 ** 32);

/** Returns the command line of this process, with the seed that repeats it and with new paths for its files. */
export function commandWithSeed(flags: TestFlags, seed: number): string {
  const words = withFreshOutputs(process.argv.slice(2)).map(withoutPassword);
  const seeded = flags.seed === undefined ? ['--seed', String(seed)] : [];
  return shellCommand(['raftkv', ...words, ...seeded]);
}

/**
 * Returns the settings of the new clusters: one cell for each combination of values, and so a single cell without parameters.
 *
 * @throws RefusedOption, or ConfigError for a file
 */
export function cellsOfFlags(
  experiment: ExperimentName | 'script',
  flags: TestFlags,
  kind: TestKind,
  parameters: readonly Parameter[],
  rules: Pick<CellRules, 'withScript'> = {},
): readonly Cell[] {
  const isKillNodes = experiment === 'kill-nodes';
  const nodes = isKillNodes ? flags.clusterSize : flags.nodes;
  const fixed: Change = {
    ...(nodes === undefined ? {} : { nodes }),
    ...(flags.clients === undefined ? {} : { clients: flags.clients }),
    ...(flags.rate === undefined ? {} : { rate: flags.rate }),
    ...(flags.ratio === undefined ? {} : { readShare: flags.ratio }),
    ...(flags.clusterConfig === undefined ? {} : configChange(flags.clusterConfig)),
    ...(flags.matrix === undefined ? {} : matrixChange(flags.matrix)),
  };
  const killed = isKillNodes ? (flags.nodes ?? 0) : 0;
  const defaults = {
    nodes: Math.max(DEFAULT_NODES, 2 * killed + 1),
    clients: kind.clients,
    readShare: DEFAULT_RATIO,
    valueBytes: flags.valueSize,
    config: LOCAL_CONFIG,
  };
  const withUsedTimes = ({ engine, config }: CellSettings): ClusterConfig =>
    flags.simulated === true || engine === 'etcd' ? config : withRealTimes(config);
  return cellsOf(parameters, fixed, defaults, { ...rules, withUsedTimes });
}

export const timingText = ({
  heartbeatMs,
  electionTimeoutMinMs,
  electionTimeoutMaxMs,
}: ClusterConfig): string =>
  `heartbeat ${heartbeatMs} ms, election timeout ${electionTimeoutMinMs} to ${electionTimeoutMaxMs} ms`;

/** Whether a person reads the result. Programs get the tables, whose lines they may parse. */
export const wantsScreen = ({ details, json }: TestFlags): boolean =>
  process.stdout.isTTY === true && details !== true && json !== true;
