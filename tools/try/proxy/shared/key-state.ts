/**
 * The value and the expiry of a key at one moment, and how two of them are compared.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { RdbReader } from '../../../../src/store/kv/rdb/rdb-reader.ts';
import { KIND } from '../../../../src/store/kv/rdb/value-kinds.ts';

export interface KeyState {
  /** Reply of DUMP, or null if the key does not exist. */
  readonly value: Buffer | null;
  /** Unix time in ms at which the key expires; 0: never. */
  readonly expiresAtMs: number;
}

/** Enough of a state to recognize it later. */
export interface Fingerprint {
  readonly digest: string | null;
  /** Only for values whose dump a read can change: a digest of what the value contains. */
  readonly content?: string;
  readonly expiresAtMs: number;
}

export const MISSING: KeyState = { value: null, expiresAtMs: 0 };

/** Redis 6 tells only the time that is left, so two readings of one expiry differ a little. */
const EXPIRY_TOLERANCE_MS = 100;

/** The first byte of DUMP for a value of a module. */
const MODULE_KIND = 7;
const MODULE_ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
/** A HyperLogLog stores the last result of PFCOUNT between these positions. */
const CACHED_COUNT = [8, 16] as const;
const EXPIRING_HASHES: ReadonlySet<number> = new Set([
  KIND.hashValkey9,
  KIND.hashExpiring,
  KIND.hashListpackExpiring,
]);

const digestOf = (bytes: Buffer | string): string => createHash('sha256').update(bytes).digest('base64');

export function fingerprintOf({ value, expiresAtMs }: KeyState): Fingerprint {
  if (value === null) return { digest: null, expiresAtMs };
  const content = contentOf(value);
  return {
    digest: digestOf(value),
    expiresAtMs,
    ...(content === null ? {} : { content: digestOf(content) }),
  };
}

/** Reads move a rehash on, which changes the order in the dump of a large hash or set. PFCOUNT stores its result. Null for other values. */
function contentOf(dump: Buffer): string | null {
  const isHyperLogLog = dump[0] === KIND.string && dump.subarray(0, 32).includes('HYLL');
  if (dump[0] !== KIND.hash && dump[0] !== KIND.set && !isHyperLogLog) return null;
  const reader = new RdbReader(dump.toString('latin1', 1));
  try {
    if (isHyperLogLog) {
      const text = reader.text();
      return text.startsWith('HYLL') ? text.slice(0, CACHED_COUNT[0]) + text.slice(CACHED_COUNT[1]) : null;
    }
    const item = (): string => JSON.stringify([reader.text(), dump[0] === KIND.hash ? reader.text() : null]);
    return Array.from({ length: reader.count() }, item).sort().join();
  } catch {
    // Another server may have another format. Its bytes are compared.
    return null;
  }
}

/** Whether a key is still as it was. A key that has expired in time counts as unchanged. */
export function isUnchanged(earlier: Fingerprint, now: Fingerprint): boolean {
  if (now.digest === null && earlier.expiresAtMs > 0) return earlier.expiresAtMs <= Date.now();
  const isEqual =
    earlier.digest === now.digest || (now.content !== undefined && earlier.content === now.content);
  return isEqual && Math.abs(earlier.expiresAtMs - now.expiresAtMs) <= EXPIRY_TOLERANCE_MS;
}

/** Such a hash changes without a command. */
export const hasExpiringFields = ({ value }: KeyState): boolean => EXPIRING_HASHES.has(value?.[0] ?? -1);

/** Returns the name that TYPE prints for a value of a module, or null for a value of Redis itself (`moduleTypeEncodeId` in `module.c`). */
export function moduleTypeOf(dump: Buffer): string | null {
  if (dump[0] !== MODULE_KIND) return null;
  // A mark of one byte precedes the id: nine characters of 6 bits each, and a version of 10 bits.
  const id = dump.length < 10 ? 0n : dump.readBigUInt64BE(2);
  return Array.from(
    { length: 9 },
    (_, at) => MODULE_ALPHABET[Number((id >> BigInt(58 - 6 * at)) & 63n)],
  ).join('');
}
