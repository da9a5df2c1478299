/**
 * The results of blocked clients. A result is only reserved until the client's node claims it, and its elements can return to their keys until
 * the node releases it.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { Context } from '../execution/command.ts';
import { executeAlive } from '../execution/execute-alive.ts';
import { WAITERS_LEVEL } from '../level.ts';
import { isErrorReply, type Reply } from '../replies/reply.ts';
import type { Gaps } from './gaps.ts';
import { NEVER } from './key-gaps.ts';
import type { Priorities } from './priorities.ts';
import type { Room, Wait } from './wait.ts';

/** Log time within which a node must claim a result. A new leader grants this time anew. */
export const CLAIM_MS = 2000;

const dueOf = (wait: Wait): number => wait.result?.dueMs ?? NEVER;

export class Reservations {
  readonly #context: Context;
  readonly #gaps: Gaps;
  readonly #priorities: Priorities;
  /** The waits whose claim is due, the earliest `dueMs` first. */
  readonly #due = new Set<Wait>();
  #batches = 0;
  /** Number of the present batch, as long as its results can only come from its own writes. */
  #batch: number | null = null;

  constructor(context: Context, gaps: Gaps, priorities: Priorities) {
    this.#context = context;
    this.#gaps = gaps;
    this.#priorities = priorities;
  }

  /** Log time at which the next claim is overdue, or null. */
  get nextDueMs(): number | null {
    return this.#due.values().next().value?.result?.dueMs ?? null;
  }

  /** Adds the waits of a snapshot. */
  load(waits: readonly Wait[]): void {
    const due = waits.filter(wait => dueOf(wait) !== NEVER);
    for (const wait of due.sort((one, other) => dueOf(one) - dueOf(other))) this.#due.add(wait);
    for (const wait of waits) {
      const key = this.#keyOf(wait);
      const isAwaited = this.#due.has(wait) || wait.result?.state === 'postponed';
      if (isAwaited && key !== null) this.#priorities.add(wait, key);
    }
  }

  /** @param waits all waits of the state */
  verify(waits: readonly Wait[]): void {
    const timed = waits.filter(wait => dueOf(wait) !== NEVER);
    assert(
      timed.length === this.#due.size && timed.every(wait => this.#due.has(wait)),
      'exactly the results with a time limit are due',
    );
    let previousMs = this.#context.nowMs;
    for (const wait of this.#due) {
      assert(dueOf(wait) >= previousMs, 'the claims are due in the future, in ascending order');
      previousMs = dueOf(wait);
    }
    for (const wait of waits) {
      const isAwaited = this.#due.has(wait) || wait.result?.state === 'postponed';
      assert(
        this.#priorities.keyOf(wait) === (isAwaited ? this.#keyOf(wait) : null),
        'exactly the results that await a claim hold back lower priorities',
      );
    }
  }

  beginBatch(): void {
    this.#batch = ++this.#batches;
  }

  /** Call this when clients may get elements that earlier batches have pushed. */
  expectOlderElements(): void {
    this.#batch = null;
  }

  /** Whether a write of the present batch has given the wait its result. */
  isOfThisBatch({ result }: Wait): boolean {
    return this.#batch !== null && result?.batch === this.#batch;
  }

  /** Executes the command of a wait in the selected database, and reserves its result. Returns false if there was nothing to take. */
  reserve(wait: Wait, args: readonly string[]): boolean {
    const { ordinal, waiting, keys } = wait;
    assert(wait.result === null, 'a wait has one result at a time');
    const reply = this.#gaps.take(ordinal, keys, () => this.#execute(wait, args));
    const isNothing = waiting.isNothing(reply);
    const destination = waiting.destination?.(args);
    if (isNothing || isErrorReply(reply)) this.#gaps.close(ordinal);
    else if (destination !== undefined) this.#gaps.moved(ordinal, destination.key, destination.end);
    if (isNothing) return false;
    wait.result = { reply, state: 'reserved', dueMs: NEVER, batch: this.#batch };
    if (wait.room.silentSinceMs !== null) return true;
    const key = this.#keyOf(wait);
    if (key !== null && this.#priorities.mustPostpone(wait, key)) wait.result.state = 'postponed';
    else this.awaitClaim(wait);
    if (key !== null) this.#priorities.add(wait, key);
    return true;
  }

  /** Returns the key from which a wait has taken. Null for an error, and for streams, because their keys have no order. */
  #keyOf({ ordinal, waiting }: Wait): string | null {
    return waiting.type === 'stream' ? null : (this.#gaps.of(ordinal)[0]?.owner.key ?? null);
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

  /** Lets the node claim an unclaimed result, and starts the time for that. */
  awaitClaim(wait: Wait): void {
    assert(
      wait.result !== null && wait.result.state !== 'claimed',
      'only an unclaimed result awaits a claim',
    );
    wait.result.state = 'reserved';
    wait.result.dueMs = this.#context.nowMs + CLAIM_MS;
    this.#due.add(wait);
  }

  /** Grants the time for all claims anew. */
  renew(): void {
    for (const wait of this.#due) this.awaitClaim(wait);
  }

  /** Returns the nodes that have not claimed a result in time. */
  overdueRooms(): ReadonlySet<Room> {
    const rooms = new Set<Room>();
    for (const wait of this.#due) {
      if (dueOf(wait) > this.#context.nowMs) break;
      rooms.add(wait.room);
    }
    return rooms;
  }

  /** Lets a result stay with its client, however late the claim comes. */
  endTimeLimit(wait: Wait): void {
    const { result } = wait;
    if (result === null) return;
    if (result.state === 'postponed') result.state = 'reserved';
    result.dueMs = NEVER;
    this.#due.delete(wait);
    this.#priorities.remove(wait);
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
