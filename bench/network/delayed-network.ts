/**
 * TCP relays that delay all bytes by the same time in each direction, and may limit what a member receives. They know nothing about the protocol, so all stores get the same
 * network.
 *
 * @module
 */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { NodeAddress } from '../../src/base/client/index.ts';
import { spreadOf } from '../statistics/spread.ts';
import type { Throttle } from './throttle.ts';

/** A relay stops reading from a connection while it holds this many chunks of it. */
const MAX_HELD_CHUNKS = 4096;
const ECHOES = 11;

export class DelayedNetwork {
  /** Delay in one direction. A change applies to the bytes that arrive afterwards. */
  delayMs = 0;
  /** Limits what a member receives over the relays that name it. */
  readonly throttles = new Map<number, Throttle>();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  /** Forwards the connections to `entry` to `target`. Returns the entry, with the chosen port if its port is 0. */
  relay(
    entry: NodeAddress,
    target: NodeAddress,
    members?: { from: number; to: number },
  ): Promise<NodeAddress> {
    return this.#listen(entry, near => {
      const far = this.#connect(target);
      this.#forward(this.#throttled(near, members?.to), far);
      this.#forward(this.#throttled(far, members?.from), near);
    });
  }

  /** Measures the median round trip of one byte through a relay. It exceeds twice the delay, because timers fire late. */
  async roundTripMs(): Promise<number> {
    const anyPort = { host: '127.0.0.1', port: 0 };
    const echo = await this.#listen(anyPort, socket => socket.pipe(socket));
    const client = this.#connect(await this.relay(anyPort, echo));
    const timesMs: number[] = [];
    for (let count = 0; count < ECHOES; count++) {
      const sentMs = performance.now();
      client.write('x');
      await once(client, 'data');
      timesMs.push(performance.now() - sentMs);
    }
    client.destroy();
    return spreadOf(timesMs).median;
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    for (const server of this.#servers) server.close();
  }

  async #listen({ host, port }: NodeAddress, accept: (socket: Socket) => void): Promise<NodeAddress> {
    const server = createServer({ noDelay: true }, socket => accept(this.#track(socket)));
    this.#servers.push(server);
    await once(server.listen(port, host), 'listening');
    const address = server.address();
    return { host, port: typeof address === 'object' && address !== null ? address.port : port };
  }

  #connect({ host, port }: NodeAddress): Socket {
    return this.#track(connect({ host, port, noDelay: true }));
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    // An error closes the socket, and the stores reconnect.
    socket.on('error', () => {});
    return socket.on('close', () => this.#sockets.delete(socket));
  }

  #throttled(socket: Socket, receiver = -1): Readable {
    const stream = this.throttles.get(receiver)?.stream();
    if (stream === undefined) return socket;
    socket.on('close', () => stream.end());
    return socket.pipe(stream, { end: false });
  }

  #forward(from: Readable, to: Socket): void {
    /** A null chunk is the end of the connection. */
    const held: { readonly dueMs: number; readonly chunk: Buffer | null }[] = [];
    const release = (): void => {
      for (let next = held[0]; next !== undefined; next = held[0]) {
        const waitMs = next.dueMs - performance.now();
        if (waitMs > 0) {
          setTimeout(release, waitMs);
          return;
        }
        held.shift();
        if (next.chunk === null) to.end();
        else to.write(next.chunk);
        from.resume();
      }
    };
    const hold = (chunk: Buffer | null): void => {
      held.push({ dueMs: performance.now() + this.delayMs, chunk });
      if (held.length === 1) release();
      if (held.length >= MAX_HELD_CHUNKS) from.pause();
    };
    from.on('data', hold).on('close', () => hold(null));
  }
}
