/**
 * Keys as stored in etcd, and the requests that fetch them.
 *
 * @module
 */
import type { IKeyValue, IRequestOp, IResponseOp, ITxnResponse } from 'etcd3';
import type { FetchedKey } from '../../kv/key-run.js';
import { NO_DEADLINE } from '../../kv/store/entry.js';
import { NO_LEASE } from './deadline-lease.js';
import type { EtcdClient } from './etcd-client.js';
import type { KeyRange } from './key-range.js';
import { decodeValue } from './value-format.js';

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
}

/** Number of read transactions that run in parallel for one batch. */
const PARALLEL_READS = 4;

export class KeyFetcher {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #maxOperations: number;

  constructor(client: EtcdClient, range: KeyRange, maxOperations: number) {
    this.#client = client;
    this.#range = range;
    this.#maxOperations = maxOperations;
  }

  /** Fetches any number of keys as they were at one revision. `revision` 0 means the newest. */
  async fetch(
    wanted: readonly string[],
    revision: number,
    serializable: boolean,
    untilMs: number,
  ): Promise<FetchedKeys> {
    const first = await this.#fetchSome(
      wanted.slice(0, this.#maxOperations),
      revision,
      serializable,
      untilMs,
    );
    const keys = new Map(first.keys);
    const step = this.#maxOperations * PARALLEL_READS;
    for (let at = this.#maxOperations; at < wanted.length; at += step) {
      const parts: string[][] = [];
      for (let from = at; from < Math.min(at + step, wanted.length); from += this.#maxOperations) {
        parts.push(wanted.slice(from, from + this.#maxOperations));
      }
      const fetched = await Promise.all(
        parts.map(part => this.#fetchSome(part, first.revision, serializable, untilMs)),
      );
      for (const part of fetched) for (const [key, stored] of part.keys) keys.set(key, stored);
    }
    return { revision: first.revision, keys };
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
      responses.push(this.#client.repeatably(untilMs, (etcd, limit) => etcd.kv.txn({ success }, limit)));
    }
    const results = (await Promise.all(responses)).flatMap(({ responses }) => responses);
    return results.some(({ response_range }) => response_range.kvs.length > 0);
  }

  /** Returns the requests for these keys, as part of a transaction. */
  requestsFor(wanted: readonly string[], revision = 0, serializable = false): IRequestOp[] {
    return wanted.map(key => ({ request_range: { key: this.#range.toEtcd(key), revision, serializable } }));
  }

  /** Returns the keys from the responses to `requestsFor`. */
  async keysIn(response: ITxnResponse, untilMs: number): Promise<FetchedKeys> {
    const keys = new Map<string, StoredKey>();
    for (const { response_range } of response.responses as readonly Partial<IResponseOp>[]) {
      for (const found of response_range?.kvs ?? []) {
        const stored = await this.#storedKey(found, untilMs);
        keys.set(stored.key, stored);
      }
    }
    return { revision: Number(response.header.revision), keys };
  }

  async #fetchSome(
    wanted: readonly string[],
    revision: number,
    serializable: boolean,
    untilMs: number,
  ): Promise<FetchedKeys> {
    const success = this.requestsFor(wanted, revision, serializable);
    // A transaction without reads would be answered by one member with its own, possibly outdated state. So a count is added.
    if (success.length === 0 && !serializable)
      success.push({ request_range: { ...this.#range.beginningWith(''), count_only: true } });
    const response = await this.#client.repeatably(untilMs, (etcd, limit) => etcd.kv.txn({ success }, limit));
    const fetched = await this.keysIn(response, untilMs);
    return revision === 0 ? fetched : { ...fetched, revision };
  }

  async #storedKey(found: IKeyValue, untilMs: number): Promise<StoredKey> {
    const { lease } = found;
    const deadlineMs =
      lease === NO_LEASE
        ? NO_DEADLINE
        : (this.#range.leases.deadlineOf(lease) ?? (await this.#deadlineOfForeign(lease, untilMs)));
    return {
      key: this.#range.fromEtcd(found.key),
      value: decodeValue(found.value),
      deadlineMs,
      version: Number(found.mod_revision),
      lease,
    };
  }

  /** Returns the deadline for a lease of another program, from the remaining seconds that etcd reports. */
  async #deadlineOfForeign(lease: string, untilMs: number): Promise<number> {
    const { TTL } = await this.#client.repeatably(untilMs, (etcd, limit) =>
      etcd.leaseClient.leaseTimeToLive({ ID: lease }, limit),
    );
    return Date.now() + Math.max(0, Number(TTL)) * 1000;
  }
}
