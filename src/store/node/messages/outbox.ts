/**
 * Collects the messages to each peer and passes them to the environment as frames, usually one frame per peer and turn.
 *
 * @module
 */

import { FRAME_BYTES_MAX } from '../../thresholds.ts';
import type { Environment } from '../environment.ts';
import { type NodeIndex, nodeOf } from '../peer-id.ts';
import { ByteWriter } from '../wire/byte-writer.ts';
import { encodeMessage, kindNumber } from '../wire/codec.ts';
import type { Frame, QuietHeartbeat } from '../wire/frame.ts';
import { MessageFrame, plainBytes } from '../wire/message-frame.ts';
import type { NodeMessage } from '../wire/messages.ts';

class PendingFrame {
  readonly to: NodeIndex;
  readonly body = new ByteWriter();
  kinds: number[] = [];
  ends: number[] = [];
  /** The quiet heartbeat of the last message. It applies to the frame if that message is the only one. */
  quiet: QuietHeartbeat | null = null;

  constructor(to: NodeIndex) {
    this.to = to;
  }
}

type OutboxEnvironment = Pick<Environment, 'send' | 'flush' | 'sharesMemory'>;

export class Outbox {
  readonly #from: NodeIndex;
  readonly #environment: OutboxEnvironment;
  readonly #pending = new Map<NodeIndex, PendingFrame>();
  /** Frames of messages that are not encoded. A peer has a frame either here or in `#pending`, so that its messages keep their order. */
  #plain: MessageFrame[] = [];
  #waiting = false;
  /** Number of messages passed to the environment since the start. */
  sent = 0;

  constructor(from: NodeIndex, environment: OutboxEnvironment) {
    this.#from = from;
    this.#environment = environment;
  }

  add(message: NodeMessage): void {
    const to = nodeOf(message.to);
    if (this.#environment.sharesMemory === true && this.#addPlain(to, message)) return;
    let frame = this.#pending.get(to);
    if (frame === undefined) {
      frame = new PendingFrame(to);
      this.#pending.set(to, frame);
    }
    if (message.type === 'AppendEntries') frame.body.reserve(plainBytes(message) ?? 0);
    encodeMessage(frame.body, message);
    frame.kinds.push(kindNumber(message.type));
    frame.ends.push(frame.body.length);
    frame.quiet = quietHeartbeat(message);
    this.#waiting = true;
    if (frame.body.length > FRAME_BYTES_MAX) this.#close(frame);
  }

  /** Sends all frames, in the order in which the peers got their first message. Repeating the same run therefore sends the same frames. */
  flush(): void {
    if (!this.#waiting) return;
    this.#waiting = false;
    this.#sendPlain();
    for (const frame of this.#pending.values()) this.#close(frame);
    this.#environment.flush?.();
  }

  /** @returns false if the message must be encoded */
  #addPlain(to: NodeIndex, message: NodeMessage): boolean {
    const bytes = plainBytes(message);
    if (bytes === null) {
      this.#sendPlain();
      return false;
    }
    const encoded = this.#pending.get(to);
    if (encoded !== undefined) this.#close(encoded);
    let frame = this.#plain.find(each => each.to === to);
    if (frame === undefined) {
      frame = new MessageFrame(this.#from, to);
      this.#plain.push(frame);
    }
    frame.add(message, bytes);
    this.#waiting = true;
    if (frame.bytes > FRAME_BYTES_MAX) this.#sendPlain();
    return true;
  }

  #sendPlain(): void {
    if (this.#plain.length === 0) return;
    const frames = this.#plain;
    this.#plain = [];
    for (const frame of frames) {
      this.sent += frame.messages.length;
      this.#environment.send(frame);
    }
  }

  #close(frame: PendingFrame): void {
    if (frame.kinds.length === 0) return;
    const { kinds, ends, quiet } = frame;
    this.sent += kinds.length;
    frame.kinds = [];
    frame.ends = [];
    const sent: Frame = { from: this.#from, to: frame.to, kinds, ends, body: frame.body.take() };
    this.#environment.send(quiet !== null && kinds.length === 1 ? { ...sent, quiet } : sent);
  }
}

function quietHeartbeat(message: NodeMessage): QuietHeartbeat | null {
  const isQuiet = message.type === 'Heartbeat' && message.quiet === true;
  return isQuiet ? { leader: message.from, term: message.term } : null;
}
