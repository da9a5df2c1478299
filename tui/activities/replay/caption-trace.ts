/**
 * Adds the captions of the tour and of scripts to the trace of its cluster, so that a replay shows them together with the events.
 *
 * @module
 */
import { TraceFile } from '../../../src/cluster/common/trace-file.ts';
import type { LessonView, TourView } from '../../../src/explain/view/activity-views.ts';

/** Value of the field `node` for events of the whole cluster. */
const CLUSTER = -1;

export class CaptionTrace {
  readonly #path: string;
  #file: TraceFile | null = null;
  #lessonText = '';

  constructor(path: string) {
    this.#path = path;
  }

  show(tour: TourView | null): void {
    this.#add({ tour });
  }

  /** Adds the newest text of a script, in the form that `raftkv run` writes. */
  showLesson(lesson: LessonView | null): void {
    const text = lesson === null ? '' : lesson.caption || lesson.introduction;
    if (text === this.#lessonText) return;
    this.#lessonText = text;
    this.#add(lesson?.caption === '' ? { text, isIntroduction: true } : { text, isLesson: lesson?.isGuided });
  }

  /** The file is opened with the first caption, because the cluster must create it first, with the right permissions. */
  #add(fields: object): void {
    this.#file ??= new TraceFile(this.#path);
    this.#file.add(CLUSTER, { ev: 'caption', ...fields });
    this.#file.flush();
  }
}
