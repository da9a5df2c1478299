/**
 * Decides whether a cluster can commit a write.
 *
 * @module
 */
import { isDiskProblem } from '../../contract/status/node-health.ts';
import type { ClusterStatus, NodeStatus } from '../../contract/status/status.ts';
import { connectedVoters, reachableVoters } from './quorum-effect.ts';
import { keepsOffice, reachedBy } from './voting.ts';

/** The reason why no write can commit. */
export type WriteBlock =
  | { readonly kind: 'no-quorum'; readonly reachable: number }
  /** The leader's heartbeats arrive, but its entries do not. */
  | { readonly kind: 'entries-blocked' }
  /** A majority is connected, but filters drop its votes or entries. */
  | { readonly kind: 'filtered' }
  | { readonly kind: 'no-leader' }
  | { readonly kind: 'disks' }
  | { readonly kind: 'memory' }
  /** Nothing explains it, but the leader's entries have waited this long. */
  | { readonly kind: 'stalled'; readonly forMs: number };

/** Time without a commit after which waiting entries count as stalled. */
const STALLED_MS = 2_000;

const cannotStore = (node: NodeStatus | undefined): boolean =>
  node?.diskFault === 'full' || node?.diskFault === 'eio' || isDiskProblem(node?.health?.state);

/**
 * Returns null if the cluster can write.
 *
 * @param waitedMs time for which the leader has had uncommitted entries without any commit
 */
export function writeBlockOf(status: ClusterStatus, waitedMs: number): WriteBlock | null {
  const { leader, nodes, quorum } = status;
  if (reachableVoters(status) < quorum) {
    if (keepsOffice(status) !== null) return { kind: 'entries-blocked' };
    const reachable = connectedVoters(status);
    return reachable >= quorum ? { kind: 'filtered' } : { kind: 'no-quorum', reachable };
  }
  const running = nodes.filter(({ state }) => state === 'up').map(({ node }) => node);
  const isLed = leader !== null && keepsOffice(status) !== null;
  const storing = (isLed ? reachedBy(status, leader) : running).filter(node => !cannotStore(nodes[node]));
  if (storing.length < quorum) return { kind: 'disks' };
  if (!isLed) return { kind: 'no-leader' };
  if (cannotStore(nodes[leader])) return { kind: 'disks' };
  if (nodes[leader]?.health?.state === 'memory-full') return { kind: 'memory' };
  return waitedMs >= STALLED_MS ? { kind: 'stalled', forMs: waitedMs } : null;
}
