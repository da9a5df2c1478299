/**
 * One connection of a conversation. It keeps the types of RESP3, and tells replies from pushes.
 *
 * @module
 */
import type { ClientConnection } from '../../base/client/connection.ts';
import { type DecodedReply, decodeReply } from '../../base/client/decode-reply.ts';
import { ReplyFrames } from '../../base/client/reply-frames.ts';
import { encodeRequest } from '../../base/client/request.ts';
import { type Command, isSubscription } from './turns.ts';

/** A PING with this text follows each subscription. So a missing or malformed confirmation shows without a timeout. */
const END_MARK = 'end-of-confirmations';
const PUSH = 62;

interface Exchange {
  readonly replies: DecodedReply[];
  /** Null if the replies end with `END_MARK`. */
  readonly count: number | null;
  readonly end: (replies: readonly DecodedReply[] | null) => void;
}

export class Line {
  readonly node: number;
  readonly connection: ClientConnection;
  /** The name of the command whose reply has not come in time. */
  unanswered: string | undefined;
  readonly #write: (bytes: Buffer) => void;
  readonly #onPush: (push: DecodedReply) => void;
  readonly #frames = new ReplyFrames();
  readonly #begun: Buffer[] = [];
  #exchange: Exchange | null = null;
  #hasSubscribed = false;

  constructor(connection: ClientConnection, node: number, onPush: (push: DecodedReply) => void) {
    this.node = node;
    this.connection = connection;
    this.#onPush = onPush;
    this.#write = connection.divert(chunk =>
      chunk === null ? this.#exchange?.end(null) : this.#read(chunk),
    );
  }

  get isBusy(): boolean {
    return this.#exchange !== null;
  }

  /** Sends the commands at once. `end` gets their replies before the next push is read, or null if the outcome is unknown. */
  submit(commands: readonly Command[], timeoutMs: number, end: Exchange['end']): void {
    if (this.connection.closed) {
      end(null);
      return;
    }
    const isMarked = commands.some(isSubscription);
    this.#hasSubscribed ||= isMarked;
    const timer = setTimeout(() => {
      this.unanswered = (commands[this.#exchange?.replies.length ?? 0] ?? commands[0])?.[0];
      this.connection.close();
    }, timeoutMs);
    this.#exchange = {
      replies: [],
      count: isMarked ? null : commands.length,
      end: replies => {
        clearTimeout(timer);
        this.#exchange = null;
        end(replies);
      },
    };
    const sent = isMarked ? [...commands, ['PING', END_MARK]] : commands;
    this.#write(Buffer.concat(sent.map(command => encodeRequest(command, 'latin1'))));
  }

  send(commands: readonly Command[], timeoutMs: number): Promise<readonly DecodedReply[] | null> {
    return new Promise(resolve => this.submit(commands, timeoutMs, resolve));
  }

  #read(chunk: Buffer): void {
    for (let start = 0; start < chunk.length && !this.connection.closed;) {
      const end = this.#frames.next(chunk, start);
      this.#begun.push(chunk.subarray(start, end < 0 ? chunk.length : end));
      if (this.#frames.invalid !== null) this.connection.close();
      else if (end < 0) return;
      else this.#take(Buffer.concat(this.#begun.splice(0)));
      start = end;
    }
  }

  #take(frame: Buffer): void {
    const reply = decodeReply(frame, { encoding: 'latin1' });
    const name = Array.isArray(reply) && typeof reply[0] === 'string' ? reply[0] : '';
    const isMessage = this.#hasSubscribed && /^[ps]?message$/.test(name);
    const exchange = this.#exchange;
    const isConfirmation = exchange?.count === null && name.endsWith('subscribe');
    if (exchange === null || isMessage || (frame[0] === PUSH && !isConfirmation)) {
      this.#onPush(reply);
      return;
    }
    const hasMark = exchange.count === null && frame.includes(END_MARK);
    if (!hasMark || isConfirmation) exchange.replies.push(reply);
    if (hasMark || exchange.replies.length === exchange.count) exchange.end(exchange.replies);
  }
}
