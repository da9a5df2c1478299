/**
 * Handles the mouse. A click on a key hint presses the key. A click on anything else selects it, and a second click
 * explains it. The wheel scrolls.
 *
 * @module
 */

import { layRows, stackedPlaces } from '../frame/compose.js';
import { drawFrame, type ScreenFrame } from '../frame/frame.js';
import { targetAt } from '../frame/rows.js';
import { createTheme } from '../frame/theme.js';
import { PANELS, type PanelId, type State } from '../state/state.js';
import { only, type Surroundings, type Transition } from '../state/step.js';
import type { MouseEvent } from '../terminal/input.js';
import { ACTIONS } from './actions.js';

/** Number of lines for each step of the wheel. */
const WHEEL_LINES = 3;
/** Theme for finding the click target. Positions do not depend on colours. */
const PLAIN = createTheme('mono', 0, false);

/** Returns the panel at a cell of the screen. Returns null if there is no panel, or a window over it. */
function panelAt({ slices, overlay }: ScreenFrame, { column, row }: MouseEvent): PanelId | null {
  const isUnder =
    overlay !== null &&
    column >= overlay.left &&
    column < overlay.left + overlay.width &&
    row >= overlay.top &&
    row < overlay.top + overlay.height;
  if (isUnder) return null;
  const places = stackedPlaces({ slices, overlay });
  const found = slices.flat().find(({ key, width, rows }) => {
    const place = places.get(key);
    if (place === undefined) return false;
    const { left, top } = place;
    return column >= left && column < left + width && row >= top && row < top + rows.length;
  });
  return PANELS.find(panel => panel === found?.key) ?? null;
}

const isSame = (state: State, selected: Partial<State>): boolean =>
  Object.entries(selected).every(
    ([field, value]) => JSON.stringify(value) === JSON.stringify(state[field as keyof State]),
  );

/** The key that a click presses, or the resulting step. */
export type Clicked = { readonly press: string } | Transition;

function click(state: State, event: MouseEvent, around: Surroundings): Clicked {
  const frame = drawFrame(state, PLAIN, around.language, true);
  const rows = layRows(frame, stackedPlaces(frame), state);
  const target = targetAt(rows[event.row] ?? [], event.column);
  const on = target?.on;
  if (on !== undefined && 'press' in on) return on;
  const panel = panelAt(frame, event);
  const { kind } = state.mode;
  // A click outside a window that only shows text closes it.
  if ((kind === 'help' || kind === 'text') && panel !== null) return { press: 'escape' };
  if (kind !== 'panels' || panel === null) return only(state);
  const selected = on === undefined ? {} : on.select(target?.column ?? 0);
  const isAgain = state.focus === panel && Object.keys(selected).length > 0 && isSame(state, selected);
  return isAgain ? { press: 'enter' } : only({ ...state, focus: panel, ...selected });
}

export function mouseInput(state: State, event: MouseEvent, around: Surroundings): Clicked {
  if (event.button === 'left') return click(state, event, around);
  const { kind } = state.mode;
  if (kind !== 'panels' && kind !== 'help' && kind !== 'text') return only(state);
  const under = kind === 'panels' ? panelAt(drawFrame(state, PLAIN, around.language), event) : null;
  const action = ACTIONS[event.button === 'wheel-up' ? 'up' : 'down'];
  let next: State = under === null ? state : { ...state, focus: under };
  for (let line = 0; line < WHEEL_LINES; line++) next = action(next, '', around).state;
  return only(next);
}
