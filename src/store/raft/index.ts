/**
 * The Raft core: a pure state machine without I/O.
 *
 * @module
 */

export type { RaftConfig } from './config.ts';
export { entriesBytes, entryBytes, payloadBytes, prefixWithin } from './log/entry-size.ts';
export type { LogReader } from './log/log-reader.ts';
export { Raft } from './raft.ts';
export type { ProgressStatus, RaftStatus } from './status.ts';
export type { ProgressState } from './tracker/progress.ts';
export {
  type ConfChange,
  type ConfChangeKind,
  type ConfChangeOperation,
  decodeConfChange,
  encodeConfChange,
  encodeSimpleConfChange,
  LEAVE_JOINT,
  type Transition,
} from './types/conf-change.ts';
export { EMPTY_DATA, type Entry, type EntryType } from './types/entry.ts';
export { RaftError, type RaftErrorCode } from './types/errors.ts';
export { APPEND_THREAD, APPLY_THREAD, NONE, type RaftId, raftId } from './types/ids.ts';
export type * from './types/message.ts';
export type { ReadState, Ready, Role, SoftState } from './types/ready.ts';
export type { ConfState, Snapshot } from './types/snapshot.ts';
