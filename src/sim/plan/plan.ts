/**
 * A plan describes one run completely, as plain data. The seed determines the plan. A plan can be saved, reduced and replayed.
 *
 * @module
 */

import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { AnyWorkloadName } from '../../harness/workloads/workload-names.ts';
import type { DriverOptions } from '../../store/node/driver-options.ts';

/** A fault is active from `atMs` for `forMs` milliseconds. Node numbers start at 0. */
export type Fault = { readonly atMs: number; readonly forMs: number } & SimulatedFaultKind;

export type SimulatedFaultKind =
  /** The processes of these nodes die and restart after `forMs`. Unsynced data is lost, torn or kept at random. */
  | { readonly kind: 'crash'; readonly nodes: readonly number[] }
  /** The processes of these nodes are paused. */
  | { readonly kind: 'pause'; readonly nodes: readonly number[] }
  /** Nodes without a common group cannot communicate. A node in two groups is a bridge. */
  | { readonly kind: 'partition'; readonly groups: readonly (readonly number[])[] }
  /** Messages from `from` to `to` are lost, but the other direction works. */
  | { readonly kind: 'one-way'; readonly from: readonly number[]; readonly to: readonly number[] }
  /** Messages on these links are held, and arrive all at once at the end, in random order. */
  | { readonly kind: 'clog'; readonly from: readonly number[]; readonly to: readonly number[] }
  | { readonly kind: 'drop'; readonly probability: number }
  /** With `hangs`, no sync ends while the fault lasts. */
  | { readonly kind: 'slow-disk'; readonly node: number; readonly syncMs: number; readonly hangs?: true }
  | { readonly kind: 'disk-full'; readonly node: number }
  /** The next write or sync fails. The node stops and is restarted after `forMs`. */
  | { readonly kind: 'disk-error'; readonly node: number }
  /** The node crashes, and one bit in one of its files is flipped. The node may never come back. */
  | { readonly kind: 'bit-flip'; readonly node: number }
  /** The clock of the node jumps by `offsetMs` and then runs `rate` times as fast. */
  | { readonly kind: 'clock'; readonly node: number; readonly offsetMs: number; readonly rate: number }
  | { readonly kind: 'transfer'; readonly node: number }
  /** The election timeout of the node ends early. Only written plans have this fault, so that seeds keep their runs. */
  | { readonly kind: 'timeout'; readonly node: number }
  | { readonly kind: 'snapshot'; readonly node: number }
  | { readonly kind: 'add'; readonly node: number }
  | { readonly kind: 'remove'; readonly node: number };

export type FaultName = SimulatedFaultKind['kind'];

/** The kinds of fault that a seed can draw. */
export const FAULT_NAMES = [
  'crash',
  'pause',
  'partition',
  'one-way',
  'clog',
  'drop',
  'slow-disk',
  'disk-full',
  'disk-error',
  'bit-flip',
  'clock',
  'transfer',
  'snapshot',
  'add',
  'remove',
] as const satisfies readonly FaultName[];

export interface NetworkPlan {
  /** Whether each node behaves as in a thread of its own, and encodes every message. Otherwise the nodes behave as with `--threads one`. */
  readonly encoded: boolean;
  readonly minMs: number;
  readonly meanMs: number;
  readonly drop: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** Maximum additional delay of reordered and duplicated messages. */
  readonly reorderMs: number;
  /** Bandwidth of each direction of a link. Default: unlimited. */
  readonly bytesPerMs?: number;
  /** Share of the TCP writes between clients and gateways that arrive in pieces. Default: 0. */
  readonly split?: number;
  /** For series: time that the fault `delay` adds beyond its own, as the real router does. Default: 0. Plan files do not have it. */
  readonly routerMs?: number;
}

export interface WorkloadPlan {
  /** The workloads of the harness. Default: registers, counters and lists. */
  readonly names?: readonly AnyWorkloadName[];
  readonly clients: number;
  readonly operationsPerSecond: number;
  /** Number of keys that each workload uses at a time. */
  readonly registers: number;
  /** Whether a further client runs Lua scripts. */
  readonly scripts: boolean;
  /** Whether a further client sometimes changes values of every type. */
  readonly collections: boolean;
  /** Timeout of a client. */
  readonly timeoutMs: number;
  /** Number of clients that wait for items of a list, and number of clients that push them. */
  readonly takers: number;
  /** Whether that client does so often, beside the workload `job-queue`. */
  readonly everyType: boolean;
  /** Whether the workload `shared-connection` runs too. Only older plans have this field. */
  readonly pipelines?: boolean;
  /** Present if further clients check locks, clocks and subscriptions, under long scripts, planned stops and changed bits (`observers/`). */
  readonly observers?: true;
}

export function workloadsOf({ names, pipelines, everyType, observers }: WorkloadPlan): AnyWorkloadName[] {
  const workloads = new Set<AnyWorkloadName>(names ?? ['register', 'counter', 'list-append']);
  if (pipelines) workloads.add('shared-connection');
  if (everyType) workloads.add('job-queue');
  if (observers) workloads.add('messages').add('blocked-clients');
  return [...workloads];
}

/** The settings of the config that a seed draws, beside its times and `leaseReads`. */
export type PlanSettings = Pick<
  ClusterConfig,
  'followerWrites' | 'clusterEnabled' | 'afterDiskError' | 'maxLevel'
>;

export interface Plan {
  readonly seed: number;
  /** Initial number of members. Further nodes can join, up to `nodes + spares` in total. */
  readonly nodes: number;
  readonly spares: number;
  readonly tickMs: number;
  readonly electionTicks: number;
  /** For the figures of the lab, whose timers move in small steps. Default: 1. Plan files do not have it. */
  readonly heartbeatTicks?: number;
  /** Timeout of a request, for figures without timers. Default: six election timeouts. Plan files do not have it. */
  readonly requestTicks?: number;
  /** Election timeouts of the first nodes, if the nodes have configs of their own. */
  readonly electionTicksOfNodes?: readonly number[];
  /** Whether the clients' reads of registers use the leader's lease. */
  readonly leaseReads?: boolean;
  /** Whether small data take the paths of large data (`machine/node-settings.ts`). */
  readonly smallThresholds?: boolean;
  /** Whether writes wait for each other most of the time, as they do while the processors are the limit. */
  readonly sharesRounds?: boolean;
  /** Default: those of the default config. */
  readonly settings?: PlanSettings;
  /** For scripts and series: the config of a real node, which replaces the ticks and limits of the plan. Plan files do not have it. */
  readonly config?: ClusterConfig;
  /** Replaces settings of the plan or the config. Plan files do not have it. */
  readonly driverSettings?: Partial<DriverOptions>;
  /** For series: shortest time of a timer, as in Node.js. Default: 0. Plan files do not have it. */
  readonly minTimerMs?: number;
  readonly safetyMs: number;
  readonly network: NetworkPlan;
  readonly syncMs: number;
  /** For series: only a leader goes on working while its disk syncs, as in a real thread. Plan files do not have it. */
  readonly blockingSyncs?: true;
  /** For series and the directed scenes of the lab: every sync takes exactly its time, and a crash loses all unsynced data. Plan files do not have it. */
  readonly predictableDisks?: true;
  /** Mean time until a node processes arrived messages. 0: immediately. A higher value creates larger batches and more outdated views. */
  readonly turnDelayMs: number;
  readonly snapshotEntries: number;
  readonly tailEntries: number;
  /** Maximum size of the entries in one AppendEntries message, in bytes. With a small value, many messages contain only a part of the entries. */
  readonly messageBytes: number;
  readonly workload: WorkloadPlan;
  readonly faults: readonly Fault[];
  /** Whether a majority must serve while the other nodes keep their faults, and while they are dead. */
  readonly healOnlyQuorum: boolean;
}
