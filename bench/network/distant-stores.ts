/**
 * Starts three hosts of this store, or three etcd members, that reach each other only through a `DelayedNetwork`. Clients connect directly.
 * Without such a network, so do the members.
 *
 * @module
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { join } from 'node:path';
import { connect, type NodeAddress, plain } from '../../src/base/client/index.ts';
import { type ChildOptions, startChild, startChildren } from '../child.ts';
import { leaderOf } from '../cluster-leader.ts';
import { unaryCall } from '../peers/etcd-call.ts';
import { leaderAmong, startEtcd } from '../peers/etcd-cluster.ts';
import { encodePut, encodeRange, PUT_PATH, RANGE_PATH } from '../peers/etcd-protocol.ts';
import { scratchFolder } from '../scratch.ts';
import { THIS_BUILD } from '../serve.ts';
import type { DelayedNetwork } from './delayed-network.ts';

const LOOPBACK = '127.0.0.1';
const HOSTS = [LOOPBACK, '127.0.0.2', '127.0.0.3'];
export const MEMBERS = HOSTS.length;
const VALUE = 'x'.repeat(64);
const CALL_TIMEOUT_MS = 10_000;

/** One connection. Its calls may overlap, and reject unless they succeed. Reads are linearizable. */
export interface StoreConnection {
  write(key: string): Promise<void>;
  read(key: string): Promise<void>;
  close(): void;
}

export interface DistantStore {
  readonly pids: readonly number[];
  address(member: number): NodeAddress;
  /** Returns the 0-based number of the member that leads. */
  leader(): Promise<number>;
  connect(member: number): Promise<StoreConnection>;
  stop(): Promise<void>;
}

export interface DistantHosts extends DistantStore {
  kill(member: number): Promise<void>;
  /** Resolves when the host has caught up. */
  revive(member: number): Promise<void>;
}

/** The timers are the defaults of etcd 3.4. No other store keeps idle cores awake. */
export const COMPARED_SETTINGS = {
  heartbeat_timeout: 0.1,
  election_timeout_start: 1,
  election_timeout_end: 2,
  rpc_timeout: 5,
  idle_cores: 'sleep',
} as const;

const configText = (settings: Readonly<Record<string, number>>): string =>
  Object.entries({ servers: HOSTS.join(' '), num_of_nodes_in_each_aws: 1, ...COMPARED_SETTINGS, ...settings })
    .map(([name, value]) => `${name}: ${value}\n`)
    .join('');

/** A host dials the others at the ports of its own config. Each host gets other ones, so that a relay can listen there. */
const relayedPorts = (port: number, member: number) => ({
  link_port: port + 1 + member,
  direct_port: port + 4 + member,
});

async function relayBetweenHosts(network: DelayedNetwork, port: number): Promise<void> {
  for (const [to, host] of HOSTS.entries()) {
    const real = relayedPorts(port, to);
    for (const from of HOSTS.keys()) {
      if (from === to) continue;
      const dialled = relayedPorts(port, from);
      await network.relay({ host, port: dialled.link_port }, { host, port: real.link_port }, { from, to });
      await network.relay(
        { host, port: dialled.direct_port + to },
        { host, port: real.direct_port + to },
        { from, to },
      );
    }
  }
}

/** Uses nine ports, starting at `port`. */
export async function startDistantHosts(
  network: DelayedNetwork | null,
  port: number,
  program = THIS_BUILD,
  settings: Readonly<Record<string, number>> = {},
): Promise<DistantHosts> {
  const scratch = scratchFolder('network');
  if (network !== null) await relayBetweenHosts(network, port);
  const optionsOf = (member: number): ChildOptions => {
    const host = HOSTS[member] ?? LOOPBACK;
    const config = join(scratch.path, `${host}.txt`);
    const ports = { port_start: port, ...(network !== null && relayedPorts(port, member)) };
    writeFileSync(config, configText({ ...ports, ...settings }));
    return {
      command: process.execPath,
      args: [program, 'serve', config, '--data', join(scratch.path, host), '--host', host],
      readyText: /^ready/m,
      readyWithinMs: 120_000,
      lifetimeMs: 3_600_000,
    };
  };
  const children = [...(await startChildren(HOSTS.map((_, member) => optionsOf(member))))];
  return {
    pids: children.map(({ pid }) => pid),
    address: member => ({ host: HOSTS[member] ?? LOOPBACK, port }),
    async leader() {
      const leader = await leaderOf(port);
      if (leader === null) throw new Error('the hosts have no leader');
      return leader;
    },
    connect: member => connectToHost(HOSTS[member] ?? LOOPBACK, port),
    async kill(member) {
      await children[member]?.stop('SIGKILL');
    },
    async revive(member) {
      children[member] = await startChild(optionsOf(member));
    },
    async stop() {
      await Promise.all(children.map(child => child.stop()));
      scratch.remove();
    },
  };
}

async function connectToHost(host: string, port: number): Promise<StoreConnection> {
  const client = await connect({ host, port, timeoutMs: CALL_TIMEOUT_MS });
  const call = async (words: readonly string[], expected: readonly unknown[]): Promise<void> => {
    const reply = await client.command(words);
    if (!expected.includes(plain(reply))) throw new Error(`${words[0]} returned ${JSON.stringify(reply)}`);
  };
  return {
    write: key => call(['SET', key, VALUE], ['OK']),
    read: key => call(['GET', key], [VALUE, null]),
    close: () => client.close(),
  };
}

/** Uses six ports, starting at `port`. */
export async function startDistantEtcd(network: DelayedNetwork | null, port: number): Promise<DistantStore> {
  const advertise = async (peerPort: number): Promise<number> => {
    const entry = await network?.relay({ host: LOOPBACK, port: 0 }, { host: LOOPBACK, port: peerPort });
    return entry?.port ?? peerPort;
  };
  const { clientPorts, pids, stop } = await startEtcd(port, { advertise });
  return {
    pids,
    address: member => ({ host: LOOPBACK, port: clientPorts[member] ?? port }),
    leader: async () => clientPorts.indexOf(await leaderAmong(clientPorts)),
    connect: member => connectToEtcd(clientPorts[member] ?? port),
    stop,
  };
}

async function connectToEtcd(port: number): Promise<StoreConnection> {
  const session = connectHttp2(`http://${LOOPBACK}:${port}`);
  await once(session, 'remoteSettings');
  // The open calls report the error.
  session.on('error', () => {});
  const call = (path: string, message: Uint8Array): Promise<void> =>
    new Promise((resolve, reject) => {
      unaryCall(session, path, message, error => (error === null ? resolve() : reject(error)));
    });
  return {
    write: key => call(PUT_PATH, encodePut(key, VALUE)),
    read: key => call(RANGE_PATH, encodeRange(key)),
    close: () => session.destroy(),
  };
}
