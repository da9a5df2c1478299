/**
 * How hosts agree on the residences of nodes below level 9, where the log does not have them. Each host sends its records in its greeting,
 * and the higher incarnation of a node wins.
 *
 * Two hosts may know a third one by different addresses. Such a difference must never move or remove a node.
 *
 * @module
 */
import { type HostList, hostNamed } from '../../store/kv/host-list.ts';
import { firstResidences, type Residence } from '../data/residence.ts';
import type { Roster } from '../runtime/roster.ts';

/** Merges the received record of a node into the known one. Returns `known` itself if the received record adds nothing. */
export function mergeResidence(known: Residence, heard: Residence): Residence {
  if (heard.incarnation !== known.incarnation) return heard.incarnation > known.incarnation ? heard : known;
  // A node moves only under a new incarnation.
  if (heard.host !== known.host) return known;
  const hasStarted = known.hasStarted || heard.hasStarted;
  const isRemoved = known.isRemoved || heard.isRemoved;
  if (hasStarted === known.hasStarted && isRemoved === known.isRemoved) return known;
  return { ...known, hasStarted, isRemoved };
}

/** Returns the records of a greeting that count, with the addresses of `list`. */
export function residencesIn(
  { residences, hosts: theirs }: { readonly residences: readonly Residence[]; readonly hosts?: HostList },
  list: HostList,
): readonly Residence[] {
  return residences.flatMap(residence => {
    const id = hostNamed(theirs ?? list, residence.host)?.id;
    const listed = list.hosts.find(host => host.id === id);
    if (listed !== undefined) return [{ ...residence, host: listed.name }];
    // Version 0.5 marks a node as removed if it knows the node's host by an outdated address.
    const hasLeft = residence.isRemoved && hostNamed(list, residence.host) === undefined;
    return hasLeft ? [residence] : [];
  });
}

export function receiveResidences(roster: Roster, residences: readonly Residence[]): void {
  for (const heard of residences) {
    const known = roster.residences.find(({ node }) => node === heard.node);
    const merged = known === undefined ? heard : mergeResidence(known, heard);
    if (merged !== known) roster.place(merged);
  }
}

/** Enters the nodes of new hosts, and marks the nodes of former hosts as removed. The roster must have the addresses of the list. */
export function followHosts(roster: Roster, list: HostList): void {
  if (list.version === 0) return;
  receiveResidences(
    roster,
    firstResidences(list).filter(({ incarnation }) => incarnation > 0),
  );
  for (const { node, host, isRemoved } of roster.residences) {
    if (!isRemoved && hostNamed(list, host) === undefined) roster.remove(node);
  }
}
