/**
 * Sizes of entries in bytes, as all limits of the core count them. The size of an entry is its length in the protobuf encoding of
 * etcd-io/raft, so limits mean the same in both.
 *
 * @module
 */
import type { Entry } from '../types/entry.ts';

/** Length of `value` as a base-128 varint, in bytes. */
export function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes += 1;
  return bytes;
}

/** Data of the empty entry that replaces a rejected membership change. The code recognises it by object identity. */
export const REFUSED_CHANGE_DATA = new Uint8Array(0);

export function entryBytes(entry: Entry): number {
  const length = entry.data.length;
  const hasType = entry.type !== 'normal' || entry.data === REFUSED_CHANGE_DATA;
  const data = length > 0 ? 1 + varintBytes(length) + length : 0;
  return (hasType ? 2 : 0) + 2 + varintBytes(entry.term) + varintBytes(entry.index) + data;
}

export function entriesBytes(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entryBytes(entry);
  return bytes;
}

/** Size of the client data in `entries`, without framing. */
export function payloadBytes(entries: readonly Pick<Entry, 'data'>[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entry.data.length;
  return bytes;
}

/** Number of entries in the longest prefix of at most `maxBytes`. At least 1, unless `entries` is empty. */
export function prefixWithin(entries: readonly Entry[], maxBytes: number): number {
  let bytes = 0;
  let count = 0;
  for (const entry of entries) {
    bytes += entryBytes(entry);
    if (count > 0 && bytes > maxBytes) return count;
    count += 1;
  }
  return count;
}
