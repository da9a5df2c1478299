/**
 * Finds a race that no held call has caused: requests overlap by themselves, for example when they have all waited for a reconnect.
 *
 * @module
 */

import { actorOf } from '../../../src/contract/calls/recorded-call.ts';
import { scriptFormOf } from '../../../src/store/kv/command-facts.ts';
import type { ProgramCall } from './calls.ts';

/** A request has read a key and then written it, and another request has written it in between. */
export interface Overlap {
  readonly read: ProgramCall;
  readonly other: ProgramCall;
  readonly write: ProgramCall;
}

/** A script or a transaction may check the value again, so only plain writes count. */
const isPlain = ({ transaction, main }: ProgramCall): boolean =>
  transaction === null && scriptFormOf(main.name) === undefined;

/** Returns the first overlap of each key. */
export function overlapsIn(calls: readonly ProgramCall[]): readonly Overlap[] {
  /** For each key, the requests whose last call on it was a read, and the last write by another request since then. */
  const readers = new Map<string, Map<string, { readonly read: ProgramCall; other?: ProgramCall }>>();
  const found = new Map<string, Overlap>();
  for (const call of calls.filter(({ event }) => event.outcome === 'done' && event.isFixture !== true)) {
    const actor = actorOf(call.event);
    for (const key of call.keys.map(each => `${call.event.database}:${each}`)) {
      if (found.has(key)) continue;
      const open = readers.getOrInsert(key, new Map());
      const { read, other } = open.get(actor) ?? {};
      open.delete(actor);
      if (!call.isWrite) open.set(actor, { read: call });
      else if (read && other && isPlain(call)) found.set(key, { read, other, write: call });
      else for (const reader of open.values()) reader.other = call;
    }
  }
  return [...found.values()];
}
