/**
 * Read access of the core to the durable log. The driver's storage implements this interface; the core never writes.
 *
 * @module
 */
import type { Entry } from '../types/entry.ts';
import type { HardState } from '../types/message.ts';
import type { ConfState, Snapshot } from '../types/snapshot.ts';

export interface LogReader {
  /** Hard state and membership found at start. The hard state is null if nothing was stored yet. */
  initialState(): { readonly hardState: HardState | null; readonly confState: ConfState };
  /** Index of the first entry that is still stored, which is the last index of the snapshot + 1. */
  firstIndex(): number;
  /** Index of the last durable entry, or of the snapshot if there are no entries. */
  lastIndex(): number;
  /** Term of the entry at `index`. It is known from `firstIndex() - 1` to `lastIndex()`, and `undefined` outside this range. */
  term(index: number): number | undefined;
  /**
   * Returns the entries in `[from, to)`, limited to the longest prefix of at most `maxBytes`, but at least one entry.
   * @throws an error whose `code` is `log-compacted` if `from` < firstIndex()
   */
  entries(from: number, to: number, maxBytes: number): readonly Entry[];
  /** Returns the newest snapshot that can be sent, or null while it is being created. The core then asks again later. */
  snapshot(): Snapshot | null;
}
