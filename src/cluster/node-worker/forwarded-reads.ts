/**
 * Lets the leader execute the reads of a follower whose disk accepts no writes. Such a follower cannot apply new entries, so its own state is
 * too old for a linearizable read.
 *
 * The reads travel as messages between gateways.
 *
 * ```
 * question  u8 255, texts: node, database, then for each command its number of words and the words
 * answer    u8 255, f64 index, f64 term, u32 count, replies; any other first byte: refused
 * ```
 *
 * @module
 */

import type { Engine } from '../../store/engine/engine.ts';
import { ByteReader } from '../../store/kv/bytes/byte-reader.ts';
import { ByteWriter } from '../../store/kv/bytes/byte-writer.ts';
import { DEFERRED } from '../../store/kv/execution/entry-budget.ts';
import { isErrorReply } from '../../store/kv/replies/reply.ts';
import { readReply, writeReply } from '../../store/kv/replies/reply-codec.ts';
import type { GatewayMessage } from '../../store/node/environment.ts';
import {
  type BatchId,
  type CommandArguments,
  type Outcome,
  refused,
} from '../../store/node/requests/outcome.ts';
import type { ClusterTime } from '../common/time/cluster-time.ts';
import type { OtherGateways } from './node-gateway.ts';

const READ = 255;
const REFUSED = 0;
const BUFFER_BYTES = 256;
/** Larger replies are refused, so that they do not delay the heartbeats on the link. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
const NOT_ANSWERED =
  'this node cannot write to its disk, and the leader did not answer the read in its place';

interface ForwardParts {
  readonly node: number;
  /** Executes the reads of other nodes. */
  readonly engine: Engine;
  readonly others: Pick<OtherGateways, 'broadcast' | 'answer'>;
  readonly later: ClusterTime['later'];
  readonly timeoutMs: number;
  readonly settle: (outcome: Outcome) => void;
}

interface Read {
  readonly id: BatchId;
  readonly commands: readonly CommandArguments[];
  readonly database: number;
}

interface Question {
  readonly id: BatchId;
  readonly leader: number;
  readonly isOrdered: boolean;
  readonly cancel: () => void;
}

export class ForwardedReads {
  /** Highest index at which the leader has executed a read of this node. */
  index = 0;
  readonly #parts: ForwardParts;
  /** Open questions of this node by their number. The gateway limits the reads in flight. */
  readonly #asked = new Map<number, Question>();
  readonly #serving = new Map<BatchId, GatewayMessage>();
  #lastId = 0;

  constructor(parts: ForwardParts) {
    this.#parts = parts;
    parts.engine.onOutcome(outcome => this.#answer(outcome));
  }

  /**
   * Returns false if the node has stopped.
   *
   * @param isOrdered whether the gateway may send later commands of the same connection before this read has its outcome
   */
  send({ id, commands, database }: Read, leader: number, isOrdered = false): boolean {
    const { others, later, timeoutMs } = this.#parts;
    const texts = [
      String(leader),
      String(database),
      ...commands.flatMap(words => [String(words.length), ...words]),
    ];
    const out = new ByteWriter(BUFFER_BYTES, BUFFER_BYTES);
    out.u8(READ);
    out.u32(texts.length);
    for (const text of texts) out.text(text);
    const reported = others.broadcast(out.copy());
    if (reported === null) return false;
    this.#asked.set(reported.number, {
      id,
      leader,
      isOrdered,
      cancel: later(() => this.#finish(reported.number, null), timeoutMs),
    });
    return true;
  }

  /**
   * Refuses the open reads that later commands could overtake. Call this when those commands begin to take another way. For example, the disk
   * has space again, the node accepts a SET, and the leader applies that SET before it executes an earlier GET of the same connection.
   */
  refuseOrdered(): void {
    for (const [number, { isOrdered }] of this.#asked) if (isOrdered) this.#finish(number, null);
  }

  /** Returns false if the message is for the gateway. */
  take(message: GatewayMessage): boolean {
    const { kind, from, number, bytes } = message;
    const isRead = bytes[0] === READ;
    if (kind === 'message') {
      if (isRead) this.#serve(message);
      return isRead;
    }
    if (this.#asked.get(number)?.leader !== from) return isRead;
    this.#finish(number, isRead ? new ByteReader(bytes, 1) : null);
    return true;
  }

  close(): void {
    for (const { cancel } of this.#asked.values()) cancel();
    this.#asked.clear();
  }

  #finish(number: number, answer: ByteReader | null): void {
    const question = this.#asked.get(number);
    if (question === undefined) return;
    this.#asked.delete(number);
    question.cancel();
    const { id } = question;
    if (answer === null) {
      this.#parts.settle(refused(id, 'no-quorum', NOT_ANSWERED));
      return;
    }
    const [index, term] = [answer.f64(), answer.f64()];
    const replies = Array.from({ length: answer.u32() }, (_, at) => {
      const reply = readReply(answer);
      // The first read always runs, so a script that imitates this error is not repeated for ever.
      return at > 0 && isErrorReply(reply) && reply.text === DEFERRED.text ? DEFERRED : reply;
    });
    this.index = Math.max(this.index, index);
    this.#parts.settle({ kind: 'done', id, replies, index, term });
  }

  #serve(message: GatewayMessage): void {
    const [node, database, ...texts] = new ByteReader(message.bytes, 1).texts();
    if (Number(node) !== this.#parts.node) return;
    const commands: CommandArguments[] = [];
    for (let at = 0; at < texts.length; at += 1 + Number(texts[at])) {
      commands.push(texts.slice(at + 1, at + 1 + Number(texts[at])));
    }
    this.#serving.set(++this.#lastId, message);
    this.#parts.engine.read(this.#lastId, commands, 'linearizable', Number(database));
  }

  #answer(outcome: Outcome): void {
    const message = this.#serving.get(outcome.id);
    if (message === undefined) return;
    this.#serving.delete(outcome.id);
    const out = new ByteWriter(BUFFER_BYTES, BUFFER_BYTES);
    if (outcome.kind === 'done') {
      out.u8(READ);
      out.f64(outcome.index);
      out.f64(outcome.term);
      out.u32(outcome.replies.length);
      for (const reply of outcome.replies) writeReply(out, reply);
    }
    const isAnswer = out.length > 0 && out.length <= ANSWER_BYTES_MAX;
    this.#parts.others.answer(message, isAnswer ? out.copy() : Uint8Array.of(REFUSED));
  }
}
