/**
 * Leader: appends proposals to its own log and replicates them (paper 5.3). Checks proposed membership changes (section 6), and limits the
 * payload that is not yet applied.
 *
 * @module
 */

import { payloadBytes, REFUSED_CHANGE_DATA } from './log/entry-size.ts';
import { replicate } from './replication.ts';
import type { RaftState } from './state.ts';
import { applyChange, isJoint } from './tracker/changer.ts';
import { decodeConfChange } from './types/conf-change.ts';
import type { Entry } from './types/entry.ts';
import { RaftError } from './types/errors.ts';
import { NONE } from './types/ids.ts';

/** An entry that has no index and term yet. */
type EntryDraft = Pick<Entry, 'type' | 'data'>;

/**
 * Reserves space for a payload. Empty payloads are always accepted. So is any payload when nothing else is pending; otherwise an entry
 * larger than the limit could never be proposed.
 */
function reserve(state: RaftState, bytes: number): boolean {
  const total = state.uncommittedBytes + bytes;
  if (state.uncommittedBytes > 0 && bytes > 0 && total > state.config.maxUncommittedBytes) return false;
  state.uncommittedBytes = total;
  return true;
}

/** Releases the space of applied payloads. */
export function releaseUncommitted(state: RaftState, entries: readonly Entry[]): void {
  state.uncommittedBytes = Math.max(0, state.uncommittedBytes - payloadBytes(entries));
}

/** @returns false if the entries exceed the limit on uncommitted bytes; nothing was appended then */
export function appendToOwnLog(state: RaftState, drafts: readonly EntryDraft[]): boolean {
  const { log, term } = state;
  const first = log.lastIndex + 1;
  const entries = drafts.map(
    (draft, at): Entry => ({ index: first + at, term, type: draft.type, data: draft.data }),
  );
  if (!reserve(state, payloadBytes(entries))) return false;
  log.append(entries);
  // The leader acknowledges its own entries like any other member: once they are on its disk.
  state.sendAfterAppend({
    type: 'AppendEntriesReply',
    from: state.id,
    to: state.id,
    term,
    index: first + entries.length - 1,
    reject: false,
    hintIndex: 0,
    hintTerm: 0,
  });
  return true;
}

const REFUSED_CHANGE: EntryDraft = { type: 'normal', data: REFUSED_CHANGE_DATA };

/**
 * Returns whether a membership change may be proposed. Only one change may be pending. During joint consensus, only leaving it is allowed;
 * otherwise, leaving is not allowed. The change must also be applicable, because a committed change that cannot be applied would stop every
 * node. No other change is pending, so the current membership is the one to which the change will apply.
 */
function mayChange(state: RaftState, draft: EntryDraft, pendingIndex: number): boolean {
  if (state.config.disableConfChangeValidation) return true;
  if (pendingIndex > state.log.applied) return false;
  const { membership, configuration } = state.tracker;
  try {
    const change = decodeConfChange(draft);
    applyChange(membership, change, state.changeContext());
    return isJoint(configuration) === (change.operations.length === 0);
  } catch (error) {
    if (error instanceof RaftError) return false;
    throw error;
  }
}

/**
 * Appends and replicates `drafts`. A membership change that is not allowed at present is replaced with an empty entry.
 * @throws RaftError `proposal-dropped`; nothing was appended then
 */
export function proposeAsLeader(state: RaftState, drafts: readonly EntryDraft[]): void {
  if (state.tracker.self === undefined || state.transferee !== NONE) {
    throw new RaftError('proposal-dropped');
  }
  let pendingIndex = state.pendingConfIndex;
  const nextIndex = state.log.lastIndex + 1;
  const checked = drafts.map((draft, at) => {
    if (draft.type === 'normal') return draft;
    if (!mayChange(state, draft, pendingIndex)) return REFUSED_CHANGE;
    pendingIndex = nextIndex + at;
    return draft;
  });
  if (!appendToOwnLog(state, checked)) throw new RaftError('proposal-dropped');
  state.pendingConfIndex = pendingIndex;
  replicate(state, payloadBytes(checked));
}
