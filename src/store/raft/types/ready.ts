/**
 * Work that the core requests: store, send, apply, reply (dissertation 10.2.1; `Ready` in etcd-io/raft).
 *
 * In asynchronous mode (`asyncStorageWrites`, which the driver uses) all `messages` may leave at once. They include the storage work:
 * `StorageAppend` to `APPEND_THREAD` and `StorageApply` to `APPLY_THREAD`. Messages that depend on durability are in their `responses`. In
 * synchronous mode the caller stores `hardState`, `entries` and `snapshot`, then sends `messages`, applies `committedEntries`, and calls
 * `advance()`.
 *
 * In both modes, a snapshot must not become durable before the term in which the core has handed it out, or its entries.
 *
 * @module
 */
import type { Entry } from './entry.ts';
import type { RaftId } from './ids.ts';
import type { HardState, Message } from './message.ts';
import type { Snapshot } from './snapshot.ts';

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

export interface SoftState {
  readonly leader: RaftId;
  readonly role: Role;
}

/** The read `context` may be answered once all entries up to `index` are applied. */
export interface ReadState {
  readonly index: number;
  readonly context: string;
  /** From the leader's `ReadIndexReply`. */
  readonly timeMs?: number;
}

export interface Ready {
  /** Null if unchanged since the last Ready. */
  readonly softState: SoftState | null;
  readonly hardState: HardState | null;
  readonly readStates: readonly ReadState[];
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | null;
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
  /** There are entries to store, or the term or vote changed. The write must be synced before any dependent message leaves. */
  readonly mustSync: boolean;
}
