/**
 * Status of a node. `raft` has the format of the node reports in the status stream, in which nodes are 0-based indexes.
 *
 * @module
 */

import type { ProgressStatus } from '../../raft/status.ts';
import { NONE, type RaftId } from '../../raft/types/ids.ts';
import type { Role } from '../../raft/types/ready.ts';
import type { HashCheckpoint } from '../apply/checkpoints.ts';
import type { NodeParts } from '../loop/node-parts.ts';
import { incarnationOf, nodeOf } from '../peer-id.ts';
import type { Refusal, Rejection } from '../trace/decision-log.ts';
import { describeLog, type LogStatus } from '../trace/log-status.ts';

export interface FollowerProgress {
  readonly node: number;
  /** Absent for the first incarnation. */
  readonly incarnation?: number;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly match: number;
  readonly next: number;
  readonly inflight: number;
  readonly active: boolean;
  readonly learner: boolean;
  /** Number of bytes that the member has confirmed of the snapshot that it receives. Absent if it receives none. */
  readonly snapshotBytes?: number;
  /** Size of that snapshot. */
  readonly snapshotTotalBytes?: number;
  /** Bytes of the snapshot and of the log that the member still lacks. Present while it catches up. */
  readonly behindBytes?: number;
}

export interface RaftStatus extends LogStatus {
  /** Level of the cluster, as far as this node has applied the log. Nodes of the first level do not report it. */
  readonly level?: number;
  readonly role: Role;
  readonly term: number;
  /** Node that got this node's vote in `term`. Null if this node has not voted. */
  readonly vote: number | null;
  readonly leader: number | null;
  readonly snapshotIndex: number;
  readonly electionElapsedMs: number;
  readonly electionTimeoutMs: number;
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  readonly joint: boolean;
  /** Present while this member is no voter. `voters` may still list the node, for its former incarnation. */
  readonly lacksVote?: true;
  /** Leader: the new voters whose promotion is not finished. Absent if there is none. */
  readonly promoting?: readonly number[];
  /** Progress of the members. Empty except on the leader. */
  readonly progress: readonly FollowerProgress[];
  /** The nodes whose votes or pre-votes this candidate has counted in its current round. Empty if it reports none. */
  readonly votesGranted: readonly number[];
  /** The newest refusal for each candidate that the node has refused in this term, with its reason. Absent if there is none. */
  readonly refusals?: readonly Refusal[];
  /** The newest decisions of this term to reject a leader's message, or to act on such a rejection. Absent if there is none. */
  readonly rejections?: readonly Rejection[];
  /** Hashes of the applied state at the last checkpoints, oldest first. All nodes hash their state at the same indexes. */
  readonly checkpoints?: readonly HashCheckpoint[];
}

export interface DriverCounters {
  readonly mailboxDepth: number;
  /** Frames lost because the input queue was full. */
  readonly framesLost: number;
  /** Messages dropped because they were malformed or not for this member. */
  readonly malformed: number;
  readonly messagesSent: number;
  /** Number of client batches without an outcome yet. */
  readonly proposals: number;
  readonly readsWaiting: number;
  /** Numbers of client commands written and read since the start. */
  readonly writes: number;
  readonly reads: number;
  /** Whether the disk is full, so that the node rejects writes. */
  readonly readOnly: boolean;
  readonly unstoredBytes: number;
  readonly snapshotTransfers: number;
  readonly snapshotsSent: number;
}

export interface DriverStatus extends DriverCounters {
  readonly raft: RaftStatus;
  /** Whether this member itself votes. False while only a former identity of the node does. */
  readonly isVoter: boolean;
  readonly keys: number;
  readonly dataBytes: number;
}

/** `malformed` is the number of messages that the frame decoder dropped. */
export function describeDriver(parts: NodeParts, malformed: number): DriverStatus {
  const { machine, inputs, outbox, proposals, reads, applier, pipeline, snapshots } = parts;
  const { id, configuration } = parts.raft.status();
  return {
    raft: describeRaft(parts),
    isVoter: configuration.voters.includes(id),
    keys: machine.keyCount,
    dataBytes: machine.byteSize,
    mailboxDepth: inputs.depth,
    framesLost: inputs.overflowed,
    malformed,
    messagesSent: outbox.sent,
    proposals: proposals.count,
    readsWaiting: reads.waiting,
    writes: applier.writes,
    reads: reads.served,
    readOnly: pipeline.isFull,
    unstoredBytes: pipeline.unstoredBytes,
    snapshotTransfers: snapshots.transfers.count,
    snapshotsSent: snapshots.transfers.completed,
  };
}

function describeRaft(parts: NodeParts): RaftStatus {
  const { raft, storage, machine, watch, options, checkpoints } = parts;
  const { tickMs } = options;
  const status = raft.status();
  const { configuration } = status;
  const { promoting } = parts.membership;
  const { refusals, rejections } = parts.decisions.reasons();
  return {
    level: machine.level,
    role: status.role,
    term: status.term,
    vote: nodeOrNull(status.vote),
    leader: nodeOrNull(status.leader),
    ...describeLog(raft, machine.lastApplied),
    snapshotIndex: storage.snapshot()?.index ?? 0,
    electionElapsedMs: watch.elapsedTicks * tickMs,
    electionTimeoutMs: watch.timeoutTicks * tickMs,
    voters: nodesOf(configuration.voters),
    learners: nodesOf([...configuration.learners, ...configuration.learnersNext]),
    joint: configuration.outgoing.length > 0,
    ...(configuration.voters.includes(status.id) ? {} : { lacksVote: true }),
    ...(promoting.length === 0 ? {} : { promoting: nodesOf(promoting) }),
    progress: status.progress.map(progress => describeFollower(progress, parts)),
    votesGranted: nodesOf(raft.votes),
    ...(refusals.length === 0 ? {} : { refusals }),
    ...(rejections.length === 0 ? {} : { rejections }),
    checkpoints: checkpoints.recent,
  };
}

function describeFollower(progress: ProgressStatus, parts: NodeParts): FollowerProgress {
  const transfer = parts.snapshots.transfers.to(progress.id);
  const behindBytes = behindBytesOf(progress, parts);
  return {
    node: nodeOf(progress.id),
    ...(incarnationOf(progress.id) === 0 ? {} : { incarnation: incarnationOf(progress.id) }),
    state: progress.state,
    match: progress.match,
    next: progress.next,
    inflight: progress.inflightMessages,
    active: progress.recentActive || progress.isReplyOptional,
    learner: progress.isLearner,
    ...(transfer === undefined
      ? {}
      : { snapshotBytes: transfer.acknowledged, snapshotTotalBytes: transfer.totalBytes }),
    ...(behindBytes !== undefined && { behindBytes }),
  };
}

function behindBytesOf(
  { id, heldIndex }: ProgressStatus,
  { snapshots, storage }: NodeParts,
): number | undefined {
  if (heldIndex === null) return undefined;
  const transfer = snapshots.transfers.to(id);
  return (
    storage.bytesAfter(heldIndex) + (transfer === undefined ? 0 : transfer.totalBytes - transfer.acknowledged)
  );
}

function nodeOrNull(id: RaftId): number | null {
  return id === NONE ? null : nodeOf(id);
}

function nodesOf(ids: readonly RaftId[]): readonly number[] {
  return [...new Set(ids.map(id => nodeOf(id) as number))].sort((a, b) => a - b);
}
