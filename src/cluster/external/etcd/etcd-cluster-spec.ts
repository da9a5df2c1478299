/**
 * Options for the thread of a spawned etcd, in addition to those of every cluster.
 *
 * @module
 */
import type { RuntimeSpec, RuntimeWorkerData } from '../../runtime/runtime-protocol.ts';

export interface EtcdClusterSpec extends RuntimeSpec {
  /** Port at which etcd clients reach member 0. Each further member has the next port. Null: any free ports. */
  readonly etcdPort: number | null;
}

export interface EtcdClusterData extends RuntimeWorkerData {
  readonly spec: EtcdClusterSpec;
}

/** The file that marks a data directory of etcd's members. */
export const ETCD_STAMP = 'etcd-cluster.json';
