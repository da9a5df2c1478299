/**
 * Entries on their way from the log into a message.
 *
 * @module
 */
import type { Entry } from '../types/entry.ts';
import type { RaftLog } from './log.ts';

const NO_ENTRIES: readonly Entry[] = [];

/** Checks the error code, because the storage has its own error classes. */
const isCompacted = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'log-compacted';

/** Consecutive entries of a log. Only `read` creates a slice, so its holder can send nothing that the log does not have. */
export class LogSlice {
  readonly prevLogIndex: number;
  readonly #entries: readonly Entry[];

  private constructor(prevLogIndex: number, entries: readonly Entry[]) {
    this.prevLogIndex = prevLogIndex;
    this.#entries = entries;
  }

  /** Returns as many entries in `[from, to)` as fit, or undefined if compaction has removed them. */
  static read(log: RaftLog, from: number, to: number, maxBytes: number): LogSlice | undefined {
    if (from === to) return new LogSlice(from - 1, NO_ENTRIES);
    // Detect compacted entries without the cost of an exception. This runs for every reply of a member that waits for a snapshot.
    if (from < Math.min(to, log.firstIndex)) return undefined;
    try {
      return new LogSlice(from - 1, log.entries(from, to, maxBytes));
    } catch (error) {
      if (isCompacted(error)) return undefined;
      throw error;
    }
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }
}
