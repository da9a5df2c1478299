/**
 * Types for the communication between the runtime and a node's thread, except for frames.
 *
 * @module
 */

import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { UserAccount } from '../../base/config/users.ts';
import type { BrokenRules } from '../../contract/raft-rules.ts';
import type { EventDetail } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { HostList } from '../../store/kv/host-list.ts';
import type { BatchIdentity } from '../../store/node/apply/executed-batches.ts';
import type { ControlRequest, ControlResult } from '../../store/node/control.ts';
import type { Observation, ObservationQuery } from '../../store/node/status/observation.ts';
import type { LogStatus } from '../../store/node/trace/log-status.ts';
import type { RaftReport } from '../../store/node/trace/reporter.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { SharedFileChange, SharedFiles } from '../../store/storage/disk/shared-memory-disk.ts';
import type { ClusterAction, DiskFault } from '../common/actions/action.ts';
import type { CertificateState } from '../common/certificates/shared-certificates.ts';
import type { MemoryPlan } from '../common/threads/memory-plan.ts';
import type { NodeStart } from '../data/node-start.ts';
import type { RemoteRun, SocketSettings, SocketTls } from '../router/node-sockets.ts';
import type { CallReport, NodeClients, SharedClientFault } from './clients/node-clients.ts';
import type { CommandResult } from './handle.ts';
import type { DataRoom, NodeReport } from './status/node-report.ts';

export interface NodeAddress {
  readonly node: number;
  readonly host: string;
  readonly port: number;
  /** False if the node is dead, paused or unreachable, so that clients should not wait for it. Absent if no problem is known. */
  readonly isUp?: boolean;
  /** Whether clients may be sent to the node (`can-serve.ts`). Absent: if it is up. */
  readonly canServe?: boolean;
  /** True if the node cannot hold more data. All other nodes then reject more data too, because each node holds all of it. */
  readonly isFull?: true;
  /** From the last report of the node, also if it is down. `limitBytes` is 0 if the node has reported no limit. */
  readonly room?: DataRoom;
}

export type DiskSpec =
  /** `isUsed`: the node has run before, so an empty directory means that its vote and its log are lost. */
  | { readonly kind: 'real'; readonly directory: string; readonly isUsed?: boolean }
  /** Files in shared memory, which survives the node's thread. */
  | { readonly kind: 'memory'; readonly files: SharedFiles; readonly isUsed?: boolean };

/** Start data of a node. */
export interface NodeSpec {
  readonly node: number;
  readonly incarnation: number;
  readonly clusterId: string;
  /** Level that the cluster has reached, as far as it is known without reading the log. */
  readonly level: number;
  /** Highest level that all members support. As leader, the node raises the cluster to this level. */
  readonly allowedLevel: number;
  /** Whether nodes run in other processes, whose configs may differ. Default: whether the config has several servers. */
  readonly hasOtherHosts?: boolean;
  /** Members at the beginning of the log. */
  readonly founders: readonly RaftId[];
  readonly config: ClusterConfig;
  /** False: the node opens no port for clients. */
  readonly hasGateway: boolean;
  /** User accounts for the gateway. If there are none, clients need no password. */
  readonly users: readonly UserAccount[];
  /** Absent: clients connect without TLS. */
  readonly certificates?: CertificateState;
  /** The database in which clients begin. Default: 0. */
  readonly firstDatabase?: number;
  /** See `ClusterOptions.isThrowaway`. */
  readonly isThrowaway?: boolean;
  readonly addresses: readonly NodeAddress[];
  readonly disk: DiskSpec;
  readonly memory: MemoryPlan;
  readonly seed: number;
  readonly traceFile: string | null;
  readonly clock: ClockFault;
  /** `PassedTime` of the process. */
  readonly passedTime: SharedArrayBuffer;
  /** `Pace` of the process. */
  readonly pace: SharedArrayBuffer;
  /** The pulse of the runtime's thread (`pulse.ts`), for a node that has a thread of its own. */
  readonly pulse?: SharedArrayBuffer;
  readonly diskFault: DiskFault;
  /** Absent until a rule was turned off. */
  readonly rules?: BrokenRules | undefined;
  readonly reportIntervalMs: number;
  readonly clientFaults: readonly SharedClientFault[];
  readonly recordsCalls: boolean;
  /** `WriteCounts` of the process. */
  readonly writeCounts?: SharedArrayBuffer;
}

export interface ClockFault {
  readonly offsetMs: number;
  /** Seconds of the node's clock per real second. */
  readonly rate: number;
}

/** Signals from the node's thread, in addition to the lifecycle signals. */
export type NodeSignal =
  | { readonly kind: 'report'; readonly report: NodeReport }
  | { readonly kind: 'event'; readonly detail: EventDetail }
  /** `atMs` is the time on the clock that all threads share. */
  | { readonly kind: 'raft'; readonly report: RaftReport; readonly log: LogStatus; readonly atMs: number }
  /** Commands and replies of clients, while they are being recorded. */
  | { readonly kind: 'calls'; readonly reports: readonly CallReport[] }
  /** The node has opened its files. It has not sent or received a message yet. */
  | { readonly kind: 'opened'; readonly start: NodeStart }
  /** The gateway is open. If the configured port is 0, `port` is the port that the system has chosen. */
  | { readonly kind: 'listening'; readonly port: number }
  /** The node has applied another list of hosts. */
  | { readonly kind: 'hosts'; readonly list: HostList }
  /** The file table of the memory disk has changed. */
  | { readonly kind: 'file'; readonly change: SharedFileChange };

/** Actions that run in the node's thread. */
export type ActionInNode =
  | ClusterAction<'clock'>
  | ClusterAction<'disk'>
  | ClusterAction<'debug'>
  | ClusterAction<'connection'>
  | ClusterAction<'kv'>;

/** The request that a node has made of an operator's command. */
export type OperatorRequest =
  | { readonly kind: 'write'; readonly batch: BatchIdentity }
  | { readonly kind: 'read'; readonly readId: number };

/** Methods of a node that the runtime may call. */
export interface NodeApi extends NodeLifecycle, NodeClients {
  perform(action: ActionInNode): unknown;
  /** Takes no new work from clients, and waits up to `limitMs` for the work in flight. Resolves with the commands of the unresolved pops. */
  drain(limitMs: number, graceMs: number): Promise<readonly string[]>;
  /** Takes work from clients again. Does nothing unless the node has drained. */
  reopen(): Promise<void>;
  /** After `drain`, waits up to `limitMs` for the clients that read their replies slowly. */
  sendReplies(limitMs: number): Promise<void>;
  /**
   * Ends the node's work for good, and stores its unresolved pops, so that its next start returns their elements. Only `stop` may follow.
   * Resolves with the commands of these pops, and with whether it has stored them.
   */
  storeUnresolved(): Promise<{ readonly commands: readonly string[]; readonly isStored: boolean }>;
  /** The speed of time between the nodes has changed. */
  paceChanged(): void;
  /** The clocks of a majority were set, so all earlier measurements of them are invalid. */
  clocksWereSet(): void;
  /** Also sends a report, because the caller waits until the status shows this index. */
  appliedIndex(): number;
  /** Returns the request of the last command of `kv` or `connection`; null: the command has not entered the node in that time. */
  operatorRequest(entered: 'at-once' | 'whenever'): OperatorRequest | null | Promise<OperatorRequest | null>;
  observe(query: ObservationQuery): Observation;
  setAddresses(addresses: readonly NodeAddress[]): void;
  /** Opens the port for direct links from other hosts. Null: the node needs none. */
  listenForNodes(settings: SocketSettings): Promise<number | null>;
  setRemoteRuns(runs: readonly RemoteRun[]): void;
  renewLinkCertificates(tls: SocketTls): void;
  /** Updates `NodeSpec.certificates`. */
  setCertificates(state: CertificateState): void;
  /** Updates `NodeSpec.rules`. */
  setRules(rules: BrokenRules): void;
  /** Updates `NodeSpec.allowedLevel`. */
  allowLevel(level: number): void;
  /** Membership changes, leadership transfers and snapshots. The first two only work on the leader. */
  control(request: ControlRequest): Promise<ControlResult>;
}

/** Methods of the runtime that a node may call, for the `CHAOS …` and cluster commands of its gateway. */
export interface NodeClusterApi {
  execute(line: string): Promise<CommandResult>;
  status(): ClusterStatus;
}

/** Methods that every node's thread supports. */
export interface NodeLifecycle {
  /** Stops the node cleanly. Resolves when all data is flushed and all files are closed. */
  stop(): Promise<void>;
}
