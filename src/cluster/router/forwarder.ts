/**
 * The sender's part of the router. It delivers frames directly to the nodes in the forwarding table.
 *
 * @module
 */
import { bodyBytes, type Frame } from '../../store/node/wire/frame.ts';
import { ForwardingTable, type Generation } from './forwarding-table.ts';
import { messageCount } from './frame-pack.ts';
import type { Mailbox } from './mailbox.ts';

/** Connection to another node. It is valid for one run of that node. */
export interface Peer {
  readonly generation: Generation;
  readonly mailbox: Mailbox;
  /** Closes the connection after the other node has restarted. */
  readonly close?: () => void;
}

export class Forwarder {
  readonly #table: ForwardingTable;
  readonly #peers: (Peer | undefined)[] = [];

  constructor(table: SharedArrayBuffer) {
    this.#table = new ForwardingTable(table);
  }

  connect(node: number, peer: Peer): void {
    this.#peers[node]?.close?.();
    this.#peers[node] = peer;
  }

  disconnectAll(): void {
    for (const peer of this.#peers.splice(0)) peer?.close?.();
  }

  /** Whether `peer` runs in this process, and its links with `own` have no fault. */
  isDirect(own: number, peer: number): boolean {
    const isConnected = this.#peers[peer]?.generation === this.#table.receiver(own, peer);
    return isConnected && this.#table.receiver(peer, own) !== null;
  }

  /**
   * Delivers a frame directly.
   * @returns false if the frame must go through the router's thread. This includes frames for a full mailbox, because
   *   the router's thread reports the drops
   */
  forward(frame: Frame): boolean {
    const { from, to } = frame;
    const generation = this.#table.receiver(from, to);
    const peer = this.#peers[to];
    // The node may have just started, and the port to it may not have arrived yet.
    if (generation === null || peer?.generation !== generation) return false;
    // Read these values first, because a posted frame belongs to another thread.
    const messages = messageCount(frame);
    const bytes = bodyBytes(frame);
    if (!peer.mailbox.post(frame)) return false;
    this.#table.count(from, to, messages, bytes);
    return true;
  }
}
