/**
 * Removes the expired keys that etcd would keep for too long. A new leader of etcd restarts every lease at its full length, so other programs could
 * read an expired key for a whole TTL more. After each election, the sweeper therefore lists the deadlines of the keys, and removes each key on time.
 *
 * @module
 */
import { EtcdFailure } from './etcd-failure.ts';
import type { KeyDeadline, Keyspace } from './keyspace.ts';
import type { Reader } from './reader.ts';

const INTERVAL_MS = 1_000;
/** The sweeper leaves a key for this time after its deadline, as its lease does. */
const SLACK_MS = 1_000;
/** The sweeper fetches the keys with their values, which may be large. */
const KEYS_AT_ONCE = 32;

interface SweeperParts {
  readonly keyspace: Keyspace;
  readonly reader: Reader;
  /** The highest Raft term that a member of etcd reports, or 0 if no member replies. */
  readonly term: () => number;
  readonly timeoutMs: number;
}

export class ExpirySweeper {
  readonly #parts: SweeperParts;
  /** Term in which the deadlines were listed. The gateway does not know of the elections before its start, so it lists them then too. */
  #listedTerm = 0;
  /** The latest deadline comes first. */
  #deadlines: KeyDeadline[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(parts: SweeperParts) {
    this.#parts = parts;
  }

  /** Sweeps regularly until `close`. */
  start(): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => void this.#sweep().then(() => this.start()), INTERVAL_MS).unref();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async #sweep(): Promise<void> {
    try {
      await this.#listAfterElection();
      await this.#removeOverdue();
    } catch (error) {
      // The next sweep tries again.
      if (!(error instanceof EtcdFailure)) throw error;
    }
  }

  async #listAfterElection(): Promise<void> {
    const term = this.#parts.term();
    if (term === 0 || term === this.#listedTerm) return;
    const deadlines = await this.#parts.keyspace.deadlines(this.#parts.timeoutMs);
    this.#deadlines = deadlines.sort((a, b) => b.deadlineMs - a.deadlineMs);
    this.#listedTerm = term;
  }

  async #removeOverdue(): Promise<void> {
    const overdueMs = Date.now() - SLACK_MS;
    for (;;) {
      const overdue = this.#deadlines
        .slice(-KEYS_AT_ONCE)
        .filter(({ deadlineMs }) => deadlineMs <= overdueMs);
      if (overdue.length === 0) return;
      await this.#parts.reader.removeIfExpired(overdue.map(({ key }) => key));
      this.#deadlines.length -= overdue.length;
    }
  }
}
