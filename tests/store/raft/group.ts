/**
 * Initial states for the scenarios.
 *
 * @module
 */
import { type ConfChange, type ConfChangeKind, raftId } from '../../../src/store/raft/index.ts';
import { Cluster, type ClusterNode, type ClusterOptions } from './cluster.ts';

/** Creates a group with `id` as its leader. */
export function elected(id: number, options: ClusterOptions): Cluster {
  const cluster = new Cluster(options);
  cluster.elect(id);
  return cluster;
}

/** Creates a change of one member. */
export const change = (kind: ConfChangeKind, id: number): ConfChange => ({
  transition: 'auto',
  operations: [{ kind, id: raftId(id) }],
});

/**
 * Proposes a text at the leader.
 *
 * @returns the index of the entry
 */
export function propose(cluster: Cluster, node: ClusterNode, text: string): number {
  if (!cluster.propose(node, text)) throw new Error('the proposal was dropped');
  return node.core.lastIndex;
}

/** Returns the nodes that have applied `index`. */
export const appliedBy = (cluster: Cluster, index: number): readonly number[] =>
  cluster.nodes.filter(node => node.core.appliedIndex >= index).map(node => node.id);
