/**
 * The configuration of a cluster: servers, nodes, ports, timings and limits.
 *
 * Node index = server index × `nodesPerServer` + i. The port of this node is `portStart` + i on its server.
 *
 * @module
 */

import { plainCount } from '../text/count.ts';
import { InvalidValue } from '../text/invalid-value.ts';

/** Maximum number of nodes. A raft id stores the node number plus 1 in its low byte. */
export const MAX_CONFIG_NODES = 255;
/** Maximum number of nodes in one process. Each node needs several threads, about 25 MB of memory, and CPU time for its elections. */
export const MAX_LOCAL_NODES = 50;

/** Rules of Raft that an experiment may turn off. Each is on by default. */
export interface RaftSwitches {
  readonly preVote?: boolean;
  readonly checkQuorum?: boolean;
  readonly concedes?: boolean;
}

export interface ClusterConfig {
  /** Only scripts and series set these. A config file has no such keys. */
  readonly switches?: RaftSwitches;
  /** Host names or addresses, in node order. */
  readonly servers: readonly string[];
  /** Address on which a host opens its client and link ports. Empty or absent: its name in `servers`. */
  readonly listen?: string;
  readonly nodesPerServer: number;
  readonly portStart: number;
  readonly heartbeatMs: number;
  /** Before a follower starts an election, it waits for a random time between these two values. */
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  /** Timeout of a request. After this time without a reply, the outcome counts as unknown. */
  readonly rpcTimeoutMs: number;
  readonly maxKeyBytes: number;
  readonly maxValueBytes: number;
  /** Limits for one Lua script. One step is one pass through an empty loop, about 10 ns. */
  readonly maxScriptSteps: number;
  readonly maxScriptMb: number;
  /** Maximum number of simultaneous client connections per node. */
  readonly maxClients: number;
  /** After this many log entries, a node takes a snapshot and truncates its log. */
  readonly snapshotEntries: number;
  /** Maximum MiB of old log and snapshots that a host keeps for an hour, so that `raftkv undo` can go back. 0: none. */
  readonly historyMb: number;
  /** Maximum size of the entries in one AppendEntries message, in bytes. A single larger entry is still sent. */
  readonly messageBytes: number;
  /**
   * Maximum total size of keys and values. Above this size, the cluster rejects writes that could add data. 0: no limit. `auto`: derived from the
   * memory of a node.
   */
  readonly dataLimitMb: number | 'auto';
  /** Reaction to a disk error: the node stays down until an operator acts, or it restarts with the data on its disk. */
  readonly afterDiskError: 'stay-down' | 'restart';
  /** Highest level that the cluster may use, so that an older version can still run it. 0: the newest level that all nodes support. */
  readonly maxLevel: number;
  /** Followers either forward a write to the leader, or reply `-MOVED`. */
  readonly followerWrites: 'forward' | 'redirect';
  /** `no`: each node looks like a separate Redis master without replicas, and the node rejects CLUSTER commands. */
  readonly clusterEnabled: 'yes' | 'no';
  /**
   * Method by which the leader ensures that a read is not stale. `read-index`: the leader contacts a majority. `lease`: the leader relies on its
   * lease, which requires that the clocks of any two nodes run at rates at most 20 % apart.
   */
  readonly reads: 'read-index' | 'lease';
  /**
   * Whether idle CPU cores stay awake while clients are served. `awake`: threads wake up sooner, but the machine uses more power. This works on Linux
   * only, as root or with write access to `/dev/cpu_dma_latency`. `auto`: awake if permitted, if the machine is small, and if clients send many
   * commands.
   */
  readonly idleCores: 'auto' | 'sleep' | 'awake';
  /** Files, or empty for none: the password of the user `default`, and further users with their roles. */
  readonly passwordFile: string;
  readonly usersFile: string;
  /** PEM files of the gateways. With a certificate, the gateways accept only TLS connections. */
  readonly tlsCertFile: string;
  readonly tlsKeyFile: string;
  /** Certificate authority of the gateways' certificates. If clients need a certificate, it must be signed by this authority too. */
  readonly tlsCaFile: string;
  /** `certified`: the gateways accept only clients with a certificate signed by this authority. */
  readonly tlsClients: 'any' | 'certified';
  /** Address that clients receive for a server which listens on all addresses of its machine. Empty: the address to which the client connected. */
  readonly announceHost: string;
  /**
   * Control port of each server, which accepts commands for the whole cluster even if nodes are down. 0: `portStart` + 11000. Null: no control port.
   */
  readonly controlPort: number | null;
  /** Node i of a server answers as a Redis sentinel on this port + i. Absent: no such ports. */
  readonly sentinelPort?: number;
  /** Name of the master for the clients of sentinels. */
  readonly sentinelName: string;
  /** File with the password of the sentinel ports. Null: no password. Absent: no password, and the ports must be on loopback. */
  readonly sentinelPasswordFile?: string | null;
  /** The letters of Redis's `notify-keyspace-events`, until a client sets them. */
  readonly notifyKeyspaceEvents?: string;
  /** HTTP port for metrics and health checks. 0: none. */
  readonly metricsPort: number;
  /** Address of the metrics port. By default only this machine can connect, because the port needs no password. */
  readonly metricsHost: string;
  /** Port on which each server accepts connections from the other servers. 0: `portStart` + 10000. */
  readonly linkPort: number;
  /** Node N accepts direct links from other servers on this port + N. 0 or absent: on any free port. Null: no direct links. */
  readonly directPort?: number | null;
  /** Files, or empty for none: the secret that the servers share, and PEM files for TLS between the servers. */
  readonly linkSecretFile: string;
  readonly linkTlsCertFile: string;
  readonly linkTlsKeyFile: string;
  readonly linkTlsCaFile: string;
}

/** Default timeout of a request. It outlasts an election, even if the first round of votes is split. */
export const rpcTimeoutMsFor = (electionTimeoutMaxMs: number): number => 2 * electionTimeoutMaxMs + 2000;

/** Defaults for missing keys. Servers, ports and the timings of elections have the defaults of the original file format. */
export const DEFAULT_CONFIG: ClusterConfig = {
  servers: ['localhost'],
  nodesPerServer: 5,
  portStart: 5001,
  heartbeatMs: 1000,
  electionTimeoutMinMs: 3000,
  electionTimeoutMaxMs: 5000,
  rpcTimeoutMs: rpcTimeoutMsFor(5000),
  maxKeyBytes: 64 * 1024,
  maxValueBytes: 8 * 1024 * 1024,
  maxScriptSteps: 30_000_000,
  maxScriptMb: 128,
  maxClients: 10_000,
  snapshotEntries: 50_000,
  historyMb: 900,
  messageBytes: 1024 * 1024,
  dataLimitMb: 'auto',
  afterDiskError: 'stay-down',
  maxLevel: 0,
  followerWrites: 'forward',
  clusterEnabled: 'yes',
  reads: 'read-index',
  idleCores: 'auto',
  passwordFile: '',
  usersFile: '',
  tlsCertFile: '',
  tlsKeyFile: '',
  tlsCaFile: '',
  tlsClients: 'any',
  announceHost: '',
  controlPort: 0,
  sentinelName: 'mymaster',
  metricsPort: 0,
  metricsHost: '127.0.0.1',
  linkPort: 0,
  linkSecretFile: '',
  linkTlsCertFile: '',
  linkTlsKeyFile: '',
  linkTlsCaFile: '',
};

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export const nodeCountOf = (config: ClusterConfig): number => config.servers.length * config.nodesPerServer;

/** Returns the address of each node's gateway, by node index. If `portStart` is 0, the system chooses free ports. */
export const endpointsOf = (config: ClusterConfig): readonly Endpoint[] =>
  config.servers.flatMap(host =>
    Array.from({ length: config.nodesPerServer }, (_, i) => ({
      host,
      port: config.portStart === 0 ? 0 : config.portStart + i,
    })),
  );

/** Returns the server on which a node first runs. Nodes that are added later run on the last server. */
export const hostOfFounder = (config: ClusterConfig, node: number): string =>
  config.servers[Math.floor(node / config.nodesPerServer)] ?? config.servers.at(-1) ?? 'localhost';

/** Port offset of a node that moved to another server, to avoid the ports of that server's own nodes. */
const MOVED_PORT_OFFSET = 256;

/** Returns the address of a node that runs on `host`. If `portStart` is 0, the system chooses a free port. */
export const nodeAddress = (config: ClusterConfig, node: number, host: string): Endpoint => {
  const founded = endpointsOf(config)[node];
  if (config.portStart === 0) return { host, port: 0 };
  if (founded === undefined) return { host, port: config.portStart + node };
  return founded.host === host
    ? founded
    : { host, port: portBeside(config.portStart, MOVED_PORT_OFFSET + node) };
};

/**
 * Returns the port of a node on one of several hosts.
 * @param own the nodes with which that host has joined
 * @param founders number of nodes at the first start of the cluster
 */
export const portOnHost = (
  portStart: number,
  node: number,
  own: readonly number[],
  founders: number,
): number => {
  if (own.includes(node)) return portStart + own.indexOf(node);
  return node < founders ? portBeside(portStart, MOVED_PORT_OFFSET + node) : portStart + node;
};

/** Same offset as Redis' cluster bus, to avoid the ports of the nodes. */
const LINK_PORT_OFFSET = 10_000;

/** Returns the port on which each server accepts connections from the other servers. */
export const linkPortOf = ({ linkPort, portStart }: ClusterConfig): number =>
  linkPort === 0 ? portBeside(portStart, LINK_PORT_OFFSET) : linkPort;

/** Avoids the ports of the nodes and the ports between servers. */
const CONTROL_PORT_OFFSET = 11_000;
const LAST_PORT = 65_535;

/** Adds the offset to the port, or subtracts it if the result would exceed the highest port. */
const portBeside = (port: number, offset: number): number =>
  port + offset > LAST_PORT ? port - offset : port + offset;

/** Returns the control ports, which accept commands for the whole cluster. There are none by default if the system chooses the ports of the nodes. */
export const controlEndpointsOf = ({
  servers,
  controlPort,
  portStart,
}: ClusterConfig): readonly Endpoint[] => {
  if (controlPort === null || (controlPort === 0 && portStart === 0)) return [];
  const usual = portBeside(portStart, CONTROL_PORT_OFFSET);
  return servers.map(host => ({ host, port: controlPort === 0 ? usual : controlPort }));
};

/** Returns the sentinel port of a node, which is as far from `sentinelPort` as the node's own port is from `portStart`. */
export const sentinelPortOf = (
  { sentinelPort = 0, portStart }: ClusterConfig,
  { node, port }: { readonly node: number; readonly port: number },
): number => sentinelPort + (portStart === 0 ? node : port - portStart);

/** Returns the config for a test cluster that only this machine can reach. Several such clusters may run at once. */
export const onLoopback = (
  { listen: _, sentinelPort: _port, ...config }: ClusterConfig,
  name = '127.0.0.1',
): ClusterConfig => ({
  ...config,
  servers: [name],
});

/** Returns the indexes of the nodes on the server with this name. Empty if the server does not exist. */
export const nodesOnServer = (config: ClusterConfig, server: string): readonly number[] => {
  const first = config.servers.indexOf(server) * config.nodesPerServer;
  return first < 0 ? [] : Array.from({ length: config.nodesPerServer }, (_, i) => first + i);
};

/**
 * Returns the config with `nodes` nodes in total, spread evenly over the servers.
 *
 * @throws RangeError if the nodes cannot be spread evenly, or if there are not enough ports or node numbers
 */
export const withNodeCount = (config: ClusterConfig, nodes: number): ClusterConfig => {
  const servers = config.servers.length;
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > MAX_CONFIG_NODES) {
    throw new InvalidValue(`expected a number of nodes 1–${MAX_CONFIG_NODES}, found ${nodes}`);
  }
  if (nodes % servers !== 0) {
    throw new InvalidValue(
      `${plainCount(nodes, 'node')} cannot be distributed evenly over ${servers} servers`,
    );
  }
  if (config.portStart + nodes / servers - 1 > LAST_PORT) {
    throw new InvalidValue(`${nodes} nodes from port ${config.portStart} on would need ports above 65535`);
  }
  return { ...config, nodesPerServer: nodes / servers };
};

/** The settings that have one of a few words as their value. */
export const CONFIG_CHOICES = {
  afterDiskError: ['stay-down', 'restart'],
  followerWrites: ['forward', 'redirect'],
  clusterEnabled: ['yes', 'no'],
  reads: ['read-index', 'lease'],
  idleCores: ['auto', 'sleep', 'awake'],
  tlsClients: ['any', 'certified'],
} as const;
