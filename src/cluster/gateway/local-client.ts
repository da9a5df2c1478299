/**
 * A Redis client in the thread of its gateway. It speaks RESP over a socket in memory, so it needs no port and no certificate.
 *
 * @module
 */

import { ClientError } from '../../base/client/client-error.ts';
import { type ClientReply, plain } from '../../base/client/reply.ts';
import { ReplyParser } from '../../base/client/reply-parser.ts';
import { encodeRequest } from '../../base/client/request.ts';
import { wholeReply } from '../../contract/calls/recorded-reply.ts';
import type { Outcome } from '../../store/engine/engine.ts';
import { isArrayReply, isErrorReply, type Reply } from '../../store/kv/replies/reply.ts';
import type { KvResult } from '../common/actions/action.ts';
import { unanswered } from '../common/actions/unanswered.ts';
import type { Socket } from '../common/memory-socket.ts';
import { replyText } from '../node-worker/reply-text.ts';
import type { Segment } from './batching/segment.ts';
import type { CallObserver } from './client-state.ts';

/** Called when the command of a call enters the node. */
export type OnSent = (isWrite: boolean) => void;

interface PendingCall {
  readonly name: string;
  readonly startedAtMs: number;
  readonly onSent: OnSent | undefined;
  readonly settle: (result: KvResult) => void;
  outcome: Outcome | null;
}

const CONFIRMATION = /^[ps]?(?:un)?subscribe$/;
const MESSAGE = /^(?:[ps]?message|invalidate)$/;
/** With more messages that nobody has fetched, the connection closes, like that of any slow subscriber. */
const MAX_UNFETCHED = { messages: 100_000, bytes: 128 * 1024 * 1024 };

export class LocalClient implements CallObserver {
  readonly #socket: Socket;
  readonly #pending: PendingCall[] = [];
  readonly #unparsed: PendingCall[] = [];
  #parsed: PendingCall | undefined;
  /** The segments of the calls that wait for the store, in their order. A segment can leave after the connection has closed. */
  readonly #segments = new Map<PendingCall, Segment>();
  readonly #messages: string[] = [];
  #messageBytes = 0;
  /** Whether messages arrive as plain arrays, as they do for a subscriber in RESP2. */
  #isListening = false;
  #wake = (): void => {};

  constructor(socket: Socket) {
    this.#socket = socket;
    const parser = new ReplyParser('latin1');
    socket.on('data', (chunk: Buffer) =>
      parser.read(chunk, (reply, isPush) => this.#receive(storeReply(reply), isPush)),
    );
    socket.on('close', () => {
      for (const { settle, startedAtMs } of this.#pending.splice(0))
        settle(unanswered('the connection closed before the reply', startedAtMs));
      this.#wake();
    });
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  get hasMessages(): boolean {
    return this.#messages.length > 0;
  }

  /** Resolves with the reply, or when the connection closes. */
  call(args: readonly string[], onSent?: OnSent): Promise<KvResult> {
    return new Promise(settle => {
      const name = (args[0] ?? '').toLowerCase();
      const call = { name, startedAtMs: performance.now(), onSent, settle, outcome: null };
      this.#pending.push(call);
      this.#unparsed.push(call);
      this.#socket.write(encodeRequest(args, 'latin1'));
    });
  }

  /** Resolves when there are messages, or when the connection closes. */
  async nextMessages(): Promise<readonly string[]> {
    if (this.isOpen && !this.hasMessages)
      await new Promise<void>(resolve => {
        this.#wake = resolve;
      });
    this.#messageBytes = 0;
    return this.#messages.splice(0);
  }

  close(): void {
    this.#socket.destroy();
  }

  parsed(): void {
    this.#parsed = this.#unparsed.shift();
  }

  queued(segment: Segment): void {
    if (this.#parsed !== undefined) this.#segments.set(this.#parsed, segment);
  }

  sent(segment: Segment): void {
    for (const call of this.#callsIn(segment)) call.onSent?.(segment.hasWrite);
  }

  settled(segment: Segment, outcome: Outcome): void {
    for (const call of this.#callsIn(segment)) {
      call.outcome = outcome;
      this.#segments.delete(call);
    }
  }

  /** Leaves out the calls that the store has deferred. */
  #callsIn(segment: Segment): readonly PendingCall[] {
    const calls = [...this.#segments.keys()].filter(call => this.#segments.get(call) === segment);
    return calls.slice(0, segment.commands.length);
  }

  #receive(reply: Reply, isPush: boolean): void {
    const items = isArrayReply(reply) ? reply : [];
    const kind = typeof items[0] === 'string' ? items[0] : '';
    const awaited = this.#pending[0]?.name;
    const mayBePush = isPush || this.#isListening;
    if (mayBePush && MESSAGE.test(kind)) {
      this.#keepMessage(items.at(-1) ?? null);
      return;
    }
    if (CONFIRMATION.test(kind) && (mayBePush || kind === awaited)) {
      this.#isListening = !isPush && Number(items[2]) > 0;
      // `SUBSCRIBE a b` gets two confirmations. The first one has answered the call, so skip the others.
      if (kind !== awaited) return;
    } else if (isPush) return;
    if (awaited === 'reset') this.#isListening = false;
    const call = this.#pending.shift();
    if (call === undefined) return;
    this.#segments.delete(call);
    call.settle(resultOf(reply, call));
  }

  /** @param payload the text of a message, or the keys of an invalidation */
  #keepMessage(payload: Reply): void {
    for (const text of isArrayReply(payload) ? payload : [payload]) {
      if (typeof text !== 'string') continue;
      this.#messages.push(text);
      this.#messageBytes += text.length;
    }
    if (this.#messages.length > MAX_UNFETCHED.messages || this.#messageBytes > MAX_UNFETCHED.bytes)
      this.close();
    this.#wake();
  }
}

function storeReply(reply: ClientReply): Reply {
  switch (reply.kind) {
    case 'simple':
    case 'error':
      return reply;
    case 'array':
      return reply.items.map(storeReply);
    default:
      return plain(reply);
  }
}

function resultOf(reply: Reply, { outcome, startedAtMs }: PendingCall): KvResult {
  const error = isErrorReply(reply) ? new ClientError('reply', reply.text) : null;
  const entry = outcome?.kind === 'done' ? outcome : null;
  const isOfNode = error !== null && outcome !== null && outcome.kind !== 'done';
  return {
    ok: error === null,
    unknown: error?.certain === false,
    text: isOfNode ? outcome.message : replyText(reply),
    reply: wholeReply(reply),
    value: typeof reply === 'string' ? reply : null,
    index: entry?.index ?? null,
    term: entry?.term ?? null,
    elapsedMs: performance.now() - startedAtMs,
  };
}
