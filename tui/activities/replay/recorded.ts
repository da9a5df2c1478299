/**
 * A recording that can be viewed moment by moment: a trace, or the last minutes of a live cluster.
 *
 * @module
 */
import type { TourView } from '../../../src/explain/view/activity-views.ts';
import type { StageAt } from '../../state/cursor.ts';
import type { EventLines } from '../../state/event-lines.ts';
import type { Picture, Scene } from '../../state/picture.ts';

export type Direction = 1 | -1;

export interface Recorded {
  /** Current position, on the clock of the recording. */
  readonly atMs: number;
  readonly endMs: number;
  /** State of the cluster at this position. */
  readonly picture: Picture;
  readonly scene: Scene;
  /** What the nodes of a trace have just reported. */
  readonly text?: string | undefined;
  eventLines(): EventLines;
  /** Moves to a time within the recording. */
  moveTo(atMs: number): void;
  /** Moves to a stage of an election. Returns false if the recording has no such stage. */
  moveToStage?(stage: StageAt): boolean;
  /** Moves by a number of the smallest steps, forward or back. */
  step(steps: number): void;
  /** Moves to the end of the next or previous step of the tour. Without a tour, moves to the next or previous line of the events. */
  stepCaption(direction: Direction): void;
}

export type CaptionedStep = Pick<TourView, 'caption'> & Partial<Pick<TourView, 'scene' | 'step'>>;

/** Whether two views of the tour or of a lesson show the same question or explanation. */
export const isSameStep = (one: CaptionedStep | null, other: CaptionedStep | null): boolean =>
  one?.scene === other?.scene && one?.step === other?.step && one?.caption === other?.caption;
