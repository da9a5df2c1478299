/**
 * Hashes with field TTLs in dumps. Times are in milliseconds since 1970.
 *
 * ```
 * Redis 7.4   i64 earliest time, count, count × (length: time − earliest + 1, or 0 for never; text field, text value)
 *             or, for a small hash: i64 earliest time, text listpack: field, value, time or 0, …
 * Valkey 9    count, count × (text field, text value, i64 time or −1)
 * ```
 *
 * @module
 */
import { violated } from '../assert.ts';
import { littleEndian, readListpack } from '../bytes/listpack.ts';
import { wholeDeadline } from '../store/unix-deadline.ts';
import type { ExpiringHash } from '../values/expiring-hash.ts';
import type { RdbReader } from './rdb-reader.ts';
import { rdbLength, rdbText } from './rdb-text.ts';
import { KIND } from './value-kinds.ts';

export interface ExpiringField {
  readonly field: string;
  readonly value: string;
  /** Deadline in ms since 1970; null: the field does not expire. */
  readonly unixMs: number | null;
}

/** @throws RangeError if the data is invalid */
export function expiringFields(reader: RdbReader, kind: number): readonly ExpiringField[] {
  if (kind === KIND.hashValkey9) {
    return Array.from({ length: reader.count() }, () => {
      const [field, value, unixMs] = [reader.text(), reader.text(), Number(reader.int64())];
      return { field, value, unixMs: unixMs < 0 ? null : unixMs };
    });
  }
  const earliestMs = Number(reader.int64());
  if (kind === KIND.hashListpackExpiring) return packedFields(reader.listpack());
  return Array.from({ length: reader.count() }, () => {
    const behind = Number(reader.length());
    return {
      unixMs: behind === 0 ? null : earliestMs + behind - 1,
      field: reader.text(),
      value: reader.text(),
    };
  });
}

function packedFields(text: string): readonly ExpiringField[] {
  const texts = readListpack(text) ?? [];
  if (texts.length % 3 !== 0) throw new RangeError('a field has no time');
  return Array.from({ length: texts.length / 3 }, (_, at) => {
    const [field = '', value = '', time = ''] = texts.slice(3 * at, 3 * at + 3);
    const unixMs = Number(time);
    if (!Number.isSafeInteger(unixMs)) throw new RangeError('a time is none');
    return { field, value, unixMs: unixMs === 0 ? null : unixMs };
  });
}

/**
 * Writes the format that Redis 7.4 uses for large hashes.
 *
 * @param aheadMs log time minus Unix time
 */
export function* rdbExpiringFields(hash: ExpiringHash, aheadMs: number): Generator<string, void> {
  const earliestMs = wholeDeadline(hash.nextDeadlineMs ?? violated('an expiring hash has a deadline'));
  yield littleEndian(earliestMs - aheadMs, 8) + rdbLength(hash.size);
  for (const [field, value] of hash.entries()) {
    const deadlineMs = hash.deadlineOf(field);
    const behind = deadlineMs === undefined ? 0 : wholeDeadline(deadlineMs) - earliestMs + 1;
    yield rdbLength(behind) + rdbText(field) + rdbText(value);
  }
}
