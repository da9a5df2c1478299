/**
 * All link and client faults in one versioned table, as hosts send it to each other. Every host adopts the newest
 * version it receives. A host that was unreachable gets the current table when it is back.
 *
 * @module
 */

import type { ClientFault } from '../../contract/calls/client-fault.js';
import { differingFaults, type LinkFaults, PERFECT_LINK } from '../../contract/link-faults.js';
import type { SavedLayers } from '../router/fault-layers.js';
import type { FaultyLink } from '../router/faulty-links.js';
import { inheritedFaults } from '../router/inherited-faults.js';
import type { Router } from '../router/router.js';

export interface FaultTable {
  /**
   * Number of changes since the cluster was created. If two tables have the same number, the table of the host whose
   * name sorts last is newer.
   */
  readonly changes: number;
  readonly host: string;
  /** Links that are not perfect. */
  readonly links: readonly FaultyLink[];
  /** Number of nodes that `links` covers. Later nodes inherit their faults. Absent without faulty links, and in older versions. */
  readonly nodes?: number;
  /** Who has set the faults in `links`. Absent in tables from older versions. */
  readonly layers?: SavedLayers;
  /** Faults between clients and nodes. Absent in tables from older versions. */
  readonly clients?: readonly ClientFault[];
  /** Speed of time between the nodes. Absent: 1. */
  readonly speed?: number;
  /** Whether keys expire at that speed. Absent: in real time. */
  readonly slowsClocks?: boolean;
}

export const NO_FAULTS: FaultTable = { changes: 0, host: '', links: [] };

export const isNewer = (one: FaultTable, other: FaultTable): boolean =>
  one.changes > other.changes || (one.changes === other.changes && one.host > other.host);

export const isSameVersion = (one: FaultTable, other: FaultTable): boolean =>
  one.changes === other.changes && one.host === other.host;

/** Applies the table to every link of the router. If the table has no faults at all, all held messages are delivered. */
export function applyFaults(router: Router, { links, layers, nodes = router.size }: FaultTable): void {
  const size = Math.max(nodes, ...links.map(({ from, to }) => Math.max(from, to) + 1));
  router.grow(size);
  if (layers === undefined) applyAsEdits(router, links, size);
  else router.layers.load(layers);
  if (links.length === 0) router.held.deliverAll();
}

/** Sets only what an older version has changed, so that a random fault stays in its layer. */
function applyAsEdits(router: Router, links: readonly FaultyLink[], size: number): void {
  const set = (from: number, to: number, wanted: LinkFaults): void =>
    router.setFaults(from, to, differingFaults(wanted, router.faults(from, to)));
  const faulty = new Map(links.map(({ from, to, faults }) => [from * size + to, faults]));
  for (let from = 0; from < size; from++) {
    for (let to = 0; to < size; to++) {
      if (from !== to) set(from, to, faulty.get(from * size + to) ?? PERFECT_LINK);
    }
  }
  for (let node = size; node < router.size; node++)
    for (const { from, to, faults } of inheritedFaults(node, router.faults.bind(router)))
      set(from, to, faults);
}
