/**
 * Leader: replies to ReadIndex requests (dissertation 6.4).
 *
 * @module
 */
import { awaitCommit } from './commit-notice.ts';
import type { ReadRequest } from './read-only.ts';
import { broadcastHeartbeat } from './replication.ts';
import type { RaftState } from './state.ts';
import { NONE, type RaftId } from './types/ids.ts';
import type { HeartbeatReply } from './types/message.ts';

function answer(state: RaftState, to: RaftId, index: number, context: string): void {
  if (to === NONE || to === state.id) {
    state.readStates.push({ index, context });
    return;
  }
  state.send({ type: 'ReadIndexReply', from: state.id, to, term: state.term, index, context });
  awaitCommit(state, to, index);
}

/** Asks the members to confirm this leader. The flow may choose to ask only as many as form a majority. */
function ask(state: RaftState): void {
  broadcastHeartbeat(state, state.flow.beginRead(state.reads.heartbeatPosition));
}

/** Handles a read request of this node or of a follower. */
export function readIndex(state: RaftState, request: ReadRequest): void {
  if (state.reads.isFull) return;
  if (state.reads.isWaitingFor(request) && state.flow.repeatRead()) {
    ask(state);
    return;
  }
  // A new leader serves no read until it has committed an entry of its own term. For example, the old leader has committed entry 7 and
  // replied to its client, but has crashed before it told the followers. The new leader has entry 7, but its commit index is 6, so a read
  // at that index would miss an acknowledged write.
  if (!state.hasCommittedInTerm) {
    state.reads.defer(request);
    state.listener.decided({ kind: 'read-deferred', context: request.context, term: state.term });
  } else if (needsConfirmation(state, request)) ask(state);
}

/** @returns false if the request was answered at once */
function needsConfirmation(state: RaftState, request: ReadRequest): boolean {
  if (state.tracker.isSoleVoter) {
    answer(state, request.from, state.log.committed, request.context);
    return false;
  }
  state.reads.add(request, state.log.committed, state.id);
  return true;
}

/** Called when the first entry of the term is committed: continues the requests that waited for it, with one heartbeat round for all. */
export function releaseDeferredReads(state: RaftState): void {
  let isAsking = false;
  for (const request of state.reads.takeDeferred()) {
    if (needsConfirmation(state, request)) isAsking = true;
  }
  if (isAsking) ask(state);
}

/** The reply to a heartbeat confirms the reads that arrived before the heartbeat was sent. */
export function confirmReads(state: RaftState, reply: HeartbeatReply): void {
  const { reads, tracker } = state;
  const confirmed = reads.acknowledge(reply.from, reply.readSequence, tracker.configuration);
  if (confirmed.length > 0) state.flow.readsConfirmed();
  for (const { from, index, context } of confirmed) {
    if (state.listener.watchesRequests) state.listener.decided({ kind: 'read-confirmed', context });
    answer(state, from, index, context);
  }
}
