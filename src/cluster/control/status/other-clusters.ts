/**
 * Remembers the hosts of other clusters that greet this host. Two clusters meet if a host has founded a second one, or if a host with old
 * data returns after a restore. Only the operator knows which data counts, so both clusters keep theirs.
 *
 * @module
 */
import type { ClusterStatus, OtherCluster } from '../../../contract/status/status.ts';

/** Hosts without a link greet each other about once per second. */
const FORGET_AFTER_MS = 10_000;
/** Further hosts are not shown. */
const HOSTS_MAX = 256;

export class OtherClusters {
  readonly #heard = new Map<string, { readonly clusterId: string; readonly atMs: number }>();

  /** Takes an authenticated greeting. Returns whether it shows a new host of another cluster. */
  hear(
    { host, clusterId }: { readonly host: string; readonly clusterId: string },
    ownClusterId: string,
  ): boolean {
    const wasKnown = this.#heard.delete(host);
    if (clusterId === '' || clusterId === ownClusterId || this.#heard.size >= HOSTS_MAX) return false;
    this.#heard.set(host, { clusterId, atMs: performance.now() });
    return !wasKnown;
  }

  describe(): Pick<ClusterStatus, 'otherClusters'> {
    if (this.#heard.size === 0) return {};
    const clusters = new Map<string, readonly string[]>();
    for (const [host, { clusterId, atMs }] of this.#heard) {
      if (performance.now() - atMs > FORGET_AFTER_MS) this.#heard.delete(host);
      else clusters.set(clusterId, [...(clusters.get(clusterId) ?? []), host].sort());
    }
    return clusters.size === 0
      ? {}
      : { otherClusters: [...clusters].map(([clusterId, hosts]) => ({ clusterId, hosts })) };
  }
}

/** Whether another cluster shows at least as many hosts as this one. One stray host must not take a healthy cluster out of service. */
export function isDisputed({
  hosts,
  otherClusters = [],
}: Pick<ClusterStatus, 'hosts' | 'otherClusters'>): boolean {
  const own = hosts?.filter(({ isReached }) => isReached).length ?? 1;
  return otherClusters.some(other => other.hosts.length >= own);
}

export const otherClusterText = ({ clusterId, hosts }: OtherCluster): string =>
  `two clusters: another cluster (${clusterId}) runs on ${hosts.join(', ')}. Compare their data, and stop the wrong one`;
