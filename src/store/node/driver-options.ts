/**
 * Settings of a driver, with defaults and limits.
 *
 * @module
 */
import { OPEN_BYTES } from '../kv/limits.ts';
import type { RaftId } from '../raft/types/ids.ts';
import { NodeError } from './node-error.ts';
import type { NodeIndex } from './peer-id.ts';
import type { NodePhase } from './phase.ts';

export interface DriverOptions {
  readonly node: NodeIndex;
  readonly raftId: RaftId;
  /** Number of starts of the node's directory. Each start of a raft id has its own number. */
  readonly epoch: number;
  readonly tickMs: number;
  readonly electionTicks: number;
  /** Largest random election timeout; `electionTicks` is the smallest. Default 2 × `electionTicks` - 1. */
  readonly electionTicksMax?: number;
  readonly heartbeatTicks: number;
  /** Work that needs no exact time waits for up to this many ticks (`batchTicks` of the core). Default 1. */
  readonly batchTicks?: number;
  /** These three are rules of the core, which only experiments turn off. Default true. Lease reads need the quorum check. */
  readonly preVote?: boolean;
  readonly checkQuorum?: boolean;
  readonly concedes?: boolean;
  readonly limits?: Partial<DriverLimits>;
  /** Allows `lease` reads without a quorum round. In return, the node does not vote during the first election timeout after each start. */
  readonly leaseReads?: boolean;
  /**
   * Other nodes may have other timeouts, because their hosts read configs of their own. A lease then relies only on `COMMON_VOTE_DELAY_MS`,
   * and this node keeps that delay even if its election timeout is shorter or it does not use leases itself.
   */
  readonly mixedConfigs?: boolean;
  /**
   * Followers without waiting clients may receive a new commit index only with the next tick, if no other message carries it
   * (`lazyCommitNotice` of the core). Default true.
   */
  readonly lazyCommitNotice?: boolean;
  /** A requested snapshot removes the whole log before it, so that deleted values leave the disk. Default false. */
  readonly purgesLog?: boolean;
  /** Default `serving`, for a node without subscribers. `differs` if the node was in that phase before its start. */
  readonly startPhase?: NodePhase;
}

/** Limits on memory are in bytes or counts. All times are in ticks, so that a driver measures time only by `tick` calls. */
export interface DriverLimits {
  /** Maximum number of frames that wait for a turn. Further frames are lost, as on a link. */
  readonly mailboxFrames: number;
  /** Maximum number of client batches and reads that wait or are in progress. Further ones are rejected as `overloaded`. */
  readonly clientBatches: number;
  readonly clientBytes: number;
  /** Maximum size of one batch. Larger batches are rejected as `too-large`. */
  readonly batchBytes: number;
  /** A batch above this size enters the log in parts of this size. Smaller batches pass the waiting ones. */
  readonly largeBatchBytes: number;
  /**
   * Maximum number of batches sent to a leader and not yet applied. Further batches wait on this node. Must be below the window of the state
   * machine.
   */
  readonly proposalsInFlight: number;
  readonly proposalTimeoutTicks: number;
  readonly readTimeoutTicks: number;
  readonly readContextsInFlight: number;
  /** Number of commands that are applied in one turn before the node handles messages again. */
  readonly applyCommandsPerTurn: number;
  /**
   * Maximum size of the committed entries that were read from the log and are not yet applied. After a start, the whole log may have to be
   * applied.
   */
  readonly unappliedBytes: number;
  /** Maximum size of the entries in one AppendEntries. */
  readonly messageBytes: number;
  /** This limit and the next one apply to a short link. They grow with the round trip, up to eight times (`RoundTrips`). */
  readonly inflightMessages: number;
  /** Maximum size of the entries in flight to one follower. When a follower returns, one turn may have to read and encode this much again. */
  readonly inflightBytes: number;
  /** Maximum size of the unacknowledged entries that the leader repeats with the next ones over a link that loses messages. */
  readonly repeatBytes: number;
  /** A follower whose acknowledgement is not needed gets entries at once only if this many bytes wait for it. Fewer bytes wait for the next tick. */
  readonly thriftyBytes: number;
  /** Maximum unapplied payload in the leader's log. Further proposals wait. */
  readonly uncommittedBytes: number;
  /**
   * Maximum size of the entries that were passed to the storage and are not yet durable. Above it, the node accepts no AppendEntries and no
   * proposals.
   */
  readonly unstoredBytes: number;
  /** The node creates a snapshot after it has applied this much since the last one. */
  readonly snapshotLogBytes: number;
  readonly snapshotLogEntries: number;
  /** The same for work, in steps of Lua. The default is about a second. */
  readonly snapshotSteps: number;
  /**
   * Above this size, the next snapshot of the state waits until the log has grown by the excess. Otherwise a few changes would write the
   * whole state again.
   */
  readonly largeStateBytes: number;
  /** Memory of the small collections that commands have used lately. The others are packed. */
  readonly openCollectionBytes: number;
  /** Number of entries that stay in the log behind a snapshot, for slow followers. */
  readonly logTailEntries: number;
  /** The same limit in bytes. A follower that lacks more gets a snapshot sooner. */
  readonly logTailBytes: number;
  readonly snapshotChunkBytes: number;
  /** Largest window of one snapshot transfer. */
  readonly snapshotChunksInFlight: number;
  /** Number of bytes of a new snapshot that are written in one turn. This takes less than a millisecond, so clients hardly wait for it. */
  readonly snapshotSliceBytes: number;
  /** The nodes compare state hashes at log indexes divisible by this number. */
  readonly stateHashEvery: number;
  /** Interval at which a leader lets all members compare their state hashes, whatever the index is. Default: never. */
  readonly auditTicks: number;
}

export const DEFAULT_DRIVER_LIMITS: DriverLimits = {
  mailboxFrames: 4096,
  clientBatches: 8192,
  clientBytes: 256 * 1024 * 1024,
  batchBytes: 160 * 1024 * 1024,
  largeBatchBytes: 256 * 1024,
  proposalsInFlight: 512,
  proposalTimeoutTicks: 0,
  readTimeoutTicks: 0,
  readContextsInFlight: 256,
  applyCommandsPerTurn: 4096,
  unappliedBytes: 1024 * 1024,
  messageBytes: 1024 * 1024,
  inflightMessages: 256,
  inflightBytes: 4 * 1024 * 1024,
  repeatBytes: 64 * 1024,
  thriftyBytes: 64 * 1024,
  uncommittedBytes: 64 * 1024 * 1024,
  unstoredBytes: 64 * 1024 * 1024,
  snapshotLogBytes: 64 * 1024 * 1024,
  snapshotLogEntries: 100_000,
  snapshotSteps: 100_000_000,
  largeStateBytes: 32 * 1024 * 1024,
  openCollectionBytes: OPEN_BYTES,
  logTailEntries: 5_000,
  logTailBytes: 32 * 1024 * 1024,
  snapshotChunkBytes: 256 * 1024,
  snapshotChunksInFlight: 128,
  snapshotSliceBytes: 64 * 1024,
  stateHashEvery: 256,
  auditTicks: Number.POSITIVE_INFINITY,
};

/** Default timeout of requests, in election timeouts. It is long enough for an election and a retry after it. */
const TIMEOUT_ELECTIONS = 6;

/**
 * Time for which every node of a cluster with `mixedConfigs` rejects candidates, after a message from its leader and after its start. It
 * is a constant, because a host can restart with another config while a lease that it confirmed still runs. Never lower it: during a
 * rolling upgrade, the leader relies on the value of its own version.
 */
export const COMMON_VOTE_DELAY_MS = 150;

/** Returns `COMMON_VOTE_DELAY_MS` in ticks. Two ticks can pass at the moment in which a message arrives, so they do not count. */
export const commonVoteDelayTicks = (tickMs: number): number => Math.ceil(COMMON_VOTE_DELAY_MS / tickMs) + 2;

export type ResolvedOptions = Required<Omit<DriverOptions, 'limits'>> & { readonly limits: DriverLimits };

/** @throws NodeError `invalid-option` */
export function resolveOptions(options: DriverOptions): ResolvedOptions {
  const { electionTicks, heartbeatTicks, tickMs, epoch } = options;
  const { proposalTimeoutTicks, readTimeoutTicks, ...limits } = {
    ...DEFAULT_DRIVER_LIMITS,
    ...options.limits,
  };
  const timeoutTicks = electionTicks * TIMEOUT_ELECTIONS;
  const resolved: ResolvedOptions = {
    batchTicks: 1,
    preVote: true,
    checkQuorum: true,
    concedes: true,
    leaseReads: false,
    mixedConfigs: false,
    lazyCommitNotice: true,
    purgesLog: false,
    startPhase: 'serving',
    electionTicksMax: 2 * electionTicks - 1,
    ...options,
    limits: {
      proposalTimeoutTicks: proposalTimeoutTicks || timeoutTicks,
      readTimeoutTicks: readTimeoutTicks || timeoutTicks,
      ...limits,
    },
  };
  for (const [name, value] of Object.entries({ ...resolved.limits, tickMs, epoch, heartbeatTicks })) {
    if (!(value > 0)) throw new NodeError('invalid-option', `${name} must be positive, not ${value}`);
  }
  if (electionTicks <= heartbeatTicks) {
    throw new NodeError('invalid-option', 'electionTicks must be greater than heartbeatTicks');
  }
  if (resolved.electionTicksMax < electionTicks) {
    throw new NodeError('invalid-option', 'electionTicksMax must not be less than electionTicks');
  }
  if (resolved.leaseReads && !resolved.checkQuorum) {
    throw new NodeError('invalid-option', 'leaseReads needs checkQuorum');
  }
  // Both bounds of the election timeout move, so that its random range stays as wide.
  const missingTicks = resolved.mixedConfigs ? Math.max(0, commonVoteDelayTicks(tickMs) - electionTicks) : 0;
  const { electionTicks: minTicks, electionTicksMax: maxTicks, ...others } = resolved;
  return { electionTicks: minTicks + missingTicks, electionTicksMax: maxTicks + missingTicks, ...others };
}
