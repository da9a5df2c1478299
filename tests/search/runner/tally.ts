/**
 * What one row has done so far.
 *
 * @module
 */
import type { Row } from '../search.ts';
import type { Run } from './protocol.ts';
import type { Sweep } from './sweep.ts';

export interface Failure {
  /** Null if the row did not load. */
  readonly run: Run | null;
  readonly text: string;
  /** Holds the temporary files of the run. */
  readonly folder: string;
}

export class Tally {
  readonly row: Row;
  started = 0;
  passed = 0;
  /** Sum over all processes. A turn that still runs counts with its planned length. */
  spentMs = 0;
  sweep: Sweep | null = null;
  failure: Failure | null = null;
  /** Why this machine cannot run the row. */
  unavailable: string | null = null;
  /** The runs that the deadline has ended. They have neither passed nor failed. */
  readonly cuts: { readonly run: Run; readonly afterMs: number }[] = [];

  constructor(row: Row) {
    this.row = row;
  }

  get verdict(): 'passed' | 'failed' | 'skipped' {
    if (this.failure !== null) return 'failed';
    return this.passed > 0 && this.unavailable === null ? 'passed' : 'skipped';
  }
}
