/**
 * Keeps a node from granting a lock that has expired, or nearly, on its way through the log. The leader stamps a batch before the commit, and a
 * stall or an election can delay the commit by seconds. Two clients would then hold the same lock.
 *
 * @module
 */
import { error, type Reply } from '../kv/replies/reply.js';
import type { AppliedBatch } from '../kv/state-machine.js';

/** Shorter delays are within the accuracy of the clocks. */
const LATE_MS = 500;

const LOCK_LATE = error('TIMEOUT outcome unknown: half of the TTL had passed before the reply');

/** @param waitedMs time from the stamp of the batch until this node began to execute it */
export function withoutLateLocks({ replies, locks = [] }: AppliedBatch, waitedMs: number): readonly Reply[] {
  if (waitedMs < LATE_MS) return replies;
  const late = new Set(locks.filter(({ ttlMs }) => waitedMs > ttlMs / 2).map(({ record }) => record));
  return replies.map((reply, record) => (late.has(record) ? LOCK_LATE : reply));
}
