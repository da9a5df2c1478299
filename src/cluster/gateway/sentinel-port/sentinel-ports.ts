/**
 * The sentinel ports of the nodes of one host. They run in the runtime's thread and answer from the cluster's status, so no word of a client
 * reaches a node. A port is open while its node runs.
 *
 * @module
 */
import type { Socket } from 'node:net';
import { listenHost } from '../../../base/addresses/listen-addresses.ts';
import { type ClusterConfig, sentinelPortOf } from '../../../base/config/cluster-config.ts';
import { loadSentinelUsers } from '../../../base/config/users.ts';
import { messageOf } from '../../../base/text/errors.ts';
import { isFit } from '../../../contract/status/node-health.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { SharedCertificates } from '../../common/certificates/shared-certificates.ts';
import { THIS_SYSTEM } from '../../common/threads/this-system.ts';
import type { ControlPort } from '../../control/control-port.ts';
import { canServe } from '../../control/status/can-serve.ts';
import { type Asker, announcedNode } from '../announced-nodes.ts';
import { clientDescriptors } from '../client-descriptors.ts';
import { Users } from '../config/users.ts';
import { WrongPasswords } from '../config/wrong-passwords.ts';
import { GatewayError } from '../gateway-error.ts';
import { Listener } from '../listener.ts';
import { eventsBetween } from '../sentinel/sentinel-events.ts';
import {
  type Reports,
  type SeenNode,
  type Sentinel,
  SentinelWatch,
  type Topology,
} from '../sentinel/sentinel-watch.ts';
import { FairQueue } from './fair-queue.ts';
import { SentinelConnection, type SentinelServices } from './sentinel-connection.ts';

const POLL_INTERVAL_MS = 100;
const RETRY_MS = 2000;
/** The default of Redis. */
const KEEP_ALIVE_MS = 300_000;
/** A full port keeps this share of its connections for clients that only ask. */
const PLAIN_SHARE = 1 / 16;
/** If the descriptors do not suffice for `max_clients` at each node, the sentinel ports still get this share of them. */
const LEAST_DESCRIPTOR_SHARE = 1 / 16;

export interface SentinelPortOptions {
  readonly config: ClusterConfig;
  /** Name of this host. Undefined if the cluster has begun with one host. */
  readonly self: string | undefined;
  readonly status: () => Promise<ClusterStatus>;
  readonly say: (text: string) => void;
  readonly tls: SharedCertificates | null;
}

interface Port {
  readonly listener: Listener;
  readonly connections: Set<SentinelConnection>;
}

/** If another program uses a port, the server says so, and retries. @throws ConfigError */
export async function openSentinelPorts(options: SentinelPortOptions): Promise<ControlPort> {
  const ports = new SentinelPorts(options);
  await ports.poll();
  return ports;
}

class SentinelPorts implements SentinelServices {
  readonly users: Users;
  readonly wrongPasswords: WrongPasswords;
  readonly queue = new FairQueue();
  topology: Topology = { nodes: [], master: null, term: 0 };
  readonly #options: SentinelPortOptions;
  readonly #watch = new SentinelWatch();
  readonly #ports = new Map<number, Port>();
  /** For each node whose port has failed to open, the time of the next attempt. */
  readonly #retryAtMs = new Map<number, number>();
  /** The connections without and with subscriptions, each with the longest idle one first. */
  readonly #plain = new Set<SentinelConnection>();
  readonly #subscribed = new Set<SentinelConnection>();
  readonly #maxConnections: number;
  #lastId = 0;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: SentinelPortOptions) {
    const { config, say } = options;
    this.#options = options;
    this.users = new Users(loadSentinelUsers(config, say));
    this.wrongPasswords = new WrongPasswords(say);
    const descriptors = clientDescriptors(
      THIS_SYSTEM.openFilesLimit(),
      config.servers.length * config.nodesPerServer,
      false,
    );
    const spare = Math.max(
      descriptors - config.nodesPerServer * config.maxClients,
      LEAST_DESCRIPTOR_SHARE * descriptors,
    );
    this.#maxConnections = Math.min(config.maxClients, spare);
  }

  readonly onCommand = (connection: SentinelConnection): void => {
    if (this.#forget(connection)) (connection.isSubscribed ? this.#subscribed : this.#plain).add(connection);
  };

  /** Changes the replies first and publishes afterwards, because clients ask again at each event. */
  async poll(): Promise<void> {
    const before = this.topology;
    const status = await this.#options.status();
    this.topology = this.#watch.look(reportsOf(status, before.master));
    for (const [node, { connections }] of this.#ports) {
      const events =
        connections.size === 0 ? [] : eventsBetween(before, this.topology, this.#sentinel(node, null));
      if (events.length > 0) for (const connection of connections) connection.publish(events);
    }
    const { config, self = config.servers[0] } = this.#options;
    const running = status.nodes.filter(
      ({ host, state }) => host === self && (state === 'up' || state === 'paused'),
    );
    for (const node of this.#ports.keys())
      if (!running.some(each => each.node === node)) await this.#closePort(node);
    for (const node of running) if (!this.#ports.has(node.node)) await this.#openPort(node);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.poll(), POLL_INTERVAL_MS).unref();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await Promise.all([...this.#ports.keys()].map(node => this.#closePort(node)));
  }

  #sentinel(node: number, asker: Asker): Sentinel {
    const { config, tls } = this.#options;
    const names = { hasTls: tls !== null, announcedHost: config.announceHost };
    return {
      name: config.sentinelName,
      node,
      announce: each => announcedNode(each, names, asker),
      portOf: each => sentinelPortOf(config, each),
    };
  }

  async #openPort(own: SeenNode): Promise<void> {
    const { config, tls, say } = this.#options;
    const { node } = own;
    if (this.#isClosed || performance.now() < (this.#retryAtMs.get(node) ?? 0)) return;
    const connections = new Set<SentinelConnection>();
    const listener = new Listener({
      tls,
      maxClients: this.#maxConnections,
      accept: socket => this.#accept(socket, node, connections),
      metrics: { rejectedConnections: 0, tlsFailures: 0, tlsReloads: 0, tlsReloadFailures: 0 },
    });
    try {
      await listener.listen(listenHost(config, own.host), sentinelPortOf(config, own));
      this.#retryAtMs.delete(node);
      this.#ports.set(node, { listener, connections });
      if (this.#isClosed) await this.#closePort(node);
    } catch (error) {
      if (!(error instanceof GatewayError)) throw error;
      if (!this.#retryAtMs.has(node)) say(`node ${node} has none: ${messageOf(error)}`);
      this.#retryAtMs.set(node, performance.now() + RETRY_MS);
      await listener.close();
    }
  }

  async #closePort(node: number): Promise<void> {
    const port = this.#ports.get(node);
    this.#ports.delete(node);
    for (const connection of port?.connections ?? []) connection.destroy();
    await port?.listener.close();
  }

  /** At the limit, the longest idle connection makes room, so that idle connections cannot lock a client out. Subscribers go last. */
  #accept(socket: Socket, node: number, connections: Set<SentinelConnection>): void {
    if (this.#plain.size + this.#subscribed.size >= this.#maxConnections) {
      const [oldest] = this.#plain.size > PLAIN_SHARE * this.#maxConnections ? this.#plain : this.#subscribed;
      oldest?.destroy();
      if (oldest !== undefined) this.#forget(oldest);
    }
    const sentinel = this.#sentinel(node, { localAddress: `${socket.localAddress}:${socket.localPort}` });
    const connection = new SentinelConnection(
      socket.setKeepAlive(true, KEEP_ALIVE_MS),
      ++this.#lastId,
      sentinel,
      this,
    );
    connections.add(connection);
    this.#plain.add(connection);
    socket.on('close', () => {
      connections.delete(connection);
      this.#forget(connection);
    });
  }

  #forget(connection: SentinelConnection): boolean {
    return this.#plain.delete(connection) || this.#subscribed.delete(connection);
  }
}

function reportsOf(status: ClusterStatus, lastLeader: number | null): Reports {
  const { leader, term } = status;
  const nodes = status.nodes
    .filter(({ state }) => state !== 'removed')
    .map(each => ({
      node: each.node,
      host: each.host,
      port: each.port,
      isUp: each.state === 'up',
      canServe: leader === null ? isFit(each) : canServe(status, each),
      appliedIndex: each.raft?.applied,
    }));
  return { nodes, leader, lastLeader, term };
}
