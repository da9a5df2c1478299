/**
 * Moves within the recorded past of a live cluster, which keeps running.
 *
 * @module
 */
import type { StageAt } from '../../state/cursor.ts';
import { type EventLines, NO_EVENTS } from '../../state/event-lines.ts';
import { nextRates } from '../../state/link-rates.ts';
import { type ClusterView, NO_PICTURE, type Picture, type Scene } from '../../state/picture.ts';
import { type CaptionedStep, type Direction, isSameStep, type Recorded } from '../replay/recorded.ts';
import type { TimeLine } from './time-line.ts';

/** Number of earlier moments from which the rates are computed. */
const RATE_MOMENTS = 20;

const isReported = ({ stage }: ClusterView): boolean => stage === undefined;

const stepOf = (moment: ClusterView | undefined): CaptionedStep | null =>
  moment?.tour ?? (moment?.lesson?.isGuided === true ? moment.lesson : null);

export class Recall implements Recorded {
  readonly #line: TimeLine;
  #atMs = 0;
  /** The stages of an election have the same time, so the time alone does not identify the moment. */
  #moment: ClusterView | undefined;

  /** Starts at the end of the recording. */
  constructor(line: TimeLine) {
    this.#line = line;
    this.moveTo(this.endMs);
  }

  get atMs(): number {
    return this.#atMs;
  }

  get endMs(): number {
    return this.#line.moments.at(-1)?.atMs ?? 0;
  }

  get picture(): Picture {
    const { moments } = this.#line;
    const at = this.#position;
    const picture = this.#moment?.picture;
    if (picture === undefined) return NO_PICTURE;
    const before = moments.slice(Math.max(0, at - RATE_MOMENTS), at + 1).filter(isReported);
    const statuses = before.flatMap(({ picture: { status } }) => (status === null ? [] : [status]));
    const rates = statuses.reduce<Picture['rates']>((rated, status) => nextRates(rated, status), null);
    return { ...picture, rates };
  }

  get scene(): Scene {
    return this.#moment ?? { tour: null, messages: null };
  }

  eventLines(): EventLines {
    return this.#moment?.events ?? NO_EVENTS;
  }

  moveTo(atMs: number): void {
    this.#atMs = Math.min(this.endMs, Math.max(this.#line.moments[0]?.atMs ?? 0, atMs));
    this.#moment = this.#line.moments.findLast(moment => isReported(moment) && moment.atMs <= this.#atMs);
  }

  moveToStage({ record, at }: StageAt): boolean {
    const position = this.#line.moments.findLastIndex(
      ({ stage }) => stage?.record === record && stage.at === at,
    );
    if (position >= 0) this.#moveToPosition(position);
    return position >= 0;
  }

  step(steps: number): void {
    this.#moveToPosition(this.#position + steps);
  }

  /** A stage of an election counts as an event. */
  #stepToEvent(direction: Direction): void {
    const { moments } = this.#line;
    const at = this.#position;
    const lines = moments.findLast((moment, index) => index <= at && isReported(moment))?.events.nextId ?? 0;
    const isOther = (moment: ClusterView): boolean => !isReported(moment) || moment.events.nextId !== lines;
    if (direction === -1) {
      const earlier = moments.findLastIndex((moment, index) => index < at && isOther(moment));
      this.#moveToPosition(this.scene.stage === undefined ? earlier : at - 1);
      return;
    }
    let next = moments.findIndex((moment, index) => index > at && isOther(moment));
    // Move to the last moment with this line, because a command has its reply then.
    const hasSameLines = (one?: ClusterView, other?: ClusterView): boolean =>
      one !== undefined &&
      other !== undefined &&
      [one, other].every(isReported) &&
      one.events.nextId === other.events.nextId;
    while (hasSameLines(moments[next], moments[next + 1])) next++;
    if (next < 0) this.moveTo(this.endMs);
    else this.#moveToPosition(next);
  }

  stepCaption(direction: Direction): void {
    const { moments } = this.#line;
    const at = this.#position;
    const now = stepOf(moments[at]);
    const isOther = (moment: ClusterView): boolean => !isSameStep(stepOf(moment), now);
    const other =
      direction === -1
        ? moments.findLastIndex((moment, index) => index < at && isOther(moment))
        : moments.findIndex((moment, index) => index > at && isOther(moment));
    const found = stepOf(moments[other]);
    if (other === -1 || found === null) {
      if (now === null) this.#stepToEvent(direction);
      else if (direction === 1) this.moveTo(this.endMs);
      return;
    }
    // Move to the end of the step, where the result that the caption announces is visible.
    const end =
      direction === -1
        ? other
        : moments.findIndex((moment, index) => index > other && !isSameStep(stepOf(moment), found)) - 1;
    this.#moveToPosition(end < 0 ? moments.length - 1 : end);
  }

  /** It is computed each time, because old moments are dropped and stages are inserted. */
  get #position(): number {
    return this.#moment === undefined ? 0 : Math.max(0, this.#line.moments.lastIndexOf(this.#moment));
  }

  #moveToPosition(position: number): void {
    const { moments } = this.#line;
    this.#moment = moments[Math.min(moments.length - 1, Math.max(0, position))];
    this.#atMs = this.#moment?.atMs ?? this.#atMs;
  }
}
