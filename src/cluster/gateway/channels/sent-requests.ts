/**
 * Sends a subcommand of CLIENT to the other nodes, and resends it until each node has answered or has been silent for too long.
 *
 * @module
 */
import type { GatewayMessage } from '../../../store/node/environment.ts';
import type { OtherGateways } from '../../node-worker/node-gateway.ts';
import { CLIENT_TIMEOUT_MS, type ClientRequest, requestWords } from './client-request.ts';
import { PEER_MESSAGE, peerMessage, wordsOf } from './peer-words.ts';

/** A request has 50 attempts. If both directions lose half of their messages, less than one request in a million fails. */
const RESEND_MS = 20;

/** The result of each awaited node. Null stands for a node that has not confirmed the request. */
export type NodeResults = ReadonlyMap<number, string | null>;

export interface Awaited {
  /** Default: all nodes. */
  readonly nodes?: readonly number[] | undefined;
  /** A shorter timeout for the nodes that have not answered since their last timeout. */
  readonly silentTimeoutMs?: number | undefined;
  /** The request ends after this time, also for nodes that still work on it. Default and 0: never. */
  readonly timeoutMs?: number;
  /** Whether the request needs no further answer. Default: it needs all. */
  readonly isEnough?: (results: NodeResults) => boolean;
}

interface SentRequest {
  readonly words: readonly string[];
  /** The numbers of the first message and of its copies. */
  readonly numbers: [number, ...number[]];
  /** The deadlines of the nodes that owe an answer. */
  readonly deadlinesMs: Map<number, number>;
  readonly results: Map<number, string | null>;
  readonly endMs: number;
  readonly isEnough: Awaited['isEnough'];
  readonly timer: NodeJS.Timeout;
  readonly finish: (results: NodeResults) => void;
}

export class SentRequests {
  readonly #others: OtherGateways | null;
  readonly #byNumber = new Map<number, SentRequest>();
  readonly #silent = new Set<number>();

  /** @param others null if there are no other nodes */
  constructor(others: OtherGateways | null) {
    this.#others = others;
  }

  /** The first message leaves before this method returns. */
  send(
    request: ClientRequest,
    { nodes, silentTimeoutMs, timeoutMs, isEnough }: Awaited,
  ): Promise<NodeResults> {
    const words = requestWords(request);
    const first = this.#others?.broadcast(peerMessage(PEER_MESSAGE.client, words));
    const awaited = first?.to.filter(node => nodes?.includes(node) ?? true) ?? [];
    if (first == null || awaited.length === 0) return Promise.resolve(new Map());
    const deadlineOf = (node: number): number =>
      performance.now() + ((this.#silent.has(node) ? silentTimeoutMs : undefined) ?? CLIENT_TIMEOUT_MS);
    return new Promise(finish => {
      const sent: SentRequest = {
        words,
        numbers: [first.number],
        deadlinesMs: new Map(awaited.map(node => [node, deadlineOf(node)])),
        results: new Map(awaited.map(node => [node, null])),
        endMs: performance.now() + (timeoutMs || Number.POSITIVE_INFINITY),
        isEnough,
        timer: setInterval(() => this.#resend(sent), RESEND_MS),
        finish,
      };
      this.#byNumber.set(first.number, sent);
    });
  }

  /** Takes any answer of another gateway. */
  take({ from, number, bytes }: GatewayMessage): void {
    this.#silent.delete(from);
    const sent = this.#byNumber.get(number);
    if (sent?.deadlinesMs.has(from) !== true) return;
    if (bytes[0] === PEER_MESSAGE.working) {
      sent.deadlinesMs.set(from, performance.now() + CLIENT_TIMEOUT_MS);
      return;
    }
    const [result = null] = wordsOf(bytes);
    // Version 0.15 refuses each copy, although its answer to the first message may follow.
    if (result === null && number !== sent.numbers[0]) return;
    sent.results.set(from, result);
    sent.deadlinesMs.delete(from);
    if (sent.deadlinesMs.size === 0 || sent.isEnough?.(sent.results) === true) this.#end(sent);
  }

  close(): void {
    for (const sent of new Set(this.#byNumber.values())) this.#end(sent);
  }

  #resend(sent: SentRequest): void {
    const { words, numbers, deadlinesMs } = sent;
    for (const [node, deadlineMs] of deadlinesMs) {
      if (performance.now() < deadlineMs) continue;
      this.#silent.add(node);
      deadlinesMs.delete(node);
    }
    const again = [String(numbers[0]), [...deadlinesMs.keys()].join(' '), ...words];
    const copy =
      deadlinesMs.size > 0 &&
      performance.now() < sent.endMs &&
      this.#others?.broadcast(peerMessage(PEER_MESSAGE.clientAgain, again));
    if (!copy) {
      this.#end(sent);
      return;
    }
    numbers.push(copy.number);
    this.#byNumber.set(copy.number, sent);
  }

  #end({ numbers, timer, results, finish }: SentRequest): void {
    clearInterval(timer);
    for (const number of numbers) this.#byNumber.delete(number);
    finish(results);
  }
}
