/**
 * Finds the nodes whose logs the leader is about to repair.
 *
 * @module
 */
import { isPassable } from '../../../contract/link-faults.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import { progressOf } from './node-lag.ts';

/** A follower that the leader serves in the usual way may lack fewer committed entries. */
const MIN_LAG = 4;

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
    const isApart =
      raft.leader !== leader || member.state !== 'replicate' || leaders.commit - raft.lastIndex >= MIN_LAG;
    return differs && isApart && isOpen(leader, node) && isOpen(node, leader) ? node : [];
  });
}
