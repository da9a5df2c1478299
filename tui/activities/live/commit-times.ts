/**
 * Remembers the commit index at the start of each window of the live check, so that the check knows which entries can concern a call.
 *
 * @module
 */
import { clockNs } from './clock.ts';

/** For an older call, the check reads the whole log. */
const MAX_WINDOWS = 1_000;

export class CommitTimes {
  /** The newest comes last. */
  #windows: readonly { readonly atNs: number; readonly commit: number }[] = [];

  note(commit: number): void {
    this.#windows = [...this.#windows, { atNs: clockNs(), commit }].slice(-MAX_WINDOWS);
  }

  /** Returns an index that is not above any entry that was committed after this time. */
  indexAt(timeNs: number): number {
    return Math.max(1, this.#windows.findLast(({ atNs }) => atNs < timeNs)?.commit ?? 1);
  }
}
