/**
 * The border between the rules of Raft and flow control.
 *
 * The rules decide what a message may say, and what is committed. A `Flow` decides when the leader sends, how much, and what it sends again.
 * A flow sees the leader only through `Leader` and `Member`. It cannot change the log, the commit index or a member's `match`, and it can send
 * only slices that the rules have read from the log. So a mistake in a flow can delay a commit, but cannot cause one.
 *
 * @module
 */
import type { ResolvedConfig } from '../config.ts';
import type { LogSlice } from '../log/log-slice.ts';
import type { Progress, ProgressState } from '../tracker/progress.ts';
import type { RaftId } from '../types/ids.ts';
import type { Role } from '../types/ready.ts';
import type { ConfState } from '../types/snapshot.ts';
import type { SendWindow } from './send-window.ts';

/** The progress of a member, without the methods that move `match`. */
export type Member = Readonly<Omit<Progress, 'advanceTo' | 'reset' | 'flowPaused' | 'sentCommit'>> &
  Pick<Progress, 'flowPaused' | 'sentCommit'>;

export interface Leader {
  readonly id: RaftId;
  readonly config: ResolvedConfig;
  readonly role: Role;
  readonly term: number;
  readonly now: number;
  /** Ticks since the last quorum check. */
  readonly electionElapsed: number;
  readonly log: {
    readonly lastIndex: number;
    readonly committed: number;
    term(index: number): number | undefined;
  };
  /** All members, with the leader. */
  readonly members: readonly Member[];
  readonly configuration: ConfState;
  readonly hasWaitingReads: boolean;
  /** Returns as many entries in `[from, to)` as fit, or undefined if compaction has removed them. */
  read(from: number, to: number, maxBytes?: number): LogSlice | undefined;
  /** Returns false if compaction has removed the entry before the slice. */
  send(member: Member, slice: LogSlice): boolean;
  /** As the functions of these names in `replication.ts`. */
  sendAppend(member: Member, allowEmpty: boolean): boolean;
  sendMissing(member: Member): void;
  broadcastHeartbeat(): void;
}

/** What the rules ask before they send. */
interface FlowQuestions {
  /** Whether a leader may repeat entries that the follower has committed meanwhile. */
  readonly repeatsEntries: boolean;
  /** Whether a leader may send entries to some followers later than to others. */
  readonly defersEntries: boolean;
  /** Whether something waits for `batchTick`. */
  readonly awaitsBatchTick: boolean;
  /** Maximum size of the next message. */
  messageBytes(member: Member): number;
  /** Whether the member gets its entries only with the next batch tick. */
  isDeferred(member: Member): boolean;
  /** Whether the newest entries wait for the next batch tick. */
  holdsNewEntries(member: Member): boolean;
  /** Whether entries are still on their way, so that an empty message would only use the link. */
  expectsReply(member: Member): boolean;
  /** Whether the member need not reply until the next quorum check. */
  isReplyOptional(member: Member): boolean;
  /** While the member catches up, it needs the entries after this index. Otherwise null. */
  heldIndex(member: Member): number | null;
  /** The limit on the bytes in flight to a member that catches up. */
  windowOf(member: Member): SendWindow | null;
  /** Lets the flow send a message of its choice in place of the member's next entries. Returns whether it has done so. */
  sendInstead(member: Member): boolean;
  /** Called before the heartbeats for a read. Returns whether they skip the deferred members. */
  beginRead(position: number): boolean;
  /** Called if a node repeats its request for a waiting read. Returns whether the leader only asks its followers again. */
  repeatRead(): boolean;
}

/** What the rules report. The flow may send in each of these calls. */
interface FlowEvents {
  /** The term or the role has changed. */
  reset(): void;
  /** A tick of the leader, after its quorum check. */
  tick(): void;
  batchTick(): void;
  /** Called while `recentActive` still describes the time before this check. */
  checkedQuorum(): void;
  appended(bytes: number): void;
  /** Called before the member records its next entries as sent. */
  sending(member: Member): void;
  entered(member: Member, before: ProgressState): void;
  heard(member: Member): void;
  /** @param isBehind whether a lost message may have stopped the replication to this member */
  heartbeatAnswered(member: Member, readSequence: number, isBehind: boolean): void;
  readsConfirmed(): void;
  /** Called while the acknowledged messages still count as in flight. */
  acknowledged(member: Member, index: number): void;
  /** Called when the rules have handled an acknowledgement. */
  sendMore(member: Member, index: number): void;
  /** Moves `next` back after a rejection in the state `replicate`. Returns false for a rejection without news. */
  stepBack(member: Member, rejected: number): boolean;
  /** The member's clients wait for the entry at `index`. */
  awaited(member: Member, index: number): void;
  /** Sends everything to this member at once from now on. Without a member, to all. */
  endDeferral(member?: Member): void;
  /** A commit takes so long that messages were probably lost. */
  resend(): void;
  /** The member reports that it still waits for its entries. */
  resendTo(member: Member): void;
  lossProven(member: Member): void;
}

export interface Flow extends FlowQuestions, FlowEvents {
  /** @throws RaftError `invariant-violated` */
  verify(): void;
}
