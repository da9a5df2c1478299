/**
 * Records a live cluster while it keeps running, and moves the cursor within this past.
 *
 * @module
 */

import type { RecordedElection } from '../../../src/cluster/common/actions/recorded-election.ts';
import { electionStages } from '../../../src/explain/view/election-stages.ts';
import { type ClusterView, pictureOf } from '../../state/picture.ts';
import { ringReplicas } from '../../state/replicas.ts';
import type { SessionEvent } from '../../state/session-event.ts';
import type { State } from '../../state/state.ts';
import type { ReplayMove } from '../../state/step.ts';
import { Player } from '../replay/player.ts';
import { Recall } from './recall.ts';
import { TimeLine } from './time-line.ts';

export class LivePast {
  readonly #timeLine = new TimeLine();
  readonly #happen: (sessionEvent: SessionEvent) => void;
  readonly #now: () => number;
  /** Null while the present is shown. */
  #player: Player | null = null;
  #newest: State | null = null;
  #election: RecordedElection | null = null;
  /** The stage of that election at which the tour waits. */
  #waitsAt: number | undefined;

  /** @param now returns milliseconds since the epoch */
  constructor(happen: (sessionEvent: SessionEvent) => void, now = (): number => Date.now()) {
    this.#happen = happen;
    this.#now = now;
  }

  /** The moments that the cluster has reported, without the stages of elections. */
  get moments(): TimeLine['moments'] {
    return this.#timeLine.moments.filter(({ stage }) => stage === undefined);
  }

  /** Records the current state of the cluster, even while the past is shown. */
  add(state: State): void {
    this.#newest = state;
    this.#timeLine.add(this.#viewOf(state));
    if (state.present === null) this.stop();
  }

  addElection(record: RecordedElection): void {
    this.#timeLine.addElection(record);
    this.#election = record;
    this.#waitsAt = undefined;
  }

  /** Begins the slow replay of the newest election. @param waitsAt the stage at which it stays, until `endReplay` */
  replay(waitsAt?: number): void {
    this.#waitsAt = waitsAt;
    this.#openReplay(0, true);
  }

  endReplay(): void {
    this.#waitsAt = undefined;
    if (this.#player?.isSlowReplay === true) this.#happen({ kind: 'present' });
  }

  move(move: ReplayMove): void {
    if (this.#player !== null) this.#player.move(move);
    else if (move === 'stage-back' && this.#election !== null)
      this.#openReplay(electionStages(this.#election).length - 1, false);
    else this.#open()?.move(move);
  }

  stop(): void {
    this.#player?.stop();
    this.#player = null;
  }

  #viewOf(state: State): ClusterView {
    const present = state.present ?? state;
    const { events, tour, lesson, messages } = present;
    const replicas = ringReplicas(state.replicas, tour?.key ?? state.followedKey);
    return { atMs: this.#now(), picture: pictureOf(present), events, tour, lesson, replicas, messages };
  }

  /** Puts the cursor on exactly what the screen shows. Returns null before the first status. */
  #open(): Player | null {
    if (this.#newest !== null) this.#timeLine.add(this.#viewOf(this.#newest), true);
    if (this.#timeLine.moments.length === 0) return null;
    this.#player ??= new Player(new Recall(this.#timeLine), this.#happen, lastReplay => {
      if (this.#waitsAt === undefined) this.#happen({ kind: 'present', lastReplay });
      else this.#openReplay(this.#waitsAt, false);
    });
    return this.#player;
  }

  #openReplay(at: number, isPlaying: boolean): void {
    const record = this.#election;
    if (
      record === null ||
      this.#open()?.replay({ record, at }, { isPlaying, waitsAt: this.#waitsAt }) !== true
    )
      this.#happen({ kind: 'present' });
  }
}
