/**
 * Computes a lost, damaged or outdated `cluster.json` again, from the `meta` files of the nodes and a committed list of hosts.
 *
 * @module
 */
import { codeOf } from '../../base/text/errors.ts';
import { hostNamed, listedNode } from '../../store/kv/host-list.ts';
import type { StorageIdentity } from '../../store/storage/model.ts';
import { type ClusterFile, currentListOf } from './cluster-file.ts';
import type { DirectoryFiles } from './directory-files.ts';
import { residenceOf } from './residence.ts';

export type ClusterFileFault = 'missing' | 'damaged' | 'older than the nodes';

/** Returns null if the file fits the nodes. @param owners the identities in the `meta` files @throws DataDirectoryError */
export function clusterFileFault(
  files: DirectoryFiles,
  owners: readonly StorageIdentity[] = files.owners(),
): ClusterFileFault | null {
  try {
    const content = files.read();
    if (content === null) return owners.length === 0 ? null : 'missing';
    const records = [...content.nodes, ...(content.elsewhere ?? [])];
    const isLater = ({ clusterId, node, incarnation }: StorageIdentity): boolean =>
      clusterId === content.clusterId &&
      incarnation > (records.find(record => record.node === node)?.incarnation ?? -1);
    return content.hosts?.nodes !== undefined && owners.some(isLater) ? 'older than the nodes' : null;
  } catch (error) {
    if (codeOf(error) === 'cluster-file-damaged') return 'damaged';
    throw error;
  }
}

/** What another host knows, and the address of this one. */
type Known = Required<Pick<ClusterFile, 'format' | 'clusterId' | 'host' | 'hosts' | 'moves'>>;

/** Returns null if the list does not fit the nodes: it is older than they are, or they belong to another cluster or host. */
export function rebuiltClusterFile(known: Known, owners: readonly StorageIdentity[]): ClusterFile | null {
  const cluster = { ...known, founders: known.hosts.founders, nodes: [] };
  const list = currentListOf(cluster);
  if (list?.nodes === undefined || hostNamed(list, known.host) === undefined) return null;
  const fits = ({ clusterId, node, incarnation }: StorageIdentity): boolean => {
    const listed = listedNode(list, node);
    return clusterId === known.clusterId && listed?.host === known.host && listed.incarnation >= incarnation;
  };
  if (!owners.every(fits)) return null;
  const nodes = list.nodes
    .filter(({ host }) => host === known.host)
    .map(({ node, incarnation, isRemoved }) => ({
      node,
      incarnation: owners.find(owner => owner.node === node)?.incarnation ?? incarnation,
      // A node without files then counts as lost, and never votes under this incarnation.
      hasStarted: true,
      isRemoved,
    }));
  return {
    ...cluster,
    nodes,
    elsewhere: list.nodes.filter(({ host }) => host !== known.host).map(residenceOf),
  };
}
