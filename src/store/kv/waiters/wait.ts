/**
 * A blocked client in the replicated state, and the node at which it waits.
 *
 * @module
 */
import type { Command, Waiting } from '../execution/command.ts';
import type { Reply } from '../replies/reply.ts';

/** The blocked clients of one node, from its start until its next start. */
export interface Room {
  /** Raft id and epoch of the node, as in the header of its batches. */
  readonly origin: number;
  readonly epoch: number;
  /** No wait with an id up to this one may begin. */
  floor: number;
  /** Ids above the floor that may not begin again. */
  readonly used: Set<number>;
  /** Log time since which the node has failed to claim a result. Null while its clients are served. */
  silentSinceMs: number | null;
  readonly waits: Map<number, Wait>;
}

export interface WaitResult {
  readonly reply: Reply;
  /**
   * - `postponed`: the node cannot claim the result yet, because an element of a higher priority may still return.
   * - `reserved`: the node can claim the result.
   * - `claimed`: the node has confirmed that the client is there.
   */
  state: 'postponed' | 'reserved' | 'claimed';
  /** Log time at which the node counts as silent. Infinite unless the state awaits a claim. */
  dueMs: number;
  /** This replica's number of the batch that has pushed the element, if known. Snapshots omit it, because it matters only during that batch. */
  readonly batch: number | null;
}

export interface Wait {
  readonly room: Room;
  readonly id: number;
  /** Position in the order of arrival, over all nodes. */
  readonly ordinal: number;
  readonly database: number;
  readonly command: Command;
  readonly waiting: Waiting;
  readonly args: readonly string[];
  /** The keys of the command in their order, each once. */
  readonly keys: readonly string[];
  /** Log time of the arrival. */
  readonly sinceMs: number;
  /** Log time at which the client's timeout ends. Infinite if it has none. */
  readonly untilMs: number;
  /** Sequence number of the batch with the last record of this wait. A delayed copy of an earlier record has no effect. */
  sequence: number;
  /** Null while the client waits. */
  result: WaitResult | null;
}

/** Whether a wait has a result that its node has not claimed. */
export const isUnclaimed = ({ result }: Wait): boolean => result !== null && result.state !== 'claimed';
