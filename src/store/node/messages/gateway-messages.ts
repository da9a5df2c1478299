/**
 * Messages between the gateways of the nodes: heartbeats of nodes with subscribers, and questions such as forwarded reads.
 *
 * They travel over the same links as all messages between nodes. Each is sent once, so a message that a link loses is lost. Messages that a
 * link duplicates or delays are not delivered twice and not out of order.
 *
 * @module
 */

import type { Raft } from '../../raft/raft.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { GatewayMessage } from '../environment.ts';
import { membersOf, type NodeIndex, nodeOf } from '../peer-id.ts';
import type { Publish, PublishReply } from '../wire/messages.ts';
import type { Outbox } from './outbox.ts';

interface Correspondent {
  readonly id: RaftId;
  readonly epoch: number;
  readonly number: number;
}

export class GatewayMessages {
  readonly #raft: Raft;
  readonly #outbox: Outbox;
  readonly #epoch: number;
  /** Sender and number of the last message from each node. */
  readonly #heard = new Map<NodeIndex, Correspondent>();
  #lastNumber = 0;
  /** Number of messages from other nodes that never arrived, which the gaps in the message numbers show. */
  missed = 0;

  constructor(raft: Raft, outbox: Outbox, epoch: number) {
    this.#raft = raft;
    this.#outbox = outbox;
    this.#epoch = epoch;
  }

  /** Sends a message to the gateways of all other members. @returns the number of the message and the nodes to which it was sent */
  broadcast(bytes: Uint8Array): { readonly number: number; readonly to: readonly NodeIndex[] } {
    const { id, configuration } = this.#raft;
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    const others = [...membersOf(configuration)].filter(member => member !== id);
    for (const to of others) {
      this.#outbox.add({ type: 'Publish', from: id, to, term: 0, epoch: this.#epoch, number, bytes });
    }
    return { number, to: others.map(nodeOf) };
  }

  /** Replies to a message. The other node drops the reply if it has restarted since. */
  answer({ asker: to, number }: GatewayMessage, bytes: Uint8Array): void {
    const { id: from } = this.#raft;
    this.#outbox.add({ type: 'PublishReply', from, to: to.id, term: 0, epoch: to.epoch, number, bytes });
  }

  /** Returns null if the message is a duplicate, came after a later message, or was meant for an earlier start of this node. */
  receive(message: Publish | PublishReply): GatewayMessage | null {
    const { from: id, epoch, number, bytes } = message;
    const from = nodeOf(id);
    if (message.type === 'PublishReply') {
      return epoch === this.#epoch
        ? { from, kind: 'answer', number, asker: { id: message.to, epoch }, bytes }
        : null;
    }
    const last = this.#heard.get(from);
    if (last !== undefined && last.id === id && last.epoch === epoch) {
      if (number <= last.number) return null;
      this.missed += number - last.number - 1;
    } else if (last !== undefined && (last.id > id || (last.id === id && last.epoch > epoch))) {
      return null;
    }
    this.#heard.set(from, { id, epoch, number });
    return { from, kind: 'message', number, asker: { id, epoch }, bytes };
  }
}
