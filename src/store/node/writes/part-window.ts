/**
 * Leader: decides when the next part of a large batch may enter the log.
 *
 * A small batch waits for all parts before it in the log. So only a few parts may wait for a disk or a processor. Parts that only travel
 * delay nobody. They do not count from the leader's own sync until one round trip after their append.
 *
 * A replica keeps the parts of only one batch, and a first part discards them. If the replicas postpone a last part (`fresh-stamps.ts`)
 * after the next batch has begun, all unapplied large batches therefore enter the log again, from their first parts and one at a time.
 *
 * @module
 */

import type { StateMachine } from '../../kv/state-machine.ts';
import type { Raft } from '../../raft/raft.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import { shrinkable } from '../../thresholds.ts';
import type { RoundTrips } from '../clock/round-trips.ts';
import { type Environment, keysMsOf } from '../environment.ts';

/** Number of full parts that may wait for disks and processors. With more, small batches would wait longer. With fewer, disks would idle. */
const PARTS_AHEAD = 4;
/** Number of full parts that may be unapplied, including those that travel. Further parts wait. */
let MAX_PARTS = 128;

shrinkable(size => {
  MAX_PARTS = size(MAX_PARTS, 8);
});

/** A large batch whose last part is not in the log yet. */
export interface OpenBatch {
  readonly from: RaftId;
  readonly data: Uint8Array;
  /** Position in `data` at which the next part begins. */
  readonly start: number;
  readonly isRetry: boolean;
}

interface Part {
  readonly index: number;
  readonly bytes: number;
  /** Time at which the replies of a majority could be back. */
  readonly dueMs: number;
  /** The batch that ends with this part. */
  readonly completes: OpenBatch | null;
}

export interface PartWindowParts {
  readonly raft: Raft;
  readonly machine: StateMachine;
  readonly environment: Environment;
  readonly roundTrips: RoundTrips;
  /** Size above which a batch counts as large. It enters the log in parts of this size. */
  readonly largeBytes: number;
}

/** Valid for one term, because parts of an earlier term are never completed. */
export class PartWindow {
  readonly term: number;
  readonly #parts: PartWindowParts;
  #unapplied: Part[] = [];
  /** Only the first of these batches can have parts in the log. */
  #open: OpenBatch[] = [];
  /** No batch begins until the log is applied up to this index. */
  #retryIndex = 0;
  /** The batches of postponed parts up to this index have been opened again. */
  #reopenedIndex = 0;

  constructor(parts: PartWindowParts) {
    this.#parts = parts;
    this.term = parts.raft.term;
  }

  /** The batch that must continue before a new one begins. */
  get open(): OpenBatch | undefined {
    return this.#open[0];
  }

  get hasRoom(): boolean {
    const { raft, machine, environment, largeBytes } = this.#parts;
    if (machine.lastApplied < this.#retryIndex) return false;
    this.releaseApplied();
    const nowMs = keysMsOf(environment);
    const { commitIndex, storedIndex } = raft;
    let allBytes = 0;
    let waitingBytes = 0;
    for (const { index, bytes, dueMs } of this.#unapplied) {
      const isTravelling = index > commitIndex && index <= storedIndex && nowMs < dueMs;
      allBytes += bytes;
      if (!isTravelling) waitingBytes += bytes;
    }
    return waitingBytes < PARTS_AHEAD * largeBytes && allBytes < MAX_PARTS * largeBytes;
  }

  /** Frees the bytes of the batches that need no retry any more. */
  releaseApplied(): void {
    const { lastApplied } = this.#parts.machine;
    this.#unapplied = this.#unapplied.filter(({ index }) => index > lastApplied);
  }

  /** Records that the newest log entry is the next part of `batch`, which is `open` or a new batch. */
  appended(batch: OpenBatch): void {
    const { raft, environment, roundTrips, largeBytes } = this.#parts;
    const end = Math.min(batch.start + largeBytes, batch.data.length);
    const isLast = end === batch.data.length;
    this.#unapplied.push({
      index: raft.lastIndex,
      bytes: end - batch.start,
      dueMs: keysMsOf(environment) + roundTrips.toMajorityMs,
      completes: isLast ? batch : null,
    });
    this.#open.shift();
    if (!isLast) this.#open.unshift({ ...batch, start: end });
    else if (batch.isRetry) this.closeUntilApplied();
  }

  /** Lets no batch begin until the newest log entry is applied. */
  closeUntilApplied(): void {
    this.#retryIndex = this.#parts.raft.lastIndex;
  }

  /** Handles a postponed last part. @returns whether the replicas keep its earlier parts, so that only this part must be appended again */
  postponed(index: number): boolean {
    if (index <= this.#reopenedIndex) return false;
    if (this.#unapplied.every(part => part.index <= index)) return true;
    const complete = this.#unapplied
      .filter(part => part.index >= index)
      .flatMap(part => part.completes ?? []);
    this.#open = [...complete, ...this.#open].map(({ from, data }) => ({
      from,
      data,
      start: 0,
      isRetry: true,
    }));
    this.#reopenedIndex = this.#parts.raft.lastIndex;
    return false;
  }
}
