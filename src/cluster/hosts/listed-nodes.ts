/**
 * What the committed list means for the nodes of one host. Nothing else stops a node or moves its files.
 *
 * @module
 */
import type { HostList, ListedNode } from '../../store/kv/host-list.ts';
import { residenceOf } from '../data/residence.ts';
import type { Roster } from '../runtime/roster.ts';

/** Records the nodes of other hosts and the removals. A node of this host that has left stops, and its files are moved aside. */
export function followNodes(roster: Roster, list: HostList, self: string): void {
  for (const listed of list.nodes ?? []) {
    // `unrunNodes` has the members of this host.
    if (listed.host === self && !listed.isRemoved) continue;
    const known = roster.has(listed.node) ? roster.get(listed.node) : null;
    const isSame =
      known?.host === listed.host &&
      known.record.incarnation === listed.incarnation &&
      known.record.isRemoved === listed.isRemoved;
    if (!isSame) roster.place(residenceOf(listed));
  }
}

/**
 * Returns the members that the list places on this host, and for which the host has no data: the disk is new or lost, or it is a copy from
 * the time of an earlier incarnation.
 * @param roster null: the host has no data at all
 * @param lost nodes whose files were gone at the start
 */
export function unrunNodes(
  roster: Roster | null,
  list: HostList,
  self: string,
  lost: ReadonlySet<number>,
): readonly ListedNode[] {
  const hasData = ({ node, incarnation }: ListedNode): boolean => {
    if (roster === null || !roster.has(node) || !roster.isLocal(node) || lost.has(node)) return false;
    const { record } = roster.get(node);
    return record.incarnation === incarnation && !record.isRemoved;
  };
  return (list.nodes ?? []).filter(listed => listed.host === self && !listed.isRemoved && !hasData(listed));
}
