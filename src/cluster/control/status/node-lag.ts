/**
 * Says how far a node is behind, from its own report and that of the leader.
 *
 * @module
 */
import type { FollowerProgress, NodeLag, NodeStatus, RaftStatus } from '../../../contract/status/status.ts';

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
