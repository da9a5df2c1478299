/**
 * All messages that the core sends or receives, as one discriminated union.
 *
 * The messages are those of etcd-io/raft, with the names of the Raft paper. `from` and `to` are raft ids (`NONE` = 0). A message with `term`
 * 0 is local or forwarded and carries no term.
 *
 * @module
 */
import type { Entry } from './entry.ts';
import type { RaftId } from './ids.ts';
import type { Snapshot } from './snapshot.ts';

interface Envelope {
  readonly from: RaftId;
  readonly to: RaftId;
  readonly term: number;
}

/** AppendEntries RPC (paper, Figure 2). `entries` follow the entry `prevLogIndex`/`prevLogTerm`. */
export interface AppendEntries extends Envelope {
  readonly type: 'AppendEntries';
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

/** If accepted, the follower's log matches the leader's log up to `index`. If rejected, the hints let the leader skip whole terms backwards. */
export interface AppendEntriesReply extends Envelope {
  readonly type: 'AppendEntriesReply';
  readonly index: number;
  readonly reject: boolean;
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/** RequestVote RPC (paper, Figure 2). `forced` marks a leadership transfer: voters then ignore that they still have a leader (dissertation 4.2.3). */
export interface RequestVote extends Envelope {
  readonly type: 'RequestVote' | 'PreVote';
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  readonly forced: boolean;
}

export interface RequestVoteReply extends Envelope {
  readonly type: 'RequestVoteReply' | 'PreVoteReply';
  readonly reject: boolean;
}

/** Carries only the description of a snapshot. The driver sends the bytes separately, in chunks. */
export interface InstallSnapshot extends Envelope {
  readonly type: 'InstallSnapshot';
  readonly snapshot: Snapshot;
}

/** `readSequence` is the position of the newest unconfirmed ReadIndex request, or 0 if there is none. */
export interface Heartbeat extends Envelope {
  readonly type: 'Heartbeat';
  readonly commit: number;
  readonly readSequence: number;
  /**
   * Marks a heartbeat that reports only that the leader is alive. Its receiver has the whole log and has replied since the last quorum
   * check. The transport may therefore call `Raft.onLeaderContact` on the receiver instead of delivering the message. The flag is not sent over
   * the network.
   */
  readonly quiet?: true;
}

export interface HeartbeatReply extends Envelope {
  readonly type: 'HeartbeatReply';
  readonly readSequence: number;
}

/** Leadership transfer (dissertation 3.10): the receiver starts an election at once. */
export interface TimeoutNow extends Envelope {
  readonly type: 'TimeoutNow';
}

/** Forwards a client's entries to the leader. */
export interface Propose extends Envelope {
  readonly type: 'Propose';
  readonly entries: readonly Entry[];
}

/** `context` identifies the read. A driver must never use the same context twice (etcd issue 20418). */
export interface ReadIndexRequest extends Envelope {
  readonly type: 'ReadIndex';
  readonly context: string;
}

export interface ReadIndexReply extends Envelope {
  readonly type: 'ReadIndexReply';
  readonly index: number;
  readonly context: string;
  /** The leader's driver may add its log time. The core only passes the time on. */
  readonly timeMs?: number;
}

/** `from` is the node that is to become leader, also when a follower forwards the message. */
export interface TransferLeader extends Envelope {
  readonly type: 'TransferLeader';
}

/** Messages that nodes send to each other. */
export type PeerMessage =
  | AppendEntries
  | AppendEntriesReply
  | RequestVote
  | RequestVoteReply
  | InstallSnapshot
  | Heartbeat
  | HeartbeatReply
  | TimeoutNow
  | Propose
  | ReadIndexRequest
  | ReadIndexReply
  | TransferLeader;

/** Work for the append thread: it makes everything here durable, then delivers `responses` to peers or back to the core. */
export interface StorageAppend extends Envelope {
  readonly type: 'StorageAppend';
  readonly entries: readonly Entry[];
  /** Term, vote and commit index to store. Null if they did not change. */
  readonly hardState: HardState | null;
  readonly snapshot: Snapshot | null;
  readonly responses: readonly (PeerMessage | StorageAppendReply)[];
}

/** Reports that everything up to `index`/`logTerm` is durable (0/0: no entry), and also `snapshot`, if present. */
export interface StorageAppendReply extends Envelope {
  readonly type: 'StorageAppendReply';
  readonly index: number;
  readonly logTerm: number;
  readonly snapshot: Snapshot | null;
}

/** Work for the apply thread: it applies `entries` to the state machine, then delivers `responses`. */
export interface StorageApply extends Envelope {
  readonly type: 'StorageApply';
  readonly entries: readonly Entry[];
  readonly responses: readonly StorageApplyReply[];
}

export interface StorageApplyReply extends Envelope {
  readonly type: 'StorageApplyReply';
  readonly entries: readonly Entry[];
}

/** Messages that a node sends only to itself. They never come from another node. */
export type LocalMessage =
  | (Envelope & { readonly type: 'Hup' | 'Beat' | 'CheckQuorum' | 'Unreachable' | 'ForgetLeader' })
  | (Envelope & { readonly type: 'SnapshotStatus'; readonly reject: boolean });

export type StorageMessage = StorageAppend | StorageAppendReply | StorageApply | StorageApplyReply;

export type Message = PeerMessage | LocalMessage | StorageMessage;

/** State that must be durable before a reply that depends on it is sent (paper, Figure 2, persistent state). */
export interface HardState {
  readonly term: number;
  readonly vote: RaftId;
  readonly commit: number;
}
