/**
 * The status report that a node sends to the runtime.
 *
 * @module
 */
import type { HealthProblem } from '../../../contract/status/node-health.ts';
import type { NodeFigures, RaftStatus } from '../../../contract/status/status.ts';

/** How much data a node can hold. */
export interface DataRoom {
  readonly limitBytes: number;
  /** Absent for a host without a data limit. */
  readonly kind?: 'auto' | 'fixed';
  /** True if the data have grown into the reserve, and the node has no memory for more. */
  readonly isReserveSpent?: true;
}

/** The size of the data, as each kind of limit counts it. */
export type HeldBytes = Readonly<Record<'auto' | 'fixed', number>>;

/** A node sends this report several times per second. */
export interface NodeReport extends NodeFigures {
  /** Null if the node does not report its Raft state. */
  readonly raft: RaftStatus | null;
  /** True if the node cannot store more data. Absent if there is room. */
  readonly isFull?: true;
  /** Absent if the node has no data limit. */
  readonly room?: DataRoom;
  /** Only a leader reports this. */
  readonly heldBytes?: HeldBytes;
  /** Reason why the node rejects writes. Absent if it is healthy. */
  readonly trouble?: HealthProblem;
  /** Latencies of writes since the last report. Null if there were no writes. */
  readonly writeLatency: Uint32Array | null;
}

/** Returns all figures of a report, also those that this function does not know. */
export function figuresOf(report: NodeReport, isUp: boolean): NodeFigures {
  const { raft, isFull, room, heldBytes, trouble, writeLatency, ...figures } = report;
  if (isUp) return figures;
  const {
    phase,
    timerLagMs,
    snapshotError,
    historySinceMs,
    dataLimit,
    dataLimitShare,
    durations,
    ...lasting
  } = figures;
  return { ...lasting, busy: 0, clients: 0 };
}

/** Returns a text that changes with everything in a report on which the addresses of the members depend. */
export const addressMarkOf = (report: NodeReport | null): string =>
  `${report?.isFull} ${JSON.stringify(report?.room)} ${report?.phase} ${report?.raft?.leader} ${report?.raft?.term} ${report?.raft?.voters}`;
