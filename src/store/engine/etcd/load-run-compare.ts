/**
 * Executes commands on etcd. It fetches the keys of the commands, runs the commands here with the store's own code, and writes the changes
 * in one transaction. The transaction fails if one of these keys has changed in the meantime. Then the process starts again.
 *
 * @module
 */
import type { ICompare, ILeaseGrantRequest, IRequestOp, ITxnRequest, ITxnResponse } from 'etcd3';
import { type BatchRecord, batchOf } from '../../kv/batch-records.ts';
import { KeyRun, type KeyRunResult } from '../../kv/key-run.ts';
import { withoutLateLocks } from '../../kv/late-locks.ts';
import type { Reply } from '../../kv/replies/reply.ts';
import type { ScriptHome } from '../../kv/scripts/script-home.ts';
import { NO_DEADLINE } from '../../kv/store/entry.ts';
import { MAX_DEADLINE_MS, NO_LEASE, randomShard, secondsToLive } from './deadline-lease.ts';
import type { EtcdClient } from './etcd-client.ts';
import { EtcdFailure, failureOf } from './etcd-failure.ts';
import type { GatewayClock } from './gateway-clock.ts';
import { History } from './history.ts';
import type { KeyRange } from './key-range.ts';
import { MissingKeys } from './missing-keys.ts';
import { type FetchedKeys, isAlive, type KeyFetcher, type StoredKey } from './stored-key.ts';
import { encodeValue } from './value-format.ts';

/** Number of attempts after which the commands are refused, because other clients keep changing the same keys. */
const MAX_ATTEMPTS = 64;
const MAX_PAUSE_MS = 20;
/**
 * Minimum timeout of a transaction, even if most of the time has already passed. If the transaction were cancelled early, its outcome would
 * be unknown.
 */
const MIN_COMMIT_MS = 1_000;
/** A further attempt keeps the time of the previous one for this long, so that a repeated EXPIRE has the same deadline and needs no new lease. */
const SAME_STAMP_MS = 100;
/** Approximate size of an operation without key and value. */
const OPERATION_BYTES = 64;
const SEEDS = 2 ** 31;
/**
 * One transaction of etcd cannot both create and delete a key, but WATCH must find that change in a revision. So the transaction writes a
 * *trace*: this value, with a deadline that has passed for every clock.
 */
const TRACE = Buffer.alloc(0);
const TRACE_AGE_MS = 24 * 60 * 60 * 1000;

type LeaseOf = (deadlineMs: number) => string;

/** New state of a key. */
interface KeyWrite {
  readonly key: string;
  /** Null if the key is removed. */
  readonly value: Buffer | null;
  readonly lease: string;
  /** Deadline of a lease that must be granted first. Null if the lease already exists. */
  readonly grantMs: number | null;
}

/** Returns one reply for each record. Call it just before the replies leave, because a lock gets `-TIMEOUT` if it is late by then. */
export type RepliesNow = () => readonly Reply[];

export interface TransactionLimits {
  readonly timeoutMs: number;
  readonly maxRequestBytes: number;
}

/** The time from which the TTLs of a transaction count. */
interface Stamp {
  readonly nowMs: number;
  /** The same with microseconds, for TIME. */
  readonly exactMs: number;
  readonly ageMs: () => number;
}

/** The age uses both clocks: the wall clock can step back, and the monotonic clock stops while the machine sleeps. */
function stampOf(exactMs: number): Stamp {
  const nowMs = Math.floor(exactMs);
  const monotonicMs = performance.now();
  return { nowMs, exactMs, ageMs: () => Math.max(Date.now() - nowMs, performance.now() - monotonicMs) };
}

export class LoadRunCompare {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #fetcher: KeyFetcher;
  readonly #limits: TransactionLimits;
  readonly #scripts: ScriptHome;
  readonly #clock: GatewayClock;
  /** Number of transactions that failed because another client had changed a key. */
  conflicts = 0;

  constructor(
    client: EtcdClient,
    range: KeyRange,
    fetcher: KeyFetcher,
    limits: TransactionLimits,
    { scripts, clock }: { readonly scripts: ScriptHome; readonly clock: GatewayClock },
  ) {
    this.#client = client;
    this.#range = range;
    this.#fetcher = fetcher;
    this.#limits = limits;
    this.#scripts = scripts;
    this.#clock = clock;
  }

  /**
   * Executes records as one transaction.
   *
   * @param batch the batch that contains the records
   * @throws EtcdFailure; except for `unknown`, the records were certainly not executed and never will be
   */
  async run(batch: Uint8Array, records: readonly BatchRecord[]): Promise<RepliesNow> {
    const history = new History(this.#client, this.#range);
    try {
      return await this.#run(batch, records, history);
    } finally {
      history.close();
    }
  }

  async #run(batch: Uint8Array, records: readonly BatchRecord[], history: History): Promise<RepliesNow> {
    const untilMs = performance.now() + this.#limits.timeoutMs;
    const keys = [...new Set(records.flatMap(record => record.keys))];
    let fetched = await certainly(this.#fetcher.fetch(keys, false, untilMs));
    let stamp: Stamp | undefined;
    // One shard serves all keys and attempts, because each further lease costs a write.
    const shard = randomShard();
    const leaseOf: LeaseOf = deadlineMs => this.#range.leases.of(deadlineMs, shard);
    const missing = new MissingKeys(
      this.#fetcher,
      history,
      records.flatMap(({ watched }) => watched),
    );
    for (let attempt = 1; attempt <= MAX_ATTEMPTS && performance.now() < untilMs; attempt++) {
      while (await missing.checkUpTo(fetched.revision, untilMs))
        fetched = await certainly(this.#fetcher.fetch(keys, false, untilMs));
      if (stamp === undefined || fetched.nowMs < stamp.nowMs || fetched.nowMs > stamp.nowMs + SAME_STAMP_MS)
        stamp = stampOf(this.#clock.take(records.length));
      const { nowMs } = stamp;
      const run = new KeyRun([...fetched.keys.values()], {
        nowMs,
        lastVersion: fetched.revision,
        marked: missing.unchangedIn(fetched, nowMs),
        seed: Math.floor(Math.random() * SEEDS),
        scripts: this.#scripts,
      });
      const { result, replies } = this.#execute(run, batchOf(batch, records, stamp.exactMs), stamp);
      const writes = writesOf(result, fetched.keys, leaseOf, nowMs);
      if (writes.length === 0) return replies;
      await this.#grantLeases(writes, nowMs, untilMs);
      const response = await this.#commit(keys, fetched, writes, untilMs);
      if (response?.succeeded === true) {
        await this.#removeTraces(writes, response, untilMs);
        return replies;
      }
      this.conflicts++;
      if (attempt > 1) await pause(Math.min(MAX_PAUSE_MS, attempt));
      fetched = await certainly(
        response === null
          ? this.#fetcher.fetch(keys, false, untilMs)
          : this.#fetcher.keysIn(response, untilMs),
      );
    }
    throw new EtcdFailure('refused', 'others keep changing these keys; not executed', 'overloaded');
  }

  #execute(run: KeyRun, batch: Uint8Array, stamp: Stamp): { result: KeyRunResult; replies: RepliesNow } {
    const begunMs = performance.now();
    const result = run.execute(batch);
    const workMs = performance.now() - begunMs;
    return { result, replies: () => withoutLateLocks(result, stamp.ageMs(), workMs) };
  }

  /** Removes the traces that a transaction has written, unless their keys were written again. If this fails, their lease removes them. */
  async #removeTraces(writes: readonly KeyWrite[], { header }: ITxnResponse, untilMs: number): Promise<void> {
    const removals = writes
      .filter(({ value }) => value === TRACE)
      .map(
        ({ key }): ITxnRequest => ({
          compare: [
            { key: this.#range.toEtcd(key), target: 'Mod', result: 'Equal', mod_revision: header.revision },
          ],
          success: [{ request_delete_range: { key: this.#range.toEtcd(key) } }],
        }),
      );
    await Promise.allSettled(
      removals.map(request => this.#client.repeatably(untilMs, (etcd, limit) => etcd.kv.txn(request, limit))),
    );
  }

  #transactionOf(keys: readonly string[], fetched: FetchedKeys, writes: readonly KeyWrite[]): ITxnRequest {
    const compare: ICompare[] = keys.map(key => ({
      key: this.#range.toEtcd(key),
      target: 'Mod',
      result: 'Equal',
      mod_revision: fetched.keys.get(key)?.version ?? 0,
    }));
    const success: IRequestOp[] = writes.map(({ key, value, lease }) =>
      value === null
        ? { request_delete_range: { key: this.#range.toEtcd(key) } }
        : { request_put: { key: this.#range.toEtcd(key), value, lease } },
    );
    const request = { compare, success, failure: this.#fetcher.requestsFor(keys) };
    this.#checkSize(request, keys, writes);
    return request;
  }

  #checkSize(
    { compare, success, failure }: ITxnRequest,
    keys: readonly string[],
    writes: readonly KeyWrite[],
  ): void {
    const operations = (compare?.length ?? 0) + (success?.length ?? 0) + (failure?.length ?? 0);
    let bytes = operations * (OPERATION_BYTES + this.#range.prefix.length);
    for (const key of keys) bytes += 2 * key.length;
    for (const { key, value } of writes) bytes += key.length + (value?.length ?? 0);
    const { maxRequestBytes } = this.#limits;
    if (bytes <= maxRequestBytes) return;
    const message = `a request of ${bytes} bytes: etcd takes up to ${maxRequestBytes}`;
    throw new EtcdFailure('refused', message, 'too-large');
  }

  /** Returns null if a lease ended before it was used. @throws EtcdFailure */
  async #commit(
    keys: readonly string[],
    fetched: FetchedKeys,
    writes: readonly KeyWrite[],
    untilMs: number,
  ): Promise<ITxnResponse | null> {
    const request = this.#transactionOf(keys, fetched, writes);
    try {
      return await this.#client.once(Math.max(untilMs, performance.now() + MIN_COMMIT_MS), (etcd, limit) =>
        etcd.kv.txn(request, limit),
      );
    } catch (error) {
      const failure = failureOf(error);
      if (failure.code === 'lease-gone') return null;
      const isFull = failure.code === 'unknown' && failure.refusal === 'overloaded';
      if (!isFull || !(await this.#isUntouched(writes, fetched, untilMs))) throw failure;
      throw new EtcdFailure('refused', failure.message, failure.refusal);
    }
  }

  /**
   * Returns whether a transaction that got an error was certainly not executed. etcd has replied, so the transaction is finished. If it had
   * been executed, every key that it wrote would have a new version. A key that was missing before and is missing now proves nothing,
   * because another client may have removed it after the write.
   */
  async #isUntouched(writes: readonly KeyWrite[], before: FetchedKeys, untilMs: number): Promise<boolean> {
    try {
      const keys = writes.map(({ key }) => key);
      const now = await this.#fetcher.fetch(
        keys,
        false,
        Math.max(untilMs, performance.now() + MIN_COMMIT_MS),
      );
      if (now.revision === before.revision) return true;
      return keys.some(key => {
        const version = before.keys.get(key)?.version;
        return version !== undefined && now.keys.get(key)?.version === version;
      });
    } catch {
      return false;
    }
  }

  /** Grants the leases that are needed. An existing lease of another transaction with the same deadline can be used too. */
  async #grantLeases(writes: readonly KeyWrite[], nowMs: number, untilMs: number): Promise<void> {
    const leases = new Map<string, number>();
    for (const { lease, grantMs } of writes)
      if (grantMs !== null) leases.set(lease, secondsToLive(grantMs, nowMs));
    await certainly(Promise.all([...leases].map(([ID, TTL]) => this.#grant({ ID, TTL }, untilMs))));
  }

  async #grant(request: ILeaseGrantRequest, untilMs: number): Promise<void> {
    try {
      await this.#client.repeatably(untilMs, (etcd, limit) => etcd.leaseClient.leaseGrant(request, limit));
    } catch (error) {
      if (!(error instanceof Error && error.message.includes('lease already exists'))) throw error;
    }
  }
}

function writesOf(
  { changes, created }: KeyRunResult,
  before: ReadonlyMap<string, StoredKey>,
  leaseOf: LeaseOf,
  nowMs: number,
): KeyWrite[] {
  const writes: KeyWrite[] = [];
  for (const [key, change] of changes) {
    const stored = before.get(key);
    if (change !== null)
      writes.push({ key, value: encodeValue(change.value), ...leaseFor(change.deadlineMs, stored, leaseOf) });
    else if (created.has(key) && !isAlive(stored, nowMs))
      writes.push({ key, value: TRACE, ...leaseFor(nowMs - TRACE_AGE_MS, stored, leaseOf) });
    else if (stored !== undefined) writes.push({ key, value: null, lease: NO_LEASE, grantMs: null });
  }
  return writes;
}

/** Returns the lease for a deadline. An unchanged deadline keeps its lease, which may belong to another program. */
function leaseFor(
  deadlineMs: number,
  stored: StoredKey | undefined,
  leaseOf: LeaseOf,
): Pick<KeyWrite, 'lease' | 'grantMs'> {
  if (deadlineMs === NO_DEADLINE) return { lease: NO_LEASE, grantMs: null };
  if (stored?.deadlineMs === deadlineMs) return { lease: stored.lease, grantMs: null };
  if (deadlineMs > MAX_DEADLINE_MS) {
    throw new EtcdFailure('refused', 'etcd cannot carry an expiry that far in the future', 'not-offered');
  }
  return { lease: leaseOf(deadlineMs), grantMs: deadlineMs };
}

/** Runs work without effects that clients can see. If it fails, nothing was executed. */
async function certainly<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    const { code, message, refusal } = failureOf(error);
    throw new EtcdFailure(code === 'unknown' ? 'refused' : code, message, refusal);
  }
}

const pause = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms * Math.random()));
