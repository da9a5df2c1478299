/**
 * The proxy in front of a Redis server that already exists. Each client gets its own connection to the server.
 *
 * @module
 */

import type { Socket } from 'node:net';
import { listenHost } from '../../../src/base/addresses/listen-addresses.ts';
import type { SharedCertificates } from '../../../src/cluster/common/certificates/shared-certificates.ts';
import type { NodeClients } from '../../../src/cluster/control/clients/node-clients.ts';
import { ClientRegistry } from '../../../src/cluster/gateway/client-registry.ts';
import { COMMAND_TABLE } from '../../../src/cluster/gateway/commands/lookup.ts';
import { DEFAULT_GATEWAY_LIMITS } from '../../../src/cluster/gateway/config/options.ts';
import { type UserAccount, Users } from '../../../src/cluster/gateway/config/users.ts';
import { ClientFaults } from '../../../src/cluster/gateway/faults/client-faults.ts';
import type { GatewayAdmin } from '../../../src/cluster/gateway/gateway-command.ts';
import { Listener } from '../../../src/cluster/gateway/listener.ts';
import { GatewayMetrics } from '../../../src/cluster/gateway/metrics/metrics.ts';
import { CallJournal, type ReportCalls } from '../../../src/cluster/gateway/record/call-journal.ts';
import type { GatewayCounters } from '../../../src/contract/status/status.ts';
import { CallOrder } from './call-order.ts';
import type { TargetServer } from './open-server.ts';
import { greetingOf, openServer } from './open-server.ts';
import { ProxyConnection } from './proxy-connection.ts';
import type { ProxyServices } from './request-dispatcher.ts';
import { ConnectionState } from './session.ts';
import type { Footprint } from './shared/footprint.ts';

export interface ProxyOptions {
  readonly target: TargetServer;
  /** Those who log in at the proxy itself. Default: none. */
  readonly users?: readonly UserAccount[];
  readonly host: string;
  /** Address on which the port opens. Default: `host`. */
  readonly listen?: string | undefined;
  /** 0 selects any free port. */
  readonly port: number;
  readonly maxClients: number;
  readonly reportCalls: ReportCalls;
  /** Reports messages to the operator of the server. */
  readonly report: (text: string) => void;
  /** Null if nothing that clients write is taken back later. */
  readonly footprint: Footprint | null;
  /** Whether the proxy started the server itself. Default: false. */
  readonly isPrivate?: boolean;
  /** Control of the proxy for CHAOS. */
  readonly admin: GatewayAdmin | null;
}

/** Number of the only node. */
const NODE = 0;
const TOO_MANY_CLIENTS = '-ERR max number of clients reached\r\n';

export class ProxyServer {
  /** The connected clients and the faults that affect them. */
  readonly clients: NodeClients;
  readonly #options: ProxyOptions;
  readonly #services: ProxyServices;
  readonly #connections = new Map<number, ProxyConnection>();
  readonly #metrics = new GatewayMetrics();
  #certificates: SharedCertificates | null = null;
  #listener: Listener | null = null;
  #lastClient = 0;
  /** Number of commands of the clients that have disconnected. */
  #pastCalls = 0;
  #port: number;

  constructor(options: ProxyOptions) {
    const { host, port, admin, reportCalls, target } = options;
    const users = new Users(options.users ?? []);
    this.#options = options;
    this.#port = port;
    const proxy = this;
    this.#services = {
      settings: {
        node: NODE,
        nodes: [],
        host,
        get port(): number {
          return proxy.#port;
        },
      },
      engine: { leader: () => null },
      faults: new ClientFaults(NODE),
      calls: new CallJournal(NODE, reportCalls),
      table: COMMAND_TABLE,
      admin,
      order: new CallOrder(),
      footprint: options.footprint,
      isPrivate: options.isPrivate ?? false,
      login: target.password !== undefined || !users.isOpen ? { users, target } : null,
      limits: DEFAULT_GATEWAY_LIMITS,
      greeting: greetingOf(target, false),
      countError: text => this.#metrics.errors.count(text),
    };
    this.clients = new ClientRegistry(NODE, this.#connections, this.#services, () => undefined);
  }

  get port(): number {
    return this.#port;
  }

  get clientCount(): number {
    return this.#connections.size;
  }

  /** Number of commands since the start. */
  get calls(): number {
    return [...this.#connections.values()].reduce((sum, { state }) => sum + state.calls, this.#pastCalls);
  }

  /** Call this before `listen` to accept only TLS. */
  enableTls(certificates: SharedCertificates): void {
    this.#certificates = certificates;
  }

  /** Opens the port, also again after `close`. @throws GatewayError `port-in-use`, `cannot-listen` */
  async listen(): Promise<void> {
    const { host, maxClients } = this.#options;
    this.#listener = new Listener({
      tls: this.#certificates,
      maxClients,
      accept: socket => this.#accept(socket),
      metrics: this.#metrics,
    });
    this.#port = await this.#listener.listen(listenHost(this.#options, host), this.#port);
  }

  /** Stops listening and closes every connection. */
  async close(): Promise<void> {
    this.#services.calls.flush();
    const closed = this.#listener?.close();
    for (const connection of this.#connections.values()) connection.destroy();
    await closed;
  }

  counters(): GatewayCounters {
    const { connections, rejectedConnections, tlsFailures } = this.#metrics;
    return {
      connections,
      rejectedConnections,
      refused: 0,
      unknown: 0,
      protocolErrors: 0,
      slowReadersClosed: 0,
      authFailures: 0,
      tlsFailures,
      inFlightBytes: 0,
      heldInputBytes: 0,
    };
  }

  #accept(client: Socket): void {
    this.#metrics.connections++;
    const { faults, calls, login } = this.#services;
    const { target, maxClients } = this.#options;
    this.#lastClient++;
    const id = this.#lastClient;
    const address = `${client.remoteAddress}:${client.remotePort}`;
    const session = new ConnectionState(
      id,
      address,
      target.database ?? 0,
      login === null ? userOf(target) : null,
    );
    if (faults.refusesConnection(session)) {
      faults.events.refuse(client);
      if (!calls.isOn) return;
      calls.connection('opened', session);
      calls.connection('closed', session, 'fault');
      return;
    }
    if (this.#connections.size >= maxClients) {
      this.#metrics.rejectedConnections++;
      client.on('error', () => client.destroy());
      client.end(TOO_MANY_CLIENTS, () => client.destroy());
      return;
    }
    if (calls.isOn) calls.connection('opened', session);
    const connection = new ProxyConnection({
      client,
      openServer: receive => openServer(target, receive),
      session,
      services: this.#services,
      onClose: () => {
        this.#connections.delete(id);
        this.#pastCalls += session.calls;
      },
    });
    this.#connections.set(id, connection);
  }
}

const userOf = ({ username = 'default' }: TargetServer): { readonly name: string } => ({ name: username });
