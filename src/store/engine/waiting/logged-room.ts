/**
 * The blocking pops of one node's clients, from level 8 on. The state machine holds the clients and serves them (`kv/waiters/`). This class
 * sends their records, one at a time for each client, and retries each record until it knows the reply.
 *
 * A client gets an element only after the log has confirmed the claim of this node. So an element never both reaches a client and returns to
 * its key.
 *
 * @module
 */

import { WAIT_OPCODES } from '../../kv/commands/log-commands.js';
import { NULL_ARRAY, type Reply } from '../../kv/replies/reply.js';
import { statusOf, type WaitListener, type WaitStatus } from '../../kv/waiters/wait-records.js';
import {
  type Answer,
  type BlockedRequest,
  DISMISSED,
  ENDED,
  ENDED_EXPOSED,
  graceMs,
  MAY_HAVE_TAKEN,
  type Place,
  popText,
  retryDelayMs,
  supplyFor,
  UNBLOCKED,
  WAIT_AGAIN,
} from './blocked-request.js';
import { ClientsByKey } from './clients-by-key.js';
import { SharedTimeouts } from './shared-timeouts.js';
import type { SubmitResult, Urgency, WaitingStore } from './waiting-store.js';

/** Time after which delivered results are released by a record of their own, unless another record has carried them. */
const RELEASE_MS = 1000;

type Verb = keyof typeof WAIT_OPCODES;

interface Waiter {
  readonly id: number;
  readonly request: BlockedRequest;
  readonly keys: readonly string[];
  readonly store: WaitingStore;
  /** Null when the client has got its reply or has left. */
  answer: Answer | null;
  /** `absent`: no log holds a record of this wait. `unknown`: a log may hold one. `present`: the state machine has confirmed the wait. */
  inLog: 'absent' | 'unknown' | 'present';
  /** Whether the state machine has news for this wait, which a claim fetches. */
  isWoken: boolean;
  /** Whether the state machine holds back a result. The wait then outlasts its timeout, because a nil reply would be wrong. */
  isPostponed: boolean;
  /** Whether the state machine may count an element as delivered to this client. Only `log.leave` then returns the element. */
  mayHaveTaken: boolean;
  isSending: boolean;
  failures: number;
  /** Reply if the client gets no element. Null until its timeout ends. */
  lastReply: Reply | null;
  /** Whether its timeout has ended together with others. */
  sharesTimeout: boolean;
  cancelTimer: () => void;
  cancelRetry: (() => void) | null;
}

export class LoggedRoom implements WaitListener {
  readonly #store: WaitingStore;
  readonly #timeouts: SharedTimeouts;
  /** All waits that the state machine may hold, except for delivered ones. */
  readonly #waiters = new Map<number, Waiter>();
  /** For each database, the waits that are in the log and have no result. */
  readonly #idle = new Map<WaitingStore, ClientsByKey<Waiter>>();
  /** Ids of the waits whose first record may still be on its way, in ascending order. */
  readonly #beginning = new Set<number>();
  /** Ids of the delivered waits that the state machine still holds. */
  #delivered: number[] = [];
  #isReleaseDue = false;
  #lastId = 0;
  #isDraining = false;

  /** @param store any database of the node */
  constructor(store: WaitingStore) {
    this.#store = store;
    this.#timeouts = new SharedTimeouts(store);
  }

  /** Number of waits that are not over, including those whose client has left. */
  get size(): number {
    return this.#waiters.size;
  }

  /** The commands whose element would be lost if the node ended now. */
  get unresolved(): readonly string[] {
    return [...this.#waiters.values()]
      .filter(waiter => waiter.mayHaveTaken)
      .map(({ request }) => popText(request));
  }

  /** Adds a client. `answer` is called once, later, unless the client leaves before. @param store the client's database */
  enter(request: BlockedRequest, store: WaitingStore, answer: Answer): Place {
    const waiter: Waiter = {
      id: ++this.#lastId,
      request,
      keys: request.waiting.keys(request.args),
      store,
      answer,
      inLog: 'absent',
      isWoken: false,
      isPostponed: false,
      mayHaveTaken: false,
      isSending: false,
      failures: 0,
      lastReply: null,
      sharesTimeout: false,
      cancelTimer: () => {},
      cancelRetry: null,
    };
    this.#waiters.set(waiter.id, waiter);
    this.#beginning.add(waiter.id);
    if (request.timeoutMs > 0) {
      waiter.cancelTimer = this.#timeouts.start(request.timeoutMs, isShared => {
        waiter.sharesTimeout = isShared;
        this.#timeIsUp(waiter, NULL_ARRAY);
      });
    }
    if (this.#expectsElement(waiter)) this.#advance(waiter);
    else this.#timeouts.begin(request.timeoutMs, () => this.#advance(waiter));
    return {
      isSettled: () =>
        waiter.failures > 0 || (waiter.inLog === 'present' && !waiter.isWoken && !waiter.isPostponed),
      leave: () => this.#finish(waiter, null),
      unblock: withError => this.#unblock(waiter, withError ? UNBLOCKED : NULL_ARRAY),
    };
  }

  /** Dismisses the clients. A client that may have taken an element first gets its result. */
  drain(isDraining: boolean): void {
    this.#isDraining = isDraining;
    for (const waiter of this.#waiters.values()) this.#advance(waiter);
  }

  /**
   * Call this right after the node has submitted a push. The first client of the key then accepts the element in the same batch, which saves the
   * round of its claim. If the element goes to another client, the record has no effect.
   */
  pushed(store: WaitingStore, key: string): void {
    const waiter = this.#idle.get(store)?.of(key).values().next().value;
    if (waiter === undefined || waiter.isSending || waiter.cancelRetry !== null) return;
    this.#send(waiter, 'accept');
  }

  woken(id: number): void {
    const waiter = this.#waiters.get(id);
    if (waiter === undefined) return;
    waiter.isWoken = true;
    this.#idleIn(waiter.store).delete(waiter);
    this.#store.soon(() => this.#advance(waiter));
  }

  allWoken(): void {
    for (const id of this.#waiters.keys()) this.woken(id);
  }

  /** Sends the record that the wait needs next, if any. */
  #advance(waiter: Waiter): void {
    if (!this.#waiters.has(waiter.id)) return;
    const { answer, inLog, lastReply, mayHaveTaken } = waiter;
    if (answer !== null && this.#isDraining && !mayHaveTaken) {
      this.#finish(waiter, DISMISSED);
      return;
    }
    if (waiter.isSending) return;
    if (inLog === 'absent' && answer === null) this.#forget(waiter);
    else if (inLog === 'absent' && lastReply !== null) this.#finish(waiter, lastReply);
    else if (waiter.cancelRetry !== null) return;
    else if (answer === null) this.#send(waiter, 'leave');
    else if (inLog !== 'present') this.#send(waiter, 'wait');
    else if (waiter.isWoken) this.#send(waiter, 'claim');
    else if (mayHaveTaken) this.#send(waiter, 'accept');
    else if (lastReply !== null && !waiter.isPostponed) this.#send(waiter, 'timeout');
  }

  /**
   * Whether the first record of a wait should claim what it finds, which saves a round. Without an element in this replica it only reserves, so an
   * idle worker loses no element with its node.
   */
  #expectsElement({ request, keys, store }: Waiter): boolean {
    return keys.some(key => Number(supplyFor(store, request, key)) > 0);
  }

  /**
   * Whether an earlier client of this node waits for each key. The next element is then not for this client, and the earlier client's claim can
   * carry this wait to the log. An entry of a stream can serve several groups, so a consumer never counts as behind.
   */
  #isBehindOthers({ request, keys, store }: Waiter): boolean {
    const idle = this.#idleIn(store);
    return request.waiting.type !== 'stream' && keys.every(key => idle.has(key));
  }

  #idleIn(store: WaitingStore): ClientsByKey<Waiter> {
    const idle = this.#idle.get(store) ?? new ClientsByKey();
    this.#idle.set(store, idle);
    return idle;
  }

  #send(waiter: Waiter, verb: Verb): void {
    const { id, request, store, mayHaveTaken } = waiter;
    const claims = verb === 'claim' || (verb === 'wait' && (mayHaveTaken || this.#expectsElement(waiter)));
    const words = [String(id)];
    if (verb === 'wait')
      words.push(claims ? '1' : '0', String(request.timeoutMs), String(request.command.opcode));
    const mayBeHeld = waiter.inLog === 'absent' && !claims && this.#isBehindOthers(waiter);
    waiter.isSending = true;
    waiter.mayHaveTaken ||= claims || verb === 'accept';
    if (verb === 'claim') waiter.isWoken = false;
    const args = verb === 'wait' ? words.concat(request.args) : words;
    this.#submit(store, verb, args, mayBeHeld ? 'with-next' : 'now', result => {
      waiter.isSending = false;
      if (result.kind === 'reply') {
        this.#replied(waiter, verb, statusOf(result.reply));
        return;
      }
      if (verb === 'claim') waiter.isWoken = true;
      if (result.kind !== 'unknown') waiter.mayHaveTaken = mayHaveTaken;
      else if (waiter.inLog === 'absent') waiter.inLog = 'unknown';
      const isHarmless = verb === 'accept' && !waiter.mayHaveTaken && result.kind !== 'ended';
      if (isHarmless) this.#advance(waiter);
      else this.#failed(waiter, result);
    });
  }

  #submit(
    store: WaitingStore,
    verb: Verb,
    words: readonly string[],
    urgency: Urgency,
    done: (result: SubmitResult) => void,
  ): void {
    const released = this.#delivered;
    this.#delivered = [];
    const [firstBeginning = this.#lastId + 1] = this.#beginning;
    const args = [String(firstBeginning - 1), released.join(' ')].concat(words);
    store.submit(
      builder => builder.append(WAIT_OPCODES[verb], args),
      args,
      result => {
        if (result.kind !== 'reply' && result.kind !== 'ended') for (const id of released) this.#release(id);
        done(result);
      },
      urgency,
    );
  }

  #replied(waiter: Waiter, verb: Verb, status: WaitStatus): void {
    this.#beginning.delete(waiter.id);
    waiter.inLog = 'present';
    waiter.failures = 0;
    waiter.mayHaveTaken = status.kind === 'taken';
    waiter.isPostponed = status.kind === 'postponed';
    if (status.kind === 'gone' || verb === 'leave') {
      this.#forget(waiter);
      if (waiter.sharesTimeout) this.#timeouts.gather();
      this.#finish(waiter, waiter.lastReply ?? WAIT_AGAIN);
    } else if (status.kind === 'taken' && waiter.answer !== null) {
      this.#forget(waiter);
      this.#release(waiter.id);
      this.#finish(waiter, status.reply);
    } else {
      if (status.kind === 'reserved') waiter.isWoken = true;
      if (status.kind === 'waiting' && !waiter.isWoken) this.#idleIn(waiter.store).add(waiter);
      this.#advance(waiter);
    }
  }

  #failed(waiter: Waiter, result: Exclude<SubmitResult, { readonly kind: 'reply' }>): void {
    if (result.kind === 'ended') {
      this.#forget(waiter);
      this.#finish(waiter, waiter.mayHaveTaken ? ENDED_EXPOSED : ENDED);
      return;
    }
    waiter.failures++;
    waiter.cancelRetry = this.#store.later(retryDelayMs(waiter.failures), () => {
      waiter.cancelRetry = null;
      this.#advance(waiter);
    });
    if (result.kind === 'rejected') this.#finish(waiter, waiter.mayHaveTaken ? MAY_HAVE_TAKEN : result.reply);
    else this.#advance(waiter);
  }

  /** The log decides whether the client has got an element in time. Without a majority, the client gets its reply after a further time. */
  #timeIsUp(waiter: Waiter, lastReply: Reply): void {
    if (waiter.answer === null) return;
    waiter.lastReply = lastReply;
    waiter.cancelTimer = this.#store.later(graceMs(this.#store), () => this.#graceIsOver(waiter));
    this.#advance(waiter);
  }

  /** A postponed client waits on as long as a majority confirms the postponement. */
  #graceIsOver(waiter: Waiter): void {
    const { isPostponed, mayHaveTaken, lastReply } = waiter;
    waiter.isPostponed = false;
    if (isPostponed) this.#timeIsUp(waiter, lastReply);
    else this.#finish(waiter, mayHaveTaken ? MAY_HAVE_TAKEN : lastReply);
  }

  #unblock(waiter: Waiter, reply: Reply): boolean {
    if (waiter.answer === null) return false;
    if (!waiter.mayHaveTaken) this.#finish(waiter, reply);
    else if (waiter.lastReply !== null) waiter.lastReply = reply;
    else {
      waiter.cancelTimer();
      this.#timeIsUp(waiter, reply);
    }
    return true;
  }

  /** Ends the wait for the client. The state machine learns of that next. @param reply null if the client has left */
  #finish(waiter: Waiter, reply: Reply | null): void {
    const { answer } = waiter;
    if (answer === null) return;
    waiter.answer = null;
    waiter.cancelTimer();
    this.#advance(waiter);
    if (reply !== null) answer(reply);
  }

  #forget(waiter: Waiter): void {
    waiter.cancelRetry?.();
    this.#waiters.delete(waiter.id);
    this.#idleIn(waiter.store).delete(waiter);
    this.#beginning.delete(waiter.id);
  }

  #release(id: number): void {
    this.#delivered.push(id);
    if (this.#isReleaseDue) return;
    this.#isReleaseDue = true;
    this.#store.later(RELEASE_MS, () => {
      this.#isReleaseDue = false;
      if (this.#delivered.length > 0) this.#submit(this.#store, 'release', [], 'now', () => {});
    });
  }
}
