/**
 * Shows the past of a cluster that keeps running. Events in the meantime are stored, and are visible when the user
 * returns to the present.
 *
 * @module
 */
import { pictureOf } from './picture.ts';
import type { SessionEvent } from './session-event.ts';
import type { Present, State } from './state.ts';
import type { Transition } from './step.ts';

type Replayed = Extract<SessionEvent, { readonly kind: 'replayed' }>;

function presentOf(state: State): Present {
  const { live, events, tour, lesson, messages, replay, phase } = state;
  return { ...pictureOf(state), live, events, tour, lesson, messages, replay, phase };
}

/** Shows another moment of the past. */
export function showPast(
  state: State,
  { picture, events, tour, lesson = null, messages, replay, replicas = null }: Replayed,
): State {
  const present = state.present ?? presentOf(state);
  const none = {
    link: state.link,
    messages: [],
    epochMs: 0,
    problem: 'the messages of this link were not recorded at that time',
  };
  return {
    ...state,
    ...picture,
    events,
    tour,
    lesson,
    pastReplicas: replicas,
    messages: messages ?? none,
    replay,
    phase: { kind: 'running' },
    present,
  };
}

export function showPresent(state: State): State {
  return state.present === null ? state : { ...state, ...state.present, present: null };
}

/** Applies events of the cluster to the stored present while the past is shown. */
export function takeMeanwhile(state: State, take: (present: State) => Transition): Transition {
  const { state: next, effects } = take(showPresent(state));
  const { focus, zoomed } = state;
  return { state: { ...next, ...presentOf(state), focus, zoomed, present: presentOf(next) }, effects };
}

/** Executes a key or command. If it acts on the cluster, the present is shown first, because the action applies to the current state. */
export function actNow(state: State, act: (state: State) => Transition): Transition {
  const step = act(state);
  const acts =
    step.state.mode.kind === 'confirm' ||
    step.effects.some(({ kind }) => kind === 'execute' || kind === 'local');
  return state.present !== null && acts ? act(showPresent(state)) : step;
}
