/**
 * Says how far a node is behind, from its own report and that of the leader.
 *
 * @module
 */
import { isPassable } from '../../../contract/link-faults.ts';
import type {
  ClusterStatus,
  FollowerProgress,
  NodeLag,
  NodeStatus,
  RaftStatus,
} from '../../../contract/status/status.ts';

/** Returns the leader's view of a node. While a node replaces its former self, the new member is the learner. */
export const progressOf = ({ progress }: RaftStatus, node: number): FollowerProgress | undefined =>
  progress.find(member => member.node === node && member.learner) ??
  progress.find(member => member.node === node);

/** @param leader null if there is none */
export function withLag(node: NodeStatus, leader: RaftStatus | null, commit: number): NodeStatus {
  if (node.state !== 'up') return node;
  const member = leader === null ? undefined : progressOf(leader, node.node);
  const { behindBytes, snapshotBytes, snapshotTotalBytes } = member ?? {};
  if (node.isBehind !== true && behindBytes === undefined && snapshotBytes === undefined) return node;
  const lag: NodeLag = {
    entries: Math.max(0, commit - (node.raft?.applied ?? 0)),
    ...(behindBytes !== undefined && { bytes: behindBytes }),
    ...(snapshotBytes !== undefined &&
      snapshotTotalBytes !== undefined && {
        snapshot: { receivedBytes: snapshotBytes, totalBytes: snapshotTotalBytes },
      }),
  };
  return { ...node, lag };
}

/** A follower that the leader serves in the usual way may lack fewer committed entries. */
const MIN_LAG = 4;

/** Returns the nodes whose logs the leader is about to repair. */
export function nodesToRepair({ nodes, links, leader }: ClusterStatus): readonly number[] {
  const leaders = nodes[leader ?? -1]?.raft;
  if (leader === null || leaders == null) return [];
  const isOpen = (from: number, to: number): boolean => {
    const faults = links[from * nodes.length + to]?.faults;
    return faults === undefined || (isPassable(faults) && !faults.filtered.includes('AppendEntries'));
  };
  return nodes.flatMap(({ node, state, raft, diskFault }) => {
    const member = progressOf(leaders, node);
    if (state !== 'up' || raft === null || member === undefined || diskFault === 'full') return [];
    const differs = raft.lastIndex !== leaders.lastIndex || raft.lastTerm !== leaders.lastTerm;
    // A deferred follower gets its entries later on purpose, in one message.
    const hasMissed = leaders.commit - raft.lastIndex >= MIN_LAG && member.inflight > 1;
    const isApart = raft.leader !== leader || member.state !== 'replicate' || hasMissed;
    return differs && isApart && isOpen(leader, node) && isOpen(node, leader) ? node : [];
  });
}
