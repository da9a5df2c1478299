/**
 * The list of a cluster's hosts. The config gives version 0. Every later version is an entry of the replicated log, so two lists of one
 * cluster never conflict: the higher version is the newer one.
 *
 * @module
 */

import { assert } from './assert.ts';

export interface ListedHost {
  /** Never used again in this cluster. It tells a removed host from a new host at the same address. */
  readonly id: number;
  /** Name or address. */
  readonly name: string;
  /** The nodes with which the host has joined. The node at position i listens on `portStart` + i. */
  readonly nodes: readonly number[];
  /** Incarnation of these nodes when the host was added. */
  readonly incarnation: number;
}

export interface ListedNode {
  readonly node: number;
  /** Address of its host. A removed node keeps the address of a host that has left. */
  readonly host: string;
  readonly incarnation: number;
  readonly isRemoved: boolean;
  /**
   * The run of the server that may start this incarnation with an empty disk. Any other run must ask for a new incarnation, so a node that
   * has lost its vote never votes again. Empty: the host has not asked yet. Absent: the incarnation is older than level 9.
   */
  readonly instance?: string;
}

export interface HostList {
  readonly version: number;
  /** Number of nodes at the beginning of the log. */
  readonly founders: number;
  /** Of two hosts, the earlier one opens the connections. */
  readonly hosts: readonly ListedHost[];
  /** All present and former nodes in ascending order, from level 9 on. */
  readonly nodes?: readonly ListedNode[];
}

export const listedNode = (list: HostList | null, node: number): ListedNode | undefined =>
  list?.nodes?.find(listed => listed.node === node);

export const hostNamed = (list: HostList, name: string): ListedHost | undefined =>
  list.hosts.find(host => host.name === name);

export const namesOf = (list: HostList): readonly string[] => list.hosts.map(({ name }) => name);

export function isHostList(value: unknown): value is HostList {
  const { version, founders, hosts, nodes = [] } = (value ?? {}) as Partial<HostList>;
  const hasHosts = Array.isArray(hosts) && hosts.every(isListedHost);
  return (
    isCount(version) && isCount(founders) && hasHosts && Array.isArray(nodes) && nodes.every(isListedNode)
  );
}

function isListedNode(value: unknown): boolean {
  const { node, host, incarnation, isRemoved } = (value ?? {}) as Partial<ListedNode>;
  return isCount(node) && typeof host === 'string' && isCount(incarnation) && typeof isRemoved === 'boolean';
}

function isListedHost(value: unknown): boolean {
  const { id, name, nodes, incarnation } = (value ?? {}) as Partial<ListedHost>;
  const hasNodes = Array.isArray(nodes) && nodes.every(isCount);
  return isCount(id) && typeof name === 'string' && hasNodes && isCount(incarnation);
}

const isCount = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0;

/** @throws SyntaxError */
export function parseHostList(text: string): HostList {
  const value: unknown = JSON.parse(text);
  if (!isHostList(value)) throw new SyntaxError('the text is no list of hosts');
  return value;
}

/** @throws KvError `invariant-violated` */
export function verifyHostList(list: HostList): void {
  const problem = contradictionIn(list);
  assert(problem === null, `the list of hosts is consistent, but ${problem}`);
}

/** Returns what is wrong with the list in itself, or null. */
export function contradictionIn(list: HostList): string | null {
  const { hosts, nodes } = list;
  if (hosts.length === 0) return 'it has no host';
  const id = repeated(hosts.map(host => host.id));
  if (id !== undefined) return `two hosts have the id ${id}`;
  const name = repeated(hosts.map(host => host.name));
  if (name !== undefined) return `two hosts have the address ${name}`;
  if (nodes === undefined) return null;
  const twice = repeated(nodes.map(({ node }) => node));
  if (twice !== undefined) return `it has node ${twice} twice`;
  const homeless = nodes.find(({ host, isRemoved }) => !isRemoved && hostNamed(list, host) === undefined);
  if (homeless !== undefined) return `node ${homeless.node} lives on ${homeless.host}, which is no host`;
  return null;
}

const repeated = <Value>(values: readonly Value[]): Value | undefined =>
  values.find((value, position) => values.indexOf(value) !== position);
