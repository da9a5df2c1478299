/**
 * Elections (paper 5.2, 5.4.1) with the pre-vote phase (dissertation 9.6).
 *
 * @module
 */

import { broadcastAppend } from './replication.js';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.js';
import type { RaftState } from './state.js';
import type { RefusalReason } from './types/decision.js';
import { NONE } from './types/ids.js';
import type { Message, RequestVote, RequestVoteReply } from './types/message.js';

const SCAN_BYTES = 1 << 20;

/** Returns whether a committed membership change is not applied yet. This node may then not know all voters. */
function hasUnappliedConfChange(state: RaftState): boolean {
  const { log } = state;
  let from = log.applied + 1;
  while (from <= log.committed) {
    const entries = log.entries(from, log.committed + 1, SCAN_BYTES);
    if (entries.some(entry => entry.type !== 'normal')) return true;
    from += entries.length;
  }
  return false;
}

/** `transfer` starts a real election at once, even if the other members still receive messages from the old leader. */
export type Campaign = 'usual' | 'transfer';

/** Starts an election, because the election timer expired or another node requested it. */
export function startElection(state: RaftState, campaign: Campaign): void {
  if (state.role === 'leader' || !state.isPromotable || hasUnappliedConfChange(state)) return;
  if (campaign === 'usual' && state.config.preVote) requestPreVotes(state);
  else requestVotes(state, campaign);
}

/**
 * Ends the election timeout on request. A leader's lease may rely on this node not voting, for itself either, during `votesAfterTicks`.
 * The timeout then ends as soon as that promise does.
 */
export function endElectionTimeout(state: RaftState): void {
  const { now, config, leader, electionElapsed } = state;
  const isBound =
    now < config.votesAfterTicks || (leader !== NONE && electionElapsed < config.votesAfterTicks);
  if (isBound) state.electionTimeout = Math.min(state.electionTimeout, config.electionTicks);
  else startElection(state, 'usual');
}

function requestPreVotes(state: RaftState): void {
  becomePreCandidate(state);
  askVoters(state, 'PreVote', state.term + 1, false);
}

function requestVotes(state: RaftState, campaign: Campaign): void {
  becomeCandidate(state);
  askVoters(state, 'RequestVote', state.term, campaign === 'transfer');
}

function askVoters(state: RaftState, type: RequestVote['type'], term: number, forced: boolean): void {
  const lastLogIndex = state.log.lastIndex;
  const lastLogTerm = state.log.lastTerm;
  state.voteRequest = { type, from: state.id, term, lastLogIndex, lastLogTerm, forced };
  state.campaigns += 1;
  for (const to of state.tracker.voters) {
    // The node's own vote counts once it is durable.
    if (to === state.id) state.sendAfterAppend(reply(state, { type, from: to }, term, false));
    else state.send({ type, from: state.id, to, term, lastLogIndex, lastLogTerm, forced });
  }
}

/** Candidate or pre-candidate: repeats its request to the voters that have not replied. To a voter, the copy is a late duplicate. */
export function resendVoteRequests(state: RaftState): void {
  const { role, voteRequest, tracker } = state;
  const isCampaigning = role === 'candidate' || role === 'pre-candidate';
  if (!isCampaigning || voteRequest === null) return;
  for (const to of tracker.voters) {
    if (to !== state.id && !tracker.hasReplied(to)) state.send({ ...voteRequest, to });
  }
}

function reply(
  state: RaftState,
  request: Pick<RequestVote, 'type' | 'from'>,
  term: number,
  reject: boolean,
): RequestVoteReply {
  const type = request.type === 'PreVote' ? 'PreVoteReply' : 'RequestVoteReply';
  return { type, from: state.id, to: request.from, term, reject };
}

function reportRefusal({ witness }: RaftState, request: RequestVote, reason: RefusalReason): void {
  const { from: candidate, term, type } = request;
  witness.decided({ kind: 'vote-refused', candidate, term, isPreVote: type === 'PreVote', reason });
}

/** Voters ignore other candidates for one election timeout after the last message from their leader (paper, section 6). */
export function ignoresInLease(state: RaftState, request: RequestVote): boolean {
  const { config, leader, electionElapsed } = state;
  const isInLease = config.checkQuorum && leader !== NONE && electionElapsed < config.electionTicks;
  if (request.forced || !isInLease) return false;
  reportRefusal(state, request, { why: 'hears-leader', leader });
  return true;
}

/** Returns whether the message is a vote request that this node ignores because it has just started (`votesAfterTicks`). */
export function ignoresTooEarly(state: RaftState, message: Message): boolean {
  if (state.now >= state.config.votesAfterTicks) return false;
  if ((message.type !== 'RequestVote' && message.type !== 'PreVote') || message.forced) return false;
  reportRefusal(state, message, { why: 'just-started' });
  return true;
}

/**
 * Rejects a vote request. The reply carries this node's term, so that the candidate learns it.
 * @param reason default: the request is of an older term
 */
export function refuseVote(
  state: RaftState,
  request: RequestVote,
  reason: RefusalReason = { why: 'newer-term', term: state.term },
): void {
  reportRefusal(state, request, reason);
  state.sendAfterAppend(reply(state, request, state.term, true));
}

/**
 * Paper, Figure 2, RequestVote 2: a node votes once per term, and only for a candidate whose log is at least as up to date. Learners vote
 * too, because a learner that was promoted may not know it yet.
 */
export function answerVote(state: RaftState, request: RequestVote): void {
  const { vote, leader, log } = state;
  const isFree = vote === NONE && leader === NONE;
  const asksForLaterTerm = request.type === 'PreVote' && request.term > state.term;
  const mayVote = vote === request.from || isFree || asksForLaterTerm;
  if (!mayVote) {
    const reason: RefusalReason =
      vote === NONE ? { why: 'has-leader', leader } : { why: 'has-voted', votedFor: vote };
    refuseVote(state, request, reason);
    return;
  }
  if (!log.isUpToDate(request.lastLogIndex, request.lastLogTerm)) {
    const own = { index: log.lastIndex, term: log.lastTerm };
    const candidate = { index: request.lastLogIndex, term: request.lastLogTerm };
    refuseVote(state, request, { why: 'log-behind', own, candidate });
    if (!state.mayCampaign) campaignAsLastResort(state);
    else if (request.type === 'PreVote') hastenCampaign(state);
    return;
  }
  state.sendAfterAppend(reply(state, request, request.term, false));
  if (request.type === 'RequestVote') {
    state.electionElapsed = 0;
    state.vote = request.from;
  }
}

/**
 * A node that should not lead has rejected a candidate whose log is shorter. If the majority needs this node's vote, no other node can
 * win. So this node campaigns after the others have had two election timeouts. Its driver hands over once another node has the log.
 */
function campaignAsLastResort(state: RaftState): void {
  const haveOthersFailed = state.electionElapsed >= 2 * state.config.electionTicks;
  if (state.role === 'leader' || !haveOthersFailed || !state.isEligible || hasUnappliedConfChange(state))
    return;
  state.electionElapsed = 0;
  if (state.config.preVote) requestPreVotes(state);
  else requestVotes(state, 'usual');
}

/**
 * Rejecting a vote request divides the rest of the node's election timeout by this factor. It is not reduced to zero, because several
 * members may reject the same candidate at the same moment.
 */
const HASTE = 8;

/**
 * Brings this node's own election forward. A pre-vote request was rejected because the candidate lacks entries that this node received
 * earlier (`thrift.ts`). This node also misses the leader and can win, so its longer random timeout must not delay the election.
 */
function hastenCampaign(state: RaftState): void {
  const { config, role, electionElapsed, electionTimeout } = state;
  if (config.thriftyBytes === 0 || role !== 'follower') return;
  const soon = electionElapsed + 1 + Math.floor(Math.max(0, electionTimeout - electionElapsed) / HASTE);
  state.electionTimeout = Math.min(electionTimeout, soon);
}

/** Counts a reply to a candidate or pre-candidate. The reply belongs to the current phase of the election. */
export function countVote(state: RaftState, answer: RequestVoteReply): void {
  const outcome = state.tracker.recordVote(answer.from, !answer.reject);
  if (outcome === 'pending' || (outcome === 'lost' && !state.config.concedes)) return;
  if (outcome === 'lost') {
    state.witness.decided({ kind: 'defeated' });
    becomeFollower(state, state.term, NONE);
  } else if (state.role === 'pre-candidate') {
    state.witness.decided({ kind: 'pre-vote-won' });
    requestVotes(state, 'usual');
  } else if (state.tracker.hasReplied(state.id)) {
    // The other votes alone are not enough. A leader whose term is not durable could crash, win the same term again, and write other entries
    // with the same index and term.
    const votes = state.tracker.grantedVotes;
    becomeLeader(state);
    const firstEntry = { index: state.log.lastIndex, term: state.log.lastTerm };
    state.witness.decided({ kind: 'elected', votes, firstEntry });
    broadcastAppend(state);
  }
}
