/**
 * Explains one node: its activity, the nodes that it can reach, missing log entries, and whether it could be elected.
 *
 * @module
 */

import { count, duration, grouped, nodeNames } from '../../base/display/format.ts';
import { needsRebuild } from '../../cluster/data/node-start.ts';
import type { ClusterStatus, NodeStatus, RaftStatus } from '../../contract/status/status.ts';
import { type Distance, distanceOf } from '../view/log-terms.ts';
import { isForeign } from '../view/status-facts.ts';
import { lastLines, programState } from './explain-program.ts';
import { type Explanation, paceLines } from './explanation.ts';
import { effectOfLosing } from './quorum-effect.ts';
import {
  type Candidacy,
  candidacyOf,
  checksQuorum,
  type ExplainedStatus,
  hasPreVote,
  isRecorded,
  keepsOffice,
  leaderOf,
  reachedBy,
  reportsLog,
  votesByLog,
  votesOf,
  votingOf,
} from './voting.ts';

/** Lists the voters that would reject the node, grouped by reason. */
function refusals(raft: RaftStatus, status: ClusterStatus, { stopped, unreached, ahead }: Candidacy): string {
  const isNewer = (voter: number): boolean => (status.nodes[voter]?.raft?.lastTerm ?? 0) > raft.lastTerm;
  const reasons: readonly (readonly [readonly number[], string])[] = [
    [stopped, 'not running'],
    [unreached, 'not reached'],
    [ahead.filter(isNewer), 'last log entry has a newer term'],
    [ahead.filter(voter => !isNewer(voter)), 'longer log that ends in the same term'],
  ];
  return reasons
    .filter(([voters]) => voters.length > 0)
    .map(([voters, why]) => `${nodeNames(voters)} (${why})`)
    .join(', ');
}

/**
 * Explains whether the node could win an election. This needs a majority of running, reachable voters whose logs are
 * not more up to date.
 */
function electability(node: NodeStatus, raft: RaftStatus, status: ClusterStatus): string {
  const candidacy = candidacyOf(status, node);
  const { voters, quorum, granted } = candidacy;
  if (!voters.includes(node.node) || raft.lacksVote === true)
    return 'It is a learner: it receives the log, but does not vote and cannot be elected.';
  const end = `its log ends at entry ${raft.lastIndex} of term ${raft.lastTerm}`;
  if (granted.length < quorum) {
    const votes = `only ${nodeNames(granted)} would vote for it, but ${quorum} votes are needed`;
    const needsEntries = votesByLog(status, raft) < quorum;
    const cure = needsEntries ? ` A leader must send n${node.node} the missing entries first.` : '';
    return `It cannot win an election now: ${end}, and ${votes}. These would not: ${refusals(raft, status, candidacy)}.${cure}`;
  }
  const leader = leaderOf(status);
  const lease =
    leader === undefined || isForeign(status) || !checksQuorum(status)
      ? ''
      : ` But as long as they receive heartbeats of the leader n${leader.node}, they ignore candidates.`;
  return `It could win an election: ${end}, and ${nodeNames(granted)} would vote for it, because none of their logs is more up to date. ${quorum} votes are needed.${lease}`;
}

function reachability(node: NodeStatus, status: ClusterStatus): string {
  const { voters, quorum, joint } = votingOf(status);
  const reached = reachedBy(status, node.node).length;
  const self = voters.includes(node.node) && node.raft?.lacksVote !== true ? ', including itself' : '';
  const former = joint ? '. During the membership change, a majority of the old voters is needed, too' : '';
  const text = `It reaches ${reached} of ${count(voters.length, 'voter')}${self}; a majority is ${quorum}${former}.`;
  if (reached >= quorum) return text;
  return keepsOffice(status) === node.node
    ? `${text} Its heartbeats still arrive, so it stays the leader, but it cannot commit writes.`
    : `${text} It cannot lead or commit writes.`;
}

/** Explains the situation of a node that considers itself the leader although no majority follows it. */
function deposition({ term }: RaftStatus, status: ClusterStatus): string {
  const leader = leaderOf(status);
  const [within, orAlone] = checksQuorum(status)
    ? ['within an election timeout', ', or gets no replies from a majority for an election timeout']
    : ['when it learns of a newer term', ''];
  return leader?.raft == null
    ? `According to their last reports, no majority follows it. Either it was elected just now, or it has lost its majority and steps down ${within}.`
    : `But n${leader.node} was elected in term ${leader.raft.term}: writes of term ${term} can no longer be committed. This node steps down when it learns of the newer term${orAlone}.`;
}

/** Lists the nodes that consider this node the leader of its term, according to their own reports. */
function followersText({ node }: NodeStatus, { term }: RaftStatus, { nodes }: ClusterStatus): string {
  const followers = nodes.filter(
    other =>
      other.node !== node && other.state === 'up' && other.raft?.leader === node && other.raft.term === term,
  );
  const [only] = followers;
  return `${only === undefined ? 'No node' : nodeNames(followers.map(other => other.node))} follow${followers.length > 1 ? '' : 's'} it.`;
}

function roleText(node: NodeStatus, raft: RaftStatus, status: ExplainedStatus): string {
  const timer =
    raft.electionTimeoutMs === 0 ? 'its election timer' : `its timer of ${raft.electionTimeoutMs} ms`;
  const stands = hasPreVote(status)
    ? 'it asks the others whether they would vote for it'
    : 'it becomes a candidate';
  switch (raft.role) {
    case 'leader': {
      const others = raft.progress.filter(other => other.node !== node.node);
      if (others.length === 0 && !isRecorded(status))
        return `It leads in term ${raft.term}. There is no other node that needs its log.`;
      const heartbeats =
        isRecorded(status) || isForeign(status) ? '' : `, and a heartbeat every ${status.heartbeatMs} ms`;
      const text = `It leads in term ${raft.term}: it handles all writes and sends its log to the others${heartbeats}. ${followersText(node, raft, status)}`;
      return status.leader === node.node ? text : `${text} ${deposition(raft, status)}`;
    }
    case 'follower': {
      if (raft.lacksVote === true) return 'It gets a vote when it has caught up with a leader.';
      const [follows, silent] =
        raft.leader === null ? ['knows no leader', ''] : [`follows n${raft.leader}`, ' without a heartbeat'];
      const when = status.turnedOff?.includes('timers')
        ? 'Timers are off. When you choose “Time out”'
        : `When ${timer} runs out${silent}`;
      return `It ${follows} in term ${raft.term}. ${when}, ${stands}.`;
    }
    case 'pre-candidate':
      return `Its timer ran out. Before it begins a new term, it asks the others whether they would vote for it (pre-vote); ${votesText(node, raft, status)}.`;
    case 'candidate':
      return `It is a candidate in term ${raft.term} and asks for votes; ${votesText(node, raft, status)}.`;
  }
}

function votesText({ node }: NodeStatus, raft: RaftStatus, status: ClusterStatus): string {
  if (raft.votesGranted.length === 0) return `it needs ${votingOf(status).quorum}`;
  const votes = votesOf(node, raft);
  return `it has the votes of ${nodeNames(votes)}, ${votes.length} of ${votingOf(status).quorum} needed`;
}

/** What the user does to restart or to resume a node, such as `Press r`. */
interface NodeControls {
  readonly restart: string;
  readonly resume: string;
}

const KEYS: NodeControls = { restart: 'Press r', resume: 'Press p' };

function stateText(
  { node, sinceMs, state, host, port, lastError, lastErrorCode }: NodeStatus,
  nowMs: number,
  { restart, resume }: NodeControls,
): string {
  const since = duration(nowMs - sinceMs);
  switch (state) {
    case 'up':
      return `n${node} has been running for ${since}${host === '' ? '' : ` at ${host}:${port}`}.`;
    case 'starting':
      return `n${node} is starting and reads its log from disk.`;
    case 'paused':
      return `n${node} has been paused for ${since}: its thread is stopped, and its memory is kept. ${resume} to resume it.`;
    case 'down':
      return `n${node} has been down for ${since}. Its synced data is on disk. ${restart} to restart it.`;
    case 'faulty':
      if (needsRebuild(lastErrorCode))
        return `n${node} cannot trust its disk: ${lastError}. It may have forgotten a vote or an entry, so it joins again as a new member when a majority works without it.`;
      return `n${node} is out of service: ${lastError ?? 'it keeps crashing'}. It stays down. ${restart} to restart it.`;
    case 'removed':
      return `n${node} is not a member of the cluster.`;
  }
}

/** Explains `match` and `next` of the paper (figure 2), as the leader reports them. */
function progressText(node: NodeStatus, leader: NodeStatus | undefined): string {
  const progress = leader?.raft?.progress.findLast(other => other.node === node.node);
  if (leader === undefined || progress === undefined) return '';
  const { match, next, state } = progress;
  if (match === 0) return `The leader n${leader.node} does not know yet where both logs agree (match).`;
  const known = `The leader n${leader.node} knows that both logs agree up to entry ${match} (match)`;
  switch (state) {
    case 'replicate':
      return `${known}, and sends entry ${next} next (next).`;
    case 'probe':
      return `${known}, and searches backwards from entry ${next} (next) for the last common entry.`;
    case 'snapshot':
      return `${known}. Its log no longer contains the next entries, so it sends a snapshot.`;
  }
}

function comparisonText({ node }: NodeStatus, { wrong, behind, isExact, isRepairable }: Distance): string {
  const atLeast = isExact ? '' : 'at least ';
  if (wrong === 0)
    return behind === 0
      ? ''
      : `The leader has ${atLeast}${grouped(behind)} more ${behind === 1 ? 'entry' : 'entries'}.`;
  const [last, them] = wrong === 1 ? ['one is', 'it'] : [`${grouped(wrong)} are`, 'them'];
  const lacks =
    behind === 0 ? '' : `, and n${node} lacks ${atLeast}${count(behind, 'entry', 'entries')} of the leader`;
  const future = isRepairable
    ? `The leader will replace ${them} when it reaches n${node}.`
    : `But n${node} has committed ${wrong === 1 ? 'it' : 'the first of them'}, and no leader can replace a committed entry.`;
  return `The last ${last} not in the leader's log${lacks}. ${future}`;
}

function logText(raft: RaftStatus, node: NodeStatus, status: ClusterStatus): string {
  if (!reportsLog(raft))
    return `It has committed entries up to ${raft.commit}, and reports nothing else about its log.`;
  const own =
    raft.lastIndex < raft.firstIndex
      ? `Its log is empty${raft.snapshotIndex === 0 ? '' : ` after its snapshot at entry ${raft.snapshotIndex}`}.`
      : `Its log contains entries ${raft.firstIndex} to ${raft.lastIndex}; as far as it knows, entries up to ${raft.commit} are committed. It has applied entries up to ${raft.applied}.`;
  const leader = leaderOf(status);
  if (leader?.raft == null || leader.node === node.node) return own;
  const distance = distanceOf(node, status);
  const comparison = distance === null ? '' : comparisonText(node, distance);
  return [own, comparison, progressText(node, leader)].filter(text => text !== '').join(' ');
}

/** Explains what the loss of the node would mean for the quorum. */
function lossText({ node }: NodeStatus, status: ClusterStatus): string {
  const { before, after, quorum, losesQuorum } = effectOfLosing(status, [node]);
  if (before < quorum)
    return `No write can commit now: a leader must reach ${count(quorum, 'voter')}, but can reach only ${before}.`;
  const rest = `${count(after, 'voter')} would remain connected, and ${quorum} ${quorum === 1 ? 'is' : 'are'} needed`;
  if (losesQuorum) return `Without it, no write could commit: ${rest}.`;
  return `Without it, writes continue${status.leader === node ? ' after an election' : ''}: ${rest}.`;
}

function clockLines({ clockOffsetMs: offsetMs, clockRate: rate }: NodeStatus): readonly string[] {
  if (rate !== undefined)
    return [
      `Its clock was shifted by ${offsetMs} ms, and has run ${rate} times as fast as the others since then.`,
    ];
  return offsetMs === 0 ? [] : [`Its clock is shifted by ${offsetMs} ms.`];
}

export function explainNode(node: NodeStatus, status: ClusterStatus, controls = KEYS): Explanation {
  const { raft, state } = node;
  const lines = [
    isForeign(status) ? programState(node, status.atMs) : stateText(node, status.atMs, controls),
  ];
  const isRunning = state === 'up';
  if (raft !== null && state !== 'removed') {
    const knowsLinks = !isRecorded(status);
    if (isRunning) lines.push(roleText(node, raft, status));
    if (isRunning && knowsLinks) lines.push(reachability(node, status));
    lines.push(logText(raft, node, status));
    if (isRunning && knowsLinks && raft.role !== 'leader' && reportsLog(raft))
      lines.push(electability(node, raft, status));
    if (isRunning && knowsLinks) lines.push(lossText(node, status));
  }
  if (node.diskFault !== null) lines.push(`Its disk has a fault: ${node.diskFault}.`);
  lines.push(...clockLines(node));
  if (node.restarts > 0)
    lines.push(`It was restarted ${count(node.restarts, 'time')}. ${node.lastError ?? ''}`.trim());
  if (isRunning) lines.push(...paceLines(status));
  if (isForeign(status)) lines.push(...lastLines(node));
  return { title: `Node ${node.node}`, lines };
}
