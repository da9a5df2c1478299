/**
 * Keys that control the slow replay of an election. None of them changes the cluster.
 *
 * @module
 */
import { withElectionEnded, withElectionStep } from '../state/election-replay.ts';
import { isLesson } from '../state/guided.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, only, withEffect } from '../state/step.ts';

const paused = (state: State): State =>
  state.election === null ? state : { ...state, election: { ...state.election, state: 'paused' } };

export const pauseElection: ActionHandler = (state, _key, { nowMs }) =>
  only(
    state.election?.state === 'paused'
      ? { ...state, election: { ...state.election, state: 'playing', sinceMs: nowMs } }
      : paused(state),
  );

export const electionOn: ActionHandler = (state, _key, { nowMs }) =>
  only(withElectionStep(paused(state), 1, nowMs));

/** In a lesson, the previous caption comes before the first stage. */
export const electionBack: ActionHandler = (state, _key, { nowMs }) =>
  isLesson(state) && state.election?.at === 0 && state.election.state === 'paused'
    ? withEffect(state, { kind: 'replay', move: 'step-back' })
    : only(paused(withElectionStep(state, -1, nowMs)));

export const skipElection: ActionHandler = state => only(withElectionEnded(state));
