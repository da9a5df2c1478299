/**
 * Leader: counts its offers of the leadership to each voter, so that a retry chooses another voter.
 *
 * An offer that succeeds ends the term, so all earlier offers of the term have failed. The leader cannot see why. For example, the voter may
 * have applied its own demotion, which a leader with a full disk cannot apply.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { RaftId } from '../../raft/types/ids.ts';

export class Successors {
  readonly #raft: Raft;
  readonly #offers = new Map<RaftId, number>();
  #term = 0;

  constructor(raft: Raft) {
    this.#raft = raft;
  }

  /** Returns the voters that have had the fewest offers in this term, in the given order. */
  leastTried(voters: readonly RaftId[]): readonly RaftId[] {
    const fewest = Math.min(...voters.map(id => this.#offersTo(id)));
    return voters.filter(id => this.#offersTo(id) === fewest);
  }

  /** Starts a transfer. */
  offer(to: RaftId): void {
    if (this.#term !== this.#raft.term) this.#offers.clear();
    this.#term = this.#raft.term;
    this.#offers.set(to, this.#offersTo(to) + 1);
    this.#raft.transferLeadership(to);
  }

  #offersTo(id: RaftId): number {
    return this.#term === this.#raft.term ? (this.#offers.get(id) ?? 0) : 0;
  }
}
