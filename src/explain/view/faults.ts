/**
 * Names the faults of links, disks, clocks and clients that are active in a cluster.
 *
 * @module
 */
import { count } from '../../base/display/format.ts';
import { printDuration } from '../../cluster/chaos/language/argument-reader.ts';
import { faultText } from '../../cluster/chaos/language/commands/print-clients.ts';
import { isPerfect } from '../../contract/link-faults.ts';
import type { NodeHealth } from '../../contract/status/node-health.ts';
import type { ClusterStatus, LinkStatus, NodeStatus } from '../../contract/status/status.ts';
import { linkSummaries } from './link-fault-texts.ts';

/** A longer list of links is replaced by their number. */
const MAX_LINKS_TEXT = 22;

/** Names links in short: `2→0`, `0,1⇄2,3,4`, `3→*` or `on all links`. */
function linksText(links: readonly LinkStatus[], members: number): string {
  if (links.length === members * (members - 1)) return 'on all links';
  const senders = new Map<string, number[]>();
  for (const from of new Set(links.map(link => link.from))) {
    const receivers = links.flatMap(link => (link.from === from ? [link.to] : [])).join(',');
    senders.getOrInsert(receivers, []).push(from);
  }
  const short = (nodes: string): string =>
    members > 2 && nodes.split(',').length === members - 1 ? '*' : nodes;
  const parts: string[] = [];
  for (const [to, nodes] of senders) {
    const from = nodes.join(',');
    const isMutual = senders.get(from)?.join(',') === to;
    if (isMutual) senders.delete(from);
    parts.push(`${short(from)}${isMutual ? '⇄' : '→'}${short(to)}`);
  }
  const text = parts.join(' ');
  return text.length <= MAX_LINKS_TEXT ? text : `on ${count(links.length, 'link')}`;
}

const HEALTH_NAMES: Readonly<Record<NodeHealth['state'], string>> = {
  ok: '',
  down: '',
  'disk-full': 'disk full',
  'data-missing': 'data missing',
  'etcd-full': 'etcd full',
  'etcd-corrupt': 'etcd corrupt',
  'memory-full': 'memory full',
  'state-differs': 'state differs',
  stalled: 'stalled',
};

/** Names the faults of a node's disk, memory and clock. */
export function nodeFaults({
  diskFault,
  health,
  clockOffsetMs,
  clockRate = 1,
}: NodeStatus): readonly string[] {
  const clock = [
    clockOffsetMs === 0 ? '' : `${clockOffsetMs > 0 ? '+' : '-'}${printDuration(Math.abs(clockOffsetMs))}`,
    clockRate === 1 ? '' : `×${clockRate}`,
  ].filter(Boolean);
  const names = [
    diskFault === null ? '' : `disk ${diskFault}`,
    HEALTH_NAMES[health?.state ?? 'ok'],
    clock.length === 0 ? '' : `clock ${clock.join(' ')}`,
  ];
  return [...new Set(names.filter(Boolean))];
}

/** Returns the links between members that have any fault. */
export function faultyLinks({ nodes, links }: ClusterStatus): readonly LinkStatus[] {
  const isMember = (node: number): boolean => nodes[node]?.state !== 'removed';
  return links.filter(
    ({ from, to, faults }) => from !== to && !isPerfect(faults) && isMember(from) && isMember(to),
  );
}

/** Returns one text for each kind of active fault. Nodes that are down or paused have a role that says so. */
export function activeFaults({ nodes, links, clientFaults = [], rules }: ClusterStatus): readonly string[] {
  const members = nodes.filter(({ state }) => state !== 'removed');
  const ofNodes = new Map<string, string>();
  for (const node of members) {
    for (const name of nodeFaults(node)) ofNodes.set(name, `${ofNodes.get(name) ?? name} n${node.node}`);
  }
  const numbers = new Set(members.map(({ node }) => node));
  const used = links.filter(({ from, to }) => from !== to && numbers.has(from) && numbers.has(to));
  const ofLinks = linkSummaries(used.map(({ faults }) => faults)).flatMap(({ has, name }) => {
    const faulty = used.filter(({ faults }) => has(faults));
    if (faulty.length === 0) return [];
    return [`${name(faulty.map(({ faults }) => faults))} ${linksText(faulty, members.length)}`];
  });
  const ofClients = clientFaults.filter(({ left }) => left !== 0).map(fault => `client ${faultText(fault)}`);
  const ofRules = rules?.off.map(name => `rule ${name} off`) ?? [];
  return [...ofRules, ...ofNodes.values(), ...ofLinks, ...ofClients];
}
