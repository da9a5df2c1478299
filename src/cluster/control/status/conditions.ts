/**
 * Conditions of a whole cluster for which callers wait: equal replicas, and a leader that can stay leader.
 *
 * @module
 */
import type { ClusterStatus } from '../../../contract/status/status.ts';

/** True if there is a running leader, and if every running node has applied the leader's whole log and has the same state. */
export function isConverged(status: ClusterStatus): boolean {
  const running = status.nodes.filter(({ state }) => state === 'up');
  const leader = running.find(({ node }) => node === status.leader);
  if (leader?.raft === null || leader === undefined) return false;
  const { lastIndex } = leader.raft;
  return running.every(
    ({ raft, stateHash, hashedIndex }) =>
      raft?.applied === lastIndex && hashedIndex === lastIndex && stateHash === leader.stateHash,
  );
}

/**
 * Returns the last entry that the leader has from earlier terms, or 0. An earlier leader may have acknowledged this entry, although no
 * running node reports it as committed yet. Returns 0 too if the leader has no entry of its own term, because it then commits nothing.
 */
export function lastInheritedIndex({ leader, nodes }: ClusterStatus): number {
  const raft = nodes.find(({ node }) => node === leader)?.raft;
  if (raft === null || raft === undefined || raft.tailTerms.at(-1) !== raft.term) return 0;
  const { term, lastIndex, tailTerms, olderTerms = [] } = raft;
  const olderStart = olderTerms.at(-1) === term ? olderTerms.at(-2) : undefined;
  return (olderStart ?? lastIndex - tailTerms.length + 1 + tailTerms.indexOf(term)) - 1;
}

/**
 * A status consists of the nodes' last reports, which can all be older than the caller's last write. Returns a condition that holds once
 * a report shows the index that the nodes have named when asked.
 */
export function reportsReach(appliedIndex: Promise<number>): (status: ClusterStatus) => boolean {
  let applied = Number.POSITIVE_INFINITY;
  appliedIndex.then(
    index => {
      applied = index;
    },
    // The wait itself reports that the cluster has stopped.
    () => {},
  );
  return ({ nodes }) => nodes.some(({ raft }) => (raft?.applied ?? 0) >= applied);
}

/**
 * True if the leader has working links to and from a majority. After a leader is cut off, its followers still follow it
 * for one election timeout, so their reports alone are not enough.
 */
export function hasReachableLeader(status: ClusterStatus): boolean {
  const { leader, nodes } = status;
  if (leader === null) return false;
  const voters = nodes.find(({ node }) => node === leader)?.raft?.voters ?? [];
  const reached = voters.filter(node => !isCut(status, leader, node));
  return reached.length * 2 > voters.length;
}

/** Whether the router drops all messages between two nodes, in at least one direction. */
export function isCut({ links }: ClusterStatus, one: number, other: number): boolean {
  const dropsAll = (from: number, to: number): boolean =>
    links.some(link => link.from === from && link.to === to && link.faults.drop >= 1);
  return one !== other && (dropsAll(one, other) || dropsAll(other, one));
}
