/**
 * New addresses that are not in the log yet. Hosts need them to find each other: if a majority has moved, nothing can be committed before.
 * A move only says where to connect. It ends when the log has another address than the one that it starts from.
 *
 * @module
 */
import type { HostList } from '../../store/kv/host-list.ts';

/** Maps the old name of each host to its new name. */
export type HostNames = ReadonlyMap<string, string>;

export interface HostMove {
  /** Id of the host. */
  readonly id: number;
  /** Its address in the log. */
  readonly from: string;
  readonly to: string;
}

export function isHostMove(value: unknown): value is HostMove {
  const { id, from, to } = (value ?? {}) as Partial<HostMove>;
  return Number.isInteger(id) && typeof from === 'string' && typeof to === 'string';
}

export function withNames(list: HostList, names: HostNames): HostList {
  if (names.size === 0) return list;
  const renamed = (name: string): string => names.get(name) ?? name;
  const hosts = list.hosts.map(host => ({ ...host, name: renamed(host.name) }));
  const nodes = list.nodes?.map(node => ({ ...node, host: renamed(node.host) }));
  return nodes === undefined ? { ...list, hosts } : { ...list, hosts, nodes };
}

export const withMoves = (list: HostList, moves: readonly HostMove[]): HostList =>
  withNames(list, new Map(moves.map(({ from, to }) => [from, to])));

/** Returns the moves that lead from the addresses of `list` to those of the same hosts in `other`. */
export const movesBetween = (list: HostList, other: HostList): readonly HostMove[] =>
  list.hosts.flatMap(({ id, name: from }) => {
    const to = other.hosts.find(host => host.id === id)?.name ?? from;
    return to === from ? [] : [{ id, from, to }];
  });

/** Returns the moves that start at an address of the list, and give no address to two hosts. */
export function validMoves(list: HostList, moves: readonly HostMove[]): readonly HostMove[] {
  const open = moves.filter(({ id, from }) => list.hosts.some(host => host.id === id && host.name === from));
  const { hosts } = withMoves(list, open);
  const free = open.filter(({ id, to }) => hosts.every(host => host.id === id || host.name !== to));
  return free.length === open.length ? free : validMoves(list, free);
}
