/**
 * What has become of a write that a user has typed, as far as the nodes have proved it.
 *
 * @module
 */
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import type { WriteCopy } from './followed.ts';

/** Why the outcome of a write is still unknown. */
export type Doubt =
  /** A log has the write in an entry that may still be committed. */
  | 'uncommitted'
  /** The node that got the write still resends it. */
  | 'resending'
  /** That node is paused or does not reply, so it may still resend the write. */
  | 'origin-silent'
  /** A delayed or clogged link holds a message with the write. */
  | 'in-flight'
  /** No leader with a majority has confirmed yet that the write is in none of its entries. */
  | 'unconfirmed'
  /** No log has the write, and its node no longer sends it. */
  | 'in-no-log'
  /** The entry has deferred the write, and its node may have sent it again in another batch. */
  | 'deferred'
  /** No node remembers all entries that it has applied since the write. */
  | 'forgotten'
  /** The host of the origin has restarted, has dropped the write for newer ones, or has never learned its batch. Only the reader of the fates can notice that. */
  | 'untracked';

export interface WriteResult {
  /** The beginning of the reply in one line, as redis-cli prints it. */
  readonly text: string;
  readonly isError: boolean;
}

export const NIL_TEXT = '(nil)';
const MAX_RESULT_LENGTH = 100;

export const writeResult = (reply: string, isError: boolean): WriteResult => ({
  text:
    reply.slice(0, MAX_RESULT_LENGTH).replace(/\n */g, ' ') + (reply.length > MAX_RESULT_LENGTH ? '…' : ''),
  isError,
});

/** A commit proves only that the store has run the command. The result says whether the command has succeeded. */
export interface CommittedWrite {
  readonly kind: 'committed';
  readonly entry: EntryPosition;
  /** Absent if the result is unknown. */
  readonly result?: WriteResult;
}

export type WriteOutcome =
  | CommittedWrite
  /** `by`: the committed entry at the index of the newest copy; null: the log is shorter, or a snapshot has replaced that entry. */
  | { readonly kind: 'replaced'; readonly by: EntryPosition | null }
  | { readonly kind: 'unknown'; readonly doubt: Doubt };

export interface WriteFate {
  /** Unique among all hosts and their starts. */
  readonly id: string;
  /** The node that got the write from its client. */
  readonly origin: number;
  readonly outcome: WriteOutcome;
  /** All entries in which the write was seen before its commit, oldest first. `storedBy` is empty for an entry that no log has any more. */
  readonly copies: readonly WriteCopy[];
  /** The members that have not replied to the last query. Their logs count as they were last seen. */
  readonly silent: readonly number[];
}

/** The cluster keeps this many characters of a typed line. */
export const TYPED_LINE_LENGTH = 100;

/** One item of the `debug` variable `fates`. */
export interface ListedFate {
  readonly fate: WriteFate;
  /** The beginning of the typed line, while its client waits for the reply. */
  readonly waitingLine: string | null;
}

/** Whether nothing more can happen to the write. A replaced entry stays in a log until the leader reaches that node. */
export const isFinal = ({ outcome, copies }: Pick<WriteFate, 'outcome' | 'copies'>): boolean =>
  outcome.kind === 'committed' ||
  (outcome.kind === 'replaced' && copies.every(({ storedBy }) => storedBy.length === 0));
