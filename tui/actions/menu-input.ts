/**
 * Keys of the menu of scenes and scripts, which `T` opens.
 *
 * @module
 */
import { commandOf, menuLines, type Play } from '../state/play.ts';
import { READ_ONLY } from '../state/send.ts';
import type { Mode, State } from '../state/state.ts';
import { type ActionHandler, only, type Transition } from '../state/step.ts';
import type { KeyPress } from '../terminal/input.ts';
import { movedBy } from './list-keys.ts';

export const openMenu: ActionHandler = state => only({ ...state, mode: { kind: 'menu', at: 0 } });

function begin(state: State, play: Play): Transition {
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

export function menuKey(
  state: State,
  mode: Extract<Mode, { readonly kind: 'menu' }>,
  key: KeyPress,
): Transition {
  const lines = menuLines(state.plays, mode.isInExamples === true);
  const line = lines[mode.at];
  const show = (next: Mode): Transition => only({ ...state, mode: next });
  const at = movedBy(key, mode.at, lines.length);
  if (at !== null) return show({ ...mode, at });
  if (line?.group === 'examples') {
    if (key.name === 'enter' || key.name === 'right')
      return show({ kind: 'menu', at: 0, isInExamples: true });
  } else if (key.name === 'enter' && line !== undefined) return begin(state, line);
  if (mode.isInExamples && (key.name === 'escape' || key.name === 'left'))
    return show({
      kind: 'menu',
      at: menuLines(state.plays, false).findIndex(({ group }) => group === 'examples'),
    });
  return ['escape', 'q', 'T', 'ctrl-c'].includes(key.name) ? show({ kind: 'panels' }) : only(state);
}
