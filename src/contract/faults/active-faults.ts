/**
 * Reads the faults of a cluster from its status, each as the command that sets it.
 *
 * @module
 */

import { linkSettings } from '../link-faults.ts';
import type { ClusterStatus, LinkStatus } from '../status/status.ts';

export interface ActiveFault {
  /** A test removes faults of links and nodes for its final reads. It leaves the user's other faults, such as those of disks and clocks. */
  readonly domain: 'links' | 'nodes' | 'others';
  /** The words of the command: its name, the link or node, and the rest. */
  readonly name: string;
  readonly target: string;
  readonly value: string;
  /** The node is down because its host is. Nobody has killed the node, so a test must not kill it when the host is back. */
  readonly isOutage?: true;
}

/** Faults by what they affect. A new value for the same name and target replaces the old one. */
export type ActiveFaults = ReadonlyMap<string, ActiveFault>;

export const lineOf = ({ name, target, value }: ActiveFault): string =>
  [name, target, value].filter(Boolean).join(' ');

export const faultsOf = (faults: ActiveFaults, domain: ActiveFault['domain']): readonly ActiveFault[] =>
  [...faults.values()].filter(fault => fault.domain === domain);

const faultsOfLink = ({ from, to, faults }: LinkStatus): readonly ActiveFault[] =>
  linkSettings(faults).map(({ name, value }) => ({ domain: 'links', name, target: `${from} ${to}`, value }));

function faultsOfNode({
  node,
  state,
  diskFault = null,
  clockOffsetMs = 0,
  clockRate = 1,
}: ClusterStatus['nodes'][number]): readonly ActiveFault[] {
  const found: ActiveFault[] = [];
  const target = String(node);
  if (state === 'down' || state === 'faulty')
    found.push({ domain: 'nodes', name: 'kill', target, value: '' });
  if (state === 'paused') found.push({ domain: 'nodes', name: 'pause', target, value: '' });
  if (diskFault !== null) found.push({ domain: 'others', name: 'disk', target, value: diskFault });
  if (clockOffsetMs !== 0 || clockRate !== 1)
    found.push({ domain: 'others', name: 'clock', target, value: `${clockOffsetMs}ms ${clockRate}` });
  return found;
}

export function activeFaultsOf({
  links,
  nodes,
  hosts = [],
  speed = 1,
  clientFaults = [],
}: ClusterStatus): ActiveFaults {
  const unreached = hosts.flatMap(host => (host.isReached ? [] : host.nodes.map(String)));
  const withOutage = (fault: ActiveFault): ActiveFault =>
    fault.name === 'kill' && unreached.includes(fault.target) ? { ...fault, isOutage: true } : fault;
  const faults = [
    ...links.filter(({ from, to }) => from !== to).flatMap(faultsOfLink),
    ...nodes.flatMap(faultsOfNode).map(withOutage),
  ];
  if (speed !== 1) faults.push({ domain: 'nodes', name: 'speed', target: '', value: String(speed) });
  for (const { id, left } of clientFaults) {
    if (left !== 0) faults.push({ domain: 'others', name: 'client fault', target: String(id), value: '' });
  }
  // A link can filter several types at once.
  const keyOf = (fault: ActiveFault): string =>
    fault.name === 'filter' ? lineOf(fault) : `${fault.name} ${fault.target}`;
  return new Map(faults.map(fault => [keyOf(fault), fault]));
}

/** Returns the commands that set the faults. A fault that all links share becomes one command. */
export function linesOf(faults: readonly ActiveFault[], nodes: number): readonly string[] {
  const sharing = new Map<string, number>();
  const everywhere = (fault: ActiveFault): string => lineOf({ ...fault, target: '* *' });
  for (const fault of faults) sharing.set(everywhere(fault), (sharing.get(everywhere(fault)) ?? 0) + 1);
  const isOnAllLinks = (fault: ActiveFault): boolean =>
    fault.domain === 'links' && sharing.get(everywhere(fault)) === nodes * (nodes - 1);
  return [...new Set(faults.map(fault => (isOnAllLinks(fault) ? everywhere(fault) : lineOf(fault))))];
}
