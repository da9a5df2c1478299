/**
 * Replaces TCP in this process with connections in memory. Gateways and clients run unchanged, and need no free port.
 *
 * @module
 */
import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { Duplex } from 'node:stream';

const TRAVEL_MS = 1;
const FIRST_FREE_PORT = 40_000;
const HOST = '127.0.0.1';

const servers = new Map<number, MemoryServer>();
let nextPort = FIRST_FREE_PORT;

const systemError = (code: string): Error => Object.assign(new Error(code), { code });

/** One end of a connection. */
class MemorySocket extends Duplex {
  readonly localAddress = HOST;
  readonly remoteAddress = HOST;
  readonly localPort: number;
  readonly remotePort: number;
  bytesRead = 0;
  bytesWritten = 0;
  peer: MemorySocket | null = null;

  constructor(localPort: number, remotePort: number, allowHalfOpen: boolean) {
    super({ allowHalfOpen });
    this.localPort = localPort;
    this.remotePort = remotePort;
  }

  override _read(): void {}

  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    // The sender may reuse its buffer.
    const copy = Buffer.from(bytes);
    this.bytesWritten += copy.length;
    this.#atPeer(peer => {
      peer.bytesRead += copy.length;
      peer.push(copy);
    });
    done();
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), 'buffer', done);
  }

  override _final(done: () => void): void {
    this.#atPeer(peer => peer.push(null));
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#atPeer(peer => peer.push(null));
    done(error);
  }

  #atPeer(action: (peer: MemorySocket) => void): void {
    setTimeout(() => {
      if (this.peer !== null && !this.peer.destroyed) action(this.peer);
    }, TRAVEL_MS);
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  setTimeout(): this {
    return this;
  }
}

class MemoryServer extends EventEmitter {
  readonly accept: (socket: MemorySocket) => void;
  #port = 0;

  constructor(accept: (socket: MemorySocket) => void) {
    super();
    this.accept = accept;
  }

  listen({ host, port }: net.ListenOptions, onListening: () => void): void {
    process.nextTick(() => {
      if (host !== HOST) return void this.emit('error', systemError('EADDRNOTAVAIL'));
      this.#port = port || nextPort++;
      if (servers.has(this.#port)) return void this.emit('error', systemError('EADDRINUSE'));
      servers.set(this.#port, this);
      onListening();
    });
  }

  address(): net.AddressInfo {
    return { address: HOST, family: 'IPv4', port: this.#port };
  }

  close(onClosed: () => void): void {
    servers.delete(this.#port);
    process.nextTick(onClosed);
  }
}

function connect(target: number | net.TcpNetConnectOpts): MemorySocket {
  const port = typeof target === 'number' ? target : target.port;
  const client = new MemorySocket(nextPort++, port, false);
  setTimeout(() => {
    if (client.destroyed) return;
    const server = servers.get(port);
    if (server === undefined) return void client.destroy(systemError('ECONNREFUSED'));
    const accepted = new MemorySocket(port, client.localPort, true);
    accepted.peer = client;
    client.peer = accepted;
    server.accept(accepted);
    client.emit('connect');
  }, TRAVEL_MS);
  return Object.assign(client, { connecting: true });
}

/** From now on, every server and client of this process uses a new, empty network in memory. */
export function useMemoryNetwork(): void {
  servers.clear();
  nextPort = FIRST_FREE_PORT;
  Object.assign(net, {
    connect,
    createConnection: connect,
    createServer: (_options: net.ServerOpts, accept: (socket: MemorySocket) => void) =>
      new MemoryServer(accept),
  });
  syncBuiltinESMExports();
}
