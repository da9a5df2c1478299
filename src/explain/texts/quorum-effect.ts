/**
 * Predicts the effect of a fault on the quorum, before the fault is injected.
 *
 * @module
 */
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { LinkAt } from '../view/selected.ts';
import { candidacyOf, keepsOffice, reachedBy, runsAsVoter, votingOf } from './voting.ts';

export interface QuorumEffect {
  /** Number of voters that a leader can reach now, and after the change. The leader itself is included. */
  readonly before: number;
  readonly after: number;
  readonly quorum: number;
  /** Whether there is a quorum now, but not after the change. */
  readonly losesQuorum: boolean;
}

/** Returns the number of voters that the node can reach and that would also vote for it, because it must be elected first. */
function supportersOf(status: ClusterStatus, node: number): number {
  const found = status.nodes[node];
  if (found === undefined) return 0;
  const granted = new Set(candidacyOf(status, found).granted);
  return reachedBy(status, node).filter(voter => granted.has(voter)).length;
}

/**
 * Returns the number of voters that the leader can reach, including itself. If no leader has the support of a majority,
 * this is the number for the best candidate.
 */
export function reachableVoters(status: ClusterStatus): number {
  const leader = keepsOffice(status);
  if (leader !== null) return reachedBy(status, leader).length;
  const running = votingOf(status).voters.filter(voter => runsAsVoter(status, voter));
  let max = 0;
  for (const voter of running) {
    max = Math.max(max, supportersOf(status, voter));
    if (max === running.length) break;
  }
  return max;
}

/** Returns `reachableVoters` as it would be without filters, which drop only some types of messages. */
export function connectedVoters(status: ClusterStatus): number {
  const links = status.links.map(link => ({ ...link, faults: { ...link.faults, filtered: [] } }));
  return reachableVoters({ ...status, links });
}

function effect(status: ClusterStatus, changed: ClusterStatus): QuorumEffect {
  const { quorum } = votingOf(status);
  const before = reachableVoters(status);
  const after = reachableVoters(changed);
  return { before, after, quorum, losesQuorum: before >= quorum && after < quorum };
}

/** Returns the effect of losing nodes, as with kill, pause, isolate or remove. */
export function effectOfLosing(status: ClusterStatus, lost: readonly number[]): QuorumEffect {
  const nodes = status.nodes.map(node =>
    lost.includes(node.node) ? { ...node, state: 'down' as const } : node,
  );
  return effect(status, { ...status, nodes });
}

/** Returns the effect of cutting links completely. */
export function effectOfCutting(status: ClusterStatus, cut: readonly LinkAt[]): QuorumEffect {
  const links = status.links.map(link =>
    cut.some(({ from, to }) => link.from === from && link.to === to)
      ? { ...link, faults: { ...link.faults, drop: 1 } }
      : link,
  );
  return effect(status, { ...status, links });
}
