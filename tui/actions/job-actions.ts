/**
 * Lists and cancels the commands that have no reply yet.
 *
 * @module
 */
import { duration } from '../../src/base/display/format.ts';
import type { State } from '../state/state.ts';
import { note, only, type Transition, withEffect } from '../state/step.ts';

/** @param which a position in the list of jobs, from 1 */
export function cancelJobs(state: State, which: number | 'newest' | 'all'): Transition {
  const { jobs, script } = state;
  const chosen = which === 'all' ? jobs : which === 'newest' ? jobs.slice(-1) : jobs.slice(which - 1, which);
  const step = withEffect(state, { kind: 'cancel', ids: chosen.map(({ id }) => id) });
  if (script?.state === 'running' && typeof which !== 'number')
    return { state, effects: [{ kind: 'script', move: 'stop' }, ...step.effects] };
  if (chosen.length > 0) return step;
  return note(state, jobs.length === 0 ? 'no job is running' : `there is no job ${which}`);
}

export function listJobs(state: State, nowMs: number): Transition {
  if (state.jobs.length === 0) return note(state, 'no job is running');
  const lines = state.jobs.map(
    ({ line, startedMs, progress = '' }, at) =>
      `${at + 1}  ${line}  ${duration(nowMs - startedMs)}  ${progress}`,
  );
  const title = 'Jobs: :cancel NUMBER ends one';
  return only({
    ...state,
    mode: { kind: 'text', title, lines, scroll: 0, fromPrompt: false, asOfMs: nowMs },
  });
}
