/**
 * What hosts ask of the log without an operator: their new addresses, and new incarnations for nodes without data. Each host says so in its
 * identity, and the host of the leader proposes the list.
 *
 * @module
 */
import { type HostList, listedNode } from '../../store/kv/host-list.ts';
import { validMoves, withMoves } from '../data/host-moves.ts';
import { type HostIdentity, hostIdOf } from './identity.ts';
import { withNewIncarnation } from './next-host-list.ts';

/** Returns the list with all open requests of these hosts, in the same version. Returns `list` itself if there is none. */
export function withRequests(list: HostList, identities: readonly HostIdentity[]): HostList {
  // Each host speaks only for itself.
  const ownMoves = identities.flatMap(({ host, moves = [] }) => moves.filter(({ to }) => to === host));
  let next = withMoves(list, validMoves(list, ownMoves));
  for (const identity of identities) {
    const { host, instance, requests = [] } = identity;
    const isListed = next.hosts.some(({ id, name }) => name === host && id === hostIdOf(identity));
    for (const { node, after } of isListed ? requests : []) {
      const listed = listedNode(next, node);
      const isOpen = listed?.host === host && listed.incarnation === after && !listed.isRemoved;
      if (isOpen) next = withNewIncarnation(next, node, host, instance);
    }
  }
  return next;
}
