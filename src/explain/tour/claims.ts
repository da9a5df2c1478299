/**
 * What a caption says about the cluster, as data. The tour shows a caption only when its claims hold.
 *
 * @module
 */
import type { ClusterStatus } from '../../contract/status/status.ts';
import { reachedBy } from '../texts/voting.ts';

/** A statement of a caption, which the screen must confirm. */
export type Claim = NodeClaim | ClusterClaim;

export interface ClusterClaim {
  readonly node?: undefined;
  /** Whether a node leads. In both cases a majority of the nodes runs and is connected. */
  readonly hasLeader?: boolean;
  readonly termAtLeast?: number;
  /** An index that is committed. */
  readonly committed?: number;
  /** Whether all nodes run and their logs end at the same index. */
  readonly isWhole?: true;
}

export interface NodeClaim {
  readonly node: number;
  readonly is?: 'leader' | 'follower' | 'pre-candidate' | 'down';
  readonly term?: number;
  readonly lastIndex?: number;
  /** An index that the node's log does not reach. */
  readonly lacks?: number;
  /** An index that the node has not committed. */
  readonly uncommitted?: number;
  readonly snapshotIndex?: number;
  /** Whether the node's links to a majority are cut. */
  readonly isCutOff?: true;
}

function holdsOfNode(claim: NodeClaim, status: ClusterStatus): boolean {
  const { node, is, term, lastIndex, lacks, uncommitted, snapshotIndex, isCutOff } = claim;
  const { raft, state } = status.nodes[node] ?? {};
  if (raft == null) return false;
  return (
    (is === undefined || is === (state === 'up' ? raft.role : state)) &&
    (term === undefined || raft.term === term) &&
    (lastIndex === undefined || raft.lastIndex === lastIndex) &&
    (lacks === undefined || raft.lastIndex < lacks) &&
    (uncommitted === undefined || (raft.commit < uncommitted && raft.lastIndex >= uncommitted)) &&
    (snapshotIndex === undefined || raft.snapshotIndex === snapshotIndex) &&
    (isCutOff === undefined || reachedBy(status, node).length < status.quorum)
  );
}

function holdsOfCluster(
  { hasLeader, termAtLeast, committed, isWhole }: ClusterClaim,
  status: ClusterStatus,
): boolean {
  const members = status.nodes.filter(({ state }) => state !== 'removed');
  const end = members[0]?.raft?.lastIndex;
  return (
    (hasLeader === undefined || (status.leader !== null) === hasLeader) &&
    (termAtLeast === undefined || status.term >= termAtLeast) &&
    (committed === undefined || status.commit >= committed) &&
    (isWhole === undefined || members.every(({ state, raft }) => state === 'up' && raft?.lastIndex === end))
  );
}

export const holds = (claims: readonly Claim[], status: ClusterStatus): boolean =>
  claims.every(claim =>
    claim.node === undefined ? holdsOfCluster(claim, status) : holdsOfNode(claim, status),
  );
