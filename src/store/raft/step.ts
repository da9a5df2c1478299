/**
 * Entry point for messages: checks the sender, compares the terms, and passes the message to the handler of the current role. Reports from
 * the storage and the state machine (durable and applied entries) are handled here.
 *
 * @module
 */
import {
  answerVote,
  countVote,
  ignoresCandidate,
  noteLateVote,
  refuseVote,
  startElection,
} from './election.ts';
import { handleFromLeader, stepFollower } from './follower.ts';
import { stepLeader } from './leader.ts';
import { entriesBytes } from './log/entry-size.ts';
import { leaveJointIfDue } from './membership.ts';
import { releaseUncommitted } from './proposal.ts';
import { adoptTerm, becomeFollower } from './roles.ts';
import type { RaftState } from './state.ts';
import { RaftError } from './types/errors.ts';
import { APPEND_THREAD, APPLY_THREAD, NONE } from './types/ids.ts';
import type { Message, PeerMessage, StorageAppendReply, StorageApplyReply } from './types/message.ts';

function appliedTo(state: RaftState, index: number, bytes: number): void {
  state.log.appliedTo(Math.max(index, state.log.applied), bytes);
  leaveJointIfDue(state);
}

/** A durable snapshot also counts as applied, because installing a snapshot does both. */
function acknowledgeSnapshot(state: RaftState, reply: StorageAppendReply): void {
  if (reply.snapshot === null) return;
  state.log.unstable.stableSnapshotTo(reply.snapshot.index);
  appliedTo(state, reply.snapshot.index, 0);
}

function acknowledgeAppend(state: RaftState, reply: StorageAppendReply): void {
  if (reply.index !== 0) state.log.unstable.stableTo(reply.index, reply.logTerm);
  acknowledgeSnapshot(state, reply);
}

function acknowledgeApply(state: RaftState, reply: StorageApplyReply): void {
  const last = reply.entries.at(-1);
  if (last === undefined) return;
  appliedTo(state, last.index, entriesBytes(reply.entries));
  releaseUncommitted(state, reply.entries);
}

/** How candidates and pre-candidates handle messages (paper, Figure 2, Candidates). */
function stepCandidate(state: RaftState, message: Message): void {
  switch (message.type) {
    case 'AppendEntries':
    case 'Heartbeat':
    case 'InstallSnapshot':
      // Another node won the election of this term.
      becomeFollower(state, message.term, message.from);
      handleFromLeader(state, message);
      return;
    case 'Propose':
      throw new RaftError('proposal-dropped');
    case 'RequestVoteReply':
      if (state.role === 'candidate') countVote(state, message);
      else noteLateVote(state, message);
      return;
    case 'PreVoteReply':
      // A granted pre-vote repeats the term of its request.
      if (state.role === 'pre-candidate' && (message.reject || message.term === state.term + 1))
        countVote(state, message);
      return;
    default:
  }
}

/**
 * Rejects messages that must not come from outside.
 * @throws RaftError `local-message`, `peer-not-found`
 */
export function checkOrigin(state: RaftState, message: Message): void {
  if (message.from === APPEND_THREAD || message.from === APPLY_THREAD) return;
  switch (message.type) {
    case 'Hup':
    case 'Beat':
    case 'CheckQuorum':
    case 'Unreachable':
    case 'SnapshotStatus':
    case 'StorageAppend':
    case 'StorageAppendReply':
    case 'StorageApply':
    case 'StorageApplyReply':
      throw new RaftError('local-message');
    case 'AppendEntriesReply':
    case 'RequestVoteReply':
    case 'PreVoteReply':
    case 'HeartbeatReply':
    case 'ReadIndexReply':
      if (state.tracker.get(message.from) === undefined) throw new RaftError('peer-not-found');
      return;
    default:
  }
}

export function stepMessage(state: RaftState, message: Message): void {
  const isVoteRequest = message.type === 'RequestVote' || message.type === 'PreVote';
  if (isVoteRequest && ignoresCandidate(state, message)) return;
  const { term } = message;
  // Term 0 marks a local or forwarded message, whose term must not be compared.
  if (term !== 0 && term !== state.term) {
    const goesOn = term > state.term ? admitHigher(state, message) : admitLower(state, message);
    if (!goesOn) return;
  }
  switch (message.type) {
    case 'Hup':
      startElection(state, 'usual');
      return;
    case 'StorageAppendReply':
      acknowledgeAppend(state, message);
      return;
    case 'StorageApplyReply':
      acknowledgeApply(state, message);
      return;
    case 'RequestVote':
    case 'PreVote':
      answerVote(state, message);
      return;
    default:
      stepRole(state, message);
  }
}

function stepRole(state: RaftState, message: Message): void {
  switch (state.role) {
    case 'leader':
      stepLeader(state, message);
      return;
    case 'follower':
      stepFollower(state, message);
      return;
    case 'candidate':
    case 'pre-candidate':
      stepCandidate(state, message);
      return;
  }
}

/**
 * Handles a message with a higher term and returns whether to process it further. The node becomes a follower of that term (paper 5.1),
 * except for pre-vote requests and granted pre-votes, which carry a future term.
 */
function admitHigher(state: RaftState, message: Message): boolean {
  switch (message.type) {
    case 'PreVote':
      return true;
    case 'PreVoteReply':
      if (message.reject) adoptTerm(state, message, NONE);
      return true;
    case 'AppendEntries':
    case 'Heartbeat':
    case 'InstallSnapshot':
      adoptTerm(state, message, message.from);
      return true;
    default:
      adoptTerm(state, message, NONE);
      return true;
  }
}

/** Handles a message with a lower term. It is not processed further (paper 5.1), but its sender may need to learn the current term. */
function admitLower(state: RaftState, message: Message): boolean {
  switch (message.type) {
    case 'AppendEntries':
    case 'Heartbeat':
      state.listener.decided({ kind: 'leader-outdated', leader: message.from, term: state.term });
      // Tell the outdated leader about the higher term. For example, this node has raised its term while it was cut off. It now ignores the
      // leader's messages, and the other voters ignore its vote requests because they still hear their leader. Without this reply, it could
      // never rejoin. With it, the leader steps down, and the next election brings all nodes into one term.
      if (state.config.checkQuorum || state.config.preVote)
        state.sendAfterAppend(currentTerm(state, message));
      break;
    case 'PreVote':
      refuseVote(state, message);
      break;
    case 'StorageAppendReply':
      // The entries may have been replaced in the meantime, but a stored snapshot stays valid.
      acknowledgeSnapshot(state, message);
      break;
    default:
  }
  return false;
}

function currentTerm(state: RaftState, message: Message): PeerMessage {
  return {
    type: 'AppendEntriesReply',
    from: state.id,
    to: message.from,
    term: state.term,
    index: 0,
    reject: false,
    hintIndex: 0,
    hintTerm: 0,
  };
}
