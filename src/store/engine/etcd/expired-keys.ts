/**
 * Makes expiries final by removing the expired keys and hash fields from etcd.
 *
 * etcd cannot reject a transaction because of the time. So a PEXPIRE that was sent just before a deadline may commit long after it, and the key
 * would return for a reader who has seen it gone. The removal changes the version of the key, and the comparison of that PEXPIRE then fails.
 *
 * @module
 */
import type { IRequestOp, ITxnRequest } from 'etcd3';
import { ExpiringHash } from '../../kv/values/expiring-hash.ts';
import type { EtcdClient } from './etcd-client.ts';
import { failureOf } from './etcd-failure.ts';
import type { KeyRange } from './key-range.ts';
import { type FetchedKeys, isAlive, type StoredKey } from './stored-key.ts';
import { encodeValue } from './value-format.ts';

export interface Expiry {
  /** Version of the key that has expired. */
  readonly version: number;
  /** The value without its expired fields. Null if nothing is left of the key. */
  readonly rest: Buffer | null;
}

/** Size of keys and values above which the next expiry starts another transaction. */
const TRANSACTION_BYTES = 256 * 1024;

/** etcd stores a whole new copy of a hash that loses a field. So a larger hash keeps its expired fields until a client writes or watches it. */
const MAX_REWRITTEN_BYTES = 16 * 1024;

/** Returns the expiries among these keys that a read may make final. */
export function expiriesIn(
  { keys }: FetchedKeys,
  nowMs: number,
  isWatch: boolean,
): ReadonlyMap<string, Expiry> {
  const expiries = new Map<string, Expiry>();
  for (const stored of keys.values()) {
    const expiry = expiryOf(stored, nowMs);
    if (expiry !== null && (isWatch || (expiry.rest?.length ?? 0) <= MAX_REWRITTEN_BYTES))
      expiries.set(stored.key, expiry);
  }
  return expiries;
}

/** Returns null if neither the key nor one of its fields has expired. */
function expiryOf(stored: StoredKey, nowMs: number): Expiry | null {
  const { value, version } = stored;
  if (!isAlive(stored, nowMs)) return { version, rest: null };
  if (!(value instanceof ExpiringHash) || value.dueCount(nowMs) === 0) return null;
  const rest = value.copy();
  for (const field of value.dueFields(nowMs, value.size)) rest.delete(field);
  return { version, rest: rest.size === 0 ? null : encodeValue(rest) };
}

/** Returns the key as a late HPERSIST of its expired fields would leave it. */
export function withFieldsRevived(stored: StoredKey, nowMs: number): StoredKey {
  if (!(stored.value instanceof ExpiringHash)) return stored;
  const value = stored.value.copy();
  for (const field of value.dueFields(nowMs, value.size)) value.persist(field);
  return { ...stored, value };
}

export class ExpiredKeys {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #maxOperations: number;

  constructor(client: EtcdClient, range: KeyRange, maxOperations: number) {
    this.#client = client;
    this.#range = range;
    this.#maxOperations = maxOperations;
  }

  /**
   * Tries to remove what has expired, in one round trip. A transaction changes nothing if one of its keys was written again by now,
   * so the caller must read again.
   *
   * @returns false if etcd does not accept these writes, because it is full or the user may only read
   * @throws EtcdFailure
   */
  async remove(expiries: ReadonlyMap<string, Expiry>, untilMs: number): Promise<boolean> {
    const removals = [...this.#transactionsOf(expiries)].map(request =>
      this.#client.repeatably(untilMs, async (etcd, limit) => {
        try {
          await etcd.kv.txn(request, limit);
          return true;
        } catch (error) {
          if (forbidsWrites(error)) return false;
          throw error;
        }
      }),
    );
    return !(await Promise.all(removals)).includes(false);
  }

  *#transactionsOf(expiries: ReadonlyMap<string, Expiry>): Generator<ITxnRequest> {
    let part: [string, Expiry][] = [];
    let partBytes = 0;
    for (const [key, expiry] of expiries) {
      const bytes = this.#range.prefix.length + key.length + (expiry.rest?.length ?? 0);
      const isFull = part.length === this.#maxOperations || partBytes + bytes > TRANSACTION_BYTES;
      if (isFull && part.length > 0) {
        yield this.#transactionOf(part);
        part = [];
        partBytes = 0;
      }
      part.push([key, expiry]);
      partBytes += bytes;
    }
    yield this.#transactionOf(part);
  }

  #transactionOf(expiries: readonly [string, Expiry][]): ITxnRequest {
    return {
      compare: expiries.map(([key, { version, rest }]) => ({
        key: this.#range.toEtcd(key),
        target: 'Mod',
        // A missing key has version 0. So a deletion has no conflict with a lease or a reader that has removed the key first.
        result: rest === null ? 'Less' : 'Equal',
        mod_revision: rest === null ? version + 1 : version,
      })),
      success: expiries.map(([key, { rest }]) => writeOf(this.#range.toEtcd(key), rest)),
    };
  }
}

const writeOf = (key: Buffer, rest: Buffer | null): IRequestOp =>
  rest === null
    ? { request_delete_range: { key } }
    : { request_put: { key, value: rest, ignore_lease: true } };

const forbidsWrites = (error: unknown): boolean =>
  /permission denied|database space exceeded/.test(failureOf(error).message);
