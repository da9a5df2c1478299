/**
 * Reads the list of hosts from the data directories of a deployed cluster. After hosts were added or removed, the `servers` of the config
 * only lead to that list. The list comes over ssh, because the cluster may be stopped, and its ports may be closed to this machine.
 *
 * @module
 */

import { hostNameProblem } from '../../base/config/host-name.ts';
import { type ClusterFile, currentListOf, parseClusterFile } from '../../cluster/data/cluster-file.ts';
import { type HostNames, withNames } from '../../cluster/data/host-moves.ts';
import { editedNames } from '../../cluster/data/host-names.ts';
import { type HostList, namesOf } from '../../store/kv/host-list.ts';
import { type DeployTarget, type HostResult, type Installation, onEachHost, runOn } from './deployment.ts';
import { CLUSTER_FILE_SCRIPT } from './scripts.ts';

export interface ListedHosts {
  /** The hosts in the newest list. Null: the config still decides, or no member answers. */
  readonly hosts: readonly string[] | null;
  readonly installations: readonly HostResult<Installation>[];
  /** Says which hosts have the data of which cluster, if there are several. `hosts` then has the hosts of all of them. */
  readonly conflict: string | null;
}

interface StoredList {
  readonly host: string;
  readonly clusterId: string;
  readonly list: HostList;
  /** The list of a removed host or of `start-empty`. It only leads to further hosts. */
  readonly isFormer: boolean;
}

export async function listedHosts(target: DeployTarget): Promise<ListedHosts> {
  const installations: HostResult<Installation>[] = [];
  const asked = new Set<string>();
  const stored: StoredList[] = [];
  const present = (): readonly StoredList[] => stored.filter(({ isFormer }) => !isFormer);
  let next = [...new Set([...target.config.servers, ...target.hosts])].filter(
    host => hostNameProblem(host) === null,
  );
  while (next.length > 0) {
    for (const host of next) asked.add(host);
    const results = await onEachHost(next, host => installationOn(target, host));
    installations.push(...results);
    stored.push(...results.flatMap(result => (result.ok ? (result.value.stored ?? []) : [])));
    next = newestHosts(present().length > 0 ? present() : stored).filter(host => !asked.has(host));
  }
  const clusters = clustersOf(present());
  if (clusters.length === 0) return { hosts: null, installations, conflict: null };
  const owners = clusters.map(lists => `${lists.map(({ host }) => host).join(', ')}: ${lists[0]?.clusterId}`);
  return {
    hosts: newestHosts(present()),
    installations,
    conflict: clusters.length === 1 ? null : owners.join('; '),
  };
}

const clustersOf = (stored: readonly StoredList[]): readonly (readonly StoredList[])[] =>
  [...new Set(stored.map(({ clusterId }) => clusterId))].map(id =>
    stored.filter(({ clusterId }) => clusterId === id),
  );

/** Returns the hosts in the newest list of each cluster. */
function newestHosts(stored: readonly StoredList[]): readonly string[] {
  const newest = clustersOf(stored).flatMap(lists =>
    lists.toSorted((one, other) => other.list.version - one.list.version).slice(0, 1),
  );
  return [...new Set(newest.flatMap(({ list }) => namesOf(list)))];
}

async function installationOn(
  target: DeployTarget,
  host: string,
): Promise<Installation & { readonly stored: StoredList | null }> {
  const answers = await runOn(target, host, CLUSTER_FILE_SCRIPT);
  const [text = ''] = answers.get('cluster') ?? answers.get('former') ?? [];
  const file = readableFile(text, host);
  if (file === null) return { clusterId: null, hasLinks: answers.has('link-secret'), stored: null };
  const { clusterId } = file;
  const isFormer = file.isHostRemoved === true || !answers.has('cluster');
  const list = listIn(file, target);
  return {
    clusterId: isFormer ? null : clusterId,
    hasLinks: answers.has('link-secret') || file.host !== undefined,
    stored: list === null ? null : { host, clusterId, list, isFormer },
  };
}

function readableFile(text: string, host: string): ClusterFile | null {
  try {
    return parseClusterFile(text, host);
  } catch {
    // The server of that host reports a damaged file.
    return null;
  }
}

function listIn(file: ClusterFile, target: DeployTarget): HostList | null {
  const list = currentListOf(file);
  // The names become arguments of ssh.
  if (list === null || namesOf(list).some(name => hostNameProblem(name) !== null)) return null;
  // Below level 9, a first list only repeats the config of the last start.
  if (list.version === 0 && list.nodes === undefined && file.servers?.join() === namesOf(list).join())
    return null;
  if (list.version === 0 && file.servers === undefined) return null;
  return withNames(list, pendingNames(list, file.servers ?? [], target));
}

/**
 * Returns the new addresses that the list does not have yet: those of `--renamed`, and those of an edited config.
 * @param servers the servers of the host's last start
 */
function pendingNames(
  list: HostList,
  servers: readonly string[],
  { config, formerNames }: DeployTarget,
): HostNames {
  const current = namesOf(list);
  // After a change of the hosts, a config that differs is more likely out of date.
  const hasFirstHosts = list.hosts.every(({ id }, place) => id === place);
  const edited = hasFirstHosts ? editedNames(servers, config.servers, current) : [];
  const renamed = [...formerNames].map(([name, old]) => [old, name] as const);
  return new Map([...edited, ...renamed.filter(([, name]) => !current.includes(name))]);
}
