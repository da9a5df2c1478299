/**
 * Decides how often the screen is drawn for things that move by themselves.
 *
 * @module
 */
import { standsStill } from '../../src/explain/view/status-facts.js';
import { isOverview } from './overview.js';
import type { State } from './state.js';
import { stageOf } from './write-replay.js';

const MOVING_GAP_MS = 160;
/** The messages of a cluster in which nothing has happened for `WATCHED_MS` move in fewer frames, which saves processor time. */
const RESTING_GAP_MS = 500;
const WATCHED_MS = 15_000;

/** Returns the time between two ticks; null: nothing on the screen moves by itself. */
export function tickGapMs(state: State): number | null {
  const { status, phase, frozen, mode, jobs, events, nowMs } = state;
  const isRunning = status !== null && phase.kind === 'running' && !frozen && !standsStill(status);
  const hasRing = isRunning && isOverview(state) && mode.kind !== 'help' && mode.kind !== 'menu';
  if (!hasRing) return jobs.length > 0 ? RESTING_GAP_MS : null;
  const isWatched = stageOf(state) !== null || nowMs - (events.lines.at(-1)?.atMs ?? 0) < WATCHED_MS;
  return isWatched ? MOVING_GAP_MS : RESTING_GAP_MS;
}
