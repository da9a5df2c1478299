/**
 * Filters the help while the user types.
 *
 * @module
 */
import { EMPTY_LINE, edit } from '../state/prompt/line-editor.ts';
import type { Mode, State } from '../state/state.ts';
import { only, type Transition } from '../state/step.ts';
import type { KeyPress } from '../terminal/input.ts';

/** Keys that edit the filter after its first character. */
const EDITING: readonly string[] = ['backspace', 'ctrl-w', 'ctrl-u'];
/** Keys that are not text as the first character: they close the help or scroll it. `/` only announces a filter. */
const NOT_FIRST: readonly string[] = ['q', '?', 'space', '/'];

/** Returns null if the key has another meaning. */
export function helpKey(
  state: State,
  mode: Extract<Mode, { kind: 'help' }>,
  key: KeyPress,
): Transition | null {
  const { filter } = mode;
  if (key.name === 'tab')
    return only({ ...state, mode: { ...mode, isFull: mode.isFull !== true, filter: EMPTY_LINE, scroll: 0 } });
  const isFirst = filter.text === '';
  if (isFirst && key.name === '/') return only(state);
  if (isFirst ? key.text === '' || NOT_FIRST.includes(key.name) : !isTyping(key)) return null;
  const next = key.name === 'escape' ? EMPTY_LINE : (edit(filter, key) ?? filter);
  return only({ ...state, mode: { ...mode, filter: next, scroll: 0 } });
}

const isTyping = (key: KeyPress): boolean =>
  key.text !== '' || key.name === 'escape' || EDITING.includes(key.name);
