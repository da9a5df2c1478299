/**
 * Decides when the Log panel takes the large place of the overview: while the logs disagree, or a repair plays.
 *
 * @module
 */
import { type Fact, isRepair } from '../../src/cluster/common/reasons/fact.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { distanceOf } from '../../src/explain/view/log-terms.ts';
import { isLookingBack } from './cursor.ts';
import { electionAtCursor } from './election-replay.ts';
import { steppedRecord } from './following.ts';
import type { State } from './state.ts';

/** An election often leaves a wrong entry for some milliseconds, and its replay begins within this time. */
const GROWS_AFTER_MS = 1_000;
/** The replay of a repair begins within this time, and a reader sees the result. */
const SHRINKS_AFTER_MS = 3_000;

const knownForks = new WeakMap<ClusterStatus, readonly number[]>();

/** Returns the first wrong entry of each log that has one. */
export const forksOf = (status: ClusterStatus): readonly number[] =>
  knownForks.getOrInsertComputed(status, () =>
    status.nodes.flatMap(node => {
      const wrong = node.state === 'removed' ? 0 : (distanceOf(node, status)?.wrong ?? 0);
      return wrong === 0 ? [] : (node.raft?.lastIndex ?? 0) - wrong + 1;
    }),
  );

/** Returns the facts of the stage or the step on the screen. */
export const shownFacts = (state: State): readonly Fact[] =>
  electionAtCursor(state)?.stage.facts ?? steppedRecord(state)?.step.facts ?? [];

export function withLogPlace(state: State): State {
  const { status, logPlace, cursor } = state;
  if (status === null) return state;
  const { isLarge, dueSinceMs } = logPlace;
  const playsRepair = shownFacts(state).some(isRepair);
  // The picture keeps its size during the replay of an election.
  const wantsLarge = playsRepair || (cursor?.stage === undefined ? forksOf(status).length > 0 : isLarge);
  if (wantsLarge === isLarge)
    return dueSinceMs === null ? state : { ...state, logPlace: { isLarge, dueSinceMs: null } };
  const nowMs = (state.present?.status ?? status).atMs;
  const waitMs = isLarge ? SHRINKS_AFTER_MS : playsRepair || isLookingBack(state) ? 0 : GROWS_AFTER_MS;
  // The time of a trace can run backwards.
  if (Math.abs(nowMs - (dueSinceMs ?? nowMs)) >= waitMs)
    return { ...state, logPlace: { isLarge: wantsLarge, dueSinceMs: null } };
  return dueSinceMs === null ? { ...state, logPlace: { isLarge, dueSinceMs: nowMs } } : state;
}
