/**
 * The options of `maelstrom test` with their original defaults. Each option is either supported or rejected with a reason.
 *
 * https://github.com/jepsen-io/maelstrom/blob/v0.2.3/src/maelstrom/core.clj and `test-opt-spec` in Jepsen 0.3's cli.clj
 *
 * @module
 */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { RefusedOption } from '../../../src/base/console/cli-error.ts';
import { found } from '../../../src/base/text/found.ts';
import { outputFileOf } from '../../../src/base/text/output-file.ts';
import type { RandomFaultKind } from '../../../src/contract/faults/fault-kinds.ts';
import { namesIn, wholeNumber } from '../../../src/flags/arguments.ts';
import { traceFileOf } from '../../../src/flags/trace-output.ts';
import { type NodeWorkloadName, WORKLOAD_NAMES } from '../../../src/harness/workloads/node-workload-names.ts';
import type { LoggedKinds } from '../challenge/follow-trace.ts';
import { reportFolderWithLogs } from '../challenge/node-logs.ts';
import type { NodeTest } from '../challenge/node-test.ts';
import { LEVEL_NAMES, type LevelName } from '../checkers/transactions/levels.ts';
import { LATENCY_DISTRIBUTIONS, type Latency } from '../nodes/latency.ts';
import { TOPOLOGIES, type TopologyName } from '../workloads/topology.ts';

/** Flags of a run that do not change what is tested. */
export interface RunFlags {
  readonly seed?: number;
  readonly report?: string;
  readonly history?: string;
  readonly trace?: string;
  readonly shrink?: string;
  readonly json?: true;
}

export interface MaelstromFlags {
  readonly workload: NodeWorkloadName;
  readonly nodeCount: number;
  readonly timeLimit: number;
  readonly rate: number;
  /** Number of clients in total or per node. */
  readonly concurrency: Concurrency;
  readonly latency: number;
  readonly latencyDist: Latency['distribution'];
  readonly nemesis: readonly RandomFaultKind[];
  readonly nemesisInterval: number;
  readonly topology: TopologyName;
  readonly consistencyModels: LevelName;
  readonly availability?: number;
  readonly keyCount?: number;
  readonly maxTxnLength?: number;
  readonly maxWritesPerKey?: number;
  readonly testCount: number;
  readonly logStderr?: true;
  readonly logNetSend?: true;
  readonly logNetRecv?: true;
  readonly startTimeout?: number;
  readonly [other: string]: unknown;
}

interface Concurrency {
  readonly count: number;
  readonly isPerNode: boolean;
}

/** Maelstrom's own nemesis supports `partition`. The others are additions. */
const FAULTS = ['partition', 'kill', 'pause', 'one-way', 'duplicate', 'reorder'] as const;

const numberFrom =
  (min: number, what: string) =>
  (text: string): number => {
    const value = Number(text);
    if (text.trim() === '' || !(value >= min) || !Number.isFinite(value))
      throw new InvalidArgumentError(`expected ${what}, found ${found(text)}`);
    return value;
  };

const MAX_NODES = 255;

/** Maelstrom takes the names of the nodes. Only their number counts here. */
const nodeCountIn = (text: string): number => {
  const { length } = namesIn(text);
  if (length >= 1 && length <= MAX_NODES && !/^\d+$/.test(text)) return length;
  throw new InvalidArgumentError(
    `expected names such as n1,n2,n3, found ${found(text)}; --node-count takes a number`,
  );
};

const concurrencyIn = (text: string): Concurrency => {
  const [, count, unit] = /^(\d+)(n?)$/.exec(text) ?? [];
  if (count === undefined || Number(count) === 0)
    throw new InvalidArgumentError(
      `expected a number such as 10, or 2n for two clients per node, found ${found(text)}`,
    );
  return { count: Number(count), isPerNode: unit === 'n' };
};

export const availabilityIn = (text: string): number => {
  if (text === 'total') return 1;
  const share = Number(text);
  if (text.trim() !== '' && share >= 0 && share <= 1) return share;
  throw new InvalidArgumentError(`expected total, or a number from 0 to 1, found ${found(text)}`);
};

const faultsIn = (text: string): readonly RandomFaultKind[] =>
  text
    .split(',')
    .map(name => name.trim())
    .filter(name => name !== '')
    .map(name => {
      const known = FAULTS.find(kind => kind === name);
      if (known !== undefined) return known;
      throw new InvalidArgumentError(`expected some of ${FAULTS.join(',')}, found ${found(name)}`);
    });

/** Other names of the same levels, as in Elle's consistency_model.clj. */
const OTHER_NAMES: Readonly<Record<string, LevelName>> = {
  'PL-1': 'read-uncommitted',
  'PL-2': 'read-committed',
  'PL-2.99': 'repeatable-read',
  'PL-3': 'serializable',
  'PL-SI': 'snapshot-isolation',
  'PL-SS': 'strict-serializable',
  'conflict-serializable': 'serializable',
};

const levelIn = (text: string): LevelName => {
  const levels = text.split(',').map(part => {
    const name = part.trim().replace(/^:/, '');
    const known = OTHER_NAMES[name] ?? LEVEL_NAMES.find(level => level === name);
    if (known !== undefined) return known;
    throw new InvalidArgumentError(`expected one of ${LEVEL_NAMES.join(', ')}, found ${found(name)}`);
  });
  const [level, other] = [...new Set(levels)];
  if (level !== undefined && other === undefined) return level;
  throw new InvalidArgumentError('expected one consistency model: name the strongest');
};

/** Options that are not supported, with the reason. */
const REFUSED: readonly (readonly [option: string, reason: string])[] = [
  ['-n, --node <name>', 'nodes are called n0, n1 …: --node-count says how many'],
  ['--nodes-file <file>', 'nodes are called n0, n1 …: --node-count says how many'],
  ['--leave-db-running', 'nodes end with their test: `raftkv serve --node PROGRAM` keeps them running'],
  ['--logging-json', 'there is no log of Jepsen: --json prints the result as JSON'],
];

/** Options for remote hosts, which Maelstrom does not use either. */
const WITHOUT_EFFECT = [
  '--username <user>',
  '--password <password>',
  '--strict-host-key-checking',
  '--no-ssh',
  '--ssh-private-key <file>',
] as const;

const optionName = (option: Option): string => option.attributeName();

export const withRunOptions = (command: Command): Command =>
  command
    .option('--seed <number>', 'seed of all random choices', wholeNumber(0, 4_294_967_295))
    .option(
      '--report <directory>',
      'write report.html, summary.json and the history to this directory',
      reportFolderWithLogs,
    )
    .option('--history <file>', 'write the history to this file', outputFileOf('history'))
    .option(
      '--trace <file>',
      'append all events of the nodes to this file, as JSON lines; - is standard output',
      traceFileOf,
    )
    .option(
      '--shrink <file>',
      'after a failure, search for a smaller failing run and write it as a script',
      outputFileOf('failure'),
    )
    .option('--json', 'print the result as JSON');

/** As in Maelstrom, `--node-count` takes precedence over `--nodes`. */
const countNamedNodes = (command: Command): void => {
  const { nodes } = command.opts<{ readonly nodes?: number }>();
  if (nodes !== undefined && command.getOptionValueSource('nodeCount') !== 'cli')
    command.setOptionValueWithSource('nodeCount', nodes, 'cli');
};

/** @param isNodeTaken whether `--node` names the program here instead of a host */
export const withMaelstromOptions = (command: Command, isNodeTaken = false): Command => {
  command
    .addOption(new Option('-w, --workload <name>', 'workload').choices(WORKLOAD_NAMES).default('lin-kv'))
    .option('--node-count <count>', 'number of nodes', wholeNumber(1, MAX_NODES), 5)
    .option('--nodes <names>', 'as many nodes as this list has names; they are called n0, n1 …', nodeCountIn)
    .hook('preAction', countNamedNodes)
    .option('--time-limit <seconds>', 'duration of the load', wholeNumber(1, 86_400), 60)
    .option(
      '--rate <count>',
      'requests per second of all clients together; 0 sends none',
      numberFrom(0, 'requests a second'),
      5,
    )
    .addOption(
      new Option('--concurrency <count>', 'number of clients; 2n means two per node')
        .argParser(concurrencyIn)
        .default({ count: 1, isPerNode: true }, '1n'),
    )
    .option(
      '--latency <ms>',
      'mean latency of messages between nodes, and to and from services',
      wholeNumber(0, 60_000),
      0,
    )
    .addOption(
      new Option('--latency-dist <name>', 'distribution of the latency')
        .choices(LATENCY_DISTRIBUTIONS)
        .default('constant'),
    )
    .addOption(
      new Option('--nemesis <faults>', `faults to inject, a list of ${FAULTS.join(',')}`)
        .argParser(faultsIn)
        .default([], 'none'),
    )
    .option(
      '--nemesis-interval <seconds>',
      'mean duration of a fault, and mean time between faults',
      numberFrom(0.05, 'seconds'),
      10,
    )
    .addOption(
      new Option('--topology <name>', 'neighbours of each node in the broadcast workload')
        .choices(TOPOLOGIES)
        .default('grid'),
    )
    .addOption(
      new Option(
        '--consistency-models <name>',
        `consistency level of transactions: ${LEVEL_NAMES.join(', ')}`,
      )
        .argParser(levelIn)
        .default('strict-serializable'),
    )
    .option(
      '--availability <share>',
      'share of calls that must be acknowledged: total, or a number from 0 to 1',
      availabilityIn,
    )
    .option('--key-count <count>', 'number of keys in use at a time', wholeNumber(1, 10_000))
    .option(
      '--max-txn-length <count>',
      'maximum number of operations in a transaction (default: 4)',
      wholeNumber(1, 1_000),
    )
    .option('--max-writes-per-key <count>', 'maximum number of writes to a key', wholeNumber(1, 1_000_000))
    .option('--test-count <count>', 'number of runs', wholeNumber(1, 10_000), 1)
    .option('--log-stderr', 'print the standard error output of the nodes')
    .option('--log-net-send', 'print each message when it is sent')
    .option('--log-net-recv', 'print each message when it arrives');
  for (const flags of WITHOUT_EFFECT) command.addOption(new Option(flags).hideHelp());
  for (const [flags] of REFUSED) {
    if (isNodeTaken && flags.includes('--node <')) continue;
    command.addOption(new Option(flags).hideHelp());
  }
  return command;
};

/** @throws RefusedOption for an unsupported option */
export const checkMaelstromFlags = (flags: MaelstromFlags, isNodeTaken = false): void => {
  for (const [text, reason] of REFUSED) {
    const option = new Option(text);
    if (isNodeTaken && option.long === '--node') continue;
    if (flags[optionName(option)] !== undefined) throw new RefusedOption(`${option.long}: ${reason}`);
  }
};

/** Returns undefined if nothing is printed while the nodes run. */
export const loggedKindsOf = (flags: MaelstromFlags): LoggedKinds | undefined => {
  const [stderr, sent, received] = [flags.logStderr, flags.logNetSend, flags.logNetRecv].map(Boolean);
  return stderr || sent || received
    ? { stderr: stderr === true, sent: sent === true, received: received === true }
    : undefined;
};

/**
 * Lengths of the periods, each with a fault and a pause. They differ, so that short and long faults occur. Their mean is twice the interval
 * of `--nemesis-interval`.
 */
const SPANS = [0.5, 0.25, 1, 2.25];

/** Pause of Maelstrom before the final reads. Messages in this time count too. */
const SETTLE_S = 10;

export const maelstromTest = (program: string, flags: MaelstromFlags, seed: number): NodeTest => {
  const { workload, nodeCount: nodes, concurrency, rate, topology, availability, startTimeout } = flags;
  const { keyCount, maxTxnLength, maxWritesPerKey } = flags;
  return {
    ...{ program, workload, nodes, rate, topology, availability, startTimeout, seed },
    ...{ keyCount, maxTxnLength, maxWritesPerKey },
    seconds: flags.timeLimit,
    clients: concurrency.count * (concurrency.isPerNode ? nodes : 1),
    latency: { meanMs: flags.latency, distribution: flags.latencyDist },
    faults: flags.nemesis,
    faultsEveryMs: 2_000 * flags.nemesisInterval,
    faultLengths: SPANS,
    level: flags.consistencyModels,
    settle: workload === 'broadcast' ? SETTLE_S : 0,
    // Each read of seq-kv brings the reader closer to the present, so repeated reads would hide a stale one.
    readsOnce: workload === 'g-counter' || workload === 'pn-counter',
  };
};

/** Returns the seed of one of several runs. Without `--seed`, it is random. */
export const seedOf = (seed: number | undefined, run: number): number =>
  seed === undefined ? Math.floor(Math.random() * 2 ** 32) : (seed + run) % 2 ** 32;
