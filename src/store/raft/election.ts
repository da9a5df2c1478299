/**
 * Elections (paper 5.2, 5.4.1) with the pre-vote phase (dissertation 9.6).
 *
 * @module
 */

import { broadcastAppend } from './replication.ts';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.ts';
import type { RaftState } from './state.ts';
import type { RefusalReason } from './types/decision.ts';
import { NONE } from './types/ids.ts';
import type { RequestVote, RequestVoteReply } from './types/message.ts';

/** Returns whether a committed membership change is not applied yet. This node may then not know all voters. */
const hasUnappliedConfChange = ({ log }: RaftState): boolean =>
  log.changesBetween(log.applied, log.committed).length > 0;

/** `transfer` starts a real election at once, even if the other members still receive messages from the old leader. */
export type Campaign = 'usual' | 'transfer';

/** Starts an election, because the election timer expired or another node requested it. */
export function startElection(state: RaftState, campaign: Campaign): void {
  if (state.mayCampaign && isFreeToCampaign(state, campaign)) beginCampaign(state, campaign);
}

function isFreeToCampaign(state: RaftState, campaign: Campaign): boolean {
  if (campaign === 'usual' && state.isBoundByPromise) return false;
  return state.role !== 'leader' && state.isEligible && !hasUnappliedConfChange(state);
}

function beginCampaign(state: RaftState, campaign: Campaign): void {
  if (campaign === 'usual' && state.config.preVote) requestPreVotes(state);
  else requestVotes(state, campaign);
}

/** Ends the election timeout on request. A node that is bound by its promise only gets the shortest timeout. */
export function endElectionTimeout(state: RaftState): void {
  if (state.isBoundByPromise)
    state.electionTimeout = Math.min(state.electionTimeout, state.config.electionTicks);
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
  // The node's own vote counts once it is durable.
  state.sendAfterAppend(reply(state, { type, from: state.id }, term, false));
  sendVoteRequests(state);
}

/** In synchronous mode, the caller stores the term and the log before it sends any message. */
const holdsVoteRequests = ({ config }: RaftState): boolean =>
  config.asyncStorageWrites && !config.earlyVoteRequests;

/**
 * Candidate or pre-candidate: asks the voters that have not replied. To a voter, a repeated request is a late duplicate.
 *
 * No request leaves before the node's own vote, which shows that its term and its log are durable. Otherwise the node could restart with a
 * shorter log, campaign in the same term again, and count the votes for its longer log.
 */
export function sendVoteRequests(state: RaftState): void {
  const { role, voteRequest, tracker } = state;
  const isCampaigning = role === 'candidate' || role === 'pre-candidate';
  if (!isCampaigning || voteRequest === null) return;
  if (holdsVoteRequests(state) && !tracker.hasReplied(state.id)) return;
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

function reportRefusal({ listener }: RaftState, request: RequestVote, reason: RefusalReason): void {
  const { from: candidate, term, type } = request;
  listener.decided({ kind: 'vote-refused', candidate, term, isPreVote: type === 'PreVote', reason });
}

/** Returns whether this node ignores a vote request, including its term. */
export function ignoresCandidate(state: RaftState, request: RequestVote): boolean {
  const reason = request.forced ? null : reasonToIgnore(state, request);
  if (reason !== null) reportRefusal(state, request, reason);
  return reason !== null;
}

function reasonToIgnore(state: RaftState, request: RequestVote): RefusalReason | null {
  const { config, leader, electionElapsed, promisedTo } = state;
  if (state.isBoundByPromise)
    return promisedTo === NONE ? { why: 'just-started' } : { why: 'hears-leader', leader: promisedTo };
  // This rule only keeps a working leader in office (paper, section 6). No lease relies on it.
  const hearsLeader = config.checkQuorum && leader !== NONE && electionElapsed < config.electionTicks;
  return hearsLeader && request.term > state.term ? { why: 'hears-leader', leader } : null;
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
    else if (request.type === 'PreVote') shortenElectionTimeout(state);
    return;
  }
  state.sendAfterAppend(reply(state, request, request.term, false));
  const isPreVote = request.type === 'PreVote';
  state.listener.stepped({ kind: 'granted', candidate: request.from, term: request.term, isPreVote });
  if (!isPreVote) {
    state.electionElapsed = 0;
    state.vote = request.from;
  } else {
    // The candidate sends its real vote request only after it has stored its term. Wait that much longer, because a campaign of this node
    // meanwhile would split the vote.
    state.electionDelay = ticksForVote(state);
  }
}

/** Longest time that a node waits for a vote, in election timeouts. So one hanging fsync cannot keep the node from campaigning for long. */
const VOTE_ELECTIONS_MAX = 4;

/** Returns the time that another node may need to store a vote: it finishes a running fsync, and then does another one. */
const ticksForVote = ({ syncTicks, lateVoteTicks, config }: RaftState): number =>
  Math.min(Math.max(2 * syncTicks, lateVoteTicks), VOTE_ELECTIONS_MAX * config.electionTicks);

/**
 * Pre-candidate: notes a vote for the election that this node has given up. The next election waits that long. Otherwise a node with a fast
 * disk would never get the vote of a slow one, and its requests would keep the slow node from campaigning.
 */
export function noteLateVote(state: RaftState, answer: RequestVoteReply): void {
  if (!answer.reject && answer.from !== state.id && state.askedAt !== null)
    state.lateVoteTicks = state.now - state.askedAt;
}

/**
 * Returns the ticks that a node adds to its election timeout while it waits for the result of a vote. The result is 0 unless the disks are
 * slow. For example, with a timeout of 300 ms and an fsync of 400 ms, each candidate would otherwise give up before its first vote arrives.
 */
export function slowVoteTicks(state: RaftState): number {
  const { role, term, vote, leader, log, config } = state;
  // An entry of this term shows that its election is over. A leader that has stepped down has such an entry.
  const awaitsResult = vote !== NONE && leader === NONE && role !== 'pre-candidate' && log.lastTerm < term;
  return awaitsResult ? Math.max(0, ticksForVote(state) - config.electionTicks) : 0;
}

/**
 * Lets a node campaign that should not lead, such as one with wrong data, if no other node can win.
 *
 * For example, one of three nodes is down, and this node has a longer log than the third. It must reject the third node, which cannot win
 * without its vote. So this node campaigns after the others have had two election timeouts. Its driver transfers the leadership once
 * another node has the log.
 */
function campaignAsLastResort(state: RaftState): void {
  const haveOthersFailed = state.electionElapsed >= 2 * state.config.electionTicks;
  if (!haveOthersFailed || !isFreeToCampaign(state, 'usual')) return;
  state.electionElapsed = 0;
  beginCampaign(state, 'usual');
}

/**
 * Rejecting a vote request divides the rest of the node's election timeout by this factor. It is not reduced to zero, because several
 * members may reject the same candidate at the same moment.
 */
const TIMEOUT_DIVISOR = 8;

/**
 * Brings this node's own election forward. A pre-vote request was rejected because the candidate lacks entries that this node received
 * earlier (`flow/thrift.ts`). This node also misses the leader and can win, so its longer random timeout must not delay the election.
 * The next message from a leader restarts the whole timeout.
 */
function shortenElectionTimeout(state: RaftState): void {
  const { flow, role, electionElapsed, electionTimeout } = state;
  if (!flow.defersEntries || role !== 'follower') return;
  const remaining = 1 + Math.floor(Math.max(0, electionTimeout - electionElapsed) / TIMEOUT_DIVISOR);
  state.electionElapsed = Math.max(electionElapsed, electionTimeout - remaining);
}

/** Counts a reply to a candidate or pre-candidate. The reply belongs to the current phase of the election. */
export function countVote(state: RaftState, answer: RequestVoteReply): void {
  const isFirstReply = !state.tracker.hasReplied(answer.from);
  const outcome = state.tracker.recordVote(answer.from, !answer.reject);
  if (isFirstReply && !answer.reject)
    state.listener.stepped({ kind: 'counted', votes: state.tracker.grantedVotes });
  const hasBecomeDurable = isFirstReply && answer.from === state.id;
  if (hasBecomeDurable && holdsVoteRequests(state)) {
    // The voters get a whole timeout for their own fsync.
    if (state.role === 'candidate') {
      state.electionElapsed = 0;
      state.askedAt = state.now;
    }
    sendVoteRequests(state);
  }
  if (outcome === 'pending' || (outcome === 'lost' && !state.config.concedes)) return;
  if (outcome === 'lost') {
    state.listener.decided({ kind: 'defeated' });
    becomeFollower(state, state.term, NONE);
  } else if (state.role === 'pre-candidate') {
    state.listener.decided({ kind: 'pre-vote-won' });
    requestVotes(state, 'usual');
  } else if (state.tracker.hasReplied(state.id)) {
    // The other votes alone are not enough. A leader whose term is not durable could crash, win the same term again, and write other entries
    // with the same index and term.
    const votes = state.tracker.grantedVotes;
    becomeLeader(state);
    const firstEntry = { index: state.log.lastIndex, term: state.log.lastTerm };
    state.listener.decided({ kind: 'elected', votes, firstEntry });
    broadcastAppend(state);
  }
}
