/**
 * Keeps the interest of this gateway in a reserved key of etcd while the gateway has subscribers. The key has a lease, so it disappears
 * after a crash. Each change compares the key's revision, so a write that has timed out cannot replace a later one.
 *
 * @module
 */
import type { EtcdCall, EtcdClient } from './etcd-client.ts';
import { failureOf } from './etcd-failure.ts';
import { encodeInterest, type Interest } from './interest.ts';
import type { KeyRange } from './key-range.ts';

/** Other gateways write messages for a dead gateway this long. A gateway that is cut off for longer loses its subscribers. */
const LEASE_SECONDS = 30;
const NOTHING: Interest = new Set();

interface Entry {
  readonly lease: string;
  readonly key: Buffer;
  /** 0 until the key exists. */
  revision: string;
}

export class Presence {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #timeoutMs: number;
  readonly #onLost: () => void;
  #entry: Entry | null = null;
  #wanted = NOTHING;
  /** What the key certainly has, whichever writes are still in flight. */
  #announced = NOTHING;
  #isCurrent = true;
  #writing: Promise<void> | null = null;
  /** Why etcd has not taken the last change. */
  problem = 'etcd does not answer';

  /** @param onLost called if the key has disappeared, so that other gateways may have withheld messages */
  constructor(client: EtcdClient, range: KeyRange, timeoutMs: number, onLost: () => void) {
    this.#client = client;
    this.#range = range;
    this.#timeoutMs = timeoutMs;
    this.#onLost = onLost;
  }

  isOwn(key: Buffer): boolean {
    return this.#entry?.key.equals(key) === true;
  }

  has(interest: Interest): boolean {
    return interest.isSubsetOf(this.#announced);
  }

  /** Resolves when etcd has the interest, or the attempt has failed. */
  async add(interest: Interest): Promise<void> {
    await this.set(interest.isSubsetOf(this.#wanted) ? this.#wanted : this.#wanted.union(interest));
  }

  /** Like `add`, but replaces the interest. */
  async set(wanted: Interest): Promise<void> {
    const before = this.#wanted;
    if (wanted !== before && wanted.symmetricDifference(before).size > 0) {
      this.#wanted = wanted;
      this.#announced = this.#announced.intersection(wanted);
      this.#isCurrent = false;
    }
    if (this.#isCurrent) return;
    this.#writing ??= this.#write();
    await this.#writing;
  }

  /** Extends the lease, and checks that the key still exists. If etcd does not answer, the next call tries again. */
  async renew(): Promise<void> {
    const entry = this.#entry;
    if (entry === null || entry.revision === '0') return;
    try {
      await this.#call(keepAlive(entry.lease));
      const { kvs } = await this.#call((etcd, limit) =>
        etcd.kv.range({ key: entry.key, keys_only: true }, limit),
      );
      if (kvs.length === 0 && this.#entry === entry) this.#lose();
    } catch (error) {
      this.problem = failureOf(error).message;
    }
  }

  async #write(): Promise<void> {
    // The subscriptions of one turn share a write.
    await Promise.resolve();
    try {
      while (!this.#isCurrent) {
        const wanted = this.#wanted;
        if (!(await (wanted.size === 0 ? this.#withdraw() : this.#put(wanted)))) continue;
        this.#announced = wanted.intersection(this.#wanted);
        this.#isCurrent = wanted === this.#wanted;
      }
    } catch (error) {
      const { code, message } = failureOf(error);
      this.problem = message;
      if (code === 'lease-gone') this.#lose();
    } finally {
      this.#writing = null;
    }
  }

  /** Returns false if the write must be repeated. */
  async #put(interest: Interest): Promise<boolean> {
    if (this.#entry === null) {
      const { ID: lease } = await this.#call((etcd, limit) =>
        etcd.leaseClient.leaseGrant({ TTL: LEASE_SECONDS }, limit),
      );
      this.#entry = { lease, key: this.#range.presenceKey(lease), revision: '0' };
    }
    const entry = this.#entry;
    const { key, lease, revision } = entry;
    const { succeeded, header, responses } = await this.#call((etcd, limit) =>
      etcd.kv.txn(
        {
          compare: [{ key, target: 'Mod', result: 'Equal', mod_revision: revision }],
          success: [{ request_put: { key, lease, value: encodeInterest(interest) } }],
          failure: [{ request_range: { key, keys_only: true } }],
        },
        limit,
      ),
    );
    if (this.#entry !== entry) return false;
    const found = succeeded ? header.revision : responses[0]?.response_range?.kvs[0]?.mod_revision;
    if (found === undefined) this.#lose();
    else entry.revision = found;
    return succeeded;
  }

  /** Deletes the key. The last gateway with subscribers also deletes the last message. */
  async #withdraw(): Promise<boolean> {
    const entry = this.#entry;
    if (entry === null) return true;
    this.#entry = null;
    const { messageKey, presenceKeys } = this.#range;
    await this.#call((etcd, limit) => etcd.leaseClient.leaseRevoke({ ID: entry.lease }, limit));
    await this.#call((etcd, limit) =>
      etcd.kv.txn(
        {
          compare: [{ ...presenceKeys, target: 'Version', result: 'Equal', version: 0 }],
          success: [{ request_delete_range: { key: messageKey } }],
        },
        limit,
      ),
    );
    return true;
  }

  #lose(): void {
    const hadSubscribers = this.#announced.size > 0;
    this.#entry = null;
    this.#announced = NOTHING;
    this.#isCurrent = false;
    if (hadSubscribers) this.#onLost();
  }

  #call<T>(call: EtcdCall<T>): Promise<T> {
    return this.#client.repeatably(performance.now() + this.#timeoutMs, call);
  }
}

/** etcd extends a lease only through a stream. */
const keepAlive =
  (lease: string): EtcdCall<void> =>
  async (etcd, limit) => {
    const stream = await etcd.leaseClient.leaseKeepAlive(limit);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    stream
      .on('data', () => resolve())
      .on('end', resolve)
      .on('error', reject);
    stream.write({ ID: lease });
    await promise.finally(() => stream.cancel());
  };
