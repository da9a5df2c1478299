/**
 * Runs the story of a chapter on the real code, and records every picture. A figure can then move to any moment at once.
 *
 * @module
 */

import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import { isUp } from '../../../src/explain/page/recording/view.ts';
import type { NextRound } from '../../../src/sim/machine/virtual-time.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { type LiveView, Projector } from './lab-view.ts';
import type { LoggedFlight } from './logs/flight-log.ts';
import { LabSession } from './session.ts';
import type { StoryStep } from './story/director.ts';

export interface Playback {
  /** Sorted by time. There is one at the beginning of each step, and the last one shows the end. */
  readonly views: readonly LiveView[];
  readonly flights: readonly LoggedFlight[];
  readonly steps: readonly StoryStep[];
  /** Says who still waits at the end although the cluster could answer. Null if nobody does. */
  readonly stall: string | null;
}

const PICTURE_MS = 4;

/** @throws Error if the nodes do not do what the story waits for */
export async function recordPlayback(experiment: Experiment, nextRound: NextRound): Promise<Playback> {
  const session = new LabSession(experiment, { nextRound });
  // Entering virtual time for each picture would take longer than the picture.
  session.time.clock.enter();
  try {
    const { director } = session;
    if (director === null) throw new InvalidValue('this experiment has no story');
    const projector = new Projector(session);
    const views: LiveView[] = [];
    while (director.state === 'playing' && !session.hasEnded) {
      const begun = director.steps.length;
      await session.runUntil(session.nowMs + PICTURE_MS, () => director.steps.length > begun);
      const view = projector.view();
      if (director.steps.length > 0) views.push(view);
    }
    const last = views.at(-1);
    if (director.state !== 'over' || last === undefined)
      throw new Error(`the nodes did not do what step ${director.steps.length} expects`);
    return { views, flights: session.flights.kept, steps: director.steps, stall: stallIn(last) };
  } finally {
    session.time.clock.leave();
    session.end();
  }
}

function stallIn({ calls, links, nodes, quorum }: LiveView): string | null {
  const call = calls.at(-1);
  const up = nodes.filter(isUp).length;
  if (call?.end !== null || links.length > 0 || up < quorum) return null;
  return `${up} of ${nodes.length} nodes are running and connected, but client ${call.client} gets no answer.`;
}
