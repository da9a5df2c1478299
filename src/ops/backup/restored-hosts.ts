/**
 * Chooses the hosts of a restored cluster. The list of the former cluster counts, because the `servers` of a config may be out of date.
 *
 * @module
 */
import { type FormerCluster, START_EMPTY } from '../../cluster/data/empty-directory.ts';
import { namesOf } from '../../store/kv/host-list.ts';
import { BackupFileError } from './backup-error.ts';
import type { BackupFacts } from './backup-thread.ts';
import type { RestoredHost } from './found-cluster.ts';

export interface RestoredHosts {
  readonly hosts: readonly string[];
  /** For the operator, if the config and the data name different hosts. */
  readonly remark: string | null;
}

/**
 * A directory without the former cluster in `start-empty` may be on other machines, so its config counts.
 * @throws BackupFileError if the restoring host has left the cluster
 */
export function restoredHosts(
  { host, config: { servers } }: RestoredHost,
  former: FormerCluster | null,
  { backup, hosts: saved }: Pick<BackupFacts, 'hosts'> & { readonly backup: { readonly clusterId: string } },
): RestoredHosts {
  const differs = (names: readonly string[]): boolean =>
    names.toSorted().join() !== servers.toSorted().join();
  // This host may have missed changes that the backup has.
  const isSavedNewer =
    saved !== null && backup.clusterId === former?.clusterId && saved.version > (former.hosts?.version ?? 0);
  const list = isSavedNewer ? saved : (former?.hosts ?? null);
  if (list === null) {
    const before = saved === null ? servers : namesOf(saved);
    const remark = `the backup comes from the hosts ${before.join(', ')}. The new cluster gets the servers of the config: ${servers.join(', ')}`;
    return { hosts: servers, remark: differs(before) ? remark : null };
  }
  const hosts = namesOf(list);
  const source = `${hosts.join(', ')}, as in ${isSavedNewer ? 'the backup' : START_EMPTY}`;
  const way = `To use the servers of the config, empty the file ${START_EMPTY} on every host, and restore again`;
  if (!hosts.includes(host)) {
    throw new BackupFileError(
      'not-loadable',
      `the hosts of the cluster are ${source}: restore on one of them, not on ${host}. ${way}`,
    );
  }
  const remark = `the new cluster gets the hosts ${source}, not the servers of the config (${servers.join(', ')}). ${way}`;
  return { hosts, remark: differs(hosts) ? remark : null };
}
