/**
 * Leader: thrifty replication (`thriftyBytes`). The leader sends new entries at once only to as many voters as form a majority with this
 * node. The other voters get them with the next tick, or when enough bytes wait for them. A commit needs only the majority. This saves
 * wake-ups, syncs and replies of members whose acknowledgement no commit needs (Moraru et al., "There Is More Consensus in Egalitarian
 * Parliaments", 2013, section 6.2).
 *
 * The deferred members are also not asked to confirm the leader for reads (`reads.ts`).
 *
 * After each quorum check, the followers *race*: the next entry goes to all of them at once, and the leader defers those that have not
 * acknowledged it when a majority has. The race compares links and disks together, and needs no clock. Until an entry comes, the replies to a
 * read decide. A race that takes longer than a tick defers nobody, and the next one begins. On such links, a saved message is worth less than
 * a reply that happens to come early.
 *
 * The deferral ends early when the chosen majority may not be enough: a message was lost, a member did not reply, or the membership changes.
 * All members then get all entries at once until the next check. If a commit takes unusually long, the leader sends to the deferred members at
 * once (`Raft.resend`).
 *
 * @module
 */

import { sendMissing } from './replication.ts';
import type { Race, RaftState } from './state.ts';
import type { Progress } from './tracker/progress.ts';
import { majorityOf } from './tracker/quorum.ts';

/** Called at each quorum check: ends all deferrals, so that the followers race again. */
export function renewThrift(state: RaftState): void {
  endThrift(state);
  state.reads.asksEveryone = false;
  if (state.role === 'leader' && state.config.thriftyBytes > 0) state.dueRace = 'any';
}

/** Call this before new entries, or the heartbeats for a read, leave. A race of entries replaces a race of reads and its result. */
export function startRaceIfDue(state: RaftState, kind: Race['kind'], position: number): void {
  if (state.dueRace !== 'any' && state.dueRace !== kind) return;
  for (const progress of state.tracker.members) progress.isDeferred = false;
  state.dueRace = kind === 'read' ? 'entry' : 'none';
  state.race = { kind, position, startTick: state.now, winners: new Set() };
}

/** Counts a follower's reply. The reply that completes a majority with this node ends the race. */
export function countInRace(
  state: RaftState,
  follower: Progress,
  kind: Race['kind'],
  position: number,
): void {
  const { race, tracker, config } = state;
  if (race?.kind !== kind || position < race.position || follower.isLearner) return;
  race.winners.add(follower.id);
  if (race.winners.size + 1 < majorityOf(tracker.configuration.voters.length)) return;
  state.race = null;
  if (state.now - race.startTick > config.batchTicks) state.dueRace = 'any';
  else deferLosers(state, race);
}

/** Defers nobody while messages are being lost or the membership changes. */
function deferLosers({ tracker, id }: RaftState, { winners }: Race): void {
  const { voters, outgoing } = tracker.configuration;
  if (outgoing.length > 0 || !voters.includes(id)) return;
  const others = tracker.members.filter(member => member.id !== id && !member.isLearner);
  if (others.some(member => member.repeats > 0)) return;
  for (const member of others)
    member.isDeferred = member.state === 'replicate' && !member.isPaced && !winners.has(member.id);
}

/** Returns whether entries for deferred members wait for the next tick. */
export const hasDeferredEntries = ({ tracker, log }: RaftState): boolean =>
  tracker.members.some(({ isDeferred, next, isPaused }) => isDeferred && next <= log.lastIndex && !isPaused);

export function sendDeferred(state: RaftState): void {
  for (const progress of state.tracker.members) if (progress.isDeferred) sendMissing(state, progress);
}

/**
 * Sends a deferred member the entry at `index`, for which its clients wait. After its own write, the member stays deferred. If it lacks a
 * committed entry, its clients wait for the writes of other nodes, so it must store those as they come.
 */
export function sendAwaited(state: RaftState, progress: Progress, index: number): void {
  if (!progress.isDeferred || progress.match >= index) return;
  if (index <= state.log.committed) endDeferral(state, progress);
  else sendMissing(state, progress);
}

/** Sends the missing entries to a deferred member at once, because this member or another one waits for them. */
export function endDeferral(state: RaftState, progress: Progress): void {
  if (!progress.isDeferred) return;
  progress.isDeferred = false;
  sendMissing(state, progress);
}

/** Ends the deferral of all members until the next quorum check. */
export function endThrift(state: RaftState): void {
  state.dueRace = 'none';
  state.race = null;
  for (const progress of state.tracker.members) endDeferral(state, progress);
}
