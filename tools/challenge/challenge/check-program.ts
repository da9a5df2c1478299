/**
 * Runs a tested program on every node of a cluster, under load and faults, and judges it.
 *
 * @module
 */

import { availableParallelism, loadavg } from 'node:os';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { controlsOf } from '../../../src/cluster/chaos/harness-controls.ts';
import { possibleKinds } from '../../../src/contract/faults/fault-kinds.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { Nemesis } from '../../../src/harness/nemesis.ts';
import type { NodeCall } from '../checkers/call.ts';
import { type OwnNodes, startOwnNodes } from '../start-own-nodes.ts';
import { BusyMeter } from './busy-meter.ts';
import { MAXIMUM_LATENCY, type Measured, measure } from './limits.ts';
import { type NodeTest, type NodeTestResult, withoutFaults } from './node-test.ts';

export interface TestEvents {
  readonly onNotice: (text: string) => void;
  /** Called for each finished call, with the elapsed share of the load's duration. */
  readonly onCall: (call: NodeCall, share: number) => void;
  /** Called when the nodes are ready. */
  readonly onStarted?: (nodes: OwnNodes) => void;
}

const KEPT_NOTICES = 50;

/** Lengths of the faults in intervals. Some programs wait several seconds before they elect another leader, so shorter faults would have no effect on them. */
const FAULT_LENGTHS = [3, 6, 1, 8];

/** Some programs elect their first leader only after four seconds. */
const LEADER_WAIT_MS = 6_000;

/** @throws InvalidOperation for faults that need more nodes */
export const checkProgram = async (
  test: NodeTest,
  events: TestEvents,
  signal: AbortSignal,
): Promise<NodeTestResult> => {
  if (test.faults.length > 0 && possibleKinds(test.faults, test.nodes).length === 0) {
    const text = `${test.faults.join(' and ')} needs at least 2 nodes: a single one has no link to others`;
    throw new InvalidOperation(text);
  }
  const loadBefore = loadavg()[0] ?? 0;
  const notices: string[] = [];
  const nodes = await startOwnNodes({
    program: `${test.wrapper ?? ''}${test.program}`,
    nodes: test.nodes,
    seed: test.seed,
    signal,
    onNotice: text => {
      if (notices.length < KEPT_NOTICES) notices.push(text);
      events.onNotice(text);
    },
    latency: test.latency,
    ...(test.startTimeout === undefined ? {} : { startTimeoutMs: 1_000 * test.startTimeout }),
    ...(test.data === undefined ? {} : { dataDirectory: test.data }),
    ...(test.logDirectory === undefined ? {} : { logDirectory: test.logDirectory }),
    ...(test.trace === undefined ? {} : { traceFile: test.trace }),
  });
  try {
    events.onStarted?.(nodes);
    const outcome = await underFaults(nodes, test, events, signal, loadBefore);
    return { ...outcome, notices, mistakes: await nodes.mistakes() };
  } finally {
    await nodes.cluster.stop();
  }
};

const underFaults = async (
  { cluster, judge }: OwnNodes,
  test: NodeTest,
  { onCall }: TestEvents,
  signal: AbortSignal,
  loadBefore: number,
): Promise<Omit<NodeTestResult, 'notices' | 'mistakes'>> => {
  const startedAt = performance.now();
  // Calls, faults and the report page share this clock.
  const zeroNs = process.hrtime.bigint();
  const durationMs = 1000 * test.seconds;
  const nemesis =
    test.faults.length === 0 && test.plan === undefined
      ? null
      : new Nemesis({
          controls: controlsOf(cluster),
          nodes: test.nodes,
          seed: test.seed,
          intervalMs: test.faultsEveryMs,
          lengths: test.faultLengths ?? FAULT_LENGTHS,
          // The judge checks later whether all nodes have the same data.
          convergeMs: 1,
          kinds: test.faults,
          overlaps: test.faultLengths === undefined,
          leaderWaitMs: test.workload === 'lin-kv' ? Math.min(LEADER_WAIT_MS, durationMs / 3) : 0,
          nowMs: () => performance.now() - startedAt,
        });
  const faulting =
    (test.plan === undefined ? nemesis?.run(durationMs, signal) : nemesis?.repeat(test.plan, signal)) ??
    Promise.resolve();
  const busy = new BusyMeter();
  const { clients, rate, timeout: timeoutMs, level, topology, availability, settle = 0 } = test;
  const { keyCount, maxWritesPerKey, maxTxnLength } = test;
  const result = await judge({
    workload: test.workload,
    durationMs,
    seed: test.seed,
    signal,
    zeroNs,
    readsOnce: test.readsOnce ?? false,
    settleMs: 1_000 * settle,
    ...(test.converge === undefined ? {} : { convergeMs: 1_000 * test.converge }),
    ...(nemesis === null ? {} : { heal: () => faulting }),
    ...defined({ clients, rate, timeoutMs, level, topology, availability }),
    ...defined({ keyCount, maxWritesPerKey, maxTxnLength }),
    onCall: call => onCall(call, Math.min(1, (performance.now() - startedAt) / durationMs)),
  });
  const periods = nemesis?.periods ?? [];
  const measured = measure(test.limits ?? [], result.figures);
  const missed = measured.filter(({ isKept }) => !isKept);
  const isOnlyLate = missed.length > 0 && missed.every(({ unit }) => unit === 'ms');
  const undecided =
    result.undecided ??
    withoutFaults(periods, test) ??
    (isOnlyLate ? (busy.excuse(excessOf(missed)) ?? overloadOf(loadBefore)) : null);
  busy.stop();
  const longWaitMs = busy.longWaitMs();
  return {
    test,
    result,
    periods,
    zeroMs: 0,
    measured,
    undecided,
    longWaitMs,
    ...endedIn(await cluster.status()),
  };
};

/** The scheduler prefers a process that mostly sleeps, such as this one. So the nodes may wait although this process does not. */
const overloadOf = (load: number): string | null =>
  load > 2 * availableParallelism()
    ? `this machine was too busy to measure latencies: its load average was ${load.toFixed(1)} before the test`
    : null;

/** Returns by how much the longest latency exceeds its limit, or null if other latencies exceed theirs, too. */
const excessOf = ([missed, other]: readonly Measured[]): number | null =>
  missed?.name === MAXIMUM_LATENCY && other === undefined ? missed.value - missed.most : null;

type Defined<T> = { [Name in keyof T]?: Exclude<T[Name], undefined> };

/** Returns the object without its undefined fields. */
const defined = <T extends object>(fields: T): Defined<T> =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Defined<T>;

function endedIn({ nodes }: ClusterStatus): Pick<NodeTestResult, 'ended' | 'endedCodes'> {
  const ended = nodes.filter(({ lastError }) => lastError !== null);
  return {
    ended: ended.map(({ node, lastError }) => `n${node}: ${lastError}`),
    endedCodes: ended.map(({ lastErrorCode }) => lastErrorCode ?? null),
  };
}
