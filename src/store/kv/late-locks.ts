/**
 * Keeps a node or an etcd gateway from granting a lock that has expired, or nearly, before its reply. A stall or an election can delay a commit
 * by seconds, and two clients would then hold the same lock. A new stamp cannot help: the write is committed, and other clients may have seen
 * the lock.
 *
 * @module
 */
import type { AppliedBatch } from './applied-batch.ts';
import { error, type Reply } from './replies/reply.ts';

/** Shorter delays are within the accuracy of the clocks. */
const LATE_MS = 500;

const LOCK_LATE = error('TIMEOUT outcome unknown: half of the TTL had passed before the reply');

/**
 * Returns the replies of a batch, with `-TIMEOUT` for each late lock.
 *
 * A record that has also done other work keeps its reply (`execution/record-locks.ts`). The reply may hold the only copy of a popped job.
 *
 * @param ageMs time since the stamp of the batch
 * @param workMs part of that time in which the batch was executed. As in Redis, the work of a script or transaction may use up its own lock, so
 * this time does not count for a single record.
 */
export function withoutLateLocks(
  { replies, locks = [] }: Pick<AppliedBatch, 'replies' | 'locks'>,
  ageMs: number,
  workMs: number,
): readonly Reply[] {
  const waitedMs = replies.length === 1 ? ageMs - workMs : ageMs;
  if (waitedMs < LATE_MS) return replies;
  const checked = [...replies];
  for (const { record, ttlMs } of locks) if (waitedMs > ttlMs / 2) checked[record] = LOCK_LATE;
  return checked;
}
