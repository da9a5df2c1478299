/**
 * Opens the TCP and TLS sockets between hosts, for the links of the hosts and for the direct links of their nodes.
 *
 * @module
 */
import { createServer, isIP, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, Server as TlsServer } from 'node:tls';
import { listenAddresses, listenAdvice } from '../../base/addresses/listen-addresses.ts';
import { type Endpoint, MAX_CONFIG_NODES } from '../../base/config/cluster-config.ts';
import type { AddressBook, Addresses } from './address-book.ts';
import { LinkError } from './link-error.ts';
import { dial, dialError, type LinkSecurity, type LinkTls } from './link-security.ts';
import { LANES } from './wire.ts';

/** Maximum number of connections that have not sent a greeting yet. Further connections are closed immediately. */
export const MAX_STRANGERS = 64;

const MIN_VERSION = 'TLSv1.2';

interface ListenerOptions {
  readonly self: Endpoint;
  readonly tls: LinkSecurity['tls'];
  readonly greetingMs: number;
  readonly onSocket: (socket: Socket) => void;
  readonly onRefusal: (address: string, error: LinkError) => void;
}

export class LinkListener {
  readonly #options: ListenerOptions;
  readonly #servers: Server[] = [];
  #tls: LinkTls | null;

  constructor(options: ListenerOptions) {
    this.#options = options;
    this.#tls = options.tls;
  }

  /** New connections get these certificates. Open ones keep theirs. */
  renew(tls: LinkTls): void {
    this.#tls = tls;
    for (const server of this.#servers)
      if (server instanceof TlsServer) server.setSecureContext({ ...tls, minVersion: MIN_VERSION });
  }

  get port(): number {
    const address = this.#servers[0]?.address();
    return typeof address === 'object' && address !== null ? address.port : this.#options.self.port;
  }

  /** Listens on all addresses of this host's name. Some of them may not belong to this machine, so one success is enough. */
  async open(): Promise<void> {
    const addresses = await listenAddresses(this.#options.self.host);
    const failures: unknown[] = [];
    for (const address of addresses) await this.#listenOn(address).catch(error => failures.push(error));
    if (failures.length === addresses.length) throw failures[0];
  }

  async close(): Promise<void> {
    await Promise.all(
      this.#servers.map(server => new Promise<void>(resolve => server.close(() => resolve()))),
    );
  }

  #listenOn(address: string): Promise<void> {
    const { self, greetingMs, onSocket, onRefusal } = this.#options;
    const tls = this.#tls;
    const certified = { requestCert: true, rejectUnauthorized: true, minVersion: MIN_VERSION } as const;
    const server =
      tls === null
        ? createServer(onSocket)
        : createTlsServer({ ...tls, ...certified, handshakeTimeout: greetingMs }, onSocket);
    const addresses = new WeakMap<Socket, string | undefined>();
    server.on('connection', (raw: Socket) => addresses.set(raw, raw.remoteAddress));
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: RefusedSocket) => {
      const address = socket.remoteAddress ?? (socket._parent && addresses.get(socket._parent));
      onRefusal(address ?? 'a stranger', handshakeError(error, socket));
      socket.destroy();
    });
    server.maxConnections = MAX_STRANGERS + LANES.length * MAX_CONFIG_NODES;
    return new Promise((resolve, reject) => {
      server.once('error', (error: NodeJS.ErrnoException) => {
        const code = error.code === 'EADDRINUSE' ? 'port-in-use' : 'cannot-listen';
        const why =
          code === 'port-in-use' ? `port ${self.port} is in use` : error.message + listenAdvice(error.code);
        reject(
          Object.assign(new Error(`cannot listen for other hosts on ${self.host}:${self.port}: ${why}`), {
            code,
          }),
        );
      });
      server.listen({ host: address, port: this.port }, () => {
        this.#servers.push(server);
        server.removeAllListeners('error');
        // An error such as a lack of file descriptors loses one connection, but must not end the host.
        server.on('error', () => {});
        resolve();
      });
    });
  }
}

/**
 * Node.js destroys the socket of a refused certificate, and then reports only "socket hang up". The socket has lost its address by then, but
 * still has the reason and its raw socket.
 */
interface RefusedSocket extends Socket {
  readonly authorizationError?: string | null;
  readonly _parent?: Socket | null;
}

function handshakeError(
  { code, message }: NodeJS.ErrnoException,
  { authorizationError }: RefusedSocket,
): LinkError {
  if (code === 'ERR_TLS_HANDSHAKE_TIMEOUT') return new LinkError('silent', 'it did not finish the handshake');
  if (code === 'ECONNRESET' && !authorizationError)
    return new LinkError(
      'unreachable',
      'it hung up during the handshake, perhaps because it refuses the certificate of this host',
    );
  return new LinkError('wrong-certificate', `its certificate is refused: ${authorizationError ?? message}`);
}

interface DialEvents {
  readonly onSocket: (socket: Socket) => void;
  readonly onError: (error: LinkError) => void;
}

interface DialOptions {
  readonly tls: LinkSecurity['tls'];
  readonly book: AddressBook;
  /** Begins after the lookup of the name, which takes 5 s if the first name server is dead. */
  readonly timeoutMs: number;
}

export function connectLink(target: Endpoint, options: DialOptions, events: DialEvents): void {
  if (isIP(target.host) !== 0) connectTo(target, [], options, events);
  else
    options.book.resolve(target.host).then(
      addresses => connectTo(target, addresses, options, events),
      (error: Error) => events.onError(new LinkError('unreachable', `not reached: ${error.message}`)),
    );
}

function connectTo(
  { host, port }: Endpoint,
  addresses: Addresses,
  { tls, timeoutMs }: DialOptions,
  { onSocket, onError }: DialEvents,
): void {
  const socket = dial(tls, host, port, addresses);
  const fail = (error: LinkError): void => {
    clearTimeout(timer);
    socket.destroy();
    onError(error);
  };
  const timer = setTimeout(() => fail(new LinkError('unreachable', 'not reached: no answer')), timeoutMs);
  socket.once('error', error => fail(dialError(error)));
  socket.once(tls === null ? 'connect' : 'secureConnect', () => {
    clearTimeout(timer);
    socket.removeAllListeners('error');
    onSocket(socket);
  });
}
