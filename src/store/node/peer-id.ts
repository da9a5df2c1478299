/**
 * Relation between the nodes of the config and the members of the Raft group.
 *
 * A node that lost its directory must not vote as its former self. It therefore returns with the next incarnation, which is another raft id
 * for the same node.
 *
 * @module
 */
import { type RaftId, raftId } from '../raft/types/ids.ts';
import type { ConfState } from '../raft/types/snapshot.ts';

/** 0-based number of a node, below 255. It is the node's row and column in the matrix, and the node's port is `port_start` + node. */
export type NodeIndex = number & { readonly __brand: 'NodeIndex' };

export const nodeIndex = (node: number): NodeIndex => node as NodeIndex;

export const raftIdOf = (node: NodeIndex, incarnation = 0): RaftId => raftId((incarnation << 8) | (node + 1));

export const incarnationOf = (id: RaftId): number => id >> 8;

export const nodeOf = (id: RaftId): NodeIndex => nodeIndex((id & 0xff) - 1);

export function membersOf(configuration: ConfState): ReadonlySet<RaftId> {
  const { voters, outgoing, learners, learnersNext } = configuration;
  return new Set([...voters, ...outgoing, ...learners, ...learnersNext]);
}
