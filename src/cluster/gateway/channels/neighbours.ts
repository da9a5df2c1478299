/**
 * Sends a question to the gateways of all other nodes at the same time, and collects the answers that arrive before the timeout.
 *
 * @module
 */
import type { OtherGateways } from '../../node-worker/node-gateway.js';

/** Timeout for the answers of other nodes, in milliseconds. */
const WAIT_TIMEOUT_MS = 500;

/**
 * Answers a question from another gateway.
 *
 * @param question valid only until this function returns
 * @param answer may be called later
 */
export type AnswerQuestion = (question: Uint8Array, answer: (bytes: Uint8Array) => void) => void;

interface Inquiry {
  readonly waitsFor: Set<number>;
  readonly answers: Uint8Array[];
  readonly finish: (answers: readonly Uint8Array[]) => void;
  readonly timer: NodeJS.Timeout;
}

export class Neighbours {
  readonly #others: OtherGateways | null;
  readonly #inquiries = new Map<number, Inquiry>();
  /** Nodes that did not answer the last question in time. Later questions do not wait for these nodes until they answer again. */
  readonly #silent = new Set<number>();

  /** @param others null if there are no other nodes */
  constructor(others: OtherGateways | null, answer: AnswerQuestion) {
    this.#others = others;
    others?.listen(message => {
      if (message.kind === 'message') answer(message.bytes, bytes => others.answer(message, bytes));
      else this.#take(message.from, message.number, message.bytes);
    });
  }

  /**
   * Returns the answers that arrive within `WAIT_TIMEOUT_MS`. The question is sent before this function returns, so questions leave in the
   * order of the calls.
   */
  ask(question: Uint8Array): Promise<readonly Uint8Array[]> {
    const reported = this.#others?.broadcast(question) ?? null;
    const waitsFor = new Set(reported?.to.filter(node => !this.#silent.has(node)));
    if (reported === null || waitsFor.size === 0) return Promise.resolve([]);
    return new Promise(finish => {
      const timer = setTimeout(() => this.#giveUp(reported.number), WAIT_TIMEOUT_MS);
      this.#inquiries.set(reported.number, { waitsFor, answers: [], finish, timer });
    });
  }

  close(): void {
    for (const number of [...this.#inquiries.keys()]) this.#end(number);
  }

  #take(node: number, number: number, bytes: Uint8Array): void {
    this.#silent.delete(node);
    const inquiry = this.#inquiries.get(number);
    if (inquiry === undefined || !inquiry.waitsFor.delete(node)) return;
    inquiry.answers.push(bytes.slice());
    if (inquiry.waitsFor.size === 0) this.#end(number);
  }

  #giveUp(number: number): void {
    for (const node of this.#inquiries.get(number)?.waitsFor ?? []) this.#silent.add(node);
    this.#end(number);
  }

  #end(number: number): void {
    const inquiry = this.#inquiries.get(number);
    if (inquiry === undefined) return;
    this.#inquiries.delete(number);
    clearTimeout(inquiry.timer);
    inquiry.finish(inquiry.answers);
  }
}
