/**
 * Members of etcd on loopback. Each has its own data directory and syncs every entry, as is the default.
 *
 * @module
 */
import { join } from 'node:path';
import { type ChildOptions, startChildren } from '../child.ts';
import { scratchFolder } from '../scratch.ts';
import { callEtcd } from './etcd-call.ts';
import { decodeStatus, STATUS_PATH } from './etcd-protocol.ts';
import type { Peer } from './peer.ts';

const LIFETIME_MS = 900_000;

interface EtcdOptions {
  /** Default: 3. */
  readonly count?: number;
  /** Returns the port at which the other members reach a member that listens on `peerPort`. */
  readonly advertise?: (peerPort: number) => Promise<number>;
}

/** Uses two ports for each member, starting at `port`. */
export async function startEtcd(
  port: number,
  { count = 3, advertise = async peerPort => peerPort }: EtcdOptions = {},
): Promise<Peer & { readonly clientPorts: readonly number[] }> {
  const scratch = scratchFolder('etcd');
  const clientPort = (member: number): number => port + 2 * member;
  const peerPort = (member: number): number => clientPort(member) + 1;
  const members = Array.from({ length: count }, (_, member) => member);
  const advertised = await Promise.all(members.map(member => advertise(peerPort(member))));
  const peerUrl = (member: number): string => `http://127.0.0.1:${advertised[member]}`;
  const cluster = members.map(member => `m${member}=${peerUrl(member)}`).join(',');
  const optionsOf = (member: number): ChildOptions => ({
    command: 'etcd',
    args: [
      ...['--name', `m${member}`, '--data-dir', join(scratch.path, `m${member}`), '--log-level', 'info'],
      ...['--listen-client-urls', `http://127.0.0.1:${clientPort(member)}`],
      ...['--advertise-client-urls', `http://127.0.0.1:${clientPort(member)}`],
      ...['--listen-peer-urls', `http://127.0.0.1:${peerPort(member)}`],
      ...['--initial-advertise-peer-urls', peerUrl(member)],
      ...['--initial-cluster', cluster, '--initial-cluster-state', 'new', '--logger', 'zap'],
    ],
    readyText: /ready to serve client requests|serving (insecure )?client/i,
    readyWithinMs: 30_000,
    lifetimeMs: LIFETIME_MS,
  });
  const children = await startChildren(members.map(optionsOf));
  const stop = async (): Promise<void> => {
    await Promise.all(children.map(child => child.stop()));
    scratch.remove();
  };
  const clientPorts = members.map(clientPort);
  const leader = await leaderAmong(clientPorts);
  return {
    name: 'etcd',
    pids: children.map(({ pid }) => pid),
    port: leader,
    clientPorts,
    protocol: 'grpc',
    stop,
  };
}

/** Returns the port of the leader, or the first port if no member reports itself as the leader. */
export async function leaderAmong(ports: readonly number[]): Promise<number> {
  for (const port of ports) {
    const { memberId, leaderId } = decodeStatus(await callEtcd(port, STATUS_PATH, new Uint8Array(0)));
    if (memberId === leaderId) return port;
  }
  return ports[0] ?? 0;
}
