/**
 * Recognises keys that a program uses as a cache. If a cached value is missing, the program stores it again, so no data is lost when such
 * a key disappears.
 *
 * @module
 */
import { leavesOf } from '../../../../../src/contract/calls/recorded-reply.ts';
import { hasTrait, type Trait } from '../../../../../src/store/kv/execution/usage.ts';
import { isOverwrite, isSingle, onlyCommand } from '../operation.ts';
import type { ProgramRecord } from '../record.ts';

/**
 * True if clients only store a value in this key right after they have read it and found nothing.
 *
 * @param key with its database, as in `0:page`
 */
export function isCache(record: ProgramRecord, key: string): boolean {
  const hasMissed = new Map<number, boolean>();
  let isFilled = false;
  for (const operation of record.operations) {
    const { keys, isWrite, call } = operation;
    if (!keys.includes(key)) continue;
    const only = onlyCommand(operation);
    const is = (trait: Trait): boolean => only !== undefined && hasTrait(only.command, trait);
    if (isSingle(operation, 'reads-string')) {
      hasMissed.set(call.connection, leavesOf(call.reply)[0]?.type === 'nil');
    }
    if (!isWrite || is('reads-string') || is('deletes-key') || is('sets-expiry')) continue;
    // If the client has reconnected in between, the read was on another connection.
    const isAfterMiss = hasMissed.get(call.connection) ?? [...hasMissed.values()].at(-1) ?? false;
    if (!isOverwrite(operation) || !isAfterMiss) return false;
    isFilled = true;
  }
  return isFilled;
}
