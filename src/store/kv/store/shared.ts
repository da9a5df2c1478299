/**
 * State that the databases of a store share: log time, change count, observer and the snapshot in progress.
 *
 * @module
 */

import type { ChangeObserver } from './change-observer.ts';
import type { KeyTable } from './key-table.ts';
import type { ReadHorizon } from './read-horizon.ts';
import type { RollbackLog } from './rollback-log.ts';
import type { Tally } from './tally.ts';
import type { WaitedKeys } from './waited-keys.ts';
import type { WatchVersions } from './watch-versions.ts';

/** A snapshot in progress. The store passes it each entry that it has not captured yet, before that entry changes. */
export interface EntryCapture {
  readonly id: number;
  capture(table: KeyTable, slot: number, store: { readonly database: number }): void;
}

export interface Shared {
  /** Receives key changes; null if there is no observer. */
  observer: ChangeObserver | null;
  /** Null while the state has no blocked clients. */
  waited: WaitedKeys | null;
  /** Name of the command being executed, for the observer. */
  cause: string;
  /** Arguments of the command being executed. */
  args: readonly string[];
  /** Log time in ms, the only clock for deadlines. */
  nowMs: number;
  /** The microsecond within `nowMs` that the next TIME shows, from 0 to 999. */
  micros: number;
  /** Difference between log time and Unix time in ms (log time minus Unix time). */
  aheadMs: number;
  /** Number of changes so far. The next change gets the next number as its version. */
  changeCount: number;
  /** The snapshot in progress, or null. */
  capture: EntryCapture | null;
  /** Tracks the changes of the record being executed. Null if no limit can stop that record half way. */
  undo: RollbackLog | null;
  /** Whether a write is paused. That write may hold open collections, so none is closed. Reads open none either, which keeps the limit. */
  isPaused: boolean;
  readonly watchVersions: WatchVersions;
  readonly horizon: ReadHorizon;
  readonly tally: Tally;
}
