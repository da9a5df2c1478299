/**
 * Facts about voters, running nodes, connections and possible leaders, on which the explanations are based.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus, RaftStatus } from '../../contract/status/status.ts';

/** A membership: the voters, and the size of a majority. */
export interface Voting {
  readonly voters: readonly number[];
  readonly quorum: number;
  /** Whether several members change at once. Decisions then also need a majority of the former voters (joint consensus). */
  readonly joint: boolean;
}

const votingIn = ({ voters, joint }: RaftStatus): Voting => ({
  voters,
  quorum: Math.floor(voters.length / 2) + 1,
  joint,
});

export const leaderOf = ({ leader, nodes }: ClusterStatus): NodeStatus | undefined =>
  leader === null ? undefined : nodes[leader];

/** Cache by status, because the header needs the membership for each pair of nodes in every frame. */
const known = new WeakMap<ClusterStatus, Voting>();

/** Returns the membership that the leader uses. Without a leader, it is the membership of the node that has applied most of the log. */
export function votingOf(status: ClusterStatus): Voting {
  const voting = known.get(status) ?? newestVoting(status);
  known.set(status, voting);
  return voting;
}

function newestVoting(status: ClusterStatus): Voting {
  const reports = status.nodes.flatMap(({ state, raft }) =>
    state === 'removed' || raft === null || raft.voters.length === 0 ? [] : [raft],
  );
  const newest = reports.sort((a, b) => b.applied - a.applied)[0];
  const found = leaderOf(status)?.raft ?? newest;
  if (found !== undefined) return votingIn(found);
  const members = status.nodes.filter(({ state }) => state !== 'removed').map(({ node }) => node);
  return { voters: members, quorum: Math.floor(members.length / 2) + 1, joint: false };
}

/** The lab adds the mechanisms of elections that its nodes do not use. */
export interface ExplainedStatus extends ClusterStatus {
  readonly turnedOff?: readonly ('timers' | 'pre-vote' | 'check-quorum')[];
}

/** Whether the status comes from a recording, which contains no link counters and no timers. */
export const isRecorded = ({ heartbeatMs }: ClusterStatus): boolean => heartbeatMs === 0;

/**
 * Whether nodes ask for votes before they start an election (pre-vote).
 * For external programs, only the rules of the Raft paper can be assumed.
 */
export const hasPreVote = ({ program, turnedOff = [] }: ExplainedStatus): boolean =>
  program === undefined && !turnedOff.includes('pre-vote');

/** Whether a leader steps down when it gets no replies from a majority, and nodes ignore candidates while they receive heartbeats. */
export const checksQuorum = ({ turnedOff = [] }: ExplainedStatus): boolean =>
  !turnedOff.includes('check-quorum');

/** Whether the node reports its log. An etcd member reports only its commit index. */
export const reportsLog = ({ firstIndex, lastIndex, tailTerms }: RaftStatus): boolean =>
  tailTerms.length > 0 || lastIndex < firstIndex;

/** Position and term of the last entry in a log. */
type LogEnd = Pick<RaftStatus, 'lastIndex' | 'lastTerm'>;

/** Whether a log is more up to date (paper, 5.4.1): its last entry has a newer term, or it has the same term and the log is longer. */
const isMoreUpToDate = (one: LogEnd, other: LogEnd): boolean =>
  one.lastTerm > other.lastTerm || (one.lastTerm === other.lastTerm && one.lastIndex > other.lastIndex);

/** Returns the nodes that voted for a candidate. The candidate's own vote is added, because it is not among the received replies. */
export const votesOf = (node: number, { votesGranted }: RaftStatus): readonly number[] =>
  [...new Set([node, ...votesGranted])].sort((a, b) => a - b);

interface Exchange {
  readonly there: readonly string[];
  readonly back: readonly string[];
}

const REPLICATION: Exchange = { there: ['AppendEntries'], back: ['AppendEntriesReply'] };
const HEARTBEATS: Exchange = { there: ['Heartbeat'], back: ['HeartbeatReply'] };
const ELECTION: Exchange = {
  there: ['PreVote', 'RequestVote'],
  back: ['PreVoteReply', 'RequestVoteReply'],
};

function passes(status: ClusterStatus, from: number, to: number, kinds: readonly string[]): boolean {
  const faults = status.links[from * status.nodes.length + to]?.faults;
  if (faults === undefined) return true;
  if (faults.drop === 1 || faults.clogged) return false;
  const filtered: readonly string[] = faults.filtered;
  return filtered.length === 0 || !kinds.some(kind => filtered.includes(kind));
}

/** Whether messages of this exchange and the replies to them can pass between two nodes. */
function talks(status: ClusterStatus, one: number, other: number, { there, back }: Exchange): boolean {
  return one === other || (passes(status, one, other, there) && passes(status, other, one, back));
}

const runs = (status: ClusterStatus, node: number): boolean => status.nodes[node]?.state === 'up';

/** While a node is rebuilt, its vote belongs to its former incarnation, which does not run. */
export const runsAsVoter = (status: ClusterStatus, node: number): boolean =>
  runs(status, node) && status.nodes[node]?.raft?.lacksVote !== true;

function votersTalkingTo(status: ClusterStatus, node: number, exchange: Exchange): readonly number[] {
  if (!runs(status, node)) return [];
  return votingOf(status).voters.filter(
    voter => runsAsVoter(status, voter) && talks(status, node, voter, exchange),
  );
}

/** Returns the running voters that can receive entries from the node and acknowledge them. The node itself is included if it is a voter. */
export const reachedBy = (status: ClusterStatus, node: number): readonly number[] =>
  votersTalkingTo(status, node, REPLICATION);

/**
 * Returns the leader if a majority replies to its heartbeats. No other node can be elected then, even if the leader's
 * entries are lost. Otherwise returns null.
 */
export function keepsOffice(status: ClusterStatus): number | null {
  const { leader } = status;
  if (leader === null) return null;
  return votersTalkingTo(status, leader, HEARTBEATS).length >= votingOf(status).quorum ? leader : null;
}

/** Returns the node that has won the newest election while its voters have not heard of that yet; null: there is none. */
export function justElected({ leader, nodes, term, quorum }: ClusterStatus): number | null {
  if (leader !== null) return null;
  const ofTerm = nodes.filter(({ state, raft }) => state === 'up' && raft?.term === term);
  const winner = ofTerm.find(({ raft }) => raft?.role === 'leader');
  if (winner === undefined) return null;
  const supporters = ofTerm.filter(({ raft }) => {
    if (raft?.role !== 'follower' || raft.vote !== winner.node) return false;
    // A voter with an entry of this term but without a leader has lost an old leader.
    return raft.leader === winner.node || raft.lastTerm < term;
  });
  return supporters.length + 1 >= quorum ? winner.node : null;
}

/** Predicted reaction of each voter to a candidate. */
export interface Candidacy extends Voting {
  /** Voters that would vote for the candidate, including itself. */
  readonly granted: readonly number[];
  readonly stopped: readonly number[];
  readonly unreached: readonly number[];
  /** Running, reachable voters whose logs are more up to date. */
  readonly ahead: readonly number[];
}

export function candidacyOf(status: ClusterStatus, { node, raft }: NodeStatus): Candidacy {
  const voting = votingOf(status);
  const answers = { granted: [], stopped: [], unreached: [], ahead: [] } as Record<
    'granted' | 'stopped' | 'unreached' | 'ahead',
    number[]
  >;
  // The messages of a program do not show its logs, so they count as equal.
  const areLogsHidden = status.leaderSource === 'inferred';
  for (const voter of voting.voters) {
    const other = status.nodes[voter]?.raft;
    if (!runsAsVoter(status, voter) || (other == null && !areLogsHidden)) answers.stopped.push(voter);
    else if (!talks(status, node, voter, ELECTION)) answers.unreached.push(voter);
    else if (other == null) answers.granted.push(voter);
    else answers[raft === null || isMoreUpToDate(other, raft) ? 'ahead' : 'granted'].push(voter);
  }
  return { ...voting, ...answers };
}

/** Returns the number of votes that a node with this log would get if all nodes were running and connected. Only the logs decide then. */
export function votesByLog(status: ClusterStatus, raft: RaftStatus): number {
  return votingOf(status).voters.filter(voter => {
    const other = status.nodes[voter]?.raft;
    return other != null && !isMoreUpToDate(other, raft);
  }).length;
}
