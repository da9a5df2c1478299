/**
 * Paces the removal of expired keys. A log entry removes only some of them, so the leader appends empty entries, one round after the other,
 * until none is left.
 *
 * A round has one entry, so that clients hardly wait. Rounds grow only while clients add data faster than the rounds remove it.
 *
 * @module
 */
import type { StateMachine } from '../../kv/state-machine.ts';
import type { Raft } from '../../raft/raft.ts';

/** If clients outrun even such rounds, the data limit refuses their writes until the rounds have caught up. */
const ROUND_ENTRIES_MAX = 64;

export class ExpiryBacklog {
  readonly #raft: Raft;
  readonly #machine: StateMachine;
  /** The last round: the position of its last entry, its size, and the size of the data before it. */
  #round = { term: 0, index: 0, entries: 0, dataBytes: 0 };
  /** The log has refused the last round, for example during a transfer of the leadership. */
  #isRefused = false;

  constructor(raft: Raft, machine: StateMachine) {
    this.#raft = raft;
    this.#machine = machine;
  }

  /** Whether the next round should begin without waiting for another input. */
  get hasWork(): boolean {
    return !this.#isRefused && this.#isBetweenRounds() && this.#machine.hasExpiredKeys;
  }

  /** Begins a round if one is due. @param append appends one empty entry; returns false if the log refuses it */
  work(append: () => boolean): void {
    if (!this.#isBetweenRounds()) return;
    const last = this.#round;
    if (!this.#machine.hasExpiredKeys) {
      last.entries = 0;
      return;
    }
    const dataBytes = this.#machine.byteSize;
    const wanted = dataBytes > last.dataBytes ? 2 * last.entries : last.entries - 1;
    const limit = Math.max(1, Math.min(wanted, ROUND_ENTRIES_MAX));
    let entries = 0;
    while (entries < limit && append()) entries++;
    this.#isRefused = entries === 0;
    this.#round = { term: this.#raft.term, index: this.#raft.lastIndex, entries, dataBytes };
  }

  #isBetweenRounds(): boolean {
    const { role, term } = this.#raft;
    if (role !== 'leader') return false;
    return this.#round.term !== term || this.#round.index <= this.#machine.lastApplied;
  }
}
