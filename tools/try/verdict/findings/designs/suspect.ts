/**
 * An operation that looks like a mistake, with what the record says about it.
 *
 * @module
 */
import type { ProgramOperation } from '../operation.ts';
import type { Replayed } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';

export interface Retry {
  readonly operation: ProgramOperation;
  readonly effect: Replayed;
}

export interface Suspect {
  readonly record: ProgramRecord;
  readonly operation: ProgramOperation;
  readonly effect?: Replayed | undefined;
  readonly retry?: Retry | undefined;
  /** For a pop: whether the program writes the element to another key in a run without faults. */
  readonly isHalfOfMove?: boolean;
  /** For a lock: what its holder wrote after it had expired. */
  readonly lateWrites?: readonly ProgramOperation[];
}

export type Repeated = Suspect & { readonly retry: Retry };
