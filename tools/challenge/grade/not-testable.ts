/**
 * The error for a hand-in that cannot be tested.
 *
 * @module
 */
import type { WhyUntested } from './grade.ts';

/** Its message stands in the table. It never leads to a failing grade. */
export class NotTestable extends Error {
  override readonly name = 'NotTestable';
  readonly code = 'not-testable';
  readonly why: WhyUntested;

  constructor(message: string, why: WhyUntested = 'no program') {
    super(message);
    this.why = why;
  }
}
