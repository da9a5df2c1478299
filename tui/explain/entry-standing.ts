/**
 * Determines the status of a log entry: which nodes have it, whether it is committed, and which nodes could still
 * replace it.
 *
 * Nodes report the terms of the last entries of their logs. By the Log Matching Property (paper, 5.3), logs that agree
 * in one entry agree in all entries before it. A report therefore also says something about older entries.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { leaderOf, type Voting, votesByLog, votingOf } from '../../src/explain/texts/voting.ts';
import { contradicts, termAt } from '../../src/explain/view/log-terms.ts';
import type { EntryAt } from '../../src/explain/view/selected.ts';

export interface Standing extends Voting {
  readonly index: number;
  readonly term: number;
  readonly node: NodeStatus;
  /** Leader that a majority follows. */
  readonly leader: NodeStatus | undefined;
  /**
   * `replaced`: another entry is committed at this index. `unknown`: an entry is committed there, but the reports of
   * the nodes that know about it do not reach back this far.
   */
  readonly fate: 'committed' | 'replaced' | 'open' | 'unknown';
  /** Members that are known to have exactly this entry, or its effect in a snapshot. */
  readonly holders: readonly number[];
  /** Whether the leader has a different entry at this index, or none. */
  readonly isForeign: boolean;
  /** Voters without this entry that could still win an election because of their logs. The entry would then be replaced. */
  readonly rivals: readonly number[];
}

/** Whether `other` has the same entry at `index` as `node`. Returns null if the reports are not sufficient. */
function agrees(node: NodeStatus, other: NodeStatus, index: number): boolean | null {
  if (node === other) return true;
  if (node.raft === null || other.raft === null) return null;
  if (other.raft.lastIndex < index) return false;
  const own = termAt(node, index);
  const theirs = termAt(other, index);
  if (own !== null && theirs !== null) return own === theirs;
  const last = Math.min(node.raft.lastIndex, other.raft.lastIndex);
  for (let at = last; at > index; at--) {
    const term = termAt(node, at);
    if (term === null) break;
    if (termAt(other, at) === term) return true;
  }
  return null;
}

function fateOf(node: NodeStatus, index: number, members: readonly NodeStatus[]): Standing['fate'] {
  const committers = members.filter(({ raft }) => (raft?.commit ?? 0) >= index);
  const answers = committers.map(committer => agrees(node, committer, index));
  if (answers.includes(true)) return 'committed';
  if (answers.includes(false)) return 'replaced';
  return committers.length === 0 ? 'open' : 'unknown';
}

/** Returns null if the node does not report such an entry. */
export function standingOf({ node: at, index }: EntryAt, status: ClusterStatus): Standing | null {
  const node = status.nodes[at];
  const term = node === undefined ? null : termAt(node, index);
  if (node === undefined || term === null) return null;
  const members = status.nodes.filter(({ state }) => state !== 'removed');
  const fate = fateOf(node, index, members);
  const has = (other: NodeStatus): boolean | null =>
    fate === 'committed' && (other.raft?.commit ?? 0) >= index ? true : agrees(node, other, index);
  const leader = leaderOf(status);
  const voting = votingOf(status);
  const rivals = voting.voters.filter(voter => {
    const other = status.nodes[voter];
    return other?.raft != null && has(other) === false && votesByLog(status, other.raft) >= voting.quorum;
  });
  return {
    ...voting,
    index,
    term,
    node,
    leader,
    fate,
    holders: members.filter(other => has(other) === true).map(other => other.node),
    isForeign: leader !== undefined && leader !== node && contradicts(leader, index, term),
    rivals,
  };
}
