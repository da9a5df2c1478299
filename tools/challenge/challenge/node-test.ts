/**
 * Parameters and outcome of a test of a program.
 *
 * @module
 */

import type { RandomFaultKind } from '../../../src/contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../../../src/contract/faults/fault-period.ts';
import { inForceMs } from '../../../src/harness/nemesis.ts';
import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import type { LevelName } from '../checkers/transactions/levels.ts';
import type { Latency } from '../nodes/latency.ts';
import type { ProtocolError } from '../protocol/protocol-errors.ts';
import type { WorkloadResult } from '../workloads/run-workload.ts';
import type { TopologyName } from '../workloads/topology.ts';
import type { Limit, Measured } from './limits.ts';

export interface NodeTest {
  readonly program: string;
  /** Command prefix that runs the program without network access. Default: none. */
  readonly wrapper?: string;
  readonly nodes: number;
  readonly workload: NodeWorkloadName;
  readonly seconds: number;
  readonly seed: number;
  /** Kinds of faults. Empty: none. */
  readonly faults: readonly RandomFaultKind[];
  /** Length of one interval, which contains a fault and a pause. `faultLengths` multiplies it. */
  readonly faultsEveryMs: number;
  /** Lengths of consecutive periods in intervals, used in turn. */
  readonly faultLengths?: readonly number[];
  /** Faults of an earlier run, which replace random ones. */
  readonly plan?: readonly FaultPeriod[];
  readonly clients?: number | undefined;
  readonly rate?: number | undefined;
  readonly timeout?: number | undefined;
  readonly level?: LevelName | undefined;
  readonly topology?: TopologyName | undefined;
  readonly keyCount?: number | undefined;
  readonly maxWritesPerKey?: number | undefined;
  readonly maxTxnLength?: number | undefined;
  /** Share of the calls that must be acknowledged, from 0 to 1. */
  readonly availability?: number | undefined;
  readonly latency: Latency;
  /** Seconds until a node must reply to `init`. */
  readonly startTimeout?: number | undefined;
  /** Pause before the final reads, in seconds. */
  readonly settle?: number | undefined;
  /** Maximum time in seconds until all nodes have the same data. Default 10. */
  readonly converge?: number | undefined;
  /** Whether the first answered final read counts, after all of `converge`. */
  readonly readsOnce?: boolean;
  /** Limits for measured figures. */
  readonly limits?: readonly Limit[] | undefined;
  readonly data?: string | undefined;
  readonly trace?: string | undefined;
  /** Directory for one log file per node. */
  readonly logDirectory?: string | undefined;
}

export interface NodeTestResult {
  readonly test: NodeTest;
  readonly result: WorkloadResult;
  readonly periods: readonly FaultPeriod[];
  /** Time 0 of the calls, in milliseconds on the clock of the faults. */
  readonly zeroMs: number;
  /** Nodes that ended by themselves, with their last output. */
  readonly ended: readonly string[];
  /** The error code of each of these nodes. */
  readonly endedCodes?: readonly (string | null)[];
  readonly measured: readonly Measured[];
  /** First protocol violations and other problems. */
  readonly notices: readonly string[];
  /** The protocol violations among the notices, each with a code. */
  readonly mistakes: readonly ProtocolError[];
  /** 99th percentile of the time that a process waited for the processor. */
  readonly longWaitMs: number;
  /** Reason why there is no verdict although no rule was broken. Null if there is a verdict. */
  readonly undecided: string | null;
}

export const isGood = ({ result, ended, measured, undecided }: NodeTestResult): boolean =>
  result.ok && ended.length === 0 && undecided === null && measured.every(({ isKept }) => isKept);

/** Returns `PASS`, or the reasons against it. */
export function verdictOf(outcome: NodeTestResult): string {
  if (isGood(outcome)) return 'PASS';
  const { result, ended, measured, undecided } = outcome;
  const broken = [
    ...result.faults.map(({ name }) => name),
    ...(ended.length === 0 ? [] : ['nodes exited']),
    ...measured.filter(({ isKept }) => !isKept).map(({ name }) => `${name} over the limit`),
  ];
  return broken.length > 0 && (undecided === null || result.faults.length + ended.length > 0)
    ? `FAIL: ${broken.join(', ')}`
    : `UNDECIDED: ${undecided ?? ''}`;
}

/** Minimum share of the load's duration with a fault. With less, a program that tolerates no faults could pass. */
const MIN_FAULT_SHARE = 0.05;

/** Returns a message if there were almost no faults. Such a run proves no more than a run without faults. Otherwise returns null. */
export function withoutFaults(periods: readonly FaultPeriod[], { faults, seconds }: NodeTest): string | null {
  const inForce = inForceMs(periods) / 1_000;
  if (faults.length === 0 || inForce >= MIN_FAULT_SHARE * seconds) return null;
  return `faults were active for ${inForce.toFixed(1)} s of ${seconds} s: run the test longer, or with more frequent faults`;
}
