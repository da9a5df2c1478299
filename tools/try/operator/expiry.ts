/**
 * Ends the TTL of a key while a call for it is held.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ExpiryEvent } from '../../../src/contract/calls/client-fault.ts';
import type { KeyCopies } from './key-copies.ts';

/** TTL replies 0 for a key that has less than half a second left. */
const LAST_MOMENT_MS = 450;
/** Time in which another client can take a lock that has expired. */
const TAKEOVER_MS = 2_500;
/** Time in which another client can take a lock and free it again, while its owner's renewal is on its way. */
const VISIT_MS = 500;
const LOOK_EVERY_MS = 3;

interface HeldKeys {
  readonly database: number;
  readonly keys: readonly string[];
  /** False if the call may renew the key. */
  readonly deletes: boolean;
}

/** Acts on the first of the keys that has a TTL. Returns whether the fault took effect. */
export async function expire(
  event: ExpiryEvent,
  { database, keys, deletes }: HeldKeys,
  copies: KeyCopies,
  signal: AbortSignal,
): Promise<boolean> {
  const named = await copies.take(keys.map(key => ({ database, key })));
  const copy = named.find(({ expiresAtMs }) => expiresAtMs !== null);
  if (copy === undefined) return false;
  await copies.shortenTtl(copy, event === 'last-moment' ? LAST_MOMENT_MS : 0);
  if (event !== 'takeover') return true;
  if (!deletes) return sleep(VISIT_MS, true, { signal });
  for (
    const endMs = performance.now() + TAKEOVER_MS;
    performance.now() < endMs && !signal.aborted;
    await sleep(LOOK_EVERY_MS)
  ) {
    const [now] = await copies.take([copy]);
    if (now?.payload != null) return true;
  }
  return false;
}
