/**
 * Says which orders of two calls the record shows to be impossible, from the async context that a hook has noted.
 *
 * @module
 */
import type { RecordedCall, RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';

/** Number of calls that one question looks at. After that, the order counts as possible. */
const MAX_VISITS = 300;

export class Causality {
  readonly #calls = new Map<string, { readonly call: RecordedCall; readonly at: number }>();

  constructor(events: readonly RecordedEvent[]) {
    for (const [at, call] of events.entries()) {
      if (call.kind === 'call' && call.origin !== undefined) this.#calls.set(call.origin.id, { call, at });
    }
  }

  /**
   * Whether the later call cannot run first: the program made it after the reply to the earlier one, or after the earlier one on the
   * same connection.
   */
  isOrdered(earlier: RecordedCall, later: RecordedCall): boolean {
    if (earlier.origin === undefined || later.origin === undefined) return false;
    const { id } = earlier.origin;
    const from = this.#calls.get(id)?.at ?? 0;
    const isInLine = earlier.connection === later.connection;
    const open = new Set([later]);
    for (const { origin } of open) {
      if (origin === undefined || open.size > MAX_VISITS) return false;
      if (origin.awaited === id || (isInLine && origin.after.includes(id))) return true;
      for (const before of origin.after) {
        const { call, at = 0 } = this.#calls.get(before) ?? {};
        // A connection replies in order, so the reply to a later call proves that to the earlier one.
        if (call?.connection === earlier.connection && at > from && origin.awaited === before) return true;
        if (call !== undefined && at > from) open.add(call);
      }
    }
    return false;
  }
}
