/**
 * Keeps what the timeline shows of a run that grows, goes back, and may then take another course.
 *
 * @module
 */
import type { RoleChange } from '../../../src/explain/page/recording/page-recording.ts';
import { Timeline } from '../../../src/explain/page/viewer/timeline.ts';
import type { Act } from '../experiment/experiment.ts';
import type { LabView } from '../session/lab-view.ts';

const SHORTEST_MS = 3_000;

export class LiveLanes {
  readonly timeline: Timeline;
  #changes: RoleChange[] = [];
  /** Number of changes up to the current time. The others are those of the recorded future. */
  #past = 0;
  #marksMs: readonly number[] = [];
  /** The latest time that was shown. The user can go back, and then forward again up to this time. */
  #seenMs = 0;

  constructor(goTo: (atMs: number) => void) {
    this.timeline = new Timeline(goTo);
  }

  /** Removes everything after this time, because the run takes another course from here. */
  branch(atMs: number): void {
    this.#changes = this.#changes.slice(0, this.#past);
    this.#seenMs = atMs;
  }

  clear(): void {
    this.#past = 0;
    this.branch(0);
  }

  show(nowMs: number, nodes: number, { before, changes }: LabView['lanes'], acts: readonly Act[]): void {
    // A late frame of the previous run continues nothing.
    if (before > this.#changes.length) return;
    // After going back, the session reports the same changes again.
    for (const [at, change] of changes.entries()) this.#changes[before + at] = change;
    this.#past = before + changes.length;
    this.#seenMs = Math.max(this.#seenMs, nowMs);
    if (acts.length > 0 || nowMs >= this.#seenMs) this.#marksMs = acts.map(({ atMs }) => atMs);
    const times = { nowMs, endMs: this.#seenMs, lengthMs: Math.max(SHORTEST_MS, this.#seenMs) };
    this.timeline.show({ nodes, changes: this.#changes, marksMs: this.#marksMs, ...times });
  }
}
