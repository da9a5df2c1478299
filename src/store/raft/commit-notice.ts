/**
 * Leader: sends a new commit index to followers when no other message carries it (`deferCommitNotice`, `lazyCommitNotice`).
 *
 * @module
 */

import { sendAppend } from './replication.ts';
import type { RaftState } from './state.ts';
import type { Progress } from './tracker/progress.ts';
import { NONE, type RaftId } from './types/ids.ts';

/** Returns whether the leader must send messages only to announce the commit index. A follower whose clients wait is told at once. */
export function mustNotifyCommit(state: RaftState): boolean {
  if (!state.owesCommitNotice) return false;
  if (mustNotifyEveryone(state)) return true;
  for (const [index = 0] of state.awaitingCommit.values()) if (index <= state.log.committed) return true;
  return false;
}

/**
 * Entries in flight make a notice unnecessary, because the next append or commit announces the index too. A membership change is always
 * announced at once, because it may remove this leader.
 */
function mustNotifyEveryone({ log, pendingConfIndex, config, transferee }: RaftState): boolean {
  if (pendingConfIndex > log.applied) return true;
  return log.committed === log.lastIndex && (!config.lazyCommitNotice || transferee !== NONE);
}

/** Sends the commit index to the followers that need it now, unless they have received it with entries. */
export function notifyCommit(state: RaftState): void {
  const { committed } = state.log;
  if (mustNotifyEveryone(state)) notifyEveryone(state);
  for (const [id, indexes] of state.awaitingCommit) {
    let newest = 0;
    while (indexes[0] !== undefined && indexes[0] <= committed) newest = indexes.shift() ?? 0;
    if (indexes.length === 0) state.awaitingCommit.delete(id);
    const progress = state.tracker.get(id);
    if (progress !== undefined && progress.sentCommit < newest) notify(state, progress);
  }
}

/** Returns whether the next tick announces the commit index. It does not if later entries are in flight, since they will announce it. */
export const notifiesCommitOnTick = ({ owesCommitNotice, log }: RaftState): boolean =>
  owesCommitNotice && log.committed === log.lastIndex;

export function notifyCommitOnTick(state: RaftState): void {
  if (notifiesCommitOnTick(state)) notifyEveryone(state);
}

/** Registers that member `id` waits for the commit of the entry at `index`. */
export function awaitCommit(state: RaftState, id: RaftId, index = state.log.lastIndex): void {
  const progress = state.tracker.get(id);
  if (!state.config.deferCommitNotice || id === state.id || progress === undefined) return;
  state.flow.awaited(progress, index);
  if (progress.sentCommit >= index) return;
  const indexes = state.awaitingCommit.get(id) ?? [];
  const before = indexes.findLastIndex(other => other <= index);
  if (before < 0 || indexes[before] !== index) indexes.splice(before + 1, 0, index);
  state.awaitingCommit.set(id, indexes);
  if (index <= state.log.committed) state.owesCommitNotice = true;
}

function notifyEveryone(state: RaftState): void {
  state.owesCommitNotice = false;
  for (const progress of state.tracker.members) if (progress.id !== state.id) notify(state, progress);
}

function notify(state: RaftState, progress: Progress): void {
  if (progress.canLearnCommit(state.log.committed)) sendAppend(state, progress, true);
}
