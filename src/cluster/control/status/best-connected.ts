/**
 * Chooses a node for a client while there is no leader.
 *
 * @module
 */

import { isPassable } from '../../../contract/link-faults.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import { ControlError } from '../../common/rpc/control-error.ts';

/**
 * Returns the node with working links to the most other nodes, because it will find the next leader.
 * @throws ControlError `node-down`
 */
export function bestConnected(
  { nodes, links }: ClusterStatus,
  isEligible: (node: number) => boolean = () => true,
): number {
  const running = nodes.filter(({ state }) => state === 'up').map(({ node }) => node);
  const isOpen = (from: number, to: number): boolean => {
    const faults = links[from * nodes.length + to]?.faults;
    return faults === undefined || isPassable(faults);
  };
  const reach = (node: number): number =>
    running.filter(other => isOpen(node, other) && isOpen(other, node)).length;
  const [best] = running.filter(isEligible).sort((a, b) => reach(b) - reach(a));
  if (best === undefined) throw new ControlError('node-down', 'no node is up');
  return best;
}
