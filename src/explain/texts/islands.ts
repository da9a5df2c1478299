/**
 * Finds the groups of nodes between which no message can pass, and says for each group whether it can write.
 *
 * @module
 */
import type { ClusterStatus } from '../../contract/status/status.ts';
import { votingOf } from './voting.ts';
import { writeBlockOf } from './write-block.ts';

/** `blocked`: the island has a majority and a leader, but something else keeps it from committing. */
export type IslandVerdict = 'writes' | 'no-majority' | 'no-leader' | 'blocked';

export interface Island {
  readonly nodes: readonly number[];
  /** Number of the island's voters that are up. */
  readonly votes: number;
  readonly verdict: IslandVerdict;
}

/** Two nodes belong together if messages can pass between them in at least one direction, directly or over other nodes. */
function connectedGroups({ nodes, links }: ClusterStatus): readonly (readonly number[])[] {
  const passes = (from: number, to: number): boolean => {
    const faults = links[from * nodes.length + to]?.faults;
    return faults === undefined || (faults.drop < 1 && !faults.clogged);
  };
  const left = new Set(nodes.filter(({ state }) => state !== 'removed').map(({ node }) => node));
  const groups: number[][] = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    for (const node of group) {
      const neighbours = [...left].filter(other => passes(node, other) || passes(other, node));
      for (const neighbour of neighbours) left.delete(neighbour);
      group.push(...neighbours);
    }
    groups.push(group.sort((one, other) => one - other));
  }
  return groups;
}

/**
 * Returns the islands, the largest first. A cluster without a partition is one island.
 *
 * @param waitedMs time for which the leader has had uncommitted entries without any commit
 */
export function islandsOf(status: ClusterStatus, waitedMs: number): readonly Island[] {
  const { voters, quorum } = votingOf(status);
  const verdictOf = (nodes: readonly number[], votes: number): IslandVerdict => {
    if (votes < quorum) return 'no-majority';
    if (status.leader === null || !nodes.includes(status.leader)) return 'no-leader';
    return writeBlockOf(status, waitedMs) === null ? 'writes' : 'blocked';
  };
  const islands = connectedGroups(status).map(nodes => {
    const votes = nodes.filter(node => voters.includes(node) && status.nodes[node]?.state === 'up').length;
    return { nodes, votes, verdict: verdictOf(nodes, votes) };
  });
  return islands.sort((one, other) => other.nodes.length - one.nodes.length);
}
