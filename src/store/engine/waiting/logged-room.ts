/**
 * The blocking pops of one node's clients. The state machine holds the clients and serves them (`kv/waiters/`). This class
 * sends their records, one at a time for each client, and retries each record until it knows the reply. `wait-states.ts` says which record is next.
 *
 * A client gets an element only after the log has confirmed the claim of this node. So an element never both reaches a client and returns to
 * its key.
 *
 * @module
 */

import { assert } from '../../kv/assert.ts';
import { WAIT_OPCODES } from '../../kv/commands/log-commands.ts';
import { error, NULL_ARRAY, type Reply } from '../../kv/replies/reply.ts';
import { statusOf, type WaitListener, type WaitStatus } from '../../kv/waiters/wait-records.ts';
import { shrinkable } from '../../thresholds.ts';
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
} from './blocked-request.ts';
import { ClientsByKey } from './clients-by-key.ts';
import { SharedTimeouts } from './shared-timeouts.ts';
import { STATE_OF_REPLY, stateAfter, type Verb, WAIT_STATES, type WaitState } from './wait-states.ts';
import type { SubmitResult, Urgency, WaitingStore } from './waiting-store.ts';

/** Time after which delivered results are released by a record of their own, unless another record has carried them. */
const RELEASE_MS = 1000;

/**
 * A wait outlives its client until the log has confirmed its end. With this many such waits whose records fail, the node refuses new waits.
 * Otherwise clients that reconnect would fill the memory of a node whose writes time out, for example because its disk hangs.
 */
let ORPHANS_MAX = 1024;

shrinkable(size => {
  ORPHANS_MAX = size(ORPHANS_MAX, 16);
});

const TOO_MANY_ORPHANS = error(
  'CLUSTERDOWN this node cannot write to the log, and accepts no more blocking commands',
);

interface BlockedClient {
  readonly state: 'blocked';
  readonly answer: Answer;
  readonly cancelTimer: () => void;
}

interface OverdueClient {
  readonly state: 'overdue';
  readonly answer: Answer;
  readonly cancelTimer: () => void;
  /** Reply if the client gets no element. */
  readonly lastReply: Reply;
  /** Whether its timeout has ended together with others. */
  readonly sharesTimeout: boolean;
}

/** `gone`: the client has got its reply or has left. */
type Client = BlockedClient | OverdueClient | { readonly state: 'gone' };

/** A record that is on its way. */
interface Sending {
  readonly state: 'sending';
  readonly verb: Verb;
  readonly canTake: boolean;
  /** Whether the state machine has had news for the wait since. */
  readonly isWoken: boolean;
}

/** `pausing`: the last record has failed, and the next one waits for a timer. */
type Sender =
  { readonly state: 'free' } | Sending | { readonly state: 'pausing'; readonly cancel: () => void };

const GONE: Client = { state: 'gone' };
const FREE: Sender = { state: 'free' };

interface Waiter {
  readonly id: number;
  readonly request: BlockedRequest;
  readonly keys: readonly string[];
  readonly store: WaitingStore;
  state: WaitState;
  client: Client;
  sender: Sender;
  /** Number of records that have failed since the last reply. */
  failures: number;
}

const mayHaveTaken = ({ state, sender }: Waiter): boolean =>
  WAIT_STATES[state].mayHaveTaken || (sender.state === 'sending' && sender.canTake);

/** Whether the state machine holds the wait, and has no result that this node still has to ask for. */
function isSettled({ state, sender }: Waiter): boolean {
  if (sender.state !== 'sending') return state === 'waiting' || state === 'over';
  return !sender.isWoken && sender.verb !== 'wait' && state !== 'admitted';
}

export class LoggedRoom implements WaitListener {
  readonly #store: WaitingStore;
  readonly #timeouts: SharedTimeouts;
  /** All waits that the state machine may hold, except for delivered ones. */
  readonly #waiters = new Map<number, Waiter>();
  /** The waits that may have taken an element, and that the end of the node has left without an outcome. */
  readonly #abandoned: Waiter[] = [];
  /** The waits whose client is gone, and whose record has failed since then. */
  readonly #orphans = new Set<Waiter>();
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
    return this.#unresolved().map(({ request }) => popText(request));
  }

  /** The ids of the unresolved pops. No client has got their results. */
  get undelivered(): readonly number[] {
    return this.#unresolved().map(({ id }) => id);
  }

  #unresolved(): readonly Waiter[] {
    return [...this.#waiters.values()].filter(mayHaveTaken).concat(this.#abandoned);
  }

  /** Adds a client. `answer` is called once, later, unless the client leaves before. @param store the client's database */
  enter(request: BlockedRequest, store: WaitingStore, answer: Answer): Place {
    const { timeoutMs } = request;
    const cancelTimer =
      timeoutMs > 0
        ? this.#timeouts.start(timeoutMs, isShared => this.#timeIsUp(waiter, NULL_ARRAY, isShared))
        : () => {};
    const waiter: Waiter = {
      id: ++this.#lastId,
      request,
      keys: request.waiting.keys(request.args),
      store,
      state: 'new',
      client: { state: 'blocked', answer, cancelTimer },
      sender: FREE,
      failures: 0,
    };
    this.#waiters.set(waiter.id, waiter);
    this.#beginning.add(waiter.id);
    if (this.#orphans.size >= ORPHANS_MAX) store.soon(() => this.#finish(waiter, TOO_MANY_ORPHANS));
    else if (this.#expectsElement(waiter)) this.#advance(waiter);
    else this.#timeouts.begin(timeoutMs, () => this.#advance(waiter));
    return {
      isSettled: () => waiter.failures > 0 || isSettled(waiter),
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
    if (waiter?.sender.state === 'free') this.#send(waiter, 'accept');
  }

  woken(id: number): void {
    const waiter = this.#waiters.get(id);
    if (waiter === undefined) return;
    if (waiter.sender.state === 'sending') waiter.sender = { ...waiter.sender, isWoken: true };
    else waiter.state = stateAfter(waiter.state, 'woken');
    this.#idleIn(waiter.store).delete(waiter);
    this.#store.soon(() => this.#advance(waiter));
  }

  allWoken(): void {
    for (const id of this.#waiters.keys()) this.woken(id);
  }

  /** Takes the step that the table names for the wait. */
  #advance(waiter: Waiter): void {
    const { state, client, sender } = waiter;
    if (state === 'over') return;
    if (this.#isDraining && client.state !== 'gone' && !mayHaveTaken(waiter)) {
      this.#finish(waiter, DISMISSED);
      return;
    }
    const step = WAIT_STATES[state].step[client.state];
    if (step === 'rest' || sender.state === 'sending') return;
    if (step === 'end') this.#endWithNothing(waiter);
    else if (sender.state === 'free') this.#send(waiter, step);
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
    const { id, request, store, state } = waiter;
    assert(state !== 'over' && waiter.sender.state === 'free', 'an open wait sends one record at a time');
    const canTake =
      verb === 'wait'
        ? mayHaveTaken(waiter) || this.#expectsElement(waiter)
        : verb === 'claim' || verb === 'accept';
    const words = [String(id)];
    if (verb === 'wait')
      words.push(canTake ? '1' : '0', String(request.timeoutMs), String(request.command.opcode));
    const mayBeHeld = state === 'new' && !canTake && this.#isBehindOthers(waiter);
    waiter.sender = { state: 'sending', verb, canTake, isWoken: false };
    const args = verb === 'wait' ? words.concat(request.args) : words;
    this.#submit(store, verb, args, mayBeHeld ? 'with-next' : 'now', result => {
      const record = waiter.sender;
      assert(record.state === 'sending', 'each record has one outcome');
      waiter.sender = FREE;
      if (result.kind === 'reply') this.#replied(waiter, record, statusOf(result.reply));
      else this.#failed(waiter, record, result);
    });
  }

  #submit(
    store: WaitingStore,
    verb: Verb | 'release',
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

  #replied(waiter: Waiter, record: Sending, status: WaitStatus): void {
    const { client } = waiter;
    this.#beginning.delete(waiter.id);
    waiter.failures = 0;
    if (status.kind === 'gone' || record.verb === 'leave') {
      if (client.state === 'overdue' && client.sharesTimeout) this.#timeouts.gather();
      this.#endWithNothing(waiter);
    } else if (status.kind === 'taken' && client.state !== 'gone') {
      this.#release(waiter.id);
      this.#end(waiter, status.reply);
    } else {
      waiter.state = STATE_OF_REPLY[status.kind];
      if (record.isWoken) waiter.state = stateAfter(waiter.state, 'woken');
      if (waiter.state === 'waiting') this.#idleIn(waiter.store).add(waiter);
      this.#advance(waiter);
    }
  }

  #failed(waiter: Waiter, record: Sending, result: Exclude<SubmitResult, { readonly kind: 'reply' }>): void {
    if (waiter.client.state === 'gone') this.#orphans.add(waiter);
    if (result.kind === 'unknown')
      waiter.state = stateAfter(waiter.state, record.canTake ? 'claim-unknown' : 'unknown');
    if (record.isWoken) waiter.state = stateAfter(waiter.state, 'woken');
    if (result.kind === 'ended') {
      if (mayHaveTaken(waiter)) this.#abandoned.push(waiter);
      this.#end(waiter, mayHaveTaken(waiter) ? ENDED_EXPOSED : ENDED);
      return;
    }
    // The wait does not need an `accept` that was certainly not executed.
    if (record.verb === 'accept' && !mayHaveTaken(waiter)) {
      this.#advance(waiter);
      return;
    }
    const cancel = this.#store.later(retryDelayMs(++waiter.failures), () => {
      waiter.sender = FREE;
      this.#advance(waiter);
    });
    waiter.sender = { state: 'pausing', cancel };
    if (result.kind === 'rejected')
      this.#finish(waiter, mayHaveTaken(waiter) ? MAY_HAVE_TAKEN : result.reply);
    else this.#advance(waiter);
  }

  /** The log decides whether the client has got an element in time. Without a majority, the client gets its reply after a further time. */
  #timeIsUp(waiter: Waiter, lastReply: Reply, sharesTimeout: boolean): void {
    const { client } = waiter;
    if (client.state === 'gone') return;
    const cancelTimer = this.#store.later(graceMs(this.#store), () => this.#graceIsOver(waiter));
    waiter.client = { state: 'overdue', answer: client.answer, cancelTimer, lastReply, sharesTimeout };
    this.#advance(waiter);
  }

  /** A postponed client waits on as long as a majority confirms the postponement. */
  #graceIsOver(waiter: Waiter): void {
    const { state, client } = waiter;
    if (client.state !== 'overdue') return;
    waiter.state = stateAfter(state, 'grace-over');
    const wasPostponed = waiter.state !== state;
    if (wasPostponed) this.#timeIsUp(waiter, client.lastReply, client.sharesTimeout);
    else this.#finish(waiter, mayHaveTaken(waiter) ? MAY_HAVE_TAKEN : client.lastReply);
  }

  #unblock(waiter: Waiter, reply: Reply): boolean {
    const { client } = waiter;
    if (client.state === 'gone') return false;
    if (!mayHaveTaken(waiter)) this.#finish(waiter, reply);
    else if (client.state === 'overdue') waiter.client = { ...client, lastReply: reply };
    else {
      client.cancelTimer();
      this.#timeIsUp(waiter, reply, false);
    }
    return true;
  }

  /** Ends the wait for the client. The state machine learns of that next. @param reply null if the client has left */
  #finish(waiter: Waiter, reply: Reply | null): void {
    const { client } = waiter;
    if (client.state === 'gone') return;
    waiter.client = GONE;
    client.cancelTimer();
    this.#advance(waiter);
    if (reply !== null) client.answer(reply);
  }

  /** Ends a wait for which the state machine holds no element. A client whose timeout has not ended waits anew. */
  #endWithNothing(waiter: Waiter): void {
    this.#end(waiter, waiter.client.state === 'overdue' ? waiter.client.lastReply : WAIT_AGAIN);
  }

  /** Ends the wait for the client and for the log. */
  #end(waiter: Waiter, reply: Reply | null): void {
    assert(waiter.sender.state !== 'sending', 'a wait ends after the outcome of its last record');
    if (waiter.sender.state === 'pausing') waiter.sender.cancel();
    waiter.state = 'over';
    this.#waiters.delete(waiter.id);
    this.#orphans.delete(waiter);
    this.#idleIn(waiter.store).delete(waiter);
    this.#beginning.delete(waiter.id);
    this.#finish(waiter, reply);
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
