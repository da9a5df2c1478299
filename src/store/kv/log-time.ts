/**
 * Advances log time, and ends what has expired by then (decision 10).
 *
 * Log time is the pair of `nowMs` and `micros`. A stamp raises the pair, and so does each record that has read TIME. So TIME rises strictly from
 * record to record, across entries, leaders and restarts.
 *
 * @module
 */
import type { AppliedState } from './applied-state.ts';
import type { BatchHeader } from './batch/batch.ts';
import { MICROS_PER_MS } from './numbers/microseconds.ts';

/**
 * Maximum number of expired keys and sessions removed per entry. The next entries remove the rest, so a mass expiry does not stall other commands.
 */
const MAX_EXPIRED_PER_ENTRY = 1000;

/** Raises log time to the stamp of `header`. This changes the context, like a read. */
export function advanceTime(state: AppliedState, header: BatchHeader): void {
  const { databases, sessions, waiters, lastTerm } = state;
  const { shared } = databases;
  const { timeMs, micros } = header;
  if (waiters.dispatcher.size > 0) {
    // The seed is arbitrary, because no blocking command draws random numbers.
    state.enterBatch(header, 1);
    waiters.dispatcher.rescueExpiring(timeMs);
  }
  if (timeMs > shared.nowMs || (timeMs === shared.nowMs && micros > shared.micros)) {
    shared.nowMs = timeMs;
    shared.micros = micros;
  }
  databases.removeDue(MAX_EXPIRED_PER_ENTRY);
  sessions.expire(shared.nowMs, MAX_EXPIRED_PER_ENTRY);
  waiters.afterTime(lastTerm);
  waiters.dispatcher.serve();
}

/**
 * Uses up the microsecond that a record has read. No key expires early because of that, since a record takes longer than a microsecond.
 *
 * @returns whether a new millisecond has begun, as in `advanceTime`
 */
export function passMicrosecond(state: AppliedState, header: BatchHeader): boolean {
  const { shared } = state.databases;
  const isLast = shared.micros === MICROS_PER_MS - 1;
  if (isLast) advanceTime(state, { ...header, timeMs: shared.nowMs + 1, micros: 0 });
  else shared.micros++;
  return isLast;
}
