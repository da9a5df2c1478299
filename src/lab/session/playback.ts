/**
 * Runs the scene of a chapter on the real code, and records every picture. A figure can then move to any moment at once.
 *
 * @module
 */

import type { Chapter } from '../essay/chapter.js';
import { experimentOfChapter } from '../essay/chapters.js';
import { scheduleOf } from '../essay/directed-scene.js';
import { type LiveView, Projector } from './lab-view.js';
import type { LoggedFlight } from './logs/flight-log.js';
import { LabSession } from './session.js';
import type { NextRound } from './virtual-time.js';

export interface Playback {
  /** Sorted by time. The last one shows the end. */
  readonly views: readonly LiveView[];
  readonly flights: readonly LoggedFlight[];
}

const PICTURE_MS = 4;

export async function recordPlayback(
  chapter: Chapter,
  isRuleOn: boolean,
  nextRound: NextRound,
): Promise<Playback> {
  const { acts, stepsMs, endMs } = scheduleOf(chapter.scene);
  const session = new LabSession(experimentOfChapter(chapter, isRuleOn), { nextRound });
  try {
    const projector = new Projector(session);
    const views: LiveView[] = [];
    for (let atMs = stepsMs[0] ?? 0; atMs < endMs + PICTURE_MS; atMs += PICTURE_MS) {
      await session.replay(acts.slice(session.actCount), Math.min(atMs, endMs));
      views.push(projector.view());
    }
    return { views, flights: session.flights.kept };
  } finally {
    session.end();
  }
}
