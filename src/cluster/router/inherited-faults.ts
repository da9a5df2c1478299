/**
 * The faults with which the links of a new node begin. They follow from the faults of the other links alone, so all hosts find the same,
 * and no rule outlives the faults that the status shows.
 *
 * @module
 */

import { type LinkFaults, PERFECT_LINK, sharedByBoth } from '../../contract/link-faults.ts';
import type { LinkStatus } from '../../contract/status/status.ts';

type Link = Pick<LinkStatus, 'from' | 'to' | 'faults'>;

const sharedBy = (links: readonly LinkFaults[]): LinkFaults =>
  links.length === 0 ? PERFECT_LINK : links.reduce(sharedByBoth);

/**
 * Returns the links between `node` and the nodes before it. The link from an older node gets the faults that all links from that node
 * share, and likewise the link to it. So `isolate` and `*` also cover a later node.
 */
export function inheritedFaults(
  node: number,
  faultsOf: (from: number, to: number) => LinkFaults,
): readonly Link[] {
  const older = Array.from({ length: node }, (_, each) => each);
  return older.flatMap(old => {
    const peers = older.filter(peer => peer !== old);
    return [
      { from: old, to: node, faults: sharedBy(peers.map(peer => faultsOf(old, peer))) },
      { from: node, to: old, faults: sharedBy(peers.map(peer => faultsOf(peer, old))) },
    ];
  });
}

/** Extends the links of an earlier status to `size` nodes, as if the later nodes had joined then. */
export function withLaterNodes(earlier: readonly Link[], size: number): readonly Link[] {
  const links = new Map(earlier.map(link => [link.from * size + link.to, link]));
  const faultsOf = (from: number, to: number): LinkFaults =>
    links.get(from * size + to)?.faults ?? PERFECT_LINK;
  for (let node = Math.sqrt(earlier.length); node < size; node++)
    for (const link of inheritedFaults(node, faultsOf)) links.set(link.from * size + link.to, link);
  return Array.from({ length: size * size }, (_, at) => {
    const [from, to] = [Math.floor(at / size), at % size];
    return { from, to, faults: faultsOf(from, to) };
  });
}
