/** @module Builds small lists of hosts and records of nodes. */
import type { NodeRecord } from '../../../src/cluster/data/cluster-file.ts';
import type { Residence } from '../../../src/cluster/data/residence.ts';
import type { HostList } from '../../../src/store/kv/host-list.ts';

/** A list of level 8. The host at position i has the id i and the node i. */
export const listOf = (...names: readonly string[]): HostList => ({
  version: 0,
  founders: names.length,
  hosts: names.map((name, id) => ({ id, name, nodes: [id], incarnation: 0 })),
});

/** Like `listOf`, with the nodes of level 9. */
export const listWithNodes = (...names: readonly string[]): HostList => ({
  ...listOf(...names),
  nodes: names.map((host, node) => ({ node, host, incarnation: 0, isRemoved: false })),
});

export const record = (node: number, more: Partial<NodeRecord> = {}): NodeRecord => ({
  node,
  incarnation: 0,
  hasStarted: false,
  isRemoved: false,
  ...more,
});

export const residence = (node: number, host: string, more: Partial<NodeRecord> = {}): Residence => ({
  ...record(node, more),
  host,
});
