/**
 * Leader: finds out which members work at this moment. The leader appends an empty entry and sees who stores it.
 *
 * A member that stores the entry runs, is reachable in both directions, has the whole log and can write to its disk. The flags of the
 * quorum check show none of this: they are cleared at each check, and stay set for a while after a member has died.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import { EMPTY_DATA } from '../../raft/types/entry.ts';
import { RaftError } from '../../raft/types/errors.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { ResolvedOptions } from '../driver-options.ts';

/** A busy machine may delay a healthy member for longer than a short election timeout. */
const MIN_TIMEOUT_MS = 2_000;

export interface RollCallParts {
  readonly raft: Raft;
  readonly clock: { readonly tick: number };
  readonly options: Pick<ResolvedOptions, 'electionTicks' | 'tickMs'>;
}

/** Valid only while this node stays the leader. */
export class RollCall {
  /** Time that the members have to store the entry. */
  readonly timeoutTicks: number;
  readonly #parts: RollCallParts;
  #entry: { readonly index: number; readonly deadlineTick: number } | null = null;

  constructor(parts: RollCallParts) {
    const { electionTicks, tickMs } = parts.options;
    this.#parts = parts;
    this.timeoutTicks = Math.max(electionTicks, Math.ceil(MIN_TIMEOUT_MS / tickMs));
  }

  get hasTimedOut(): boolean {
    return this.#entry !== null && this.#parts.clock.tick >= this.#entry.deadlineTick;
  }

  /** Returns the members that have stored the entry so far. The first call appends the entry. */
  poll(): readonly RaftId[] {
    if (this.#entry === null) this.#append();
    const index = this.#entry?.index ?? Number.POSITIVE_INFINITY;
    const { progress } = this.#parts.raft.status();
    return progress.filter(({ match }) => match >= index).map(({ id }) => id);
  }

  #append(): void {
    const { raft, clock } = this.#parts;
    if (appendEmptyEntry(raft))
      this.#entry = { index: raft.lastIndex, deadlineTick: clock.tick + this.timeoutTicks };
  }
}

/** Returns false if the leader has dropped the entry, as it does during a transfer. The caller then retries. */
export function appendEmptyEntry(raft: Raft): boolean {
  try {
    raft.propose(EMPTY_DATA);
    return true;
  } catch (error) {
    if (error instanceof RaftError && error.code === 'proposal-dropped') return false;
    throw error;
  }
}
