/**
 * Description of a snapshot: its position in the log and the members at that position. The driver handles the bytes.
 *
 * @module
 */
import type { RaftId } from './ids.ts';

/** Membership as stored in snapshots. `outgoing` is non-empty only in joint consensus. */
export interface ConfState {
  readonly voters: readonly RaftId[];
  readonly outgoing: readonly RaftId[];
  readonly learners: readonly RaftId[];
  readonly learnersNext: readonly RaftId[];
  readonly autoLeave: boolean;
}

export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
}
