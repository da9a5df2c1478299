/**
 * Finds new addresses of hosts in an edited config, and records them in a data directory.
 *
 * @module
 */
import { type ClusterConfig, hostOfFounder, nodeCountOf } from '../../base/config/cluster-config.ts';
import { type HostList, namesOf } from '../../store/kv/host-list.ts';
import { DataDirectory } from './data-directory.ts';
import { formerClusterOf } from './empty-directory.ts';
import type { HostNames } from './host-moves.ts';

/** Thrown if the new names cannot be applied. The directory is unchanged. */
class HostNamesError extends Error {
  override readonly name = 'HostNamesError';
  readonly code = 'bad-host-names';
}

/**
 * Finds renamed hosts by comparing the servers of the config with those of the last start, position by position. Returns an empty map if
 * nothing changed. The map is also empty if a name moved to another position, because then only the operator knows which host is which.
 */
export const newNamesIn = (directory: DataDirectory, config: ClusterConfig): HostNames =>
  editedNames(serversBefore(directory, config), config.servers, currentHostsOf(directory));

/** @param current the addresses of the cluster's hosts */
export function editedNames(
  before: readonly (string | undefined)[],
  servers: readonly string[],
  current: readonly string[],
): HostNames {
  const none = new Map<string, string>();
  if (before.length !== servers.length) return none;
  const names = new Map<string, string>();
  for (const [place, server] of servers.entries()) {
    const old = before[place];
    if (old === server) continue;
    if (old === undefined || servers.includes(old) || before.includes(server) || names.has(old)) return none;
    // Otherwise the config only follows a change that this host knows.
    if (current.includes(old) && !current.includes(server)) names.set(old, server);
  }
  return names;
}

/** Older versions did not store the servers. Their nodes tell them, unless hosts were added or removed. */
function serversBefore(directory: DataDirectory, config: ClusterConfig): readonly (string | undefined)[] {
  if (directory.servers !== null) return directory.servers;
  if ((directory.hosts?.version ?? 0) > 0 || hostsOf(directory).length > config.servers.length) return [];
  return config.servers.map((_, place) => formerHost(directory, config, place));
}

/**
 * Previous name of the server at this position: the host on which its founding nodes live. Undefined if some of these
 * nodes have moved.
 */
function formerHost(directory: DataDirectory, config: ClusterConfig, place: number): string | undefined {
  const server = config.servers[place];
  const localNodes = [
    ...directory.nodes.map(({ node }) => ({ node, host: directory.host })),
    ...directory.elsewhere,
  ].filter(({ node }) => node < directory.founders && hostOfFounder(config, node) === server);
  const hosts = new Set(localNodes.map(({ host }) => host));
  return hosts.size === 1 ? [...hosts][0] : undefined;
}

const hostsOf = (directory: DataDirectory): readonly string[] => [
  ...new Set([directory.host, ...directory.elsewhere.map(({ host }) => host)]),
];

/** Returns the hosts that belong to the cluster now. */
export const currentHostsOf = (directory: DataDirectory): readonly string[] =>
  directory.currentHosts === null ? hostsOf(directory) : namesOf(directory.currentHosts);

/**
 * Records the new names of hosts in a directory. The process must hold the lock of this directory.
 * @throws DataDirectoryError, HostNamesError
 */
export function renameHosts(path: string, names: HostNames): DataDirectory {
  const directory = DataDirectory.existing(path);
  const known = currentHostsOf(directory);
  if (directory.host === '') {
    throw new HostNamesError(`${directory.path} holds a cluster of one host: it runs at any address`);
  }
  const unknown = [...names.keys()].find(host => !known.includes(host));
  if (unknown !== undefined) {
    throw new HostNamesError(`${directory.path} knows of ${known.join(', ')}, not of ${unknown}`);
  }
  const after = known.map(host => names.get(host) ?? host);
  const twice = after.find((host, place) => after.indexOf(host) !== place);
  if (twice !== undefined) throw new HostNamesError(`two hosts would be called ${twice}`);
  directory.renameHosts(names);
  return directory;
}

/**
 * Returns the hosts that the data names: those of its cluster, or without data those in `start-empty`. They replace the servers of the config.
 * @throws DataDirectoryError
 */
export function storedHostsOf(path: string | null | undefined): HostList | null {
  if (typeof path !== 'string') return null;
  return DataDirectory.exists(path)
    ? DataDirectory.existing(path).currentHosts
    : (formerClusterOf(path)?.hosts ?? null);
}

/** Returns the only server of the config, if it has added other hosts since. Such a host starts as before, without its name. */
export function grownHostOf(path: string | null | undefined, { servers }: ClusterConfig): string | undefined {
  if (typeof path !== 'string' || servers.length > 1 || !DataDirectory.exists(path)) return undefined;
  try {
    const { host, hosts } = DataDirectory.existing(path);
    return host === servers[0] && hosts !== null ? host : undefined;
  } catch {
    // The start reports a file that cannot be read.
    return undefined;
  }
}

/** Returns the number of nodes with which the cluster of a config began. A stored list that fits the config replaces its servers. */
export const foundersOf = (stored: HostList | null, config: ClusterConfig): number =>
  stored?.hosts[0]?.nodes.length === config.nodesPerServer ? stored.founders : nodeCountOf(config);
