/**
 * Stores the time at which a key expires in the id of its etcd lease.
 *
 * etcd counts leases in whole seconds and restarts them when its leader changes. The lease id therefore contains the deadline in
 * milliseconds, and etcd returns this id with each key. etcd removes the key a little after the deadline; until then the gateway
 * treats the key as missing. A lease is never revoked, because another gateway may be about to use it.
 *
 * ```
 * 63 bits = 13 bits of the prefix, 8 bits shard, 42 bits deadline in ms since 1970 (until the year 2109)
 *         = 19 bits MARK, 44 bits deadline (until the year 2527): later deadlines, and keys that releases up to 0.17.0 stored without a user
 * ```
 *
 * For each put, etcd checks that the user may write every key of the lease (`checkLeasePuts` in etcd 3.6's server/etcdserver/apply/auth.go).
 * So prefixes do not share leases, and the keys of one deadline spread over shards.
 *
 * @module
 */
import { createHash, randomInt } from 'node:crypto';

const DEADLINE_BITS = 44n;
const MARK = 0x5a3c7n;
/** Latest deadline that fits into a lease id. */
export const MAX_DEADLINE_MS = 2 ** Number(DEADLINE_BITS) - 1;
/** Minimum time between a key's deadline and its removal by etcd, if all clocks agree. */
const SLACK_SECONDS = 1;
/** Longest lease that etcd grants. */
const MAX_TTL_SECONDS = 9_000_000_000;

/** The lease id of a key without a deadline. */
export const NO_LEASE = '0';

/** @param deadlineMs integer up to `MAX_DEADLINE_MS` */
export function leaseOfDeadline(deadlineMs: number): string {
  return ((MARK << DEADLINE_BITS) | BigInt(deadlineMs)).toString();
}

/** Returns null if the lease was not created by this program. */
export function deadlineOfLease(lease: string): number | null {
  const id = BigInt(lease);
  return id >> DEADLINE_BITS === MARK ? Number(id & ((1n << DEADLINE_BITS) - 1n)) : null;
}

const SHORT_DEADLINE_BITS = 42n;
const MARK_BITS = 21;
const SHARD_BITS = 8n;
/**
 * No shard has this bit. The ids that etcd chooses have it from 2022 to 2039, because they contain the time at which their member started
 * (pkg/idutil/id.go). So the lease of another program does not look like a deadline.
 */
const ETCD_BIT = 1n << 5n;

export const randomShard = (): bigint => BigInt(randomInt(2 ** Number(SHARD_BITS))) & ~ETCD_BIT;

/** Lease ids of the keys with one prefix. */
export class DeadlineLeases {
  /** The bits of the prefix, with the one shard that releases up to 0.17.0 stored for a user. */
  readonly #mark: bigint;

  constructor(prefix: string) {
    this.#mark = markOf(prefix);
  }

  of(deadlineMs: number, shard: bigint): string {
    const deadline = BigInt(deadlineMs);
    if (deadline >> SHORT_DEADLINE_BITS > 0n) return leaseOfDeadline(deadlineMs);
    const sharded = ((this.#mark >> SHARD_BITS) << SHARD_BITS) | shard;
    return (((isFree(sharded) ? sharded : this.#mark) << SHORT_DEADLINE_BITS) | deadline).toString();
  }

  /** Returns null if the lease belongs to another program or prefix. */
  deadlineOf(lease: string): number | null {
    const id = BigInt(lease);
    const mark = id >> SHORT_DEADLINE_BITS;
    const isShard = mark >> SHARD_BITS === this.#mark >> SHARD_BITS && (mark & ETCD_BIT) === 0n;
    const isOwn = mark === this.#mark || (isShard && isFree(mark));
    return isOwn ? Number(id & ((1n << SHORT_DEADLINE_BITS) - 1n)) : deadlineOfLease(lease);
  }
}

/** Ids that begin like `MARK` have the other format, and the id 0 means no lease. */
const isFree = (mark: bigint): boolean =>
  mark !== 0n && mark >> (DEADLINE_BITS - SHORT_DEADLINE_BITS) !== MARK;

function markOf(prefix: string): bigint {
  const digest = createHash('sha256').update(prefix, 'latin1').digest();
  const mark = BigInt(digest.readUInt32BE(0) >>> (32 - MARK_BITS));
  return isFree(mark) ? mark : 1n;
}

/** Duration for which the lease of a deadline is granted, in seconds. */
export function secondsToLive(deadlineMs: number, nowMs: number): number {
  return Math.min(MAX_TTL_SECONDS, Math.max(1, Math.ceil((deadlineMs - nowMs) / 1000)) + SLACK_SECONDS);
}
