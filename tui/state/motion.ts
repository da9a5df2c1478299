/**
 * Decides how often the screen is drawn for things that move by themselves.
 *
 * @module
 */
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { electionAtCursor } from './election-replay.ts';
import { isOverview } from './overview.ts';
import { replayMomentOf } from './replay-moment.ts';
import type { State } from './state.ts';

/** Time between two frames during a slow replay, while messages travel, and while only a job shows its progress. */
const REPLAY_GAP_MS = 80;
const TRAFFIC_GAP_MS = 170;
const JOB_GAP_MS = 500;

/** Returns the time between two ticks; null: nothing on the screen moves by itself. */
export function tickGapMs(state: State): number | null {
  const { status, phase, cursor, mode, jobs } = state;
  const moves =
    cursor === null ? status !== null && !standsStill(status) : (electionAtCursor(state)?.share ?? 1) < 1;
  const isRunning = moves && phase.kind === 'running';
  const hasRing = isRunning && isOverview(state) && mode.kind !== 'help' && mode.kind !== 'menu';
  if (!hasRing || state.isResting) return jobs.length > 0 ? JOB_GAP_MS : null;
  return (replayMomentOf(state)?.share ?? 1) < 1 ? REPLAY_GAP_MS : TRAFFIC_GAP_MS;
}
