/**
 * Runs hosts in virtual time, on a network in memory that tells their addresses apart.
 *
 * @module
 */
import '../../helpers/virtual/clock.js';
import { EventEmitter } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { DEFAULT_CONFIG, linkPortOf } from '../../../src/base/config/cluster-config.js';
import { HostLinks } from '../../../src/cluster/hosts/host-links.js';
import type { Notice } from '../../../src/cluster/hosts/host-notices.js';
import type { HostIdentity } from '../../../src/cluster/hosts/identity.js';
import type { Frame } from '../../../src/store/node/wire/frame.js';
import { stub } from '../../helpers/stubs.js';
import { inVirtualTime, resetTime } from '../../helpers/virtual/clock.js';
import { greeting } from './list-fixtures.js';

export const [A, B, C, D] = ['127.0.1.1', '127.0.1.2', '127.0.1.3', '127.0.1.4'] as const;
const PORT = linkPortOf(DEFAULT_CONFIG);

class MemorySocket extends Duplex {
  peer: MemorySocket | null = null;

  override _read(): void {}

  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    this.#send(Buffer.from(bytes));
    done();
  }

  override _final(done: () => void): void {
    this.#send(null);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#send(null);
    done(error);
  }

  #send(bytes: Buffer | null): void {
    setTimeout(() => {
      if (this.peer?.destroyed === false) this.peer.push(bytes);
    }, 1);
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }
}

type Accept = (socket: MemorySocket) => void;
const systemError = (code: string): Error => Object.assign(new Error(code), { code });

class MemoryNetwork {
  /** The host of each attempt to connect. */
  readonly dialled: unknown[] = [];
  /** The host of each attempt to listen. */
  readonly listened: unknown[] = [];
  readonly #listeners = new Map<string, Accept>();
  #folder: string | null = null;

  /** A temporary folder that ends with the network. */
  get folder(): string {
    this.#folder ??= mkdtempSync(join(tmpdir(), 'raftkv-'));
    return this.#folder;
  }

  /** Holds virtual time still until a host listens or `work` ends, because `work` first loads a module in real time. */
  async afterLoading<Result>(work: Promise<Result>): Promise<Result> {
    const before = this.listened.length;
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    work.then(end, end);
    const isLoading = (): boolean => !hasEnded && this.listened.length === before;
    while (isLoading()) await new Promise(resolve => setImmediate(resolve));
    return work;
  }

  isListening(host: string): boolean {
    return this.#listeners.has(`${host}:${PORT}`);
  }

  connect({ host, port }: net.TcpNetConnectOpts): MemorySocket {
    this.dialled.push(host);
    const client = new MemorySocket({ allowHalfOpen: false });
    setTimeout(() => {
      const accept = this.#listeners.get(`${host}:${port}`);
      if (accept === undefined) return void client.destroy(systemError('ECONNREFUSED'));
      client.peer = new MemorySocket({ allowHalfOpen: false });
      client.peer.peer = client;
      accept(client.peer);
      client.emit('connect');
    }, 1);
    return client;
  }

  createServer(accept: Accept): EventEmitter {
    const server = new EventEmitter();
    let address = '';
    const listen = ({ host, port }: net.ListenOptions, onListening: () => void): void => {
      this.listened.push(host);
      address = `${host}:${port}`;
      if (this.#listeners.has(address)) return void server.emit('error', systemError('EADDRINUSE'));
      this.#listeners.set(address, accept);
      onListening();
    };
    const close = (onClosed: () => void): void => {
      this.#listeners.delete(address);
      onClosed();
    };
    return Object.assign(server, { listen, close, address: () => null });
  }

  end(): void {
    if (this.#folder !== null) rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Returns a test that runs on a new network. No timer outlives it. */
export const onMemoryNetwork =
  (work: (network: MemoryNetwork) => Promise<void>) => async (): Promise<void> => {
    const network = new MemoryNetwork();
    const { connect, createServer } = net;
    Object.assign(net, {
      connect: network.connect.bind(network),
      createServer: network.createServer.bind(network),
    });
    syncBuiltinESMExports();
    try {
      await inVirtualTime(() => work(network));
    } finally {
      resetTime();
      network.end();
      Object.assign(net, { connect, createServer });
      syncBuiltinESMExports();
    }
  };

export const reportOf = (messages: number) => ({ nodes: [], routed: { messages, dropped: 0 }, events: [] });

/** Another host that has only its links. It records what it receives. */
export class OtherHost {
  readonly links: HostLinks;
  readonly notices: Notice[] = [];
  readonly frames: Frame[] = [];
  readonly calls: unknown[][] = [];
  identity: HostIdentity;
  answer: (operation: string) => unknown = operation =>
    operation === 'faults' ? { newer: null, takesSpeed: true } : { value: 7, report: reportOf(1) };

  constructor(host: string, hosts: readonly string[], changes: Partial<HostIdentity> = {}) {
    this.identity = greeting(host, changes);
    this.links = new HostLinks({
      self: { host, port: PORT },
      hosts: hosts.map(name => ({ host: name, port: PORT })),
      security: { secret: Buffer.alloc(0), tls: null },
      identity: () => this.identity,
      versions: () => ({ newest: 9, oldest: 1 }),
      events: {
        onUp: () => {},
        onDown: () => {},
        onRefusal: () => {},
        onFrame: (_host, frame) => void this.frames.push(frame),
        onNotice: (_host, notice) => void this.notices.push(stub<Notice>(notice)),
        onCall: (_host, operation, args) => {
          this.calls.push([operation, ...args]);
          return this.answer(operation);
        },
      },
    });
  }

  async open(): Promise<this> {
    await this.links.open();
    return this;
  }

  /** Returns the identities that have come as notices since the last call. */
  takeIdentities(): readonly HostIdentity[] {
    return this.notices.splice(0).flatMap(notice => (notice.kind === 'identity' ? [notice.identity] : []));
  }
}
