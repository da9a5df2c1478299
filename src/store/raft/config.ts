/**
 * Settings of one Raft node.
 *
 * @module
 */
import { RaftError } from './types/errors.ts';
import type { RaftId } from './types/ids.ts';

/** Settings that the caller passes. Every setting except the first four has a default. */
export interface RaftConfig {
  readonly id: RaftId;
  /** A follower that receives nothing from a leader for this many ticks starts an election. `drawElectionTimeout` may return more. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Returns a random election timeout in ticks. The core calls it at each change of role. The usual range is [E, 2E-1], E being `electionTicks`. */
  readonly drawElectionTimeout: () => number;
  /** Index up to which the state machine has already applied the log, from its snapshot or its own disk. Default 0. */
  readonly applied?: number;
  /** A node asks whether it could win an election before it raises its term (dissertation 9.6). Default true. */
  readonly preVote?: boolean;
  /**
   * A leader without a quorum steps down, and voters reject other candidates while they receive messages from a leader (dissertation 6.2,
   * 4.2.3). Default true.
   */
  readonly checkQuorum?: boolean;
  /**
   * A candidate that a majority has rejected becomes a follower and restarts its election timer. In the paper, it stays a candidate until its
   * timer expires. Default true.
   */
  readonly concedes?: boolean;
  /**
   * Length of the promise on which a leader's lease relies (`RaftState.isBoundByPromise`), in ticks. Default 0: the node promises nothing, so
   * no leader may use a lease.
   */
  readonly votesAfterTicks?: number;
  /**
   * With `asyncStorageWrites`: vote requests leave before the candidate's term and log are durable. This can lose committed entries, and exists
   * because the traces of etcd-io/raft expect it. Only for tests. Default false.
   */
  readonly earlyVoteRequests?: boolean;
  /** Maximum size of the entries in one AppendEntries, in bytes. One entry is always sent, whatever its size. Default no limit. */
  readonly maxSizePerMessageBytes?: number;
  /** Maximum number of unacknowledged AppendEntries with entries per follower. Default 256. */
  readonly maxInflightMessages?: number;
  /** Maximum unacknowledged payload per follower, in bytes, checked before each send. Default no limit. */
  readonly maxInflightBytes?: number;
  /** Maximum payload that is appended but not applied, in bytes. Above it, proposals are dropped. Default no limit. */
  readonly maxUncommittedBytes?: number;
  /** Maximum size of the entries that were handed out for application and are not yet applied, in bytes. Default no limit. */
  readonly maxCommittedBytesPerReady?: number;
  /** The core requests storage work with messages (see `ready.ts`). Default false. */
  readonly asyncStorageWrites?: boolean;
  /** A leader steps down when its own membership change removes it or makes it a learner. Default true. */
  readonly stepDownOnRemoval?: boolean;
  /** Followers drop proposals instead of forwarding them. Default false. */
  readonly disableProposalForwarding?: boolean;
  /**
   * Followers learn a new commit index from the next AppendEntries that has entries. The leader sends an empty AppendEntries for it only
   * when no entries are in flight that will be committed next. Heartbeats always carry the commit index. Default false: the leader sends an
   * empty AppendEntries at once.
   */
  readonly deferCommitNotice?: boolean;
  /**
   * With `deferCommitNotice`: the leader sends the empty AppendEntries at once only to members that wait for the commit
   * (`Raft.awaitsCommit`, reads), and to all members during a membership change or a leadership transfer. The other members get it at the
   * next tick. Default false.
   */
  readonly lazyCommitNotice?: boolean;
  /** The flow control (`flow/flow.ts`): `plain` is that of etcd-io/raft. Only `paced` reads the next three settings. Default `plain`. */
  readonly flow?: 'plain' | 'paced';
  /** Maximum size of the unacknowledged entries that the leader sends again in one message (`flow/resending.ts`). Default 64 KiB. */
  readonly repeatBytes?: number;
  /** Only a majority must reply between two quorum checks (`flow/optional-replies.ts`). Default false. */
  readonly optionalReplies?: boolean;
  /**
   * The leader sends new entries at once only to as many voters as form a majority. The other voters get them with the next tick, or when
   * this many bytes of payload wait for them (`flow/thrift.ts`). Needs `checkQuorum`. Default 0: all members get them at once.
   */
  readonly thriftyBytes?: number;
  /**
   * What the leader puts off until "the next tick" waits for a multiple of this many ticks. A caller with very short ticks thus gets exact
   * timeouts without more messages. Default 1.
   */
  readonly batchTicks?: number;
  /** Appends membership changes without checking them. Only for tests. Default false. */
  readonly disableConfChangeValidation?: boolean;
}

export type ResolvedConfig = Required<RaftConfig>;

const POSITIVE = [
  'id',
  'electionTicks',
  'heartbeatTicks',
  'batchTicks',
  'maxSizePerMessageBytes',
  'maxInflightMessages',
  'maxInflightBytes',
  'maxUncommittedBytes',
  'maxCommittedBytesPerReady',
] as const;

/**
 * Fills in the defaults.
 * @throws RaftError `invalid-config`
 */
export function resolveConfig(config: RaftConfig): ResolvedConfig {
  const resolved: ResolvedConfig = {
    applied: 0,
    preVote: true,
    checkQuorum: true,
    concedes: true,
    votesAfterTicks: 0,
    earlyVoteRequests: false,
    maxSizePerMessageBytes: Number.POSITIVE_INFINITY,
    maxInflightMessages: 256,
    maxInflightBytes: Number.POSITIVE_INFINITY,
    maxUncommittedBytes: Number.POSITIVE_INFINITY,
    maxCommittedBytesPerReady: Number.POSITIVE_INFINITY,
    asyncStorageWrites: false,
    stepDownOnRemoval: true,
    disableProposalForwarding: false,
    deferCommitNotice: false,
    lazyCommitNotice: false,
    flow: 'plain',
    repeatBytes: 64 * 1024,
    optionalReplies: false,
    thriftyBytes: 0,
    batchTicks: 1,
    disableConfChangeValidation: false,
    ...config,
  };
  for (const name of POSITIVE) {
    if (!(resolved[name] > 0)) throw new RaftError('invalid-config', `${name} must be positive`);
  }
  if (resolved.electionTicks <= resolved.heartbeatTicks) {
    throw new RaftError('invalid-config', 'electionTicks must be greater than heartbeatTicks');
  }
  return resolved;
}
