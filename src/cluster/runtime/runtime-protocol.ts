/**
 * Types for the communication between the main thread and the runtime's thread.
 *
 * @module
 */

import type { MessagePort } from 'node:worker_threads';
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { UserAccount } from '../../base/config/users.ts';
import type { Bug } from '../../base/text/bug.ts';
import type { Notice } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { AnyAction } from '../common/actions/action.ts';
import type { MemoryPlan } from '../common/threads/memory-plan.ts';
import type { Threads } from '../common/threads/threads.ts';
import type { CommandResult, Sender } from '../control/handle.ts';
import type { Matrix } from '../router/matrix.ts';
import type { RestartPolicy } from '../supervisor/restart-policy.ts';
import type { GrowthSpec, HostsSpec } from './hosts-spec.ts';

export interface RuntimeSpec {
  /** Number of nodes with which a new cluster starts. */
  readonly nodes: number;
  readonly config: ClusterConfig;
  /** Null: no data is written to disk. */
  readonly dataDirectory: string | null;
  readonly seed: number;
  readonly traceFile: string | null;
  readonly matrix: Matrix | null;
  readonly restartPolicy: RestartPolicy;
  readonly hasGateway: boolean;
  readonly users: readonly UserAccount[];
  /** The database in which clients begin. Default: 0. */
  readonly firstDatabase?: number;
  /** See `ClusterOptions.isThrowaway`. */
  readonly isThrowaway?: boolean;
  /** Whether `nodeEntry` is the program that can turn rules off. */
  readonly isBreakable?: boolean;
  readonly memory: MemoryPlan;
  /** URL of the module that runs in each node's thread. */
  readonly nodeEntry: string;
  readonly threads: Threads;
  /** Null: all nodes run in this process. */
  readonly hosts: HostsSpec | null;
  /** Present if the cluster has one host, and can add others. */
  readonly growth?: GrowthSpec;
  /** Whether the runtime sends a `RuntimeChange` for each change. */
  readonly sendsChanges?: boolean;
  /** Whether one node of a new cluster campaigns as soon as all nodes are up. */
  readonly campaignsAtStart?: boolean;
}

/** The node that campaigns with `campaignsAtStart`. */
export const firstCandidateOf = ({ seed, nodes }: RuntimeSpec): number => seed % nodes;

/** A message for the user that no status shows, for example because the cluster is not known yet. */
export interface RuntimeNotice {
  readonly notice: Notice;
}

/** The status after the state or the role of a node, the leader or the membership has changed. */
export interface RuntimeChange {
  readonly changed: ClusterStatus;
}

/** A bug in the runtime or in one of its nodes. */
export interface RuntimeBug {
  readonly bug: Bug;
}

export interface RuntimeWorkerData {
  readonly spec: RuntimeSpec;
  /** The secrets that the main thread has read. The runtime keeps them out of traces, logs and recordings. */
  readonly secrets: readonly string[];
  /** Port for calls from the main thread to the runtime. */
  readonly controlPort: MessagePort;
  /**
   * Port for notices and status snapshots to the main thread. The main thread confirms each snapshot before it receives
   * the next one.
   */
  readonly statusPort: MessagePort;
  /** Memory for the `Progress` of the nodes that run in the runtime's thread. */
  readonly progress: Float64Array;
}

/** Methods of `ClientsControl` that work from another thread. */
export type ClientMethod = 'add' | 'heal' | 'disconnect' | 'status' | 'record' | 'calls';

/** A blocking pop whose outcome was unknown when its node stopped. Its element may be lost. */
export interface UnresolvedPop {
  readonly node: number;
  /** Name and keys of the command. */
  readonly command: string;
}

/** Methods of the runtime that the main thread may call. */
export interface RuntimeApi {
  perform(action: AnyAction): unknown;
  status(): ClusterStatus;
  /** Highest index that a running node has applied now, or 0 if the nodes cannot tell. The status can be older. */
  appliedIndex(timeoutMs?: number): Promise<number>;
  clients(method: ClientMethod, args: readonly unknown[]): unknown;
  /** Resolves when every node's port is open. */
  start(): Promise<void>;
  /** Resolves when every node's thread has ended. */
  stop(): Promise<readonly UnresolvedPop[]>;
  execute(line: string, source: Sender): Promise<CommandResult>;
  /** Starts sending status snapshots at this interval. Null stops them. */
  watch(intervalMs: number | null): void;
}
