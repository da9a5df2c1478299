/**
 * Leader: remembers which forwarded batches it has appended in its term, so that a resent batch does not enter the log twice.
 *
 * This only saves work. The state machine skips a second copy in any case, such as one that an earlier leader has appended.
 *
 * @module
 */
import { WINDOW_BATCHES } from '../../kv/duplicates.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { Arrival } from './large-batches.ts';

interface Origin {
  readonly epoch: number;
  /** Each appended sequence number stands at its remainder by the length. An origin has fewer batches in flight than that. */
  readonly sequences: Float64Array;
}

export class AppendedBatches {
  readonly #origins = new Map<RaftId, Origin>();
  #term = 0;

  /** Records a batch that the leader is about to append. @returns false if the leader has appended the batch before */
  add({ from, epoch, sequence }: Arrival, term: number): boolean {
    if (term !== this.#term) this.#origins.clear();
    this.#term = term;
    let origin = this.#origins.get(from);
    if (origin?.epoch !== epoch) {
      origin = { epoch, sequences: new Float64Array(WINDOW_BATCHES).fill(-1) };
      this.#origins.set(from, origin);
    }
    if (origin.sequences[sequence % WINDOW_BATCHES] === sequence) return false;
    origin.sequences[sequence % WINDOW_BATCHES] = sequence;
    return true;
  }

  has(from: RaftId, epoch: number, sequence: number, term: number): boolean {
    const origin = term === this.#term ? this.#origins.get(from) : undefined;
    return origin?.epoch === epoch && origin.sequences[sequence % WINDOW_BATCHES] === sequence;
  }

  /** Forgets a batch that the log has not accepted. */
  remove({ from, sequence }: Arrival): void {
    const origin = this.#origins.get(from);
    if (origin !== undefined) origin.sequences[sequence % WINDOW_BATCHES] = -1;
  }
}
