/**
 * Sends a question once to the gateways of all other nodes, and collects the answers that arrive before the timeout.
 *
 * @module
 */
import type { GatewayMessage } from '../../../store/node/environment.ts';
import type { OtherGateways } from '../../node-worker/node-gateway.ts';

/** Timeout for the answers of other nodes, in milliseconds. */
const WAIT_TIMEOUT_MS = 500;

interface Inquiry {
  readonly waitsFor: Set<number>;
  readonly answers: Uint8Array[];
  readonly finish: (answers: readonly Uint8Array[]) => void;
  readonly timer: NodeJS.Timeout;
}

export class Neighbours {
  readonly #others: Pick<OtherGateways, 'broadcast'> | null;
  readonly #inquiries = new Map<number, Inquiry>();
  /** Nodes that did not answer the last question in time. `ask` does not wait for these nodes until they answer again. */
  readonly #silent = new Set<number>();

  /** @param others null if there are no other nodes */
  constructor(others: Pick<OtherGateways, 'broadcast'> | null) {
    this.#others = others;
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

  /** Takes any answer of another gateway. */
  take({ from, number, bytes }: Pick<GatewayMessage, 'from' | 'number' | 'bytes'>): void {
    this.#silent.delete(from);
    const inquiry = this.#inquiries.get(number);
    if (inquiry === undefined || !inquiry.waitsFor.delete(from)) return;
    inquiry.answers.push(bytes.slice());
    if (inquiry.waitsFor.size === 0) this.#end(number);
  }

  close(): void {
    for (const number of [...this.#inquiries.keys()]) this.#end(number);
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
