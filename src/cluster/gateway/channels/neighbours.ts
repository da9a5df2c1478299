/**
 * Sends a question to the gateways of all other nodes at the same time, and collects the answers that arrive before the timeout.
 *
 * @module
 */
import type { OtherGateways } from '../../node-worker/node-gateway.ts';

/** Timeout for the answers of other nodes, in milliseconds. */
const WAIT_TIMEOUT_MS = 500;

/**
 * Answers a question from another gateway.
 *
 * @param question valid only until this function returns
 * @param answer may be called later
 */
export type AnswerQuestion = (question: Uint8Array, answer: (bytes: Uint8Array) => void) => void;

/** The answer of each node that was awaited. Null if the node has not answered in time. */
type Answers = Map<number, Uint8Array | null>;

interface Inquiry {
  readonly waitsFor: Set<number>;
  readonly answers: Answers;
  readonly finish: (answers: Answers) => void;
  readonly timers: readonly NodeJS.Timeout[];
}

export class Neighbours {
  readonly #others: OtherGateways | null;
  readonly #inquiries = new Map<number, Inquiry>();
  /** Nodes that did not answer the last question in time. `ask` does not wait for these nodes until they answer again. */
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
  async ask(question: Uint8Array): Promise<readonly Uint8Array[]> {
    const answers = await this.askEach(question, node => !this.#silent.has(node), WAIT_TIMEOUT_MS);
    return [...answers.values()].filter(answer => answer !== null);
  }

  /**
   * Sends the question to all other nodes, and waits for those that `isAwaited` selects.
   *
   * @param silentTimeoutMs shorter timeout for the nodes that did not answer the last question
   */
  askEach(
    question: Uint8Array,
    isAwaited: (node: number) => boolean,
    timeoutMs: number,
    silentTimeoutMs?: number,
  ): Promise<Answers> {
    const reported = this.#others?.broadcast(question) ?? null;
    const waitsFor = new Set(reported?.to.filter(isAwaited));
    const answers: Answers = new Map([...waitsFor].map(node => [node, null]));
    if (reported === null || waitsFor.size === 0) return Promise.resolve(answers);
    return new Promise(finish => {
      const { number } = reported;
      const timers = [setTimeout(() => this.#giveUp(number), timeoutMs)];
      if (silentTimeoutMs !== undefined)
        timers.push(
          setTimeout(() => {
            for (const node of this.#silent) waitsFor.delete(node);
            if (waitsFor.size === 0) this.#end(number);
          }, silentTimeoutMs),
        );
      this.#inquiries.set(number, { waitsFor, answers, finish, timers });
    });
  }

  close(): void {
    for (const number of [...this.#inquiries.keys()]) this.#end(number);
  }

  #take(node: number, number: number, bytes: Uint8Array): void {
    this.#silent.delete(node);
    const inquiry = this.#inquiries.get(number);
    if (inquiry === undefined || !inquiry.waitsFor.delete(node)) return;
    inquiry.answers.set(node, bytes.slice());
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
    for (const timer of inquiry.timers) clearTimeout(timer);
    inquiry.finish(inquiry.answers);
  }
}
