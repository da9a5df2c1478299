/**
 * Keys of the menu of scenes and scripts, which `T` opens.
 *
 * @module
 */
import { commandOf } from '../state/play.ts';
import { READ_ONLY } from '../state/send.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, only, type Transition } from '../state/step.ts';
import type { KeyPress } from '../terminal/input.ts';
import { movedBy } from './list-keys.ts';

export const openMenu: ActionHandler = state => only({ ...state, mode: { kind: 'menu', at: 0 } });

/** Plays the scene or script in line `at`. */
function playAt(state: State, at: number): Transition {
  const play = state.plays[at];
  if (play === undefined) return only(state);
  const { isReadOnly, isTraced, isAttached, store } = state.facts;
  const panels: State = { ...state, mode: { kind: 'panels' }, welcome: false, toast: null };
  const command = commandOf(play);
  // If the cluster is traced, the tour runs on it and not on its own cluster, so that the trace contains the tour.
  const isHere = isTraced === true && command.kind === 'tour';
  if (isHere && isReadOnly) return only({ ...panels, toast: { kind: 'bad', line: '', text: READ_ONLY } });
  if (isHere && (isAttached || state.status?.durable === true)) {
    const question = `The tour kills nodes, cuts links and writes keys (${store}). Play it here?`;
    return only({
      ...panels,
      mode: { kind: 'confirm', question, lines: [], effect: 'tour', scene: play.name },
    });
  }
  return { state: panels, effects: [{ kind: 'local', command }] };
}

export function menuKey(state: State, at: number, key: KeyPress): Transition {
  const next = movedBy(key, at, state.plays.length);
  if (next !== null) return only({ ...state, mode: { kind: 'menu', at: next } });
  if (key.name === 'enter') return playAt(state, at);
  const isOver = ['escape', 'q', 'T', 'ctrl-c'].includes(key.name);
  return only(isOver ? { ...state, mode: { kind: 'panels' } } : state);
}
