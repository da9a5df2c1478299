/**
 * Outcome of a batch from a gateway. The engine passes it on unchanged.
 *
 * `refused` is certain: no copy of the batch was or will be executed. `unknown`: the batch may have been executed, or may still be.
 *
 * @module
 */
import type { Reply } from '../../kv/replies/reply.ts';

/** Identifier that the gateway chooses. It is never used twice at the same time. */
export type BatchId = number;

export type RefusalCode =
  | 'no-leader'
  | 'no-quorum'
  | 'not-leader'
  | 'read-only'
  | 'overloaded'
  | 'too-large'
  | 'not-offered'
  | 'stopping'
  | 'differs'
  | 'loading';

export type Outcome =
  | {
      readonly kind: 'done';
      readonly id: BatchId;
      readonly replies: readonly Reply[];
      readonly index: number;
      readonly term: number;
    }
  | { readonly kind: 'refused'; readonly id: BatchId; readonly code: RefusalCode; readonly message: string }
  | { readonly kind: 'unknown'; readonly id: BatchId; readonly message: string };

/** `linearizable` uses ReadIndex. `lease` uses the leader's lease, which depends on clocks. `stale` reads this replica without any check. */
export type ReadConsistency = 'linearizable' | 'lease' | 'stale';

/** Arguments of one command, beginning with its name. Each character is one byte (latin1). */
export type CommandArguments = readonly string[];

export function refused(id: BatchId, code: RefusalCode, message: string): Outcome {
  return { kind: 'refused', id, code, message };
}

export function unknown(id: BatchId, message: string): Outcome {
  return { kind: 'unknown', id, message };
}
