/**
 * Keys as stored in etcd, and the requests that fetch them.
 *
 * @module
 */
import type { IKeyValue, IRequestOp, IResponseOp, ITxnResponse } from 'etcd3';
import type { FetchedKey } from '../../kv/key-run.ts';
import { NO_DEADLINE } from '../../kv/store/entry.ts';
import { NO_LEASE } from './deadline-lease.ts';
import type { EtcdClient } from './etcd-client.ts';
import type { KeyRange } from './key-range.ts';
import { decodeValue } from './value-format.ts';

export interface StoredKey extends FetchedKey {
  readonly lease: string;
}

/** Returns false for a missing key, and for an expired key that etcd has not removed yet. */
export const isAlive = (stored: StoredKey | undefined, nowMs: number): boolean =>
  stored !== undefined && (stored.deadlineMs === NO_DEADLINE || stored.deadlineMs > nowMs);

/** Keys as they were at one revision. */
export interface FetchedKeys {
  /** etcd revision of this read. */
  readonly revision: number;
  /** Keys that exist. */
  readonly keys: ReadonlyMap<string, StoredKey>;
  /** Time at which the read had ended, in ms since 1970. */
  readonly nowMs: number;
}

/** Number of read transactions that run in parallel for one batch. */
const PARALLEL_READS = 4;
/** Number of other programs' leases that are looked up in parallel. */
const PARALLEL_LEASES = 32;
/**
 * etcd rounds the remaining time of a lease down to seconds. With this addition, TTL shows the same number, and a key in the last second of its
 * lease is still alive. Its owner may yet renew the lease.
 */
const ROUNDED_OFF_MS = 499;

export class KeyFetcher {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #maxOperations: number;

  constructor(client: EtcdClient, range: KeyRange, maxOperations: number) {
    this.#client = client;
    this.#range = range;
    this.#maxOperations = maxOperations;
  }

  /** Fetches any number of keys as they are at the newest revision. */
  async fetch(wanted: readonly string[], serializable: boolean, untilMs: number): Promise<FetchedKeys> {
    const first = await this.#fetchSome(wanted.slice(0, this.#maxOperations), 0, serializable, untilMs);
    const revision = Number(first.header.revision);
    const responses = [first];
    const step = this.#maxOperations * PARALLEL_READS;
    for (let at = this.#maxOperations; at < wanted.length; at += step) {
      const parts: string[][] = [];
      for (let from = at; from < Math.min(at + step, wanted.length); from += this.#maxOperations) {
        parts.push(wanted.slice(from, from + this.#maxOperations));
      }
      responses.push(
        ...(await Promise.all(parts.map(part => this.#fetchSome(part, revision, serializable, untilMs)))),
      );
    }
    return this.#decode(responses.flatMap(entriesIn), revision, untilMs);
  }

  /** Returns whether one of these keys was written at its revision. */
  async wasAnyWritten(
    reads: readonly { readonly key: string; readonly revision: number }[],
    untilMs: number,
  ): Promise<boolean> {
    const responses: Promise<ITxnResponse>[] = [];
    for (let at = 0; at < reads.length; at += this.#maxOperations) {
      const success = reads.slice(at, at + this.#maxOperations).map(({ key, revision }) => ({
        request_range: {
          key: this.#range.toEtcd(key),
          revision,
          min_mod_revision: revision,
          keys_only: true,
        },
      }));
      responses.push(this.#client.read(untilMs, (etcd, limit) => etcd.kv.txn({ success }, limit)));
    }
    const results = (await Promise.all(responses)).flatMap(({ responses }) => responses);
    return results.some(({ response_range }) => response_range.kvs.length > 0);
  }

  /** Returns the requests for these keys, as part of a transaction. */
  requestsFor(wanted: readonly string[], revision = 0, serializable = false): IRequestOp[] {
    return wanted.map(key => ({ request_range: { key: this.#range.toEtcd(key), revision, serializable } }));
  }

  /** Returns the keys from the responses to `requestsFor`. */
  keysIn(response: ITxnResponse, untilMs: number): Promise<FetchedKeys> {
    return this.#decode(entriesIn(response), Number(response.header.revision), untilMs);
  }

  #fetchSome(
    wanted: readonly string[],
    revision: number,
    serializable: boolean,
    untilMs: number,
  ): Promise<ITxnResponse> {
    const success = this.requestsFor(wanted, revision, serializable);
    // A transaction without reads would be answered by one member with its own, possibly outdated state. So a count is added.
    if (success.length === 0 && !serializable)
      success.push({ request_range: { ...this.#range.oneKey, count_only: true } });
    return this.#client.read(untilMs, (etcd, limit) => etcd.kv.txn({ success }, limit));
  }

  async #decode(entries: readonly IKeyValue[], revision: number, untilMs: number): Promise<FetchedKeys> {
    const foreignTtls = await this.#ttlsOfForeignLeases(entries, untilMs);
    const nowMs = Date.now();
    const keys = new Map<string, StoredKey>();
    for (const { key: etcdKey, value, lease, mod_revision } of entries) {
      const key = this.#range.fromEtcd(etcdKey);
      const ttlMs = foreignTtls.get(lease);
      const deadlineMs =
        ttlMs === undefined ? (this.#range.leases.deadlineOf(lease) ?? NO_DEADLINE) : nowMs + ttlMs;
      keys.set(key, { key, value: decodeValue(value), deadlineMs, version: Number(mod_revision), lease });
    }
    return { revision, keys, nowMs };
  }

  /** Returns the remaining time in ms of each lease that belongs to another program. Only etcd ends such a lease, so the time is above 0. */
  async #ttlsOfForeignLeases(entries: readonly IKeyValue[], untilMs: number): Promise<Map<string, number>> {
    const foreign = [...new Set(entries.map(({ lease }) => lease))].filter(
      lease => lease !== NO_LEASE && this.#range.leases.deadlineOf(lease) === null,
    );
    const ttls = new Map<string, number>();
    const lookUp = async (ID: string): Promise<void> => {
      const { TTL } = await this.#client.read(untilMs, (etcd, limit) =>
        etcd.leaseClient.leaseTimeToLive({ ID }, limit),
      );
      ttls.set(ID, Math.max(0, Number(TTL)) * 1000 + ROUNDED_OFF_MS);
    };
    for (let at = 0; at < foreign.length; at += PARALLEL_LEASES)
      await Promise.all(foreign.slice(at, at + PARALLEL_LEASES).map(lookUp));
    return ttls;
  }
}

const entriesIn = ({ responses }: ITxnResponse): IKeyValue[] =>
  (responses as readonly Partial<IResponseOp>[]).flatMap(({ response_range }) => response_range?.kvs ?? []);
