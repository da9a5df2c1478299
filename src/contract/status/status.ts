/**
 * The status stream: plain snapshots of the whole cluster, at most 20 per second, never on the data path. The terminal
 * UI, the command line, metrics and reports all read these snapshots.
 *
 * @module
 */

import type { Endpoint } from '../../base/config/cluster-config.ts';
import type { Bugs } from '../../base/text/bug.ts';
import type { NodePhase } from '../../store/node/phase.ts';
import type { FollowerProgress, RaftStatus } from '../../store/node/status/driver-status.ts';
import type { ClientFault } from '../calls/client-fault.ts';
import type { LinkFaults } from '../link-faults.ts';
import type { BrokenRules } from '../raft-rules.ts';
import type { ClientCall } from './client-call.ts';
import type { DataLimitStatus } from './data-limit.ts';
import type { NodeDurations } from './durations.ts';
import type { ClusterEventKind, LoggedEvent } from './event-detail.ts';
import type { NodeHealth } from './node-health.ts';

export type { ClusterEventKind, FollowerProgress, NodePhase, RaftStatus };

/**
 * `faulty`: the restart policy keeps the node down, because it keeps crashing or its disk is unreliable. `lastError`
 * has the reason.
 */
export type NodeState = 'starting' | 'up' | 'paused' | 'down' | 'faulty' | 'removed';

/** A CLIENT PAUSE that holds at a node. */
export interface PauseStatus {
  readonly mode: 'all' | 'write';
  readonly leftMs: number;
}

/** Counters of a node's gateway since the node started, and its current connections and buffers. */
export interface GatewayCounters {
  readonly connections: number;
  readonly rejectedConnections: number;
  /** Number of commands that were rejected and certainly not executed. */
  readonly refused: number;
  /** Number of commands whose outcome is unknown. */
  readonly unknown: number;
  readonly protocolErrors: number;
  readonly slowReadersClosed: number;
  readonly authFailures: number;
  readonly tlsFailures: number;
  readonly inFlightBytes: number;
  readonly heldInputBytes: number;
  /** Time of the last command of an application, in milliseconds since the epoch; 0: none yet. */
  readonly lastCallAtMs?: number;
  readonly pause?: PauseStatus;
}

/** Measurements that a node reports, apart from its Raft state. */
export interface NodeFigures {
  /** Absent unless the node is up, and for external programs. */
  readonly phase?: NodePhase;
  readonly heapBytes: number;
  /** Fraction of the last interval in which the node's thread was busy, from 0 to 1. */
  readonly busy: number;
  /** Present while the node keeps missing its timers for lack of CPU: the longest of its last delays. */
  readonly timerLagMs?: number;
  /** Present while the node fails to make a snapshot, and so cannot shorten its log. */
  readonly snapshotError?: string;
  /** Unix time in ms to which `raftkv undo` can go back on the node's host. Absent if the node has no files. */
  readonly historySinceMs?: number;
  readonly mailboxDepth: number;
  readonly clients: number;
  readonly keys: number;
  readonly dataBytes: number;
  /** The data limit of the cluster. Absent if there is none, or if the node is not up. */
  readonly dataLimit?: DataLimitStatus;
  /** The used share of that limit: 1 or more in a full store. Only the node's own host knows it. */
  readonly dataLimitShare?: number;
  /** Latencies since the node started, for the metrics. Only the node's own host knows them. */
  readonly durations?: NodeDurations;
  /** Hash of the state after the entry `hashedIndex`, in hexadecimal. */
  readonly stateHash: string;
  /** Under load, up to a second behind `raft.applied`. */
  readonly hashedIndex: number;
  readonly syncMsP50: number;
  readonly syncMsP99: number;
  /** Totals since the node started. */
  readonly writes: number;
  readonly reads: number;
  /** Absent until the node has sent a report. */
  readonly gateway?: GatewayCounters;
}

export type LogEnd = Pick<RaftStatus, 'lastTerm' | 'lastIndex'>;

/** What the messages of an external program show about a node. */
export interface InferredState {
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly term: number;
}

/** How far a node is behind the leader. */
export interface NodeLag {
  /** Committed entries that the node has not applied. */
  readonly entries: number;
  /** Bytes of the snapshot and of the log that have not arrived yet. Present while the leader sends them. */
  readonly bytes?: number;
  /** Present while the node receives a snapshot. */
  readonly snapshot?: { readonly receivedBytes: number; readonly totalBytes: number };
}

export interface NodeStatus extends NodeFigures {
  readonly node: number;
  readonly host: string;
  /** 0 if the node has no gateway. */
  readonly port: number;
  readonly state: NodeState;
  /** Absent in the traces of older versions. */
  readonly health?: NodeHealth;
  /** Raft state from the node's last report. For a dead or paused node, this is the state before the fault. */
  readonly raft: RaftStatus | null;
  /** Present in the replay of an old trace, which says only that the node does not lead. `raft.role` is then `follower`. */
  readonly lacksRole?: true;
  /** Present only while the `leaderSource` of the cluster is `inferred`. */
  readonly inferred?: InferredState;
  readonly sinceMs: number;
  readonly restarts: number;
  readonly lastError: string | null;
  /** Code of that error, if it has one. */
  readonly lastErrorCode?: string;
  /** Present while the node is not up because of that error, and not because of a command. */
  readonly hasCrashed?: true;
  /** Present for a faulty node whose files are intact, but out of date: the last entry that they had at its start. */
  readonly outdatedLog?: LogEnd;
  /** Present for a faulty node whose rebuild waits until this much more space is free on its disk. */
  readonly missingBytes?: number;
  /** Offset that was set on the node's clock. If the clock also has its own rate, the real offset has changed since. */
  readonly clockOffsetMs: number;
  /** Rate of the node's clock. Absent if the clock runs at normal speed. */
  readonly clockRate?: number;
  readonly diskFault: string | null;
  /** Delay of each sync, while `diskFault` is `slow`. */
  readonly diskDelayMs?: number;
  /** How often a command has set the disk and the clock. An undo thus tells its own fault from an equal, later one. */
  readonly deviceChanges?: { readonly disk?: number; readonly clock?: number };
  /** Present while the node has not applied an entry that was committed some seconds ago. */
  readonly isBehind?: true;
  /** Present while a running node is behind, or the leader sends it a snapshot or a backlog. */
  readonly lag?: NodeLag;
  /** Present while the node's thread gives no sign of life, although it waits for no disk. The node then is `stalled` too. */
  readonly isHanging?: true;
  /** Last lines of the standard error output, if the node is an external program. */
  readonly lines?: readonly string[];
}

export interface LinkCounters {
  readonly sent: number;
  readonly delivered: number;
  readonly dropped: number;
  readonly delayed: number;
  readonly duplicated: number;
  readonly bytes: number;
}

export interface LinkStatus {
  readonly from: number;
  readonly to: number;
  readonly faults: LinkFaults;
  /** Present while `random` has a fault on the link: the faults that remain when it ends. */
  readonly lastingFaults?: LinkFaults;
  readonly counters: LinkCounters;
  /** Present while the sender's host has no connection to the receiver's host. */
  readonly isDown?: true;
}

export interface HostStatus {
  readonly name: string;
  /** The nodes that live on the host, without removed ones. */
  readonly nodes: readonly number[];
  /** Whether the host that made this status has a link to this host. */
  readonly isReached: boolean;
  /** Set if the host dials the other hosts, but none of them can reach it at `name`. */
  readonly isUnreachableAtName?: true;
}

export interface OtherCluster {
  readonly clusterId: string;
  readonly hosts: readonly string[];
}

/** The bugs of raftkv that a host has had since its start. A restart of a node does not reset them. */
export interface HostBugs extends Bugs {
  /** Absent if all nodes run in one process. */
  readonly host?: string;
}

export interface ClusterEvent extends LoggedEvent {
  /** Increases by 1 with each event of this cluster. */
  readonly sequence: number;
  /** Milliseconds since the epoch. */
  readonly atMs: number;
}

/** The time from the crash of a leader until a majority follows a new one. Times are milliseconds since the epoch. */
export interface Failover {
  /** Increases by 1 with each failover of this cluster. */
  readonly sequence: number;
  readonly crashedAtMs: number;
  /** Null while no majority follows a new leader. */
  readonly endedAtMs: number | null;
}

export interface ClusterStatus {
  readonly atMs: number;
  readonly startedAtMs: number;
  /** Absent for external programs. */
  readonly clusterId?: string;
  readonly seed: number;
  readonly durable: boolean;
  /** Name of the program that every node runs. Absent for this project's own nodes. */
  readonly program?: string;
  /** Names of the message types that the external program has sent so far. */
  readonly messageTypes?: readonly string[];
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  /** Speed of time between the nodes, from 0 to 1. Absent if the cluster cannot be slowed down. */
  readonly speed?: number;
  /** Addresses where the servers accept commands for the whole cluster, even if its nodes are down. */
  readonly control?: readonly Endpoint[];
  /** Absent if all nodes run in one process. */
  readonly hosts?: readonly HostStatus[];
  /** Time at which the certificate of this host's links expires, in milliseconds since the epoch. Absent without such a certificate. */
  readonly linkCertificateExpiresAtMs?: number;
  /** The same for the certificate of this host's client ports. */
  readonly certificateExpiresAtMs?: number;
  /** Clusters with the same link secret whose hosts have just greeted this host. Absent if there are none. */
  readonly otherClusters?: readonly OtherCluster[];
  /** One entry for each host that has had a bug. Absent if there is none. */
  readonly bugs?: readonly HostBugs[];
  /** Absent until `rule NAME off` has turned a rule of Raft off. */
  readonly rules?: BrokenRules;
  readonly nodes: readonly NodeStatus[];
  /** One entry for each pair of nodes, `nodes.length` squared in total: row by row, including the diagonal. */
  readonly links: readonly LinkStatus[];
  /** Faults between clients and nodes. Absent if there are none. */
  readonly clientFaults?: readonly (ClientFault & { readonly hits: number; readonly left: number | null })[];
  /** The leader with the highest term that a majority follows. Null if there is none. */
  readonly leader: number | null;
  /**
   * Present if an external program logs no Raft state. `inferred`: `leader` and `term` come from its messages. `unknown`: its messages have shown no
   * election, so they do not tell whether there is a leader.
   */
  readonly leaderSource?: 'inferred' | 'unknown';
  readonly term: number;
  readonly commit: number;
  readonly quorum: number;
  /** Level that the cluster has reached. The level determines the available commands and the program versions that can join. */
  readonly level?: number;
  /**
   * Hosts that keep the cluster at its current level, because they are unreachable or support no higher level. Absent if
   * there are none.
   */
  readonly heldBackBy?: readonly string[];
  readonly writesPerSecond: number;
  readonly readsPerSecond: number;
  readonly droppedPerSecond: number;
  readonly messagesPerSecond: number;
  /** Latency of writes at the gateways over the last second. 0 if there were no writes. */
  readonly latencyMsP50: number;
  readonly latencyMsP99: number;
  /** Number of terms in which this host has seen a leader since its start. Absent until a node has reported its Raft state. */
  readonly elections?: number;
  /** The newest failovers, oldest first. Absent if no leader has crashed. */
  readonly failovers?: readonly Failover[];
  /** The newest key commands of scripts and of the terminal UI, at most 20, oldest first. Absent if there are none. */
  readonly calls?: readonly ClientCall[];
  /** The newest events, at most 200, oldest first. Use `sequence` to find new events. */
  readonly events: readonly ClusterEvent[];
}

/** Example of a line on standard error that makes the Raft state of an external program visible. */
export const STATE_LINE = 'raft {"role": "leader", "term": 3, "log": 12}';
