/**
 * Starts a real etcd cluster whose members are child processes of this program.
 *
 * @module
 */

import { threadEntry } from '../../../base/system/entries.ts';
import type { Cluster } from '../../library/cluster.ts';
import type { ClusterOptions } from '../../library/cluster-options.ts';
import { resolveOptions } from '../../library/cluster-options.ts';
import { openCluster } from '../../library/start-cluster.ts';
import { EtcdClusterError } from './etcd-cluster-error.ts';
import type { EtcdClusterSpec } from './etcd-cluster-spec.ts';
import { MAX_MEMBERS } from './member-plan.ts';

/** The cluster options that apply to etcd. Without a data directory, the members' data is removed at the end. */
export interface EtcdClusterOptions
  extends Pick<
    ClusterOptions,
    | 'nodes'
    | 'config'
    | 'dataDirectory'
    | 'seed'
    | 'matrix'
    | 'users'
    | 'restartPolicy'
    | 'waitForLeader'
    | 'onNotice'
    | 'onNoticeData'
    | 'signal'
  > {
  /** Port of 127.0.0.1 at which etcd clients reach member 0. Each further member has the next port. Default: only the gateways reach the members. */
  readonly etcdPort?: number;
}

/**
 * Starts the cluster, like `startCluster`, with the same options as far as they apply.
 *
 * @throws an error with `code`: `no-etcd`, `bad-options`, `wrong-directory`, `port-in-use`, `directory-locked`
 */
export async function startEtcdCluster(options: EtcdClusterOptions): Promise<Cluster> {
  const spec: EtcdClusterSpec = { ...resolveOptions(options), etcdPort: options.etcdPort ?? null };
  if (spec.nodes > MAX_MEMBERS) {
    throw new EtcdClusterError('bad-options', `expected at most ${MAX_MEMBERS} members, found ${spec.nodes}`);
  }
  checkPorts(spec);
  const { length: servers } = spec.config.servers;
  if (servers > 1) {
    const text = `etcd's members all run on this machine: expected one server in the config, found ${servers}`;
    throw new EtcdClusterError('bad-options', text);
  }
  return openCluster(spec, options, threadEntry('etcd-runtime'));
}

const LAST_PORT = 65_535;

/** @throws EtcdClusterError */
function checkPorts({ etcdPort, nodes }: EtcdClusterSpec): void {
  const last = LAST_PORT - nodes + 1;
  if (etcdPort === null || (etcdPort >= 1 && etcdPort <= last)) return;
  throw new EtcdClusterError(
    'bad-options',
    `port for clients of etcd: expected 1–${last}, found ${etcdPort}`,
  );
}
