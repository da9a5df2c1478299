/**
 * Decides which blocked client gets which element. The dispatcher hears of each changed key. After the record, it serves the clients of these
 * keys in the order of their arrival. It passes over the clients of silent nodes.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { Context } from '../execution/command.ts';
import { NO_DEADLINE } from '../store/entry.ts';
import type { NumberedDatabase, WaitedKeys } from '../store/waited-keys.ts';
import type { ListEnd } from '../values/list-edit.ts';
import { type CollectionValue, typeOf } from '../values/value-types.ts';
import type { Gaps } from './gaps.ts';
import { type KeyGaps, NEVER } from './key-gaps.ts';
import type { Priorities } from './priorities.ts';
import type { Reservations } from './reservations.ts';
import { isUnclaimed, type Room, type Wait } from './wait.ts';
import { laneOf, type WaitQueue, WaitQueues } from './wait-queues.ts';

export interface DispatcherParts {
  readonly context: Context;
  readonly gaps: Gaps;
  readonly reservations: Reservations;
  readonly priorities: Priorities;
  /** Called when the dispatcher has changed a wait or a gap. */
  readonly onChange: () => void;
  /** Called when a wait has got a result, or was removed because of its timeout. */
  readonly onWoken: (wait: Wait) => void;
}

export class Dispatcher implements WaitedKeys {
  readonly #context: Context;
  readonly #gaps: Gaps;
  readonly #reservations: Reservations;
  readonly #priorities: Priorities;
  readonly #onChange: () => void;
  readonly #onWoken: (wait: Wait) => void;
  /** The waiting clients of nodes that answer, and those of silent nodes. */
  readonly #active = new WaitQueues();
  readonly #passedOver = new WaitQueues();
  /** Queues whose key has changed, in the order of the changes. Empty between two records. */
  readonly #ready = new Set<WaitQueue>();
  /** Keys to which elements have returned. Empty between two records. */
  readonly #refilled = new Set<KeyGaps>();
  #size = 0;
  /** No key of a passed-over client expires before this log time. */
  #rescueMs = 0;

  constructor({ context, gaps, reservations, priorities, onChange, onWoken }: DispatcherParts) {
    this.#context = context;
    this.#gaps = gaps;
    this.#reservations = reservations;
    this.#priorities = priorities;
    this.#onChange = onChange;
    this.#onWoken = onWoken;
  }

  /** Number of clients that wait, or whose result is not released yet. */
  get size(): number {
    return this.#size;
  }

  get hasGaps(): boolean {
    return !this.#gaps.isEmpty;
  }

  /** Whether `serve` may have work to do. */
  get hasReady(): boolean {
    return this.#ready.size > 0 || this.#refilled.size > 0 || this.#priorities.hasChanged;
  }

  isWaiting(database: number, key: string): boolean {
    return (this.#active.get(database, key) ?? this.#passedOver.get(database, key)) !== undefined;
  }

  /** @param waits all waits of the state */
  verify(waits: readonly Wait[]): void {
    const context = this.#context;
    assert(this.#size === waits.length, 'the dispatcher counts the waits');
    const { waited } = context.databases.shared;
    assert(
      waited === (waits.length > 0 ? this : null),
      'the keys report their changes while there are waits',
    );
    assert(this.#ready.size + this.#refilled.size === 0, 'the clients of each changed key are served');
    const waiting = waits.filter(({ result }) => result === null);
    const active = waiting.filter(({ room }) => room.silentSinceMs === null);
    this.#active.verify(active);
    this.#passedOver.verify(waiting.filter(({ room }) => room.silentSinceMs !== null));
    const selected = context.database;
    for (const wait of active) {
      context.select(wait.database);
      assert(this.readyKeys(wait).length === 0, 'no client waits for a key that has an element for it');
    }
    context.select(selected);
  }

  // ── clients ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Executes the command of a new client. If there is nothing to take, the client waits. */
  begin(wait: Wait): void {
    assert(!wait.room.waits.has(wait.id), 'a wait begins once');
    this.#add(wait);
    this.#context.select(wait.database);
    const hadReady = this.#ready.size > 0;
    if (this.#reservations.reserve(wait, wait.args)) return;
    this.#active.append(wait);
    // XREADGROUP has at most created its consumer, which ends no other wait. A pop may have removed an expired stream.
    if (!hadReady && wait.waiting.type === 'stream') this.#ready.clear();
  }

  /** Adds the clients of a snapshot, in the order of their arrival. */
  load(waits: readonly Wait[]): void {
    for (const wait of waits) {
      this.#add(wait);
      if (wait.result === null) this.#queuesOf(wait.room).append(wait);
    }
  }

  #add(wait: Wait): void {
    wait.room.waits.set(wait.id, wait);
    this.#size++;
    this.#context.databases.shared.waited = this;
  }

  /** Removes a client. Its elements do not return. */
  remove(wait: Wait): void {
    this.#onChange();
    if (wait.result === null) this.#queuesOf(wait.room).remove(wait);
    else this.#reservations.drop(wait);
    const wasPresent = wait.room.waits.delete(wait.id);
    assert(wasPresent, 'a wait ends once');
    if (--this.#size === 0) this.#context.databases.shared.waited = null;
  }

  /** Removes clients that are gone. The elements of `returning`, which are some of these clients, go back to their keys first. */
  dismiss(waits: readonly Wait[], returning: readonly Wait[]): void {
    const served = waits.filter(({ result }) => result !== null);
    for (const wait of waits) if (wait.result === null) this.remove(wait);
    this.#returnElements(returning);
    for (const wait of served) this.remove(wait);
  }

  /** Passes over the clients of a node, and returns their reserved elements. An element that cannot return stays with its client. */
  silence(room: Room): void {
    this.#onChange();
    this.#rescueMs = 0;
    room.silentSinceMs = this.#context.nowMs;
    const waits = [...room.waits.values()];
    for (const wait of waits) {
      if (wait.result?.state === 'postponed') this.#onWoken(wait);
      if (wait.result === null) this.#active.remove(wait);
      else this.#reservations.endTimeLimit(wait);
    }
    this.#returnElements(waits.filter(isUnclaimed));
    this.#passedOver.insert(waits.filter(({ result }) => result === null));
  }

  /** Serves the clients of a silent node again, at their old places in the queues. */
  resume(room: Room): void {
    if (room.silentSinceMs === null) return;
    const waits = [...room.waits.values()].filter(({ result }) => result === null);
    for (const wait of waits) this.#passedOver.remove(wait);
    room.silentSinceMs = null;
    this.#reservations.expectOlderElements();
    for (const queue of this.#active.insert(waits)) this.#ready.add(queue);
    this.serve();
  }

  #queuesOf({ silentSinceMs }: Room): WaitQueues {
    return silentSinceMs === null ? this.#active : this.#passedOver;
  }

  // ── changes of keys ─────────────────────────────────────────────────────────────────────────────────────────

  willChange(store: NumberedDatabase, key: string, value: CollectionValue): void {
    this.#gaps.willChange(store, key, value);
  }

  changed(store: NumberedDatabase, key: string, value: CollectionValue, deadlineMs: number): void {
    if (this.#gaps.changed(store, key, value, deadlineMs)) this.#onChange();
    const queue = this.#active.get(store.database, key);
    if (queue !== undefined) this.#ready.add(queue);
    const mayNeedRescue =
      deadlineMs !== NO_DEADLINE && this.#passedOver.get(store.database, key) !== undefined;
    if (mayNeedRescue) this.#rescueMs = Math.min(this.#rescueMs, deadlineMs);
  }

  continued(store: NumberedDatabase, key: string, value: CollectionValue, side: ListEnd): void {
    if (this.#gaps.continued(store, key, value, side)) this.#onChange();
  }

  vacated(store: NumberedDatabase, key: string): void {
    if (this.#gaps.vacated(store, key)) this.#onChange();
    this.#signalRemoval(store, key);
  }

  deleted(store: NumberedDatabase, key: string): void {
    if (this.#gaps.deleted(store, key)) this.#onChange();
    this.#signalRemoval(store, key);
  }

  /** A missing key concerns only the consumers of a stream. */
  #signalRemoval({ database }: NumberedDatabase, key: string): void {
    const queue = this.#active.get(database, key);
    if (queue !== undefined && queue.consumers > 0) this.#ready.add(queue);
  }

  expires(store: NumberedDatabase, key: string, change: (deadlineMs: number) => number): void {
    if (this.#gaps.expires(store, key, change)) this.#onChange();
  }

  cleared(store: NumberedDatabase): void {
    this.#onChange();
    this.#gaps.cleared(store);
    const queues = this.#active.filter(
      ({ database, consumers }) => database === store.database && consumers > 0,
    );
    for (const queue of queues) this.#ready.add(queue);
  }

  rearranged(): void {
    this.#onChange();
    this.#rescueMs = 0;
    for (const queue of this.#active.filter(() => true)) this.#ready.add(queue);
  }

  // ── serving ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Serves the clients of all changed keys. A served BLMOVE changes a further key, whose clients follow. */
  serve(): void {
    for (const refilled of this.#refilled) {
      this.#refilled.delete(refilled);
      this.#offerToPostponed(refilled.store.database, refilled.key);
    }
    for (const queue of this.#ready) {
      this.#ready.delete(queue);
      this.#serveQueue(queue);
    }
    if (this.#priorities.hasChanged) this.#admitPostponed();
  }

  #admitPostponed(): void {
    for (const wait of this.#priorities.admit()) {
      this.#onChange();
      this.#reservations.awaitClaim(wait);
      this.#onWoken(wait);
      this.#context.keepAlive();
    }
  }

  /** Gives returned elements to the clients whose results were postponed because of them. These clients keep their places in the queue. */
  #offerToPostponed(database: number, key: string): void {
    const store = this.#context.databases.at(database);
    let wait = this.#priorities.nextPostponed(database, key, 0);
    while (wait !== undefined) {
      const queue = this.#active.get(database, key);
      if (queue !== undefined) this.#serveQueue(queue, wait.ordinal);
      if (store.peek(key) === undefined) return;
      this.#exchange(wait);
      wait = this.#priorities.nextPostponed(database, key, wait.ordinal);
    }
  }

  /** Replaces a postponed result with an element of a higher key. The client keeps a result that cannot return. */
  #exchange(wait: Wait): void {
    const context = this.#context;
    context.select(wait.database);
    const higher = this.#priorities.higherKeys(wait).filter(key => this.#isReady(wait, key));
    if (higher.length === 0 || !this.#putBack(wait)) return;
    this.#onChange();
    context.select(wait.database);
    const isServed = this.#reservations.reserve(wait, wait.waiting.forKeys(wait.args, higher));
    if (!isServed) this.#active.insert([wait]);
    this.#onWoken(wait);
    context.keepAlive();
  }

  /** @param endOrdinal only clients that arrived before this one are served */
  #serveQueue(queue: WaitQueue, endOrdinal = Number.POSITIVE_INFINITY): void {
    const context = this.#context;
    const { database, key } = queue;
    context.select(database);
    // Serving only takes from the key, so no further lane becomes ready.
    const ready = new Set<string>();
    for (const [lane, [first]] of queue.lanes) if (first && this.#isReady(first, key)) ready.add(lane);
    for (const wait of queue.waits) {
      if (wait.ordinal >= endOrdinal || ready.size === 0) return;
      const lane = laneOf(wait);
      if (!ready.has(lane)) continue;
      context.select(database);
      if (!this.#isReady(wait, key)) {
        ready.delete(lane);
        continue;
      }
      // The node of a client whose timeout has ended may be dead, so the element does not wait for it.
      if (wait.untilMs <= context.nowMs) this.remove(wait);
      else this.#reserve(wait, this.readyKeys(wait));
      if (!queue.lanes.has(lane)) ready.delete(lane);
      this.#onWoken(wait);
      context.keepAlive();
    }
  }

  /** Whether `key` ends the wait. The database of the wait must be selected. */
  #isReady({ waiting, args }: Wait, key: string): boolean {
    if (waiting.isReady !== undefined) return waiting.isReady(this.#context, args, key);
    const entry = this.#context.store.peek(key);
    return entry !== undefined && typeOf(entry.value) === waiting.type;
  }

  /** Returns the keys that end a wait, in the order of the command. A key that has got another type during the wait counts as empty. */
  readyKeys(wait: Wait): readonly string[] {
    return wait.keys.filter(key => this.#isReady(wait, key));
  }

  #reserve(wait: Wait, keys: readonly string[]): void {
    this.#onChange();
    const isServed = this.#reservations.reserve(wait, wait.waiting.forKeys(wait.args, keys));
    if (isServed) this.#queuesOf(wait.room).remove(wait);
  }

  // ── elements that return or expire ──────────────────────────────────────────────────────────────────────────

  /** The last element returns first. Each one then goes to the end of its list, and need not pass the ones that have returned before it. */
  #returnElements(waits: readonly Wait[]): void {
    this.#reservations.expectOlderElements();
    for (const wait of waits) this.#passOnExpired(wait);
    for (const wait of waits.toReversed()) {
      this.#putBack(wait);
      this.#context.keepAlive();
    }
  }

  #putBack(wait: Wait): boolean {
    const [gap] = this.#gaps.of(wait.ordinal);
    if (gap === undefined || !this.#reservations.putBack(wait)) return false;
    this.#refilled.add(gap.owner);
    return true;
  }

  /**
   * Gives elements that have expired during their reservation to the clients that waited before the expiry. Otherwise an idle client of a dead
   * node would swallow the signal of a lock, and the next client would wait for ever. No command sees the key in between.
   */
  #passOnExpired(wait: Wait): void {
    const gaps = this.#gaps.of(wait.ordinal);
    const [gap] = gaps;
    if (gap === undefined || this.#gaps.canFill(gap)) return;
    const { deadlineMs } = gap;
    const { store, key } = gap.owner;
    const nextClient = (): Wait | undefined => this.#firstSince(store.database, key, wait, deadlineMs);
    if (store.peek(key) !== undefined || nextClient() === undefined) return;
    for (const each of gaps) each.deadlineMs = NEVER;
    this.#reservations.putBack(wait);
    for (const each of gaps) each.deadlineMs = deadlineMs;
    while (store.peek(key) !== undefined) {
      const next = nextClient();
      if (next === undefined) break;
      this.#context.select(next.database);
      this.#reserve(next, [key]);
      if (next.result === null) break;
      for (const passed of this.#gaps.of(next.ordinal)) passed.deadlineMs = deadlineMs;
      this.#onWoken(next);
    }
    const rest = store.headForWrite(key);
    if (rest !== undefined) store.vacate(rest);
  }

  /** Returns the first client that has waited for a key since before `timeMs`, and for the same type as `like`. */
  #firstSince(database: number, key: string, like: Wait, timeMs: number): Wait | undefined {
    for (const wait of this.#active.get(database, key)?.waits ?? []) {
      if (wait.sinceMs >= timeMs) break;
      if (wait.waiting.type === like.waiting.type && wait.untilMs > this.#context.nowMs) return wait;
    }
    return undefined;
  }

  /**
   * Call this before log time advances to `timeMs`. Elements that are about to expire go to the clients of silent nodes after all. No other
   * client wants them, and such a client may have no second chance: a lock signals its release with one short-lived element.
   */
  rescueExpiring(timeMs: number): void {
    if (timeMs < this.#rescueMs) return;
    this.#rescueMs = NEVER;
    const isExpiring = ({ database, key }: WaitQueue): boolean => {
      const entry = this.#context.databases.at(database).peek(key);
      // `changed` does not hear of strings, so only a replica that has just read a snapshot would find them here.
      if (entry === undefined || typeof entry.value === 'string') return false;
      const { deadlineMs } = entry;
      if (deadlineMs === NO_DEADLINE) return false;
      if (deadlineMs > timeMs) this.#rescueMs = Math.min(this.#rescueMs, deadlineMs);
      return deadlineMs <= timeMs;
    };
    for (const queue of this.#passedOver.filter(isExpiring)) this.#serveQueue(queue);
  }
}
