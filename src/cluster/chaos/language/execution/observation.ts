/**
 * What one check of a condition has found.
 *
 * @module
 */
import type { HistoryGaps } from '../../../../contract/calls/script-call.ts';

export interface Observation {
  readonly holds: boolean;
  /** Set if the evidence shows neither the condition nor its opposite. `holds` is then false. */
  readonly isUndecided?: boolean;
  /** Set if an external program has not shown any role yet. A poll goes on, and a later check decides. */
  readonly isEarly?: boolean;
  /** The observation in words, for the error message of a failed expectation. */
  readonly seen: string;
  /** The checker's proof that a history is not linearizable, for a report. */
  readonly proof?: unknown;
  /** What a check of the history has not covered. */
  readonly gaps?: HistoryGaps;
}

export const undecided = (seen: string): Observation => ({ holds: false, isUndecided: true, seen });
