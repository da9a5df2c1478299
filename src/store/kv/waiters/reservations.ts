/**
 * The results of blocked clients. A result is only reserved until the client's node claims it, and its elements can return to their keys until
 * the node releases it.
 *
 * A result is postponed while an earlier key of its command has an unclaimed element. That element may return, and `BRPOP high low` would then
 * have delivered from `low` first.
 *
 * @module
 */
import type { Context } from '../execution/command.js';
import { executeAlive } from '../execution/execute-alive.js';
import { WAITERS_LEVEL } from '../level.js';
import { isErrorReply, type Reply } from '../replies/reply.js';
import { ArrivalOrder } from './arrival-order.js';
import type { Gaps } from './gaps.js';
import { type Gap, NEVER } from './key-gaps.js';
import type { Room, Wait } from './wait.js';

/** Log time within which a node must claim a result. A new leader grants this time anew. */
export const CLAIM_MS = 2000;

const dueOf = (wait: Wait): number => wait.result?.dueMs ?? NEVER;

export class Reservations {
  readonly #context: Context;
  readonly #gaps: Gaps;
  /** The waits whose claim is due, by their ordinal. The earliest `dueMs` comes first. */
  readonly #due = new Map<number, Wait>();
  /** The waits with a postponed result. */
  readonly #postponed = new ArrivalOrder();
  #batch = 0;

  constructor(context: Context, gaps: Gaps) {
    this.#context = context;
    this.#gaps = gaps;
  }

  /** Log time at which the next claim is overdue, or null. */
  get nextDueMs(): number | null {
    return this.#due.values().next().value?.result?.dueMs ?? null;
  }

  /** The waits with a postponed result, in the order of their arrival. */
  get postponed(): readonly Wait[] {
    return this.#postponed.waits;
  }

  /** Adds the waits of a snapshot, in the order of their arrival. */
  load(waits: readonly Wait[]): void {
    const due = waits.filter(wait => dueOf(wait) !== NEVER);
    for (const wait of due.sort((one, other) => dueOf(one) - dueOf(other))) this.#due.set(wait.ordinal, wait);
    for (const wait of waits) if (wait.result?.state === 'postponed') this.#postponed.add(wait);
  }

  beginBatch(): void {
    this.#batch++;
  }

  /** Whether the present batch has reserved a result for the wait. */
  isOfThisBatch(wait: Wait | undefined): boolean {
    return wait?.result?.batch === this.#batch;
  }

  /** Executes the command of a wait in the selected database, and reserves its result. Returns false if there was nothing to take. */
  reserve(wait: Wait, args: readonly string[]): boolean {
    const { ordinal, waiting, keys } = wait;
    const reply = this.#gaps.take(ordinal, keys, () => this.#execute(wait, args));
    const isNothing = waiting.isNothing(reply);
    const destination = waiting.destination?.(args);
    if (isNothing || isErrorReply(reply)) this.#gaps.close(ordinal);
    else if (destination !== undefined) this.#gaps.moved(ordinal, destination.key, destination.end);
    if (isNothing) return false;
    wait.result = { reply, state: 'reserved', dueMs: NEVER, batch: this.#batch };
    if (wait.room.silentSinceMs !== null) return true;
    if (this.#mustPostpone(wait)) {
      wait.result.state = 'postponed';
      this.#postponed.add(wait);
    } else {
      this.#awaitClaim(wait);
    }
    return true;
  }

  /** Returns the keys that come before the key of the result in the command. A read of several streams has no order of keys. */
  higherKeys({ keys, ordinal, waiting }: Wait): readonly string[] {
    const taken = keys.length > 1 && waiting.type !== 'stream' ? this.#gaps.of(ordinal)[0] : undefined;
    return taken === undefined ? [] : keys.slice(0, keys.indexOf(taken.owner.key));
  }

  /** Only earlier clients count. So two results never wait for each other, and later clients cannot prolong the wait. */
  #mustPostpone(wait: Wait): boolean {
    const keys = this.higherKeys(wait);
    if (keys.length === 0) return false;
    const store = this.#context.databases.at(wait.database);
    const mayReturn = ({ ordinal }: Gap): boolean =>
      ordinal < wait.ordinal && (this.#due.has(ordinal) || this.#postponed.has(ordinal));
    return keys.some(key => this.#gaps.has(store, key, mayReturn));
  }

  /** Lets the node claim the first postponed result, if nothing can return before it any more. Returns its wait, or null. */
  admitFirst(): Wait | null {
    const [wait] = this.#postponed.waits;
    if (wait === undefined || this.#mustPostpone(wait)) return null;
    this.endTimeLimit(wait);
    this.#awaitClaim(wait);
    return wait;
  }

  #execute({ command }: Wait, args: readonly string[]): Reply {
    const context = this.#context;
    const { shared } = context.databases;
    // A batch from before the level rose may serve clients too.
    const { level } = context;
    context.level = Math.max(level, WAITERS_LEVEL);
    shared.cause = command.name;
    shared.args = args;
    const reply = executeAlive(context, command, args);
    context.level = level;
    return reply;
  }

  #awaitClaim(wait: Wait): void {
    if (wait.result === null) return;
    wait.result.dueMs = this.#context.nowMs + CLAIM_MS;
    this.#due.set(wait.ordinal, wait);
  }

  /** Grants the time for all claims anew. */
  renew(): void {
    for (const wait of this.#due.values()) this.#awaitClaim(wait);
  }

  /** Returns the nodes that have not claimed a result in time. */
  overdueRooms(): ReadonlySet<Room> {
    const rooms = new Set<Room>();
    for (const wait of this.#due.values()) {
      if (dueOf(wait) > this.#context.nowMs) break;
      rooms.add(wait.room);
    }
    return rooms;
  }

  /** Lets a result stay with its client, however late the claim comes. */
  endTimeLimit({ result, ordinal }: Wait): void {
    if (result === null) return;
    if (result.state === 'postponed') {
      result.state = 'reserved';
      this.#postponed.delete(ordinal);
    }
    result.dueMs = NEVER;
    this.#due.delete(ordinal);
  }

  /** Has no effect on a postponed result. */
  claim(wait: Wait): void {
    if (wait.result?.state !== 'reserved') return;
    this.endTimeLimit(wait);
    wait.result.state = 'claimed';
  }

  /** Returns the elements of a result to their keys, and drops the result. Returns false, and changes nothing, if they cannot return. */
  putBack(wait: Wait): boolean {
    const { result, waiting, args, ordinal } = wait;
    const context = this.#context;
    const gaps = this.#gaps;
    const open = gaps.of(ordinal).filter(gap => gaps.canFill(gap));
    if (result === null || open[0] === undefined) return false;
    // After SWAPDB, the database has another number than the one in which the client waits.
    context.select(open[0].owner.store.database);
    const destination = waiting.destination?.(args);
    if (destination !== undefined) {
      const position = gaps.positionOfMoved(ordinal);
      if (position === null) return false;
      destination.removeItem(context, position);
    }
    const filled = open.filter(gap => {
      const { first, count } = gap.run;
      return gaps.fill(gap, position =>
        waiting.restore(context, args, result.reply, { key: gap.owner.key, position, first, count }),
      );
    });
    if (filled.length > 0) this.drop(wait);
    return filled.length > 0;
  }

  drop(wait: Wait): void {
    this.#gaps.close(wait.ordinal);
    this.endTimeLimit(wait);
    wait.result = null;
  }
}
