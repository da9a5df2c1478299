/**
 * The messages that one node sends to another node in one turn. They are encoded, but the router can drop, delay, duplicate or filter each
 * of them without decoding it.
 *
 * @module
 */
import type { RaftId } from '../../raft/types/ids.ts';
import type { NodeIndex } from '../peer-id.ts';

/**
 * Message `i` has the kind `MESSAGE_KINDS[kinds[i]]` and the bytes `body[ends[i - 1] ?? 0 .. ends[i]]`. The arrays are plain, because a
 * typed array costs several microseconds each time it passes from thread to thread.
 */
export interface Frame {
  readonly from: NodeIndex;
  readonly to: NodeIndex;
  readonly kinds: readonly number[];
  readonly ends: readonly number[];
  /** The body of an outgoing frame owns its whole ArrayBuffer, so that it can be transferred. */
  readonly body: Uint8Array;
  /** Size of the body, for frames that create their body only on demand (`message-frame.ts`). */
  readonly bytes?: number;
  /** Present if the frame contains only one quiet heartbeat. A follower of this leader may then be notified in another way. */
  readonly quiet?: QuietHeartbeat;
  /** Trace number of each message, 0 for none. Absent if nothing is traced. */
  readonly ids?: readonly number[];
}

/** Size of a frame's body. */
export const bodyBytes = (frame: Frame): number => frame.bytes ?? frame.body.length;

export interface QuietHeartbeat {
  readonly leader: RaftId;
  readonly term: number;
}

/** The position in this list is the number on the wire. The names are the values that `filter FROM TO TYPE` accepts. */
export const MESSAGE_KINDS = [
  'AppendEntries',
  'AppendEntriesReply',
  'RequestVote',
  'RequestVoteReply',
  'PreVote',
  'PreVoteReply',
  'Heartbeat',
  'HeartbeatReply',
  'InstallSnapshot',
  'SnapshotChunk',
  'SnapshotChunkReply',
  'TimeoutNow',
  'Propose',
  'ProposeRefused',
  'ReadIndex',
  'ReadIndexReply',
  'TransferLeader',
  'StateHash',
  // No node sends this kind. It keeps the numbers of the next ones.
  'Removed',
  'ClockQuery',
  'ClockReading',
  'Publish',
  'PublishReply',
  'CommitHint',
  'ProposeQuery',
] as const;

export type MessageKind = (typeof MESSAGE_KINDS)[number];
