/**
 * The messages in flight between the nodes of a replayed trace, in the order in which they were sent.
 *
 * @module
 */
import { APPEND_THREAD, APPLY_THREAD, type Message, type RaftId } from '../../../src/store/raft/index.ts';
import { messageName } from './format.ts';

const isLocal = ({ from, to }: Message): boolean =>
  from === to || from === APPEND_THREAD || from === APPLY_THREAD || to < 0;

export class Network {
  #inFlight: Message[] = [];

  send(messages: readonly Message[]): void {
    this.#inFlight.push(...messages);
  }

  hasMessagesTo(id: RaftId): boolean {
    return this.#inFlight.some(message => message.to === id);
  }

  /** Removes and returns the messages to `id`, optionally only those of one type. */
  take(id: RaftId, type: string | undefined): readonly Message[] {
    return this.#remove(message => matches(message, id, type));
  }

  /** Like `take`, but leaves messages from a node to itself or to its own threads, because they cannot be lost. */
  takeToDrop(id: RaftId, type: string | undefined): readonly Message[] {
    return this.#remove(message => matches(message, id, type) && !isLocal(message));
  }

  #remove(isTaken: (message: Message) => boolean): readonly Message[] {
    const taken = this.#inFlight.filter(isTaken);
    this.#inFlight = this.#inFlight.filter(message => !isTaken(message));
    return taken;
  }
}

function matches(message: Message, id: RaftId, type: string | undefined): boolean {
  return message.to === id && (type === undefined || messageName(message) === type);
}
