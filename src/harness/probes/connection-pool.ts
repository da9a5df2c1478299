/**
 * Keeps the connections of finished probes for later ones, so that a long test does not use up the machine's ports.
 *
 * @module
 */
import type { ClientConnection } from '../../base/client/connection.ts';

/** Gives null if the node accepts no connection. */
export type Connect = (
  node: number,
  timeoutMs: number,
) => ClientConnection | null | Promise<ClientConnection | null>;

export class ConnectionPool {
  readonly timeoutMs: number;
  readonly #connect: Connect;
  readonly #idle = new Map<number, ClientConnection[]>();
  readonly #all = new Set<ClientConnection>();
  #isClosed = false;

  constructor(connect: Connect, timeoutMs: number) {
    this.#connect = connect;
    this.timeoutMs = timeoutMs;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  async take(node: number): Promise<ClientConnection | null> {
    if (this.#isClosed) return null;
    const idle = this.#idle.get(node) ?? [];
    for (let known = idle.pop(); known !== undefined; known = idle.pop()) {
      if (!known.closed) return known;
      this.#all.delete(known);
    }
    const connection = await this.#connect(node, this.timeoutMs);
    if (connection !== null) this.#all.add(connection);
    if (this.#isClosed) connection?.close();
    return connection;
  }

  give(node: number, connection: ClientConnection): void {
    if (connection.closed) this.#all.delete(connection);
    else this.#idle.getOrInsert(node, []).push(connection);
  }

  /** Also closes the connections that are in use. Their calls end with an unknown outcome. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#all) connection.close();
  }
}
