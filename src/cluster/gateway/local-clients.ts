/**
 * Performs the action `connection` at one gateway: keeps the connections of scripts and of the terminal UI.
 *
 * @module
 */

import type { ClusterAction, ConnectionAnswer } from '../common/actions/action.ts';
import { MemorySocket } from '../common/memory-socket.ts';
import type { Gateway } from './gateway.ts';
import { LocalClient, type OnSent } from './local-client.ts';

const LOOPBACK = '127.0.0.1';

export class LocalClients {
  readonly #node: number;
  readonly #gateway: Gateway;
  /** The gateway's limit of clients bounds this map. */
  readonly #clients = new Map<string, LocalClient>();
  /** Stands for the port in the address of a client. */
  #opened = 0;

  constructor(node: number, gateway: Gateway) {
    this.#node = node;
    this.#gateway = gateway;
  }

  /** @param onSent called when the command enters the node */
  async perform({ id, request }: ClusterAction<'connection'>, onSent?: OnSent): Promise<ConnectionAnswer> {
    const node = this.#node;
    if (request.kind === 'call' && request.opensAs !== null) this.#open(id, request.opensAs);
    const client = this.#clients.get(id);
    if (client !== undefined && request.kind === 'listen') {
      const messages = await client.nextMessages();
      if (!client.isOpen) this.#clients.delete(id);
      return { node, messages, isUsable: client.isOpen };
    }
    if (client?.isOpen === true && request.kind === 'call') {
      const result = await client.call(request.args, onSent);
      if (request.mode === 'single') client.close();
      return { node, result, isUsable: client.isOpen };
    }
    client?.close();
    this.#clients.delete(id);
    return { node, isUsable: false };
  }

  #open(id: string, name: string): void {
    const socket = new MemorySocket({
      later: action => queueMicrotask(action),
      local: { host: LOOPBACK, port: ++this.#opened },
      remote: { host: LOOPBACK, port: this.#gateway.port },
      allowsHalfOpen: false,
    });
    const client = new LocalClient(socket.asSocket());
    // A host that has restarted uses its ids again.
    this.#clients.get(id)?.close();
    if (!this.#gateway.acceptLocal(socket.accept(true).asSocket(), name, client)) return;
    this.#clients.set(id, client);
    socket.on('close', () => {
      if (this.#clients.get(id) === client && !client.hasMessages) this.#clients.delete(id);
    });
  }
}
