/**
 * The ports on which a gateway accepts clients, with or without TLS.
 *
 * @module
 */

import { createServer, type Server, type ServerOpts, type Socket } from 'node:net';
import { createServer as createTlsServer, Server as TlsServer } from 'node:tls';
import { listenAddresses, listenAdvice } from '../../base/addresses/listen-addresses.ts';
import type { SharedCertificates, TlsMaterial } from '../common/certificates/shared-certificates.ts';
import { descriptorOf } from './client-descriptors.ts';
import { GatewayError } from './gateway-error.ts';
import type { GatewayMetrics } from './metrics/metrics.ts';

const BACKLOG = 511;
const SOCKET_OPTIONS: ServerOpts = { allowHalfOpen: true, noDelay: true };
const HANDSHAKE_TIMEOUT_MS = 10_000;
const MAX_HANDSHAKES = 512;

export interface ListenerOptions {
  /** Null: connections are not encrypted. */
  readonly tls: SharedCertificates | null;
  readonly maxClients: number;
  /** Returns false for a connection that has taken a reserved file descriptor. */
  readonly mayKeep?: (socket: Socket) => boolean;
  readonly accept: (socket: Socket) => void;
  readonly metrics: Pick<
    GatewayMetrics,
    'rejectedConnections' | 'tlsFailures' | 'tlsReloads' | 'tlsReloadFailures'
  >;
}

/** A port that is free at one address of a host may be in use at another. */
const PORT_ATTEMPTS = 5;

export class Listener {
  readonly #options: ListenerOptions;
  readonly #servers: Server[] = [];
  /** Raw sockets of all TLS connections, including those that have not finished the handshake. */
  readonly #encrypted = new Set<Socket>();
  #unsubscribe: (() => void) | undefined;
  /** One promise for each server that no longer listens. */
  readonly #closed: Promise<void>[] = [];

  constructor(options: ListenerOptions) {
    this.#options = options;
  }

  /**
   * Listens on all addresses of the host. Returns the port.
   *
   * @param port 0 selects any free port
   * @param takesAnyPort whether a free port may replace a port that is in use
   * @throws GatewayError `port-in-use`, `cannot-listen`
   */
  async listen(host: string, port: number, takesAnyPort = false): Promise<number> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#listenOnAll(host, attempt === 1 ? port : 0);
      } catch (error) {
        const isTaken = error instanceof GatewayError && error.code === 'port-in-use';
        if (!takesAnyPort || !isTaken || attempt === PORT_ATTEMPTS) throw error;
        this.stopAccepting();
      }
    }
  }

  async #listenOnAll(host: string, port: number): Promise<number> {
    const failures: GatewayError[] = [];
    let chosen = port;
    for (const address of await listenAddresses(host)) {
      const opened = await this.#listenOn(address, chosen);
      if (typeof opened === 'number') chosen = opened;
      else failures.push(opened);
    }
    // A host name can have addresses that this machine does not have, so one failed address is acceptable. A port that another program uses
    // is always an error.
    const failure = failures.find(({ code }) => code === 'port-in-use') ?? failures[0];
    if (failure !== undefined && (this.#servers.length === 0 || failure.code === 'port-in-use'))
      throw failure;
    if (this.#options.tls !== null) this.#follow(this.#options.tls);
    return chosen;
  }

  /** False for a network in memory. */
  get usesDescriptors(): boolean {
    return this.#servers.some(server => descriptorOf(server) >= 0);
  }

  stopAccepting(): void {
    for (const server of this.#servers.splice(0))
      this.#closed.push(new Promise(resolve => server.close(() => resolve())));
  }

  /** Stops listening. Resolves when all accepted connections are closed, which is up to the caller. */
  async close(): Promise<void> {
    this.#unsubscribe?.();
    this.stopAccepting();
    for (const raw of this.#encrypted) raw.destroy();
    await Promise.all(this.#closed);
  }

  /** Returns the port, or the error if the gateway cannot listen. */
  #listenOn(host: string, port: number): Promise<number | GatewayError> {
    const server = this.#createServer(this.#options.tls?.state.material ?? null);
    return new Promise(resolve => {
      server.once('error', (error: NodeJS.ErrnoException) => {
        const inUse = error.code === 'EADDRINUSE';
        const why = inUse ? `port ${port} is in use` : `cannot listen on ${host}:${port}: ${error.message}`;
        resolve(
          new GatewayError(inUse ? 'port-in-use' : 'cannot-listen', port, why + listenAdvice(error.code)),
        );
      });
      server.listen({ host, port, backlog: BACKLOG }, () => {
        server.removeAllListeners('error');
        // A later error, such as too many open files, loses one connection but does not stop the gateway.
        server.on('error', () => this.#options.metrics.rejectedConnections++);
        this.#servers.push(server);
        const address = server.address();
        resolve(address !== null && typeof address === 'object' ? address.port : port);
      });
    });
  }

  #createServer(material: TlsMaterial | null): Server {
    const { accept, metrics, maxClients, mayKeep } = this.#options;
    if (material === null) return createServer(SOCKET_OPTIONS, accept);
    const certified = { requestCert: material.ca !== undefined, rejectUnauthorized: true };
    const handshake = { handshakeTimeout: HANDSHAKE_TIMEOUT_MS };
    const server = createTlsServer({ ...SOCKET_OPTIONS, ...material, ...certified, ...handshake }, accept);
    // A connection that has not finished the TLS handshake is not a client yet, but already uses a file descriptor.
    server.maxConnections = maxClients + MAX_HANDSHAKES;
    server.on('drop', () => metrics.rejectedConnections++);
    server.on('tlsClientError', (_error, socket) => {
      metrics.tlsFailures++;
      socket.destroy();
    });
    server.on('connection', (raw: Socket) => {
      this.#encrypted.add(raw);
      raw.once('close', () => this.#encrypted.delete(raw));
      if (mayKeep?.(raw) !== false) return;
      metrics.rejectedConnections++;
      raw.destroy();
    });
    return server;
  }

  /** Gives each renewal to new connections. Open connections keep their certificates. */
  #follow(certificates: SharedCertificates): void {
    const { metrics } = this.#options;
    const update = (isRenewal: boolean): void => {
      const { material, reloads, reloadFailures } = certificates.state;
      metrics.tlsReloads = reloads;
      metrics.tlsReloadFailures = reloadFailures;
      if (!isRenewal) return;
      for (const server of this.#servers) if (server instanceof TlsServer) server.setSecureContext(material);
    };
    this.#unsubscribe?.();
    this.#unsubscribe = certificates.subscribe(update);
    // A renewal may have arrived while the ports were opening.
    update(true);
  }
}
