/**
 * The result of applying one log entry.
 *
 * @module
 */
import type { BatchHeader } from './batch/batch.ts';
import type { Reply } from './replies/reply.ts';

/**
 * - `applied`: the batch was executed; `replies[i]` answers record i. If the entry became full, the replies of its last records are `DEFERRED`.
 *   If a predecessor is incomplete (`batch/predecessors.ts`), all replies are.
 * - `duplicate`: the batch was executed before, or is too old to tell. Nothing was executed and there are no replies.
 * - `empty`: the entry carries no batch.
 * - `malformed`: the bytes are not a valid batch. Nothing was executed.
 * - `postponed`: the batch has waited behind long work (`fresh-stamps.ts`). Nothing was executed, and a later copy is no duplicate.
 * - `paused`: a part of the batch is still to be executed. `resume` continues it.
 */
export type BatchOutcome = 'applied' | 'duplicate' | 'empty' | 'malformed' | 'postponed' | 'paused';

export interface AppliedBatch {
  readonly outcome: BatchOutcome;
  /** Header of the batch; null unless the outcome is `applied` or `duplicate`. */
  readonly header: BatchHeader | null;
  readonly replies: readonly Reply[];
  /** The records that have taken a lock. Absent if there are none. */
  readonly locks?: readonly TakenLock[];
}

/** A record has set missing keys with a deadline, as `SET NX PX` does, and has changed nothing else. */
export interface TakenLock {
  readonly record: number;
  readonly ttlMs: number;
}
