/**
 * A key with its value and expiry times, as it is copied between stores.
 *
 * @module
 */
import { printBytes, textOfBytes } from '../../base/stored-text.ts';
import type { ValueType } from '../../store/kv/values/value-types.ts';

/** Expiry times by field, in milliseconds since 1970. Fields that do not expire are absent. */
export type FieldDeadlines = ReadonlyMap<string, number>;

export const NO_FIELD_DEADLINES: FieldDeadlines = new Map();

export interface StoredRecord {
  readonly key: string;
  readonly type: ValueType;
  /** The string, or the texts of the elements. They are sorted if the type has no order. */
  readonly texts: readonly string[];
  /** Expiry time in milliseconds since 1970. Null if the key does not expire. */
  readonly deadlineMs: number | null;
  /** Expiry times of the fields of a hash. */
  readonly fieldDeadlines: FieldDeadlines;
}

/** Whether an expiry is more than 140,000 years away. A node of this project rounds such a time, and so does a JavaScript number. */
export const isFarDeadline = (deadlineMs: number): boolean => deadlineMs >= 2 ** 52;

/** Reads an expiry time of Redis. The highest one, 2^63 - 1, would be rounded up to a number that no store accepts. */
export const deadlineIn = (reply: unknown): number => Math.min(Number(reply), 2 ** 63 - 1024);

/** Formats a key for a message: as text if it is UTF-8, otherwise with escaped bytes. */
export function shown(key: string): string {
  const text = textOfBytes(key);
  const start = (text ?? key).slice(0, 64);
  const more = start.length < (text ?? key).length ? '…' : '';
  return text === null ? `"${printBytes(start)}${more}"` : JSON.stringify(start + more);
}
