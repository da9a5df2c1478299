/**
 * Shows the moment at the cursor. A live cluster keeps running meanwhile. Its events go to the stored present, and are visible when the user
 * returns.
 *
 * @module
 */

import { isLookingBack, isSlowReplay } from './cursor.ts';
import { viewAtStage } from './election-replay.ts';
import { isGuided } from './guided.ts';
import { pictureOf } from './picture.ts';
import type { SessionEvent } from './session-event.ts';
import type { Present, State } from './state.ts';
import type { Transition } from './step.ts';

type Moved = Extract<SessionEvent, { readonly kind: 'cursor' }>;

function presentOf(state: State): Present {
  const { events, tour, lesson, messages, phase } = state;
  return { ...pictureOf(state), events, tour, lesson, messages, phase };
}

/** A slow replay stands below the current caption. */
const withCurrentCaption = (state: State): State =>
  isSlowReplay(state) && state.present !== null
    ? { ...state, tour: state.present.tour, lesson: state.present.lesson }
    : state;

export function showMoment(state: State, moved: Moved): State {
  const { tour, lesson = null, messages, cursor, replicas = null } = moved;
  const { picture, events } = cursor.stage === undefined ? moved : viewAtStage(moved, cursor.stage);
  const shown: State = { ...state, ...picture, events, tour, lesson, cursor, phase: { kind: 'running' } };
  if (cursor.isLive !== true) return shown;
  const none = {
    link: state.link,
    messages: [],
    epochMs: 0,
    problem: 'the messages of this link were not recorded at that time',
  };
  const present = state.present ?? presentOf(state);
  // A note of the present has no place in the past.
  const isStale = isLookingBack(shown) && !isLookingBack(state) && state.toast?.lineId === undefined;
  return withCurrentCaption({
    ...shown,
    toast: isStale ? null : state.toast,
    pastReplicas: replicas,
    messages: messages ?? none,
    present,
  });
}

export function showPresent(state: State): State {
  if (state.present === null) return state;
  const toast = state.toast?.isOfPast === true ? null : state.toast;
  return { ...state, ...state.present, toast, present: null, cursor: null };
}

export function withWayBack(state: State, key: string): State {
  const back =
    isGuided(state) && !isLookingBack(state)
      ? 'Wait for the end of the replay'
      : 'Press esc to return to the present';
  return {
    ...state,
    toast: { kind: 'note', isOfPast: true, line: '', text: `${key} does nothing in the past. ${back}.` },
  };
}

/** Applies a change to the present, also while the past is shown. */
export function inPresent(state: State, change: (present: State) => Transition): Transition {
  if (state.present === null) return change(state);
  const { state: next, effects } = change(showPresent(state));
  const { focus, zoomed, cursor, eventScroll } = state;
  const shown = {
    ...next,
    ...presentOf(state),
    toast: next.toast ?? (state.toast?.isOfPast === true ? state.toast : null),
    focus,
    zoomed,
    cursor,
    eventScroll,
    present: presentOf(next),
  };
  return { state: withCurrentCaption(shown), effects };
}

const actsOnCluster = ({ state, effects }: Transition): boolean =>
  state.mode.kind === 'confirm' || effects.some(({ kind }) => kind === 'execute' || kind === 'local');

/** Executes a key or a command. If it acts on the cluster, now or at the cursor, the screen returns to the present first. */
export function actNow(state: State, act: (state: State) => Transition): Transition {
  const step = act(state);
  if (state.present === null) return step;
  const now = act(showPresent(state));
  return actsOnCluster(now) || actsOnCluster(step) ? now : step;
}
