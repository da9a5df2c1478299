/**
 * Divides what the server sends into replies and messages, and finds the command that each reply answers.
 *
 * @module
 */

import { ReplyFrames } from '../../../src/base/client/reply-frames.ts';
import { isArrayReply, OK, type Reply } from '../../../src/store/kv/replies/reply.ts';
import type { AwaitedReplies, SentCommand } from './awaited-replies.ts';
import { SHOWN_BYTES, shownReply } from './frames/shown-reply.ts';
import { type ConnectionState, isSubscribing } from './session.ts';

export interface ReplyEvents {
  /** Called with the bytes for the client, in order. */
  readonly deliver: (bytes: Buffer) => void;
  /** Called before the end of the reply is delivered. */
  readonly answered: (command: SentCommand, reply: Reply) => void;
}

const ARRAY = 42;
const PUSH = 62;
const PLUS = 43;
/** MONITOR prints a time in front of each command. */
const MONITOR_LINE = /^\+\d{9,}\.\d{6} \[/;

export class ReplyStream {
  readonly #session: ConnectionState;
  readonly #awaited: AwaitedReplies;
  readonly #events: ReplyEvents;
  readonly #frames = new ReplyFrames();
  /** The beginning of the current reply, if it is read. */
  #begun: Buffer[] = [];
  #begunBytes = 0;
  #passesAll = false;

  constructor(session: ConnectionState, awaited: AwaitedReplies, events: ReplyEvents) {
    this.#session = session;
    this.#awaited = awaited;
    this.#events = events;
  }

  /** Whether the client has received the whole of the last reply. */
  get isBetween(): boolean {
    return this.#frames.isBetween;
  }

  /** From now on the server sends something else than replies, as to a replica. */
  passAll(): void {
    this.#passesAll = true;
  }

  receive(bytes: Buffer): void {
    if (this.#passesAll) {
      this.#events.deliver(bytes);
      return;
    }
    // If no reply is read, the client does not have to wait until they are counted.
    const isDelivered = this.#awaited.isCounted;
    if (isDelivered) this.#events.deliver(bytes);
    /** Beginning of the bytes that are not delivered yet, and of the current reply. */
    let from = isDelivered ? bytes.length : 0;
    let at = 0;
    for (;;) {
      const end = this.#frames.next(bytes, at);
      if (end < 0) break;
      if (this.#isOnlyCounted) {
        this.#awaited.take();
      } else {
        const isHidden = this.#isHidden;
        if (isHidden) {
          if (at > from) this.#events.deliver(bytes.subarray(from, at));
          from = end;
        }
        this.#receive(this.#complete(bytes.subarray(at, end)));
      }
      at = end;
    }
    if (at < bytes.length) {
      if (!this.#isOnlyCounted) this.#keep(bytes.subarray(at));
      if (this.#isHidden) {
        if (at > from) this.#events.deliver(bytes.subarray(from, at));
        return;
      }
    }
    if (from < bytes.length) this.#events.deliver(from === 0 ? bytes : bytes.subarray(from));
  }

  /** Whether the current reply belongs to a command whose reply nobody reads. */
  get #isOnlyCounted(): boolean {
    const { type } = this.#frames;
    if (type === PUSH || this.#awaited.first !== null || this.#awaited.isEmpty) return false;
    return !(type === ARRAY && this.#session.isListening) && !this.#session.isMonitor;
  }

  /** Whether the current reply answers a command of the proxy itself. */
  get #isHidden(): boolean {
    return this.#frames.type !== PUSH && this.#awaited.first?.isOwn === true;
  }

  #keep(part: Buffer): void {
    if (this.#begunBytes >= SHOWN_BYTES) return;
    this.#begun.push(part);
    this.#begunBytes += part.length;
  }

  #complete(end: Buffer): Buffer {
    if (this.#begun.length === 0) return end;
    const reply = Buffer.concat([...this.#begun, end]);
    this.#begun = [];
    this.#begunBytes = 0;
    return reply;
  }

  /** Handles a reply or a message. */
  #receive(bytes: Buffer): void {
    const { first } = this.#awaited;
    if (this.#isMessage(bytes)) return;
    this.#awaited.take();
    if (first === null) return;
    const reply = shownReply(bytes);
    this.#session.answered(first.name, first.args, reply, first.undo);
    this.#events.answered(first, reply);
  }

  /** Returns whether the bytes are a message that can arrive at any time. Messages also confirm subscriptions. */
  #isMessage(bytes: Buffer): boolean {
    const { type } = this.#frames;
    if (this.#session.isMonitor && type === PLUS) return MONITOR_LINE.test(bytes.toString('latin1', 0, 40));
    const isPush = type === PUSH;
    const { first } = this.#awaited;
    const mayBeMessage = this.#session.isListening || (first !== null && isSubscribing(first.name));
    if (!isPush && !(type === ARRAY && this.#session.protocol === 2 && mayBeMessage)) return false;
    const message = shownReply(bytes);
    const [kind, channel] = isArrayReply(message) ? message : [];
    if (typeof kind !== 'string') return isPush;
    if (!isSubscribing(kind)) return isPush || /^[ps]?message$/.test(kind);
    this.#confirm(kind, typeof channel === 'string' ? channel : null);
    return true;
  }

  #confirm(kind: string, channel: string | null): void {
    const { first } = this.#awaited;
    const isAnswer = first !== null && first.name === kind;
    if (isAnswer) first.confirmations ??= this.#session.confirmationsOf(kind, first.args);
    this.#session.confirmed(kind, channel);
    if (!isAnswer || first.confirmations === null) return;
    first.confirmations--;
    if (first.confirmations > 0) return;
    this.#awaited.take();
    this.#events.answered(first, OK);
  }
}
