/**
 * Runs one cell of a series once, on a new cluster: a warm-up without faults, and then the experiment under the faults of the cell. Real and
 * simulated clusters both run this code.
 *
 * @module
 */

import { OperationFailed } from '../../base/console/cli-error.ts';
import type { ClusterControls, TestControls } from '../../contract/faults/controls.ts';
import type { ScriptEnd, ScriptRunner } from '../../contract/faults/script-runner.ts';
import type { ClusterUnderTest } from '../cluster-under-test.ts';
import { type ExperimentName, runExperiment } from '../experiments.ts';
import { GAP_MS, lengthOf } from '../load/gaps.ts';
import type { LoadThreads } from '../load/load.ts';
import { readCalls, WARM_UP_PHASE } from '../load/measure.ts';
import { unsentCalls } from '../load/open-loop.ts';
import type { FaultMix } from '../nemesis.ts';
import { medianOf, type Sample, sortedByTime } from '../samples.ts';
import { type ExperimentTable, type TestResult, TestRun } from '../test-run.ts';
import { placesWithout, victimsAmong } from '../victims.ts';
import type { KeyDistribution } from '../workloads/key-space.ts';
import type { AnyWorkloadName } from '../workloads/workload-names.ts';
import { callFiguresOf } from './call-figures.ts';
import { setFault, setFaults } from './cell-faults.ts';
import type { CellSettings } from './cells.ts';
import { FIGURES_BY_LENGTH, type Figure } from './figures.ts';
import { MeasuredTime } from './measured-time.ts';
import type { MeasuredCall } from './outages.ts';
import { isSpeedRising } from './rising-speed.ts';
import { ScriptExperiment, type ScriptParts } from './script-experiment.ts';

/** What all cells of a series have in common. */
export interface SeriesLoad {
  /** `script`: each cell has its script. */
  readonly experiment: ExperimentName | 'script';
  /** For a script: the shortest measured time. */
  readonly durationMs: number;
  /** Time of the load without faults, before the measurement. */
  readonly warmUpMs: number;
  /** Always 0: everything from the first fault on is measured. Readers of the summary may expect this field. */
  readonly adaptMs?: 0;
  /** The load ends early after this many calls. Null: no limit. */
  readonly maxCalls: number | null;
  readonly workloads: readonly AnyWorkloadName[];
  /** Calls per second of all clients together. Null: as fast as replies arrive. A cell may have a rate of its own. */
  readonly rate: number | null;
  readonly timeoutMs: number;
  readonly distribution: KeyDistribution;
  readonly faultIntervalMs: number;
  /** Only for `dynamic`. */
  readonly faults?: FaultMix;
  /** For `kill-nodes`: number of nodes to kill. Null: the largest minority. */
  readonly kill: number | null;
}

/** Plain data, because it may be sent to a thread. */
export interface RunTask {
  readonly settings: CellSettings;
  readonly load: SeriesLoad;
  readonly seed: number;
  /** An empty file for the history. */
  readonly historyPath: string;
}

export type RunVerdict = 'PASS' | 'UNDECIDED' | 'FAIL';

/** A figure is null if the run has nothing to compute it from. `docs/reference/series.md` defines each. */
export interface RunResult extends Readonly<Record<Figure, number | null>> {
  readonly seed: number;
  readonly verdict: RunVerdict;
  /** Why the verdict is not PASS. */
  readonly reasons: readonly string[];
  /** Length of the measured time. */
  readonly seconds: number;
  readonly calls: number;
  /** Calls of a fixed rate that were due, but had not left at the end. */
  readonly unsent: number;
  readonly throughput: number;
  readonly errors: number;
  readonly elections: number;
  /** The steps of `kill-nodes`, or the sizes of `value-size`. */
  readonly table?: ExperimentTable;
  readonly failovers: readonly Sample[];
  /** The figures whose true value may be higher, because a call or a failover did not end in time. */
  readonly lowerBounds: readonly Figure[];
  /** Set if a real cluster became clearly faster during the experiment `static`. */
  readonly isSpeedRising?: true;
  /** Set if the run had no errors, elections or outages, but was too short for that to mean anything. */
  readonly isTooShort?: true;
  /** Set if the measured time ended during an outage. */
  readonly endsInOutage?: true;
  /** The file with the history, if it was kept. */
  readonly history?: string;
  /** What limits the verdict of a script, such as a fault that never hit anything. */
  readonly notes?: readonly string[];
  /** If a line of a script has failed: the faults so far, the last events and the table of nodes. */
  readonly explanation?: readonly string[];
}

export interface CellCluster extends ClusterUnderTest {
  readonly controls: TestControls;
  readonly runScript: ScriptRunner;
}

type MeasuredResult = TestResult & { readonly script?: ScriptEnd };

const CALL_LIMIT_POLL_MS = 2;
/** A write waits for the disk of the leader and for that of a follower. */
const DISK_WRITES_OF_A_CALL = 2;
const TOO_SHORT =
  'the script ends at once after its first fault: add a line such as `wait 5s`, or pass --seconds';
const CONVERGE_MS = 30_000;
/** With a long election timeout, the nodes get this many of them to converge. */
const CONVERGE_TIMEOUTS = 10;

/** @throws Error if the cluster has no leader or refuses a fault */
export async function runCell(
  cluster: CellCluster,
  task: RunTask,
  signal: AbortSignal,
  loadThreads?: LoadThreads,
): Promise<RunResult> {
  const { settings, load, seed, historyPath } = task;
  const { controls, runScript } = cluster;
  const time = new MeasuredTime(controls, () => run.nowMs());
  const run: TestRun = new TestRun(cluster, {
    clients: settings.clients,
    seed,
    historyPath,
    timeoutMs: settings.callTimeoutMs ?? load.timeoutMs,
    distribution: load.distribution,
    valueBytes: settings.valueBytes,
    faultIntervalMs: load.faultIntervalMs,
    faults: load.faults,
    convergeMs: Math.max(CONVERGE_MS, CONVERGE_TIMEOUTS * settings.config.electionTimeoutMaxMs),
    signal,
    cleanUp: false,
    mayOverload: true,
    hasMarkers: false,
    loadThreads,
    onLoadEnd: () => time.finish(),
    check: { isInThisThread: cluster.connect !== undefined },
  });
  try {
    // The warm-up also writes the keys, so that a load of only reads has something to check.
    await run.phase({
      name: WARM_UP_PHASE,
      workloads: ['put-then-get', ...workloadsOf(task)],
      durationMs: load.warmUpMs,
      readShare: settings.readShare,
    });
    const result = await runMeasured({ run, controls, time, runScript }, task);
    const figures = resultOf(result, task, time, cluster.connect === undefined);
    return isTooShort(figures, task) ? { ...figures, isTooShort: true } : figures;
  } finally {
    time.cancel();
    await run.close();
  }
}

const workloadsOf = ({ settings, load }: RunTask): readonly AnyWorkloadName[] =>
  settings.script?.workloads ?? load.workloads;

const rateOf = ({ settings, load }: RunTask): number | null => settings.rate ?? load.rate;

const hasSteps = ({ experiment }: SeriesLoad): boolean =>
  experiment === 'kill-nodes' || experiment === 'value-size';

async function runMeasured(
  parts: Pick<ScriptParts, 'run' | 'controls' | 'time' | 'runScript'>,
  task: RunTask,
): Promise<MeasuredResult> {
  const { run, controls, time } = parts;
  const { settings, load } = task;
  const { experiment, durationMs } = load;
  const rate = rateOf(task);
  const leader = await awaitLeader(controls);
  const all = Array.from({ length: settings.nodes }, (_, node) => node);
  const victims = victimsAmong(all, leader, settings.withoutClients);
  if (settings.down > 0) await setFault(controls, `kill ${victims.slice(0, settings.down).join(',')}`);
  const callsAt = (leader: number) => ({
    readShare: settings.readShare,
    workloads: workloadsOf(task),
    clientNodes: placesWithout(clientNodesOf(all, settings, leader), victims),
    // A client that stayed with a dead node would delay each call that it is given.
    ...(rate === null ? {} : { rate, allMove: true }),
  });
  if (experiment === 'script') {
    if (settings.script === null) throw new Error('the cell has no script');
    const phaseOf = async () => ({
      ...callsAt((await controls.status())?.leader ?? leader),
      name: 'mixed',
      isOpenLoop: true,
    });
    const script = new ScriptExperiment({ ...parts, settings, minDurationMs: durationMs, phaseOf });
    return script.run(settings.script);
  }
  await setFaults(controls, settings);
  // Each step of these experiments waits for its last reply, so together they take a little longer than planned.
  await time.begin(hasSteps(load) ? null : durationMs);
  const limit = load.maxCalls === null ? undefined : limitCalls(run, load.maxCalls, time);
  try {
    const kill = load.kill === null ? {} : { kill: load.kill };
    return await runExperiment(experiment, run, {
      ...callsAt(leader),
      ...kill,
      durationMs,
      isMixedOnly: true,
    });
  } finally {
    clearInterval(limit);
  }
}

async function awaitLeader(controls: ClusterControls): Promise<number> {
  const { text } = await controls.execute(`wait until converged within ${CONVERGE_MS}ms`);
  const status = await controls.status();
  if (status?.leader == null)
    throw new OperationFailed(`the cluster has no leader before any fault: ${text}`);
  return status.leader;
}

function clientNodesOf(
  all: readonly number[],
  { clientsAt }: CellSettings,
  leader: number,
): readonly number[] {
  switch (clientsAt) {
    case 'all':
      return all;
    case 'leader':
      return [leader];
    case 'followers':
      return all.filter(node => node !== leader);
  }
}

/** Ends the load and the measured time after a number of further calls. Returns the timer that counts them. */
function limitCalls(run: TestRun, maxCalls: number, time: MeasuredTime): ReturnType<typeof setInterval> {
  const callsSoFar = (): number => {
    const { ok, failed, unknown } = run.load.counts();
    return ok + failed + unknown;
  };
  const lastCall = callsSoFar() + maxCalls;
  const timer = setInterval(() => {
    if (callsSoFar() < lastCall) return;
    clearInterval(timer);
    run.load.stop();
    time.end().catch(() => undefined);
  }, CALL_LIMIT_POLL_MS);
  return timer;
}

function verdictOf({ ok, isUndecided }: TestResult): RunVerdict {
  if (ok) return 'PASS';
  return isUndecided ? 'UNDECIDED' : 'FAIL';
}

/** A compare-and-set has two values. Its key and the headers of its messages take about `CALL_BYTES`. */
const VALUES_OF_A_CALL = 2;
const CALL_BYTES = 200;

/** A run of this length has all figures, whatever the election timeout. */
const LONG_ENOUGH_MS = 1_000;

/** In less than an election timeout, a cluster cannot lose its leader. The absence of errors, elections and outages then means nothing. */
function isTooShort(run: RunResult, { settings, load }: RunTask): boolean {
  const neededMs = Math.min(settings.config.electionTimeoutMaxMs, LONG_ENOUGH_MS);
  const isUneventful = FIGURES_BY_LENGTH.every(figure => (run[figure] ?? 0) === 0);
  return load.experiment === 'static' && isUneventful && Math.round(1000 * run.seconds) < neededMs;
}

function resultOf(result: MeasuredResult, task: RunTask, time: MeasuredTime, isReal: boolean): RunResult {
  const { period } = time;
  const { backlogs = [], script } = result;
  const recorded: MeasuredCall[] = [];
  readCalls(task.historyPath, ({ op, node, outcome, error, returnMs, latencyMs }) =>
    recorded.push({ op, node, outcome, error, returnMs, latencyMs }),
  );
  const openBytes = task.settings.clients * (VALUES_OF_A_CALL * task.settings.valueBytes + CALL_BYTES);
  const { calls, perSecond, acknowledgedWrites, errors, p50, p99, outages } = callFiguresOf(recorded, {
    period,
    backlogs: rateOf(task) === null ? null : backlogs,
    clients: task.settings.clients,
    delayMs: (node, atMs) =>
      time.routes.delayMs(node, atMs, openBytes) + DISK_WRITES_OF_A_CALL * task.settings.diskWriteMs,
  });
  const durationMs = lengthOf(period);
  const failovers = time.failovers(result.timeline?.failovers ?? []);
  const failover = medianOf(sortedByTime(failovers));
  const longestOutageMs = outages.reduce((longest, outage) => Math.max(longest, lengthOf(outage)), 0);
  const isCutOff = outages.some(
    outage => outage.toMs === period.toMs && lengthOf(outage) === longestOutageMs,
  );
  const bounded: readonly (readonly [Figure, boolean | undefined])[] = [
    ['p50Ms', p50?.isLowerBound],
    ['p99Ms', p99?.isLowerBound],
    ['failoverMs', failover?.isLowerBound],
    ['longestOutageMs', isCutOff],
  ];
  const isTooShort = script?.failure === null && durationMs < GAP_MS && verdictOf(result) !== 'FAIL';
  // The faults of the other experiments change the speed on purpose.
  const isRising = isReal && task.load.experiment === 'static' && isSpeedRising(recorded, period);
  return {
    seed: task.seed,
    verdict: isTooShort ? 'UNDECIDED' : verdictOf(result),
    reasons: isTooShort ? [TOO_SHORT] : result.reasons,
    seconds: durationMs / 1000,
    calls,
    unsent: unsentCalls(backlogs),
    throughput: perSecond,
    p50Ms: p50?.ms ?? null,
    p99Ms: p99?.ms ?? null,
    errors,
    elections: time.elections,
    failoverMs: failover?.ms ?? null,
    unavailableShare:
      durationMs === 0 ? null : outages.reduce((sum, outage) => sum + lengthOf(outage), 0) / durationMs,
    messagesPerWrite: acknowledgedWrites === 0 ? null : time.messages / acknowledgedWrites,
    longestOutageMs,
    failovers,
    lowerBounds: bounded.flatMap(([figure, isLowerBound]) => (isLowerBound === true ? [figure] : [])),
    ...(outages.at(-1)?.toMs === period.toMs && { endsInOutage: true }),
    ...(script !== undefined && script.notes.length > 0 && { notes: script.notes }),
    ...(script?.failure && { explanation: script.failure.explanation }),
    ...(hasSteps(task.load) && result.table !== null && { table: result.table }),
    ...(isRising && { isSpeedRising: true }),
  };
}
