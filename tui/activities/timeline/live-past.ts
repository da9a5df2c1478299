/**
 * Records a live cluster while it keeps running, and moves within this past.
 *
 * @module
 */
import type { SessionEvent } from '../../state/session-event.ts';
import type { State } from '../../state/state.ts';
import type { ReplayMove } from '../../state/step.ts';
import { Player } from '../replay/player.ts';
import { Recall } from './recall.ts';
import { TimeLine } from './time-line.ts';

export class LivePast {
  readonly #timeLine = new TimeLine();
  readonly #happen: (sessionEvent: SessionEvent) => void;
  /** Null while the present is shown. */
  #player: Player | null = null;

  constructor(happen: (sessionEvent: SessionEvent) => void) {
    this.#happen = happen;
  }

  get moments(): TimeLine['moments'] {
    return this.#timeLine.moments;
  }

  /** Records the current state of the cluster, even while the past is shown. */
  add(state: State): void {
    const { live, events, tour, lesson, messages } = state.present ?? state;
    const replicas = tour === null ? null : state.replicas;
    this.#timeLine.add({ atMs: Date.now(), picture: live, events, tour, lesson, replicas, messages });
    if (state.present !== null) return;
    this.#player?.stop();
    this.#player = null;
  }

  move(move: ReplayMove): void {
    if (this.moments.length === 0) return;
    this.#player ??= new Player(new Recall(this.#timeLine), this.#happen, () =>
      this.#happen({ kind: 'present' }),
    );
    this.#player.move(move);
  }
}
