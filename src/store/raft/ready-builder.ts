/**
 * Collects pending work into a `Ready` and records what was handed out.
 *
 * @module
 */
import { mustNotifyCommit, notifyCommit } from './commit-notice.ts';
import type { RaftState } from './state.ts';
import { APPEND_THREAD, APPLY_THREAD, type RaftId } from './types/ids.ts';
import type {
  HardState,
  Message,
  PeerMessage,
  StorageAppend,
  StorageAppendReply,
  StorageApply,
  StorageApplyReply,
} from './types/message.ts';
import type { ReadState, Ready, Role, SoftState } from './types/ready.ts';

const NO_READ_STATES: readonly ReadState[] = [];

type Draft = Omit<Ready, 'messages'>;

export class ReadyBuilder {
  readonly #state: RaftState;
  #leader: RaftId;
  #role: Role;
  #hard: HardState;
  /** Synchronous mode: messages that `advance` delivers. */
  #onAdvance: Message[] = [];

  constructor(state: RaftState) {
    this.#state = state;
    this.#leader = state.leader;
    this.#role = state.role;
    this.#hard = state.hardState();
  }

  /** Called several times per turn, so it compares fields before it calls functions. */
  get hasReady(): boolean {
    const state = this.#state;
    const { log, readStates, owesCommitNotice } = state;
    const { unstable } = log;
    const hard = this.#hard;
    return (
      unstable.inProgress < unstable.end ||
      log.committed !== hard.commit ||
      state.term !== hard.term ||
      state.vote !== hard.vote ||
      state.role !== this.#role ||
      state.leader !== this.#leader ||
      readStates.length > 0 ||
      state.hasMessages ||
      (owesCommitNotice && mustNotifyCommit(state)) ||
      (log.applying < log.committed && log.hasCommittedToApply) ||
      (unstable.snapshot !== null && unstable.nextSnapshot() !== null)
    );
  }

  #hasSoftState(): boolean {
    return this.#state.role !== this.#role || this.#state.leader !== this.#leader;
  }

  #hasHardState(): boolean {
    const { term, vote, log } = this.#state;
    return log.committed !== this.#hard.commit || term !== this.#hard.term || vote !== this.#hard.vote;
  }

  /** Hands out all pending work, which counts as in progress from then on. */
  take(): Ready {
    if (mustNotifyCommit(this.#state)) notifyCommit(this.#state);
    const draft = this.#draft();
    const messages = this.#state.config.asyncStorageWrites
      ? this.#asyncMessages(draft)
      : this.#syncMessages(draft);
    this.#accept(draft);
    return {
      softState: draft.softState,
      hardState: draft.hardState,
      readStates: draft.readStates,
      entries: draft.entries,
      snapshot: draft.snapshot,
      committedEntries: draft.committedEntries,
      messages,
      mustSync: draft.mustSync,
    };
  }

  /** Synchronous mode: returns the messages that become due when the work of the last Ready is done. */
  takeOnAdvance(): readonly Message[] {
    const messages = this.#onAdvance;
    this.#onAdvance = [];
    return messages;
  }

  #draft(): Draft {
    const state = this.#state;
    const { log } = state;
    const entries = log.unstable.next();
    const soft: SoftState | null = this.#hasSoftState() ? { leader: state.leader, role: state.role } : null;
    return {
      softState: soft,
      hardState: this.#hasHardState() ? state.hardState() : null,
      readStates: state.readStates.length === 0 ? NO_READ_STATES : state.readStates,
      entries,
      snapshot: log.unstable.nextSnapshot(),
      committedEntries: log.committedToApply(),
      // No reply depends on a stored commit index or snapshot, so these need no sync.
      mustSync: entries.length > 0 || state.term !== this.#hard.term || state.vote !== this.#hard.vote,
    };
  }

  #accept(draft: Draft): void {
    const state = this.#state;
    this.#leader = state.leader;
    this.#role = state.role;
    if (draft.hardState !== null) this.#hard = draft.hardState;
    if (state.readStates.length > 0) state.readStates = [];
    state.log.unstable.acceptInProgress();
    if (draft.committedEntries.length > 0) state.log.acceptApplying(draft.committedEntries);
  }

  #asyncMessages(draft: Draft): readonly Message[] {
    const { entries, hardState, snapshot, committedEntries } = draft;
    const messages: Message[] = this.#state.takeOutbox();
    const hasWork =
      entries.length > 0 || hardState !== null || snapshot !== null || this.#state.hasAfterAppend;
    if (hasWork) messages.push(this.#storageAppend(draft));
    if (committedEntries.length > 0) messages.push(this.#storageApply(draft));
    return messages;
  }

  #syncMessages(draft: Draft): readonly Message[] {
    const { id } = this.#state;
    const messages: Message[] = this.#state.takeOutbox();
    for (const message of this.#state.takeAfterAppend()) {
      (message.to === id ? this.#onAdvance : messages).push(message);
    }
    const appended = this.#storageAppendReply(draft);
    if (appended !== null) this.#onAdvance.push(appended);
    if (draft.committedEntries.length > 0) this.#onAdvance.push(this.#storageApplyReply(draft));
    return messages;
  }

  #storageAppend(draft: Draft): StorageAppend {
    const responses: (PeerMessage | StorageAppendReply)[] = this.#state.takeAfterAppend();
    const appended = this.#storageAppendReply(draft);
    if (appended !== null) responses.push(appended);
    return {
      type: 'StorageAppend',
      from: this.#state.id,
      to: APPEND_THREAD,
      term: draft.hardState?.term ?? 0,
      entries: draft.entries,
      hardState: draft.hardState,
      snapshot: draft.snapshot,
      responses,
    };
  }

  /**
   * Reports the last entry of the whole log, not only of this batch, with its term. The reply also carries the current term. If another
   * leader's entries replace these entries in the meantime, the reply becomes invalid, so a replaced entry is never treated as stable.
   */
  #storageAppendReply(draft: Draft): StorageAppendReply | null {
    const { log, id, term } = this.#state;
    const hasUnstable = !log.unstable.isEmpty;
    if (!hasUnstable && draft.snapshot === null) return null;
    return {
      type: 'StorageAppendReply',
      from: APPEND_THREAD,
      to: id,
      term,
      index: hasUnstable ? log.lastIndex : 0,
      logTerm: hasUnstable ? log.lastTerm : 0,
      snapshot: draft.snapshot,
    };
  }

  #storageApply(draft: Draft): StorageApply {
    return {
      type: 'StorageApply',
      from: this.#state.id,
      to: APPLY_THREAD,
      term: 0,
      entries: draft.committedEntries,
      responses: [this.#storageApplyReply(draft)],
    };
  }

  #storageApplyReply(draft: Draft): StorageApplyReply {
    return {
      type: 'StorageApplyReply',
      from: APPLY_THREAD,
      to: this.#state.id,
      term: 0,
      entries: draft.committedEntries,
    };
  }
}
