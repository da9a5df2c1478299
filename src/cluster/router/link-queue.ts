/**
 * Queue for messages that a link holds back, either until a certain time or until the link is unclogged.
 *
 * @module
 */
import type { PackedMessage } from './frame-pack.ts';

/**
 * Limits of a queue. A full queue drops new messages, like the buffers of a real network. If it dropped the oldest, no message of a
 * busy link would stay until it is due.
 */
export interface QueueLimits {
  readonly messages: number;
  readonly bytes: number;
}

export const DEFAULT_QUEUE_LIMITS: QueueLimits = { messages: 8_192, bytes: 64 * 1024 * 1024 };

export interface QueuedMessage extends PackedMessage {
  readonly dueMs: number;
}

/** Queue in order of due time. Messages with the same due time stay in order of arrival. */
export class LinkQueue {
  readonly #limits: QueueLimits;
  #held: QueuedMessage[] = [];
  #bytes = 0;

  constructor(limits: QueueLimits) {
    this.#limits = limits;
  }

  get length(): number {
    return this.#held.length;
  }

  /** Due time of the first message. Infinity if the queue is empty. */
  get nextDueMs(): number {
    return this.#held[0]?.dueMs ?? Number.POSITIVE_INFINITY;
  }

  get messages(): readonly QueuedMessage[] {
    return this.#held;
  }

  /** Adds a copy of the message. @returns false if the queue is full */
  hold(message: PackedMessage, dueMs: number): boolean {
    const limits = this.#limits;
    if (this.#held.length >= limits.messages || this.#bytes + message.bytes.length > limits.bytes)
      return false;
    // Search from the end, because a new message nearly always comes last.
    let place = this.#held.length;
    while (place > 0 && (this.#held[place - 1]?.dueMs ?? 0) > dueMs) place--;
    const { kind, bytes, id } = message;
    this.#held.splice(place, 0, { kind, bytes: bytes.slice(), id, dueMs });
    this.#bytes += message.bytes.length;
    return true;
  }

  /** Makes each message due at its new time, if that is earlier. The new times must keep the order of the messages. */
  bringForward(newDueMs: (dueMs: number) => number): void {
    this.#held = this.#held.map(message => {
      const dueMs = newDueMs(message.dueMs);
      return dueMs < message.dueMs ? { ...message, dueMs } : message;
    });
  }

  /** Removes and returns all messages that are due at `nowMs`, in order. */
  takeDue(nowMs: number): readonly PackedMessage[] {
    const firstLater = this.#held.findIndex(message => message.dueMs > nowMs);
    const count = firstLater === -1 ? this.#held.length : firstLater;
    return this.#take(count);
  }

  /** Removes and returns the message that is due first. The result is empty if there is none. */
  takeFirst(): readonly PackedMessage[] {
    return this.#take(1);
  }

  /** Removes and returns this message and all that are due before it. */
  takeThrough(message: QueuedMessage): readonly PackedMessage[] {
    return this.#take(this.#held.indexOf(message) + 1);
  }

  /** @returns false if the queue does not have the message */
  remove(message: QueuedMessage): boolean {
    const at = this.#held.indexOf(message);
    if (at < 0) return false;
    this.#held.splice(at, 1);
    this.#bytes -= message.bytes.length;
    return true;
  }

  takeAll(): readonly PackedMessage[] {
    return this.#take(this.#held.length);
  }

  #take(count: number): readonly PackedMessage[] {
    const taken = this.#held.splice(0, count);
    for (const message of taken) this.#bytes -= message.bytes.length;
    return taken;
  }
}
