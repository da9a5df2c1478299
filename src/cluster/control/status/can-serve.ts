/**
 * The one definition of whether a node can serve clients. `ready`, `/health`, and the replies to SENTINEL and CLUSTER use it.
 *
 * @module
 */

import { isFit } from '../../../contract/status/node-health.ts';
import type { ClusterStatus, NodeStatus, RaftStatus } from '../../../contract/status/status.ts';
import { hasReachableLeader, isCut } from './conditions.ts';

/** Whether the node is fit, follows the leader of a majority, and has links to and from that leader. */
export function canServe(status: ClusterStatus, node: NodeStatus): boolean {
  const { leader } = status;
  if (leader === null || !isFit(node) || node.raft?.leader !== leader) return false;
  return hasReachableLeader(status) && !isCut(status, leader, node.node);
}

export type Members = Pick<RaftStatus, 'voters' | 'learners' | 'promoting'>;

/**
 * Whether the running incarnation of the node votes. A node that is both a voter and a learner has lost the data of its vote. The node may
 * report that before the leader does.
 *
 * @param members the members as the leader reports them
 */
export const hasVote = (members: Members, { node, raft }: NodeStatus): boolean =>
  members.voters.includes(node) &&
  !members.learners.includes(node) &&
  members.promoting?.includes(node) !== true &&
  raft?.learners.includes(node) !== true &&
  raft?.lacksVote !== true;
