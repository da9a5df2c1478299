/**
 * Filters the focused panel while the user types after `/`. Enter keeps the filter, Escape removes it.
 *
 * @module
 */
import { selectLines } from '../state/event-lines.ts';
import { withListedLink } from '../state/lists/link-list.ts';
import { withListedNode } from '../state/lists/node-list.ts';
import { moveSelection, selectedEvent } from '../state/lists/selection.ts';
import { EMPTY_LINE, edit, type Line, setLine } from '../state/prompt/line-editor.ts';
import { type FilteredList, filteredList, filterText, type State } from '../state/state.ts';
import { only, type Transition } from '../state/step.ts';
import type { KeyPress } from '../terminal/input.ts';

/** Changes the filter of the events. The selected event stays selected if it is still listed. */
export function withQuery(state: State, query: State['query']): State {
  const selected = state.eventScroll === 0 ? null : selectedEvent(state);
  const lines = selectLines(state.events.lines, query);
  const at = selected === null ? -1 : lines.findIndex(({ id }) => id === selected.id);
  return { ...state, query, eventScroll: at < 0 ? 0 : lines.length - 1 - at };
}

function withFilter(state: State, list: FilteredList, text: string): State {
  if (list === 'events') return withQuery(state, { ...state.query, text });
  const filtered: State = { ...state, filters: { ...state.filters, [list]: text } };
  switch (list) {
    case 'nodes':
      return withListedNode(filtered);
    case 'links':
      return withListedLink(filtered);
    case 'store':
      return { ...filtered, storeScroll: 0 };
  }
}

/** Applies a filter. The keys of the store are filtered by the cluster, all other lists by this program. */
function filtered(state: State, list: FilteredList, text: string): Transition {
  const next = withFilter(state, list, text);
  return list === 'store'
    ? { state: next, effects: [{ kind: 'local', command: { kind: 'find', text } }] }
    : only(next);
}

/** Opens the filter. If the focused panel has no list of its own, the events are focused and filtered. */
export function openFilter(state: State): State {
  const list = filteredList(state.focus);
  const focus = list === 'events' ? 'events' : state.focus;
  return { ...state, focus, mode: { kind: 'filter', line: setLine(EMPTY_LINE, filterText(state, list)) } };
}

export function filterKey(state: State, line: Line, key: KeyPress): Transition {
  const list = filteredList(state.focus);
  const panels: State = { ...state, mode: { kind: 'panels' } };
  switch (key.name) {
    case 'enter':
      return only(panels);
    case 'escape':
    case 'ctrl-c':
      return filtered(panels, list, '');
    case 'up':
      return only(moveSelection(state, -1, 0));
    case 'down':
      return only(moveSelection(state, 1, 0));
  }
  const edited = edit(line, key);
  return edited === null ? only(state) : setFilter(state, edited);
}

/** Changes the text of the filter. */
export function setFilter(state: State, line: Line): Transition {
  const list = filteredList(state.focus);
  const typed: State = { ...state, mode: { kind: 'filter', line } };
  return line.text === filterText(state, list) ? only(typed) : filtered(typed, list, line.text);
}

/** Removes the filter of the focused panel. */
export const dropFilter = (state: State): Transition => {
  const list = filteredList(state.focus);
  return filterText(state, list) === '' ? only(state) : filtered(state, list, '');
};
