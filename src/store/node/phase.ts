/**
 * The phases of a running node, and the one gate that says what each phase allows.
 *
 * - `loading`: the node has not caught up since its start.
 * - `serving`: the node has caught up.
 * - `draining`: the node is about to stop. Its gateway takes no new work, and the node finishes the work in flight.
 * - `differs`: the node's data is known to be wrong. It does not lead until it is rebuilt.
 *
 * @module
 */
import type { Raft } from '../raft/raft.ts';
import type { Environment } from './environment.ts';

export const NODE_PHASES = ['loading', 'serving', 'draining', 'differs'] as const;
export type NodePhase = (typeof NODE_PHASES)[number];

/**
 * The ways in which the data of a node can leave it.
 *
 * - `reply`: replies to reads, writes and blocking commands.
 * - `publish`: messages and key events from the log. A loading node would repeat old ones.
 * - `copy`: snapshots and backups.
 */
export type Activity = 'reply' | 'publish' | 'copy';

const FORBIDDEN: Readonly<Record<'loading' | 'differs', readonly Activity[]>> = {
  loading: ['publish'],
  differs: ['reply', 'publish', 'copy'],
};

export const DIFFERS = 'the data of this node is wrong: use another node until this one is rebuilt';

interface PhaseParts {
  readonly raft: Raft;
  readonly environment: Pick<Environment, 'event'>;
  readonly options: { readonly startPhase: NodePhase };
}

export class Phases {
  readonly #parts: PhaseParts;
  /** False until a linearizable read has shown that this node has caught up. */
  isLoaded: boolean;
  isDraining = false;
  /** Whether several peers agreed on another hash at the last comparison that had a result. */
  #isOutvoted: boolean;
  /** Whether the data did not match its own hash. The peers cannot see this, because they compare only hashes. */
  #isDamaged = false;

  constructor(parts: PhaseParts) {
    this.#parts = parts;
    this.isLoaded = parts.options.startPhase === 'serving';
    this.#isOutvoted = parts.options.startPhase === 'differs';
    this.#changed();
  }

  get current(): NodePhase {
    if (this.differs) return 'differs';
    if (this.isDraining) return 'draining';
    return this.isLoaded ? 'serving' : 'loading';
  }

  allows(activity: Activity): boolean {
    if (this.differs && FORBIDDEN.differs.includes(activity)) return false;
    return this.isLoaded || !FORBIDDEN.loading.includes(activity);
  }

  get differs(): boolean {
    return this.#isOutvoted || this.#isDamaged;
  }

  /** A tie changes nothing, because it does not show which node is wrong. */
  compared({ isDifferent, isTie }: { readonly isDifferent: boolean; readonly isTie?: true }): void {
    if (isTie !== true) this.#isOutvoted = isDifferent;
    this.#changed();
  }

  foundDamage(index: number): void {
    this.#isDamaged = true;
    this.#changed();
    this.#parts.environment.event({ code: 'data-damaged', index });
  }

  /** Called when a snapshot of the leader has replaced the state. */
  rebuilt(): void {
    this.#isOutvoted = false;
    this.#isDamaged = false;
    this.#changed();
  }

  #changed(): void {
    this.#parts.raft.mayCampaign = !this.differs;
  }
}
