/**
 * Lists the links of a router that currently have faults.
 *
 * @module
 */
import type { LinkFaults } from '../../contract/link-faults.ts';
import { isPerfect } from '../../contract/link-faults.ts';
import type { Router } from './router.ts';

export interface FaultyLink {
  readonly from: number;
  readonly to: number;
  readonly faults: LinkFaults;
}

/** Returns all links that are not perfect. */
export function faultyLinks(router: Pick<Router, 'size' | 'faults'>): readonly FaultyLink[] {
  const links: FaultyLink[] = [];
  for (let from = 0; from < router.size; from++) {
    for (let to = 0; to < router.size; to++) {
      const faults = router.faults(from, to);
      if (from !== to && !isPerfect(faults)) links.push({ from, to, faults });
    }
  }
  return links;
}
