/**
 * Blocking commands of one node's clients. The clients that have waited longest are served first.
 *
 * A waiting client is not part of the replicated state and costs nothing while nothing happens. When this node applies a change to a key
 * with waiting clients, it sends commands that take elements through the log, for as many clients as there are elements. Other nodes do the
 * same. The order in the log decides which client gets an element, and the others continue to wait. A client gets its reply only after its
 * command was committed and applied. If a client has disconnected meanwhile, its element is put back.
 *
 * @module
 */
import type { Command, Waiting } from '../../kv/execution/command.js';
import { WRONG_TYPE } from '../../kv/replies/error-replies.js';
import { type ErrorReply, error, isErrorReply, NULL_ARRAY, type Reply } from '../../kv/replies/reply.js';
import type { ChangeObserver } from '../../kv/store/change-observer.js';
import { OnceCaller } from './once-caller.js';
import type { WaitingStore } from './waiting-store.js';

/**
 * Shortest time for which a client is kept after its timeout while an element may still arrive. The timeout of requests counts if it is longer,
 * so that the pop outlasts an election. Without a majority, the outcome stays unknown.
 */
const GRACE_MS = 1000;
const RETRY_MS = 100;

/** Given instead of a reply to a client that has taken nothing when its node drains. The node closes its connection. */
export const DISMISSED = error('CLUSTERDOWN the node stops');

const UNBLOCKED = error('UNBLOCKED client unblocked via CLIENT UNBLOCK');
const OUTCOME_UNKNOWN = error('TIMEOUT outcome unknown: the command may have taken an element');

export interface BlockedRequest {
  readonly command: Command;
  readonly waiting: Waiting;
  /** Arguments without the command name. */
  readonly args: readonly string[];
  /** 0 means no timeout. */
  readonly timeoutMs: number;
}

/** Handle of a waiting client. */
export interface Place {
  /** Removes the client. It takes no more elements. */
  leave(): void;
  /** Executes CLIENT UNBLOCK. Returns false if the client no longer waits. */
  unblock(withError: boolean): boolean;
}

interface Waiter {
  request: BlockedRequest;
  readonly keys: readonly string[];
  readonly answer: (reply: Reply) => void;
  /** `asking` means that a command of this client is on its way through the log. */
  state: 'parked' | 'asking' | 'over';
  /** Whether the client only reads and does not know its starting position yet. */
  isLearning: boolean;
  /** Whether the timeout has expired. The client gets its reply as soon as it is certain that it received no element. */
  isLate: boolean;
  /** Reply if the client gets no element. CLIENT UNBLOCK changes it while a command is in flight. */
  lastReply: Reply;
  cancelTimer: () => void;
  /** Withdraws the client's command. Returns false if the command may have taken an element. */
  withdraw: () => boolean;
}

const nothing = (): void => undefined;

export class WaitingRoom implements ChangeObserver {
  readonly #store: WaitingStore;
  readonly #once: OnceCaller;
  /** Waiting clients by key, in order of arrival. */
  readonly #byKey = new Map<string, Set<Waiter>>();
  /** Number of commands in flight that a change of a key has triggered. The next ones start when all have returned, which keeps the order. */
  readonly #rounds = new Map<string, number>();
  #touched = new Set<string>();
  #size = 0;
  #learning = 0;
  #isDraining = false;
  /** While true, no further pop begins. The clients wait until they are dismissed. */
  isHeld = false;

  constructor(store: WaitingStore) {
    this.#store = store;
    this.#once = new OnceCaller(store);
  }

  /** Number of waiting clients. */
  get size(): number {
    return this.#size;
  }

  /** Number of waiting clients that will not miss any element from now on. */
  get settled(): number {
    return this.#size - this.#learning;
  }

  /** Number of keys with waiting clients. */
  get keyCount(): number {
    return this.#byKey.size;
  }

  /** Number of commands in flight for waiting or disconnected clients, whose outcome is unknown yet. */
  get underWay(): number {
    return this.#once.pending;
  }

  /** Adds a client. `answer` is called once, later, unless the client leaves before. */
  enter(request: BlockedRequest, answer: (reply: Reply) => void): Place {
    const keys = [...new Set(request.waiting.keys(request.args))];
    const waiter: Waiter = {
      request,
      keys,
      answer,
      state: 'parked',
      isLearning: false,
      isLate: false,
      lastReply: NULL_ARRAY,
      cancelTimer: nothing,
      withdraw: () => true,
    };
    const isNew = keys.some(key => this.#isForNewcomer(key, request));
    this.#size += 1;
    for (const key of keys) {
      const present = this.#byKey.get(key);
      if (present === undefined) this.#byKey.set(key, new Set([waiter]));
      else present.add(waiter);
    }
    if (request.timeoutMs > 0) {
      waiter.cancelTimer = this.#store.later(request.timeoutMs, () => this.#timeIsUp(waiter));
    }
    if (request.waiting.isRead === true) this.#beginReading(waiter);
    // The first command covers all keys, so that the client gets an error if one of them has the wrong type.
    else if (isNew) this.#ask(waiter, request.args, 'new');
    else {
      // The pop must be in the log before the pusher's next command, which may delete the key.
      this.#once.prepare();
      for (const { command, args } of request.waiting.atOnce?.(request.args, words =>
        this.#store.look(words),
      ) ?? [])
        if (command !== undefined) this.#once.call(command, args, nothing);
      for (const key of keys) this.#touch(key);
    }
    return {
      leave: () => this.#leave(waiter),
      unblock: withError => this.#unblock(waiter, withError),
    };
  }

  /** Dismisses the clients. A client whose pop may be in a log first gets the result of that pop. */
  drain(isDraining = true): void {
    this.#isDraining = isDraining;
    this.isHeld = false;
    if (!isDraining) return;
    for (const waiter of new Set([...this.#byKey.values()].flatMap(waiters => [...waiters]))) {
      if (waiter.state === 'parked' || waiter.withdraw()) this.#finish(waiter, DISMISSED);
    }
  }

  keyChanged(key: string): void {
    if (this.#byKey.has(key)) this.#touch(key);
  }

  allChanged(): void {
    for (const key of this.#byKey.keys()) this.#touch(key);
  }

  undone(): void {
    this.allChanged();
  }

  /**
   * Returns whether a new client must send its command at once. Clients that already wait are served first, but errors of a key are reported
   * immediately.
   */
  #isForNewcomer(key: string, request: BlockedRequest): boolean {
    const supply = this.#supplyFor(request, key);
    if (supply === null) return false;
    return typeof supply !== 'number' || (supply > 0 && !this.#byKey.has(key));
  }

  /** Returns the number of elements for this client. Null if the key is missing; an error if it has the wrong type. */
  #supplyFor({ waiting, args }: BlockedRequest, key: string): number | null | ErrorReply {
    if (waiting.look !== undefined) {
      const found = this.#store.look(waiting.look(args, key));
      return typeof found === 'number' || isErrorReply(found) ? found : null;
    }
    const supply = this.#store.supply(key);
    if (supply === null) return null;
    return supply.type === waiting.type ? supply.count : WRONG_TYPE;
  }

  /** Before a client starts to read, this replica must know everything that any node acknowledged before the client arrived. */
  #beginReading(waiter: Waiter): void {
    waiter.state = 'asking';
    waiter.isLearning = true;
    this.#learning += 1;
    this.#resolvePosition(waiter);
  }

  #resolvePosition(waiter: Waiter): void {
    this.#store.catchUp(isCaughtUp => {
      if (waiter.state === 'over') return;
      if (!isCaughtUp) {
        this.#store.later(RETRY_MS, () => this.#resolvePosition(waiter));
        return;
      }
      this.#learned(waiter);
      waiter.state = 'parked';
      const { request } = waiter;
      const args = request.waiting.fixed?.(request.args, words => this.#store.look(words)) ?? request.args;
      waiter.request = { ...request, args };
      this.#read(waiter, true);
      if (waiter.state === 'parked' && waiter.isLate) this.#finish(waiter, waiter.lastReply);
    });
  }

  #learned(waiter: Waiter): void {
    if (!waiter.isLearning) return;
    waiter.isLearning = false;
    this.#learning -= 1;
  }

  /**
   * Replies to a client that only reads, if there is data. If the key is not a stream, a new client gets an error, while a client that
   * already waits continues to wait.
   */
  #read(waiter: Waiter, isNew = false): void {
    const { command, waiting, args } = waiter.request;
    const reply = this.#store.look([command.name, ...args]);
    if (!waiting.isNothing(reply) && (isNew || !isSame(reply, WRONG_TYPE))) this.#finish(waiter, reply);
  }

  #touch(key: string): void {
    if (this.#touched.size === 0) {
      this.#store.soon(() => {
        const touched = this.#touched;
        this.#touched = new Set();
        for (const each of touched) this.#serve(each);
      });
    }
    this.#touched.add(key);
  }

  /** Sends commands for as many clients as there are elements, starting with the client that has waited longest. */
  #serve(key: string): void {
    const isBusy = this.#rounds.has(key) || this.isHeld;
    let sent = 0;
    for (const waiter of this.#byKey.get(key) ?? []) {
      const { request, state } = waiter;
      if (state !== 'parked') continue;
      if (request.waiting.isRead === true) {
        this.#read(waiter);
        continue;
      }
      if (isBusy) continue;
      const supply = this.#supplyFor(request, key);
      if (typeof supply === 'number' && supply > sent) {
        sent += 1;
        this.#rounds.set(key, sent);
        this.#ask(waiter, request.waiting.forKey(request.args, key), 'changed', () => this.#endRound(key));
      } else if (request.waiting.look === undefined) {
        // No element is left for the later clients either. Only clients that wait for another type are skipped.
        if (typeof supply === 'number') return;
      } else if (isErrorReply(supply)) {
        this.#finish(waiter, supply);
      }
    }
  }

  #ask(waiter: Waiter, args: readonly string[], why: 'new' | 'changed', done = nothing): void {
    if (this.isHeld) return;
    waiter.state = 'asking';
    if (waiter.isLate) this.#endSoon(waiter);
    waiter.withdraw = this.#once.call(waiter.request.command, args, reply => {
      this.#answered(waiter, reply, why === 'new');
      done();
    });
  }

  #answered(waiter: Waiter, reply: Reply, isNew: boolean): void {
    const { command, waiting, args } = waiter.request;
    // For a client that already waits, a key that now has another type counts as missing.
    const isNothing = waiting.isNothing(reply) || (!isNew && isSame(reply, WRONG_TYPE) && !waiting.isMove);
    if (waiter.state === 'over') {
      if (!isNothing && !isErrorReply(reply)) this.#putBack(command, waiting.putBack(args, reply));
      return;
    }
    if (!isNothing) {
      this.#finish(waiter, reply);
    } else if (waiter.isLate) {
      this.#finish(waiter, waiter.lastReply);
    } else if (this.#isDraining) {
      this.#finish(waiter, DISMISSED);
    } else {
      waiter.state = 'parked';
      // Elements that arrived while the command was in flight count too.
      for (const key of waiter.keys) this.#touch(key);
    }
  }

  #endRound(key: string): void {
    const left = (this.#rounds.get(key) ?? 1) - 1;
    if (left > 0) {
      this.#rounds.set(key, left);
      return;
    }
    this.#rounds.delete(key);
    this.#touch(key);
  }

  #putBack(taken: Command, undo: ReturnType<Waiting['putBack']>): void {
    if (undo === null) return;
    if (undo.command === undefined) throw new TypeError(`what ${taken.name} took cannot be put back`);
    this.#once.call(undo.command, undo.args, nothing);
  }

  /** Handles an expired timeout. Before the client gets an empty reply, this replica catches up with everything acknowledged so far. */
  #timeIsUp(waiter: Waiter): void {
    waiter.isLate = true;
    if (waiter.state === 'asking') {
      this.#endSoon(waiter);
      return;
    }
    this.#store.catchUp(() => {
      if (waiter.state !== 'parked') return;
      const { request, keys, lastReply } = waiter;
      const key = keys.find(each => Number(this.#supplyFor(request, each)) > 0);
      if (key === undefined) this.#finish(waiter, lastReply);
      else this.#ask(waiter, request.waiting.forKey(request.args, key), 'changed');
    });
  }

  #unblock(waiter: Waiter, withError: boolean): boolean {
    if (waiter.state === 'over') return false;
    if (withError) waiter.lastReply = UNBLOCKED;
    if (waiter.state === 'parked') this.#finish(waiter, waiter.lastReply);
    else if (!waiter.isLate) {
      waiter.isLate = true;
      this.#endSoon(waiter);
    }
    return true;
  }

  /**
   * Ensures that a client gets a reply after its timeout even if its command stays in flight. That command may have taken an element, and
   * the node may die before it can put the element back. An empty reply would hide this loss.
   */
  #endSoon(waiter: Waiter): void {
    waiter.cancelTimer();
    waiter.cancelTimer = this.#store.later(Math.max(GRACE_MS, this.#store.requestTimeoutMs), () =>
      this.#finish(waiter, waiter.withdraw() ? waiter.lastReply : OUTCOME_UNKNOWN),
    );
  }

  #finish(waiter: Waiter, reply: Reply): void {
    if (waiter.state === 'over') return;
    this.#leave(waiter);
    waiter.answer(reply);
  }

  #leave(waiter: Waiter): void {
    if (waiter.state === 'over') return;
    waiter.state = 'over';
    waiter.cancelTimer();
    this.#size -= 1;
    this.#learned(waiter);
    for (const key of waiter.keys) {
      const present = this.#byKey.get(key);
      present?.delete(waiter);
      if (present?.size === 0) this.#byKey.delete(key);
    }
  }
}

const isSame = (reply: Reply, expected: { readonly text: string }): boolean =>
  isErrorReply(reply) && reply.text === expected.text;
