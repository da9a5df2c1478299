/**
 * TCP in memory, in the place of `node:net`. Gateways and clients run unchanged, and need no free port.
 *
 * @module
 */

import { EventEmitter } from 'node:events';
import type { AddressInfo, ListenOptions, ServerOpts, TcpNetConnectOpts } from 'node:net';
import { MemorySocket, type SocketSettings } from '../../cluster/common/memory-socket.ts';
import type { EventQueue, VirtualProcess } from '../event-queue.ts';
import { logUniform, type Random } from '../random.ts';

/** Slightly shorter than on a real local connection. It is the same for all bytes, so they arrive in the order in which they were sent. */
export const TRAVEL_MS = 0.05;
/** Each direction of a connection between two hosts draws its own time up to this one, so one connection can overtake another. */
const LONGEST_TRAVEL_MS = 3;
export const LOOPBACK = '127.0.0.1';
const FIRST_FREE_PORT = 40_000;

const systemError = (syscall: string, code: string): Error =>
  Object.assign(new Error(code), { code, syscall });
const keyOf = (host: string, port: number): string => `${host === 'localhost' ? LOOPBACK : host} ${port}`;

type Accept = (socket: MemorySocket) => void;

interface Ports {
  readonly servers: Map<string, MemoryServer>;
  nextFree: number;
}

class MemoryServer extends EventEmitter {
  readonly allowsHalfOpen: boolean;
  readonly process: VirtualProcess | null;
  readonly #ports: Ports;
  #address: AddressInfo | null = null;

  constructor(ports: Ports, process: VirtualProcess | null, { allowHalfOpen = false }: ServerOpts) {
    super();
    this.process = process;
    this.#ports = ports;
    this.allowsHalfOpen = allowHalfOpen;
  }

  listen({ host = LOOPBACK, port: wanted }: ListenOptions, onListening: () => void): void {
    const port = wanted || this.#ports.nextFree++;
    if (this.#ports.servers.has(keyOf(host, port))) {
      queueMicrotask(() => this.emit('error', systemError('listen', 'EADDRINUSE')));
      return;
    }
    this.#address = { address: host, family: 'IPv4', port };
    this.#ports.servers.set(keyOf(host, port), this);
    queueMicrotask(onListening);
  }

  address(): AddressInfo | null {
    return this.#address;
  }

  close(onClosed = (): void => {}): void {
    if (this.#address !== null) this.#ports.servers.delete(keyOf(this.#address.address, this.#address.port));
    this.#address = null;
    queueMicrotask(onClosed);
  }
}

export class MemoryNetwork {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #ports: Ports = { servers: new Map(), nextFree: FIRST_FREE_PORT };
  /** The open sockets of all processes. */
  readonly #owners = new Map<MemorySocket, VirtualProcess>();
  #island: ReadonlySet<string> = new Set();
  /** Sends again what a cut has stopped, as TCP does. */
  readonly #retransmissions: (() => void)[] = [];
  #split: SocketSettings['split'];

  constructor(queue: EventQueue, random: Random) {
    this.#random = random;
    this.#queue = queue;
  }

  readonly createServer = (...given: [Accept] | [ServerOpts, Accept]): MemoryServer => {
    const [options, accept] = given.length === 1 ? [{}, given[0]] : given;
    return new MemoryServer(this.#ports, this.#queue.process, options).on('connection', accept);
  };

  readonly connect = (target: number | TcpNetConnectOpts): MemorySocket => {
    const { process } = this.#queue;
    const options: TcpNetConnectOpts = typeof target === 'number' ? { port: target } : target;
    const { host = LOOPBACK, port, localAddress = process?.address ?? LOOPBACK } = options;
    const toClient = this.#wire(host, process);
    const client = new MemorySocket({
      later: toClient,
      split: this.#split,
      local: { host: localAddress, port: this.#ports.nextFree++ },
      remote: { host, port },
      allowsHalfOpen: false,
    });
    this.#own(client, process);
    queueMicrotask(() => {
      const server = this.#ports.servers.get(keyOf(host, port));
      if (client.destroyed || this.#isCut(host, process)) return;
      if (server === undefined) {
        // A refusal takes time, or a client that retries at once would stop the clock.
        toClient(() => client.destroy(systemError('connect', 'ECONNREFUSED')));
        return;
      }
      const accepted = client.accept(
        server.allowsHalfOpen,
        this.#wire(process?.address ?? host, server.process),
      );
      this.#own(accepted, server.process);
      if (server.process === process) server.emit('connection', accepted);
      else this.#queue.after(0, () => server.emit('connection', accepted), server.process);
      client.emit('connect');
    });
    return client;
  };

  /** Lets this share of the writes of new connections arrive in pieces. A short piece is as likely as a long one, so headers are cut too. */
  splitWrites(share: number, random: Random): void {
    const cut = (bytes: Buffer): Buffer[] => {
      if (bytes.length < 2) return [bytes];
      const at = Math.floor(logUniform(random, 1, bytes.length));
      const rest = bytes.subarray(at);
      return [bytes.subarray(0, at), ...(random.chance(0.5) ? cut(rest) : [rest])];
    };
    this.#split = bytes => (random.chance(share) ? cut(bytes) : [bytes]);
  }

  isListening(host: string, port: number): boolean {
    return this.#ports.servers.has(keyOf(host, port));
  }

  /** Cuts the processes at these addresses off from all others, and ends the last cut. The simulator's own clients still reach all. */
  isolate(addresses: readonly string[]): void {
    this.#island = new Set(addresses);
    for (const send of this.#retransmissions.splice(0)) send();
  }

  /** Ends a process at once. After a crash, its system closes its connections. After a power cut, they only fall silent. */
  kill(process: VirtualProcess, end: 'crash' | 'power cut'): void {
    process.hasEnded = true;
    for (const server of this.#ports.servers.values()) if (server.process === process) server.close();
    for (const [socket, owner] of this.#owners) {
      if (owner !== process) continue;
      this.#owners.delete(socket);
      if (end === 'crash') socket.removeAllListeners().destroy();
    }
  }

  #own(socket: MemorySocket, process: VirtualProcess | null): void {
    if (process === null) return;
    this.#owners.set(socket, process);
    socket.once('close', () => this.#owners.delete(socket));
  }

  #isCut(from: string, to: VirtualProcess | null): boolean {
    return to !== null && this.#island.has(from) !== this.#island.has(to.address);
  }

  /** Returns one direction of a connection. */
  #wire(from: string, to: VirtualProcess | null): SocketSettings['later'] {
    const isLocal = to === null || to.address === from;
    const travelMs = isLocal ? TRAVEL_MS : Math.max(TRAVEL_MS, this.#random.unit() * LONGEST_TRAVEL_MS);
    const send = (action: () => void): void => {
      if (this.#isCut(from, to)) this.#retransmissions.push(() => send(action));
      else this.#queue.after(travelMs, action, to);
    };
    return send;
  }
}
