/**
 * Executes the CLIENT subcommands of other nodes at most once, and answers their copies from memory. A second `KILL` would close the
 * connections that the victims have opened since the first.
 *
 * @module
 */
import type { GatewayMessage } from '../../../store/node/environment.ts';
import type { OtherGateways } from '../../node-worker/node-gateway.ts';
import { CLIENT_TIMEOUT_MS, type ClientRequest, requestOf } from './client-request.ts';
import { PEER_MESSAGE, peerMessage, wordsOf } from './peer-words.ts';

/** A longer answer is not sent, because it would delay the heartbeats on the link. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
/** Beyond this size, a new answer displaces the oldest ones. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;
const KEPT_MS = 2 * CLIENT_TIMEOUT_MS;
/** A long answer may still be on its way, so its copies are limited to this rate. */
const RESENT_BYTES_PER_MS = 10_000;

/** Executes this node's part of a subcommand. Resolves with null if that has failed. */
export type AnswerClient = (request: ClientRequest) => Promise<string | null>;

interface KeptAnswer {
  /** Identifies the start of the node that has asked. */
  readonly asker: string;
  readonly number: number;
  readonly bytes: Uint8Array;
  sentAtMs: number;
}

export class ReceivedRequests {
  readonly #node: number;
  readonly #others: OtherGateways;
  readonly #execute: AnswerClient;
  readonly #running = new Set<string>();
  /** Oldest first. */
  readonly #answers = new Map<string, KeptAnswer>();
  #keptBytes = 0;
  /** The highest number of each asker whose answer is gone. A link can deliver a copy at any later time. */
  readonly #forgotten = new Map<string, number>();

  constructor(node: number, others: OtherGateways, execute: AnswerClient) {
    this.#node = node;
    this.#others = others;
    this.#execute = execute;
  }

  /** Takes a message of the type `client` or `clientAgain`. */
  take(message: GatewayMessage): void {
    const words = wordsOf(message.bytes);
    const isCopy = message.bytes[0] === PEER_MESSAGE.clientAgain;
    const [first = message.number, owing] = isCopy ? words.splice(0, 2) : [];
    if (owing?.split(' ').includes(String(this.#node)) === false) return;
    const number = Number(first);
    const asker = `${message.asker.id} ${message.asker.epoch}`;
    const key = `${asker} ${number}`;
    const kept = this.#answers.get(key);
    if (kept !== undefined) {
      if (performance.now() - kept.sentAtMs < kept.bytes.length / RESENT_BYTES_PER_MS) return;
      kept.sentAtMs = performance.now();
      this.#others.answer(message, kept.bytes);
    } else if (this.#running.has(key)) {
      this.#others.answer(message, peerMessage(PEER_MESSAGE.working, []));
    } else if (number > (this.#forgotten.get(asker) ?? 0)) {
      void this.#run(key, requestOf(words)).then(bytes => {
        this.#keep(key, { asker, number, bytes, sentAtMs: performance.now() });
        this.#others.answer(message, bytes);
      });
    }
  }

  async #run(key: string, request: ClientRequest | null): Promise<Uint8Array> {
    this.#running.add(key);
    const result = request === null ? null : await this.#execute(request);
    return peerMessage(
      PEER_MESSAGE.answer,
      result === null || result.length > ANSWER_BYTES_MAX ? [] : [result],
    );
  }

  #keep(key: string, answer: KeptAnswer): void {
    this.#keptBytes += answer.bytes.length;
    for (const oldest of this.#answers.keys()) {
      if (this.#keptBytes <= KEPT_BYTES_MAX) break;
      this.#forget(oldest);
    }
    this.#running.delete(key);
    this.#answers.set(key, answer);
    setTimeout(() => this.#forget(key), KEPT_MS).unref();
  }

  #forget(key: string): void {
    const answer = this.#answers.get(key);
    if (answer === undefined) return;
    this.#answers.delete(key);
    this.#keptBytes -= answer.bytes.length;
    this.#forgotten.set(answer.asker, Math.max(answer.number, this.#forgotten.get(answer.asker) ?? 0));
  }
}
