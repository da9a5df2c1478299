/**
 * `raftkv test` and `raftkv concurrent-test`: run a load under faults and print a verdict.
 *
 * @module
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { endAtBug } from '../../../tools/challenge/challenge/end-at-bug.ts';
import {
  BEARABLE_FAULTS,
  checkOwnNodeFlags,
  nodeWorkloadOf,
  type OwnNodeFlags,
  withOwnNodeOptions,
} from '../../../tools/challenge/commands/own-node-flags.ts';
import { OperationFailed, RefusedOption } from '../../base/console/cli-error.ts';
import { progressLine, SILENT } from '../../base/console/progress-line.ts';
import { holdVerdict, printError } from '../../base/console/terminal.ts';
import { BugWatch } from '../../base/text/bug-log.ts';
import { InvalidValue } from '../../base/text/invalid-value.ts';
import { outputFileOf, reportFolder, writeOutputFile } from '../../base/text/output-file.ts';
import { shellCommand } from '../../base/text/shell.ts';
import { THREADS } from '../../cluster/common/threads/threads.ts';
import { BASIC_FAULT_KINDS, FAULT_KINDS } from '../../contract/faults/fault-kinds.ts';
import { RULE_NAMES, type RuleName } from '../../contract/raft-rules.ts';
import { namesIn, wholeNumber } from '../../flags/arguments.ts';
import { faultKindsIn } from '../../flags/fault-list.ts';
import { traceFileOf } from '../../flags/trace-output.ts';
import {
  EXPERIMENTS,
  type ExperimentName,
  type ExperimentOptions,
  runExperiment,
  VALUE_SIZES,
} from '../../harness/experiments.ts';
import { runMetadataOf } from '../../harness/report/collect-metadata.ts';
import { grouped } from '../../harness/report/html.ts';
import { PARAMETER_NAMES } from '../../harness/series/parameters.ts';
import { faultList, type TestDescription } from '../../harness/summary.ts';
import {
  CONCURRENT,
  DEFAULT_FAULT_INTERVAL_MS,
  DEFAULT_NODES,
  DEFAULT_RATIO,
  DEFAULT_TIMEOUT_MS,
  DEFAULT_VALUE_BYTES,
  MAX_CLIENTS,
  MAX_RATE,
  MAX_VALUE_BYTES,
  SEQUENTIAL,
  SERIES,
  type TestKind,
} from '../../harness/test-kinds.ts';
import {
  type TestOptions,
  type TestProgress,
  type TestResult,
  TestRun,
  withBug,
} from '../../harness/test-run.ts';
import { type AnyWorkloadName, CHOOSABLE } from '../../harness/workloads/workload-names.ts';
import { makeDirectory } from '../../store/storage/disk/make-directory.ts';
import { checkFaultFlags, checkFaultsFit, faultMixOf, programFaultsOf } from '../fault-flags.ts';
import { readSeriesScript, recipeNames, seriesScriptPath } from '../series/series-script.ts';
import {
  cellsOfFlags,
  commandWithSeed,
  newSeed,
  type TestFlags,
  timingText,
  workloadsIn,
} from '../test-flags.ts';
import { TestInterrupts } from '../test-interrupts.ts';
import { showResult } from '../test-output.ts';
import { namesTarget, openTarget, startUnderFaults } from '../test-target.ts';
import { printNotes, unusedFileNotes } from '../unused-files.ts';

type Flags = TestFlags & OwnNodeFlags;

/** The name of an experiment, or the path of a script. */
type Experiment = ExperimentName | { readonly scriptPath: string };

const experimentArgument = (names: readonly ExperimentName[]): Argument =>
  new Argument(
    '<experiment>',
    `${names.join(', ')}, a chaos script, which runs as a series, or a recipe: ${recipeNames().join(', ')}`,
  ).argParser((text): Experiment => {
    const name = names.find(known => known === text);
    if (name !== undefined) return name;
    const scriptPath = seriesScriptPath(text);
    if (scriptPath !== null) return { scriptPath };
    throw new InvalidArgumentError(
      `Allowed choices are ${names.join(', ')}, the file of a chaos script, or a recipe: ${recipeNames().join(', ')}.`,
    );
  });

export const testCommand = (): Command =>
  withOptions(
    new Command('test')
      .description('Test a store with one client: generate load and faults, and check every reply.')
      .addHelpText(
        'after',
        '\nWith --bin PROGRAM, accepts the options of `maelstrom test`, such as -w, --node-count, --time-limit, --rate and --nemesis. List them with: raftkv test --bin x --help',
      )
      .addArgument(experimentArgument(EXPERIMENTS)),
    SEQUENTIAL,
  );

export const concurrentTestCommand = (): Command =>
  withOwnNodeOptions(
    withOptions(
      new Command('concurrent-test')
        .description('Test a store with many clients: generate load and faults, and check every reply.')
        .addArgument(experimentArgument(['static', 'dynamic'])),
      CONCURRENT,
    ),
  );

const fraction = (text: string): number => {
  const value = Number(text);
  if (text.trim() === '' || !(value >= 0 && value <= 1))
    throw new InvalidArgumentError('expected a number 0–1');
  return value;
};

const rulesIn = (text: string, earlier: readonly RuleName[] = []): readonly RuleName[] => {
  const names = namesIn(text).map(name => RULE_NAMES.find(known => known === name));
  if (names.length === 0 || names.includes(undefined))
    throw new InvalidArgumentError(`expected some of ${RULE_NAMES.join(', ')}`);
  return [...new Set([...earlier, ...(names as RuleName[])])];
};

const withOptions = (command: Command, kind: TestKind): Command =>
  command
    .option('--config <file>', 'config file of a running cluster (default: start a cluster)')
    .option('--connect <host:port>', 'node of a running cluster')
    .option('--port <port>', 'the same as --connect localhost:PORT', wholeNumber(1, 65_535))
    .option(
      '--target <url>',
      'any other Redis server, such as redis://HOST:PORT; password in RAFTKV_TARGET_PASSWORD',
    )
    .option(
      '--force',
      'with --target: run although the test could evict keys of the server, or leave its own',
    )
    .option('--cluster-config <file>', 'config file of the new cluster; its addresses are not used')
    .option('--matrix <file>', 'loss rates of the links of the new cluster')
    .option(
      '--vary <name=values>',
      `run a series that compares values, such as loss=0,0.2,0.4; repeat the option for more names: ${PARAMETER_NAMES.join(', ')}, a key of the config, or a variable of the script`,
      (text: string, earlier: readonly string[] = []) => [...earlier, text],
    )
    .option(
      '--repeat <count>',
      `runs of each cell of a series (default: ${SERIES.repeats})`,
      wholeNumber(1, 100),
    )
    .option(
      '--warm-up <seconds>',
      `time limit of the warm-up before a real series; 0 skips it (default: ${SERIES.warmUpSeconds})`,
      wholeNumber(0, 3_600),
    )
    .option('--simulated', 'run the series in virtual time; --seed then repeats it exactly')
    .option(
      '--seconds <count>',
      `duration of the load (default: ${kind.seconds}; in a series ${SERIES.staticSeconds} for static, otherwise ${SERIES.seconds})`,
      wholeNumber(1, 86_400),
    )
    .option('--clients <count>', `number of clients (default: ${kind.clients})`, wholeNumber(1, MAX_CLIENTS))
    .option(
      '--nodes <count>',
      `number of nodes in the new cluster (default: ${DEFAULT_NODES})${kind === SEQUENTIAL ? '; in kill-nodes: number of nodes to kill' : ''}`,
      wholeNumber(1, 255),
    )
    .option(
      '--cluster-size <count>',
      kind === SEQUENTIAL
        ? 'in kill-nodes: number of nodes in the new cluster'
        : 'has no effect; use --nodes',
      wholeNumber(1, 255),
    )
    .option(
      '--rate <count>',
      `calls per second of all clients together (default: as fast as replies arrive${kind === CONCURRENT ? '; with --node: as fast as the program keeps up' : ''})`,
      wholeNumber(1, MAX_RATE),
    )
    .option('--seed <number>', 'seed of all random choices', wholeNumber(0, 4_294_967_295))
    .option('--ratio <share>', `share of reads in the mixed phase (default: ${DEFAULT_RATIO})`, fraction)
    .option(
      '--workload <names>',
      `what the clients do: all, data (the first eight), or a list of ${CHOOSABLE.join(', ')}`,
    )
    .addOption(
      new Option('--keys <distribution>', 'distribution of the keys')
        .choices(['uniform', 'zipf'])
        .default('uniform'),
    )
    .option(
      '--value-size <bytes>',
      'size of register values',
      wholeNumber(1, MAX_VALUE_BYTES),
      DEFAULT_VALUE_BYTES,
    )
    .option(
      '--timeout <ms>',
      `timeout of a call, after which its outcome is unknown (default: ${DEFAULT_TIMEOUT_MS})`,
      wholeNumber(10, 600_000),
    )
    .option(
      '--faults <kinds>',
      `in dynamic: all, or a list of ${FAULT_KINDS.join(', ')} (default: all, with overlaps and shapes; on a running cluster and in a series: ${BASIC_FAULT_KINDS.join(', ')})`,
      faultKindsIn,
    )
    .option(
      '--without <rules>',
      `rules of Raft that the new cluster breaks, to see whether the test notices: ${RULE_NAMES.join(', ')}`,
      rulesIn,
    )
    .option('--overlap', 'in dynamic: a fault of another kind joins every second fault')
    .option(
      '--faults-every <ms>',
      'in dynamic: time between faults',
      wholeNumber(50, 600_000),
      DEFAULT_FAULT_INTERVAL_MS,
    )
    .option(
      '--history <file>',
      'write the history to this file (default: history.jsonl in the report directory)',
      outputFileOf('history'),
    )
    .option(
      '--report <directory>',
      'write report.html, summary.json and the history to this directory; for a series, CSV and SVG instead of the history',
      reportFolder,
    )
    .option('--data <directory>', 'data directory of the new cluster (default: in memory)')
    .option(
      '--trace <file>',
      'append all events of the nodes to this file, as JSON lines; - is standard output',
      traceFileOf,
    )
    .addOption(
      new Option(
        '--threads <how>',
        'many (default): one thread per node of the new cluster; one: a single thread',
      ).choices(THREADS),
    )
    .option('--details', 'in a terminal: print all tables instead of one screen, as in a pipe')
    .option('--json', 'print the summary as JSON')
    .action((experiment: Experiment, flags: Flags) => run(experiment, flags, kind));

const isSeries = (experiment: Experiment, { vary, repeat, simulated }: TestFlags): boolean =>
  typeof experiment !== 'string' || vary !== undefined || repeat !== undefined || simulated === true;

/** @throws RefusedOption if an option for new clusters comes with another target */
const checkNewClusterFlags = (experiment: Experiment, flags: Flags): void => {
  const own = (
    ['vary', 'repeat', 'simulated', 'matrix', 'clusterConfig', 'threads', 'without'] as const
  ).find(name => flags[name] !== undefined);
  const other = (['config', 'connect', 'port', 'target', 'node'] as const).find(
    name => flags[name] !== undefined,
  );
  if (other !== undefined && typeof experiment !== 'string')
    throw new RefusedOption(`a script needs a new cluster, and cannot be used with --${other}`);
  if (own === undefined || other === undefined) return;
  const option = own === 'clusterConfig' ? 'cluster-config' : own;
  const advice =
    other === 'config' ? '. --config names a running cluster; --cluster-config FILE starts a new one' : '';
  throw new RefusedOption(`--${option} needs a new cluster, and cannot be used with --${other}${advice}`);
};

const run = async (experiment: Experiment, flags: Flags, kind: TestKind): Promise<void> => {
  checkOwnNodeFlags(flags);
  if (flags.node === undefined) checkFaultFlags(experiment === 'dynamic', flags);
  checkNewClusterFlags(experiment, flags);
  if (
    flags.without !== undefined &&
    (isSeries(experiment, flags) || flags.data !== undefined || flags.threads === 'one')
  )
    throw new RefusedOption(
      '--without needs a single test in memory: use it without a series, --data and --threads one',
    );
  if (flags.force === true && flags.target === undefined) throw new RefusedOption('--force needs --target');
  if (flags.warmUp !== undefined && (!isSeries(experiment, flags) || flags.simulated === true))
    throw new RefusedOption(
      '--warm-up needs a real series: use it with --vary or --repeat, and without --simulated',
    );
  if (flags.threads !== undefined && flags.simulated === true)
    throw new RefusedOption('--threads needs real threads, and cannot be used with --simulated');
  const interrupts = new TestInterrupts();
  try {
    const { node } = flags;
    if (typeof experiment !== 'string' || isSeries(experiment, flags)) {
      const { runSeriesCommand } = await import('../series/series-command.ts');
      const given = typeof experiment === 'string' ? experiment : readSeriesScript(experiment.scriptPath);
      await runSeriesCommand(given, flags, kind, interrupts.signal);
    } else if (node === undefined) await testStore(experiment, flags, kind, interrupts);
    else await testProgram(node, experiment, flags, interrupts.signal);
  } finally {
    interrupts.release();
  }
};

const testProgram = async (
  program: string,
  experiment: ExperimentName,
  flags: Flags,
  signal: AbortSignal,
): Promise<void> => {
  const workload = nodeWorkloadOf(flags.workload);
  endAtBug(flags.json === true);
  const { runNodeTest } = await import('../../../tools/challenge/commands/run-node-test.ts');
  const { nodes = DEFAULT_NODES, seconds = CONCURRENT.seconds, seed = newSeed(), latency = 0 } = flags;
  const { clients, rate, timeout, level, topology, startTimeout, availability, data, trace } = flags;
  const { history, report, shrink, json = false } = flags;
  await runNodeTest(
    {
      ...{ program, workload, nodes, seconds, seed, clients, rate, timeout },
      ...{ level, topology, startTimeout, availability, data, trace },
      faults: experiment === 'dynamic' ? programFaultsOf(flags.faults ?? BEARABLE_FAULTS) : [],
      faultsEveryMs: flags.faultsEvery,
      latency: { meanMs: latency, distribution: 'constant' },
    },
    { history, report, shrink, json },
    signal,
  );
};

/** A single test also measures the first seconds, in which V8 has not optimized the code yet. */
const COLD_CLUSTER = 'none, so the figures are cold; --repeat 3 measures warm nodes';
const COLD_CLIENTS = 'none: the clients are cold, and so is a store without earlier load';

const testStore = async (
  experiment: ExperimentName,
  flags: TestFlags,
  kind: TestKind,
  interrupts: TestInterrupts,
): Promise<void> => {
  const workloads = flags.workload === undefined ? kind.workloads : workloadsIn(flags.workload);
  const seed = flags.seed ?? newSeed();
  const startedAt = new Date();
  const own = namesTarget(flags) ? undefined : cellsOfFlags(experiment, flags, kind, [])[0]?.settings;
  const files = filesOf(flags);
  const noteRows = printNotes(await unusedFileNotes(flags, null), flags);
  const load = {
    clients: flags.clients ?? kind.clients,
    valueBytes: experiment === 'value-size' ? Math.max(...VALUE_SIZES) : flags.valueSize,
    isForced: flags.force === true,
  };
  const watch = new BugWatch();
  const target =
    own === undefined
      ? await openTarget(flags, load)
      : await startUnderFaults(own, startOptionsOf(experiment, flags, seed), flags.without);
  const durationMs = 1000 * (flags.seconds ?? kind.seconds);
  const progress = flags.json ? SILENT : progressLine(process.stderr);
  let isStopped = false;
  try {
    checkFaultsFit(flags, target.cluster.nodes.length);
    const testRun = new TestRun(target.cluster, {
      clients: load.clients,
      seed,
      historyPath: files.history,
      timeoutMs: flags.timeout ?? DEFAULT_TIMEOUT_MS,
      distribution: flags.keys,
      valueBytes: flags.valueSize,
      faultIntervalMs: flags.faultsEvery,
      faults: faultMixOf(flags, own !== undefined && experiment === 'dynamic' ? 'all' : 'basic'),
      signal: interrupts.signal,
      stopSignal: interrupts.stopSignal,
      cleanUp: target.livesOn,
      onProgress: now => progress.update(Math.min(1, now.elapsedMs / durationMs), progressText(now)),
      onLoadEnd: async () => {
        progress.end();
        if (process.stderr.isTTY) progress.update(null, AFTER_LOAD);
      },
    } satisfies TestOptions);
    interrupts.running = { testRun, progress };
    const runIt = () => experimentOf(experiment, testRun, flags, workloads, durationMs);
    const checked = await (target.guard?.watch(testRun, runIt) ?? runIt());
    progress.end();
    isStopped = interrupts.stopSignal.aborted || testRun.isCheckStopped;
    // A bug in the stop of the test's own cluster must not follow a PASS.
    if (own !== undefined) await target.close();
    const result = withBug(checked, watch.bugs?.first ?? null);
    const { startingFaults = [] } = result;
    const warmUp = own === undefined ? COLD_CLIENTS : COLD_CLUSTER;
    const circumstances = runMetadataOf(startedAt, {
      ...settingsOf(experiment, flags, workloads, durationMs),
      'warm-up': warmUp,
      ...(own === undefined ? {} : { timers: timingText(own.config) }),
      ...(startingFaults.length === 0 ? {} : { 'starting faults': faultList(startingFaults) }),
    });
    const isKept = isStopped || flags.history !== undefined || flags.report !== undefined;
    const history = isKept ? files.history : '(not saved; use --history FILE)';
    const described = describe(experiment, flags, kind, target.cluster, seed, history);
    if (!isStopped) holdVerdict();
    showResult({ ...described, warmUp, circumstances }, result, flags, noteRows);
    if (isStopped) printError(`check the whole history with: ${shellCommand(['raftkv', 'check', history])}`);
  } finally {
    progress.end();
    await target.close();
    if (!isStopped) files.remove();
  }
};

const experimentOf = async (
  experiment: ExperimentName,
  testRun: TestRun,
  flags: TestFlags,
  workloads: readonly AnyWorkloadName[],
  durationMs: number,
): Promise<TestResult> => {
  const options: ExperimentOptions = {
    durationMs,
    readShare: flags.ratio ?? DEFAULT_RATIO,
    workloads,
    ...(flags.rate === undefined ? {} : { rate: flags.rate }),
    ...(flags.nodes === undefined ? {} : { kill: flags.nodes }),
  };
  try {
    return await runExperiment(experiment, testRun, options);
  } catch (error) {
    await testRun.close();
    throw error instanceof InvalidValue ? new OperationFailed(error.message) : error;
  }
};

const startOptionsOf = (
  experiment: ExperimentName,
  { trace, data, threads, without }: TestFlags,
  seed: number,
) => ({
  seed,
  // In such a cluster, a kill is a power cut.
  breakable: experiment === 'dynamic' || without !== undefined,
  ...(threads === undefined ? {} : { threads }),
  ...(trace === undefined ? {} : { traceFile: trace }),
  ...(data === undefined ? {} : { dataDirectory: data }),
});

/** Creates the files of a run. Each run has its own history, which replaces an existing file. */
const filesOf = (flags: TestFlags): { readonly history: string; remove(): void } => {
  if (flags.report !== undefined) makeDirectory(flags.report);
  const named =
    flags.history ?? (flags.report === undefined ? undefined : join(flags.report, 'history.jsonl'));
  if (named !== undefined) {
    writeOutputFile(named, '');
    return { history: named, remove: () => undefined };
  }
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  const history = join(folder, 'history.jsonl');
  writeOutputFile(history, '');
  return { history, remove: () => rmSync(folder, { recursive: true, force: true }) };
};

/** Replaces the full bar, because these steps can take longer than the load. */
const AFTER_LOAD = 'The load has ended. Reading every key and checking the replies …';

const progressText = ({ phase, counts }: TestProgress): string =>
  `${phase}: ${counts.ok} acknowledged, ${counts.failed} refused, ${counts.unknown} unknown`;

const describe = (
  experiment: ExperimentName,
  flags: TestFlags,
  kind: TestKind,
  cluster: { readonly label: string; readonly nodes: readonly unknown[] },
  seed: number,
  history: string,
): Omit<TestDescription, 'circumstances'> => ({
  title: `${kind.command} ${experiment}`,
  command: commandWithSeed(flags, seed),
  store: cluster.label,
  nodes: cluster.nodes.length,
  clients: flags.clients ?? kind.clients,
  seed,
  history,
});

const settingsOf = (
  experiment: ExperimentName,
  flags: TestFlags,
  workloads: readonly AnyWorkloadName[],
  durationMs: number,
): Readonly<Record<string, string>> => ({
  load: `${durationMs / 1000} s, ${flags.rate === undefined ? 'as fast as replies arrive' : `${grouped(flags.rate)} calls a second`}`,
  workloads: workloads.join(', '),
  'mixed phase': `${Math.round(100 * (flags.ratio ?? DEFAULT_RATIO))} % reads`,
  keys: flags.keys,
  'size of register values': `${grouped(flags.valueSize)} bytes`,
  'unknown after': `${grouped(flags.timeout ?? DEFAULT_TIMEOUT_MS)} ms`,
  ...(flags.threads === 'one' ? { threads: 'one for all nodes' } : {}),
  ...(experiment === 'dynamic' ? { 'a fault every': `${grouped(flags.faultsEvery)} ms` } : {}),
});
