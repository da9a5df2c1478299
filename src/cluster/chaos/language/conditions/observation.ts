/**
 * What one check of a condition has found.
 *
 * @module
 */
import type { HistoryGaps } from '../../../../contract/calls/script-call.ts';
import type { Caller } from '../execution/session-clients.ts';
import { quoteBytes } from '../quote.ts';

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

/** The program is not to blame for a value that the repetition of an early write may explain. */
export const withDoubt = (observation: Observation, { clients: { doubtedKey } }: Caller): Observation =>
  observation.holds || doubtedKey === null
    ? observation
    : undecided(
        `${observation.seen}, but the first write of ${quoteBytes(doubtedKey)} was sent twice, and may have taken effect late: begin the script with \`wait until leader\``,
      );

/** A number that a condition compares, and that `let` stores. */
export interface Reading {
  readonly value: number;
  /** False if there is no such number, for the reason in `seen`. */
  readonly isKnown: boolean;
  readonly seen: string;
}

export const unknown = (seen: string): Reading => ({ value: 0, isKnown: false, seen });
