/**
 * Finds the calls that free a lock by its token.
 *
 * @module
 */

import { isCommandWith } from '../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { mayCompare } from '../../../src/store/kv/execution/usage.ts';
import { isSameActor, type ProgramCall, sharesKey } from './calls.ts';
import { isOneOperation } from './own-calls.ts';
import { takesLock } from './plan-extra-orders.ts';
import { scriptOf } from './sites.ts';

export const isDelete = ({ main, transaction }: ProgramCall): boolean =>
  transaction === null && isCommandWith(main.name, 'deletes-key');

const storedValueOf = ({ main, event }: ProgramCall): string | null =>
  commandNamed(main.name)?.stores?.(event.args.slice(1))?.value ?? null;

/** Whether the next write to the key compares the key with the value which this call has stored. */
export function isFreedByToken(take: ProgramCall, calls: readonly ProgramCall[]): boolean {
  const token = storedValueOf(take);
  const later = calls.slice(calls.indexOf(take) + 1);
  const release = later.find(
    call => call.isWrite && sharesKey(call, take) && !isCommandWith(call.main.name, 'sets-expiry'),
  );
  if (token === null || release === undefined) return false;
  const command = commandNamed(release.main.name) ?? {};
  return mayCompare(command) && release.event.args.slice(scriptOf(release) === '' ? 2 : 3).includes(token);
}

/**
 * Returns the GET with which the owner of a lock has compared its token just before this plain DEL. The lock can expire between the two
 * calls. Undefined if the call is no such DEL.
 */
export function tokenCheckBefore(
  release: ProgramCall,
  calls: readonly ProgramCall[],
): ProgramCall | undefined {
  if (!isDelete(release)) return undefined;
  const earlier = calls.slice(0, calls.indexOf(release)).filter(call => sharesKey(call, release));
  const check = earlier.findLast(call => isSameActor(call, release));
  if (check?.main.name !== 'get' || !isOneOperation(check, release)) return undefined;
  const { reply } = check.event;
  if (reply?.type !== 'string') return undefined;
  return earlier.some(call => takesLock(call) && storedValueOf(call) === reply.value) ? check : undefined;
}
