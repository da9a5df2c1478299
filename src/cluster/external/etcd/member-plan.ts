/**
 * Addresses, names and command lines of the members of a spawned etcd.
 *
 * Members know each other by addresses that do not exist (192.0.2.0/24 is reserved for documentation). All messages to other members
 * therefore go to the member's HTTP proxy, which passes them to the router.
 *
 * @module
 */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import type { ClusterConfig } from '../../../base/config/cluster-config.ts';
import { messageOf } from '../../../base/text/errors.ts';
import { EtcdClusterError } from './etcd-cluster-error.ts';

export interface MemberPlan {
  readonly node: number;
  readonly name: string;
  /** Address at which the other members know this one, as host and port of a URL. */
  readonly peerName: string;
  /** Folder of the Unix sockets, which only this user can enter. A member serves all data without a password, also to its peers. */
  readonly sockets: string;
  /** Names of the sockets in that folder. etcd demands the form of an address. */
  readonly peerSocket: string;
  readonly clientSocket: string;
  /** Port of 127.0.0.1 for other clients of etcd, or null. */
  readonly clientPort: number | null;
  readonly directory: string;
  /** How long etcd keeps the old versions of keys. */
  readonly retention: string;
}

export const MAX_MEMBERS = 9;
const PEER_PORT = 2380;
const LOCALHOST = '127.0.0.1';
const LARGEST_ELECTION_TIMEOUT_MS = 50_000;
/** Minimum election timeout that etcd accepts, in heartbeats. */
const MIN_HEARTBEATS = 5;
/** A gateway needs an old version only during one command. Other clients of etcd resume their watches from one after a fault. */
const RETENTION = { gateways: '10s', otherClients: '5m' };

/**
 * @param directory directory for the data of all members
 * @param etcdPort port of member 0 for clients at 127.0.0.1; the other members have the next ports. Null: no port
 * @throws EtcdClusterError `port-in-use`
 */
export async function planMembers(
  count: number,
  directory: string,
  sockets: string,
  etcdPort: number | null,
): Promise<readonly MemberPlan[]> {
  const retention = etcdPort === null ? RETENTION.gateways : RETENTION.otherClients;
  return Promise.all(
    Array.from({ length: count }, async (_, node) => ({
      node,
      name: `member-${node}`,
      peerName: `192.0.2.${node + 1}:${PEER_PORT}`,
      sockets,
      peerSocket: `peer:${node}`,
      clientSocket: `client:${node}`,
      clientPort: etcdPort === null ? null : await checkFree(etcdPort + node),
      retention,
      directory: resolve(directory, `member-${node}`),
    })),
  );
}

async function checkFree(port: number): Promise<number> {
  const server = createServer().listen(port, LOCALHOST);
  try {
    await once(server, 'listening');
  } catch (error) {
    const why = messageOf(error);
    throw new EtcdClusterError('port-in-use', `clients of etcd cannot be served at port ${port}: ${why}`);
  }
  await once(server.close(), 'close');
  return port;
}

/** @throws EtcdClusterError `bad-options` if etcd does not accept the timings */
export function checkTimings({ heartbeatMs, electionTimeoutMinMs }: ClusterConfig): void {
  if (electionTimeoutMinMs < MIN_HEARTBEATS * heartbeatMs) {
    const found = `${electionTimeoutMinMs / 1000} and ${heartbeatMs / 1000}`;
    const text = `etcd needs an election_timeout_start of at least ${MIN_HEARTBEATS} × heartbeat_timeout, found ${found}`;
    throw new EtcdClusterError('bad-options', text);
  }
  if (electionTimeoutMinMs > LARGEST_ELECTION_TIMEOUT_MS) {
    const max = LARGEST_ELECTION_TIMEOUT_MS / 1000;
    throw new EtcdClusterError('bad-options', `etcd needs an election_timeout_start of at most ${max}`);
  }
}

/**
 * Returns the command line of a member, which must run in the folder of its sockets.
 *
 * @param isKept if false, the member does not wait for the disk, because its data is not needed after a crash of the machine
 */
export function memberArguments(
  member: MemberPlan,
  members: readonly MemberPlan[],
  config: ClusterConfig,
  isKept: boolean,
): readonly string[] {
  const own = `unix://${member.clientSocket}`;
  const open = member.clientPort === null ? null : `http://${LOCALHOST}:${member.clientPort}`;
  const cluster = members.map(({ name, peerName }) => `${name}=http://${peerName}`).join(',');
  const options: Readonly<Record<string, string>> = {
    name: member.name,
    'data-dir': member.directory,
    'listen-client-urls': open === null ? own : `${own},${open}`,
    'advertise-client-urls': open ?? own,
    'listen-peer-urls': `unix://${member.peerSocket}`,
    'initial-advertise-peer-urls': `http://${member.peerName}`,
    'initial-cluster': cluster,
    'initial-cluster-token': 'raftkv',
    'initial-cluster-state': 'new',
    'heartbeat-interval': String(config.heartbeatMs),
    'election-timeout': String(config.electionTimeoutMinMs),
    'snapshot-count': String(config.snapshotEntries),
    'auto-compaction-mode': 'periodic',
    'auto-compaction-retention': member.retention,
    logger: 'zap',
    'log-level': 'error',
  };
  const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  return isKept ? words : [...words, '--unsafe-no-fsync'];
}
